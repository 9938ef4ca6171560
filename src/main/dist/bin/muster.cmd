@echo off
rem Runs the Muster server or a command. JAVA_HOME selects the JVM, and JAVA_OPTS adds options to it.
setlocal DisableDelayedExpansion

set "_java="
for %%j in (java.exe) do set "_java=%%~$PATH:j"
if defined JAVA_HOME set "_java=%JAVA_HOME%\bin\java.exe"
if not exist "%_java%" goto missing

set "_jar=%~dp0..\lib\quarkus-run.jar"
if defined SERVER_JAR set "_jar=%SERVER_JAR%"

set _options=-XX:TieredStopAtLevel=1
if "%~1"=="server" set _options="@%~dp0..\jvm\options" "@%~dp0..\jvm\options-25"
if not "%~1"=="server" goto run
if not defined JAVA_TOOL_OPTIONS if not defined JDK_JAVA_OPTIONS goto run
rem The command line would override these variables, so the tuned options go in front of theirs.
setlocal EnableDelayedExpansion
set "JDK_JAVA_OPTIONS=!_options! !JAVA_TOOL_OPTIONS! !JDK_JAVA_OPTIONS!"
setlocal DisableDelayedExpansion
set "JAVA_TOOL_OPTIONS="
set "_options="

:run
set "_help="
if "%~1"=="" set _help=--help

if not "%~1"=="server" if defined MUSTER_JAVA_OPTS goto own_options
"%_java%" %_options% %JAVA_OPTS% -jar "%_jar%" %_help% %*
exit /b %ERRORLEVEL%

:own_options
rem JAVA_OPTS is left to the program that the command runs.
"%_java%" %_options% %MUSTER_JAVA_OPTS% -jar "%_jar%" %_help% %*
exit /b %ERRORLEVEL%

:missing
echo Muster needs Java 25 or newer, but java.exe was not found. Install a JRE or set JAVA_HOME. 1>&2
exit /b 1
