package dev.muster.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Installs and runs the launcher scripts, for tests that bring a build of their own. */
final class Launchers {
  private Launchers() {}

  /** Copies the archive's scripts into a folder, and returns its {@code bin/muster}. */
  static Path install(Path home) throws IOException {
    for (String folder : List.of("bin", "jvm")) {
      Path target = Files.createDirectories(home.resolve(folder));
      try (Stream<Path> files = Files.list(Path.of("src/main/dist", folder))) {
        for (Path file : files.toList()) {
          Files.copy(file, target.resolve(file.getFileName()));
        }
      }
    }
    return home.resolve("bin/muster");
  }

  /**
   * Runs a launcher with only these variables, and returns its output. Fails unless it succeeds.
   */
  static String run(Path launcher, Map<String, String> variables, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(arguments));
    command.addFirst(launcher.toString());
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().clear();
    builder.environment().put("PATH", System.getProperty("java.home") + "/bin:/usr/bin:/bin");
    builder.environment().putAll(variables);
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output;
  }
}
