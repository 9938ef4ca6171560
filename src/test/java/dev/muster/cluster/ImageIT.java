package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.kubernetes.Dockerfile;
import dev.muster.kubernetes.Dockerfile.Copy;
import dev.muster.kubernetes.Dockerfile.Instruction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the last stage of {@code Dockerfile.jvm} outside a container. Skipped without a JDK 25. */
@Tag("staged")
class ImageIT {
  private static final Path LOGS = Path.of("target", "cluster-logs", "ImageIT");
  private static final String CHECKOUT_IN_IMAGE = "/muster/";
  private static final long TRAINED_WITHIN_MINUTES = 4;

  @TempDir static Path folder;
  private static Dockerfile.Stage image;
  private static String path;

  @BeforeAll
  static void build() throws Exception {
    String java = System.getenv("JAVA25_HOME");
    Prerequisites.require(java != null, "a JDK of 25 or newer, which JAVA25_HOME names");
    path = Path.of(java, "bin") + ":" + System.getenv("PATH");
    image = Dockerfile.of("Dockerfile.jvm").image();
    for (Instruction step : image.instructions()) {
      if (step.name().equals("COPY")) {
        copy(Dockerfile.Stage.copy(step.arguments()));
      } else if (step.name().equals("RUN") && step.arguments().startsWith("./")) {
        run(step.arguments());
      }
    }
  }

  @Test
  void startsWithAotCache() throws Exception {
    try (MusterProcess server = new MusterProcess("image", folder.resolve("data"), LOGS)) {
      Map<String, String> environment = new TreeMap<>(image.environment());
      environment.put("PATH", path);
      environment.put("MUSTER_DATA_DIR", server.data().toString());
      environment.put("QUARKUS_HTTP_PORT", Integer.toString(server.httpPort()));
      // Makes the JVM exit if it cannot use the AOT cache.
      environment.put("JDK_JAVA_OPTIONS", "-XX:AOTMode=on");
      List<String> command = new ArrayList<>(List.of("env", "--chdir=" + folder));
      environment.forEach((name, value) -> command.add(name + "=" + value));
      command.add(entryPoint());
      server.command(command).start().awaitReady();
      assertTrue(server.output().contains("-XX:AOTMode=on"), server.output());
    }
  }

  /**
   * With 64 GiB, the heap is too large for the compressed pointers that the cache was made with.
   */
  @ParameterizedTest
  @ValueSource(strings = {"", "-XX:MaxRAM=64g"})
  void commandPrintsOnlyItsResult(String options) throws Exception {
    String output =
        run("cd / && JDK_JAVA_OPTIONS=%s %s --version".formatted(options, entryPoint()));
    assertTrue(output.matches("(?i)muster \\S+\n"), output);
  }

  @Test
  void commandUsesOptionsFromTheEnvironment() throws Exception {
    for (String options : List.of("-Dnote=1", "-Dnote=\"a b\"")) {
      String output =
          run(
              "JDK_JAVA_OPTIONS='%s -XshowSettings:properties' %s --version"
                  .formatted(options, entryPoint()));
      assertTrue(output.contains("note = " + options.replaceAll("-Dnote=|\"", "")), output);
    }
  }

  @Test
  void anyUserCanReadTheCache() throws Exception {
    assertTrue(
        Files.getPosixFilePermissions(folder.resolve("muster.aot"))
            .contains(PosixFilePermission.OTHERS_READ));
  }

  private static String entryPoint() {
    return String.join(" ", image.entryPoint()).replace(image.only("WORKDIR"), folder.toString());
  }

  private static void copy(Copy copy) throws IOException {
    Path source =
        Path.of(
            copy.from().isEmpty()
                ? copy.source()
                : copy.source().substring(CHECKOUT_IN_IMAGE.length()));
    Path target = folder.resolve(copy.target());
    if (Files.isRegularFile(source)) {
      target = target.resolve(source.getFileName());
    }
    try (Stream<Path> files = Files.walk(source)) {
      for (Path file : (Iterable<Path>) files::iterator) {
        Files.copy(
            file,
            target.resolve(source.relativize(file).toString()),
            StandardCopyOption.COPY_ATTRIBUTES,
            StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  /** Runs a command that must succeed, and returns both of its output streams. */
  private static String run(String command) throws Exception {
    Files.createDirectories(LOGS);
    Path log = LOGS.resolve("build.log");
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-c", command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().put("PATH", path);
    builder.environment().remove("JAVA_HOME");
    Process process = builder.start();
    try {
      assertTrue(process.waitFor(TRAINED_WITHIN_MINUTES, TimeUnit.MINUTES), command);
      assertEquals(0, process.exitValue(), () -> command + ", see " + log);
      return Files.readString(log);
    } finally {
      process.destroy();
    }
  }
}
