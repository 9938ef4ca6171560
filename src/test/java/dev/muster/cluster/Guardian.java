package dev.muster.cluster;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/**
 * Kills the registered child processes when this JVM exits. A shell reads a pipe from the JVM and
 * sees end-of-file even after SIGKILL, which runs no shutdown hook.
 */
public final class Guardian {
  // The line "+1" registers process 1, and "-1" unregisters it.
  private static final String SCRIPT =
      """
      pids=' '
      while read -r line; do
        case $line in
          +*) pids="$pids${line#+} " ;;
          -*) pids=$(printf '%s' "$pids" | sed "s/ ${line#-} / /") ;;
        esac
      done
      for pid in $pids; do kill -KILL "$pid" 2>/dev/null; done
      """;

  private static Guardian instance;

  private final PrintStream pipe;

  private Guardian() throws IOException {
    Process shell =
        new ProcessBuilder("sh", "-c", SCRIPT)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    pipe = new PrintStream(shell.getOutputStream(), true, StandardCharsets.US_ASCII);
  }

  private static synchronized Guardian instance() throws IOException {
    if (instance == null) {
      instance = new Guardian();
    }
    return instance;
  }

  public static void guard(Process process) throws IOException {
    instance().sendLine("+" + process.pid());
    var unused =
        process
            .onExit()
            .thenAccept(ended -> {
              try {
                instance().sendLine("-" + ended.pid());
              } catch (IOException e) {
                // Unreachable: the instance was created when the process was registered.
                throw new IllegalStateException(e);
              }
            });
  }

  private synchronized void sendLine(String line) {
    pipe.print(line + "\n");
    pipe.flush();
  }
}
