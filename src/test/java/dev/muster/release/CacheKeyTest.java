package dev.muster.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Replaces an installed build, and checks which startup cache the server and a command then get.
 *
 * <p>A script stands in for the JVM, so that a cache costs nothing. {@code StartupCacheIT} and
 * {@code PackageIT} use real ones.
 */
@DisabledOnOs(OS.WINDOWS)
@Tag("gate")
class CacheKeyTest {
  private static final Instant ARCHIVE_DATE = Instant.parse("1980-02-01T00:00:00Z");
  private static final String APPLICATION = "app/muster-2.jar";
  private static final String LIBRARY = "lib/main/info.picocli.picocli-4.jar";
  private static final List<String> JARS =
      List.of(
          "quarkus-run.jar",
          APPLICATION,
          LIBRARY,
          "lib/main/com.fasterxml.jackson.core.jackson-annotations-2.jar",
          "lib/main/com.fasterxml.jackson.core.jackson-core-2.jar",
          "lib/main/com.fasterxml.jackson.core.jackson-databind-2.jar");

  @TempDir Path directory;
  private Path home;
  private Path launcher;

  @BeforeEach
  void install() throws IOException {
    home = directory.resolve("my muster");
    launcher = Launchers.install(home);
    Path java = Files.createDirectories(directory.resolve("jdk/bin")).resolve("java");
    // Its cache records the content and date of two jars, and it prints the cache that it gets.
    String script =
        """
        #!/bin/sh
        for option; do
          case $option in
            -Xinternalversion) echo 'Stand-in JRE (25)'; exit ;;
            -XX:AOTCacheOutput=*)
              echo >>'%1$s/trainings'
              for jar in '%2$s' '%3$s'; do
                printf '%%s ' "$(cat "$jar")" "$(date -r "$jar" +%%s)"
              done >"${option#*=}"
              exit ;;
            -XX:AOTCache=*) echo "cache: $(cat "${option#*=}")" ;;
          esac
        done
        """
            .formatted(directory, jar(APPLICATION), jar(LIBRARY));
    Files.writeString(java, script);
    Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
    unpack("old");
  }

  @ParameterizedTest
  @ValueSource(strings = {"server", "services"})
  void jarOfTheSameNameSizeAndDateGetsANewCache(String command) throws Exception {
    awaitCurrentCache(command);
    for (String jar : List.of(APPLICATION, LIBRARY)) {
      write(jar, "new", ARCHIVE_DATE);
      awaitCurrentCache(command);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"server", "services"})
  void sameBuildKeepsItsCacheUnlessADateChanges(String command) throws Exception {
    awaitCurrentCache(command);
    unpack("old");
    awaitCurrentCache(command);
    assertEquals(1, trainings());

    write(LIBRARY, "old", ARCHIVE_DATE.plusSeconds(1));
    awaitCurrentCache(command);
  }

  @ParameterizedTest
  @ValueSource(strings = {"server", "services"})
  void buildGetsACacheBesideTheJarsOfAnEarlierOne(String command) throws Exception {
    awaitCurrentCache(command);
    write("app/muster-1.jar", "old", ARCHIVE_DATE);
    unpack("new");
    awaitCurrentCache(command);
    write(APPLICATION, "fix", ARCHIVE_DATE);
    awaitCurrentCache(command);
  }

  @Test
  void serverGetsANewCacheAfterItsOptionsChange() throws Exception {
    awaitCurrentCache("server");
    Files.writeString(home.resolve("jvm/options-25"), "-Xss1m\n", StandardOpenOption.APPEND);
    awaitCurrentCache("server");
    assertEquals(2, trainings());
  }

  @Test
  void commandReadsTheJarsOnlyAfterTheyWereTouched() throws Exception {
    awaitCurrentCache("services");
    Files.writeString(
        home.resolve("jvm/startup-cache"), "cache_key() { exit 1; }\n", StandardOpenOption.APPEND);
    assertTrue(run("services").contains("cache: "));
    unpack("old");
    assertEquals("", run("services"));
  }

  /** Repeats a command until it gets a cache, and checks that the installed jars have made it. */
  private void awaitCurrentCache(String command) throws IOException {
    String output =
        Await.that("a cache is used").until(() -> run(command), text -> text.contains("cache: "));
    assertEquals(
        "cache: " + describe(APPLICATION) + describe(LIBRARY), output.lines().toList().getLast());
  }

  private String run(String command) throws IOException, InterruptedException {
    return Launchers.run(
        launcher, Map.of("HOME", directory.toString(), "JAVA_HOME", directory + "/jdk"), command);
  }

  private String describe(String name) throws IOException {
    long seconds = Files.getLastModifiedTime(jar(name)).toInstant().getEpochSecond();
    return Files.readString(jar(name)) + " " + seconds + " ";
  }

  private int trainings() throws IOException {
    return Files.readAllLines(directory.resolve("trainings")).size();
  }

  private void unpack(String content) throws IOException {
    for (String name : JARS) {
      write(name, content, ARCHIVE_DATE);
    }
  }

  private void write(String name, String content, Instant date) throws IOException {
    Files.createDirectories(jar(name).getParent());
    Files.setLastModifiedTime(Files.writeString(jar(name), content), FileTime.from(date));
  }

  private Path jar(String name) {
    return home.resolve("lib").resolve(name);
  }
}
