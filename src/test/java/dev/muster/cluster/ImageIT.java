package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.muster.kubernetes.Dockerfile;
import dev.muster.kubernetes.Dockerfile.Copy;
import dev.muster.kubernetes.Dockerfile.Instruction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the last stage of {@code Dockerfile.jvm} outside a container. Skipped without a JDK 25. */
@Tag("extended")
class ImageIT {
  private static final Path LOGS = Path.of("target", "cluster-logs", "ImageIT");
  private static final Path PACKAGE = Path.of("target", "quarkus-app");
  private static final String PACKAGE_IN_IMAGE = "/muster/target/quarkus-app/";
  private static final long TRAINED_WITHIN_MINUTES = 4;

  @TempDir Path folder;

  @Test
  void startsWithAotCache() throws Exception {
    String java = System.getenv("JAVA25_HOME");
    assumeTrue(java != null, "needs a JDK of 25 or newer, which JAVA25_HOME names");
    String path = Path.of(java, "bin") + ":" + System.getenv("PATH");
    Dockerfile.Stage image = Dockerfile.of("Dockerfile.jvm").image();
    for (Instruction step : image.instructions()) {
      if (step.name().equals("COPY")) {
        copy(Dockerfile.Stage.copy(step.arguments()));
      } else if (step.name().equals("RUN") && step.arguments().startsWith("./")) {
        run(step.arguments(), path);
      }
    }

    try (MusterProcess server = new MusterProcess("image", folder.resolve("data"), LOGS)) {
      Map<String, String> environment = new TreeMap<>(image.environment());
      environment.put("PATH", path);
      environment.put("MUSTER_DATA_DIR", server.data().toString());
      environment.put("QUARKUS_HTTP_PORT", Integer.toString(server.httpPort()));
      // Makes the JVM exit if it cannot use the AOT cache.
      environment.put("JDK_JAVA_OPTIONS", "-XX:AOTMode=on");
      List<String> command = new ArrayList<>(List.of("env", "--chdir=" + folder));
      environment.forEach((name, value) -> command.add(name + "=" + value));
      command.addAll(image.entryPoint());
      server.command(command).start().awaitReady();
      assertTrue(server.output().contains("-XX:AOTMode=on"), server.output());
    }
  }

  private void copy(Copy copy) throws IOException {
    Path source =
        copy.from().isEmpty()
            ? Path.of(copy.source())
            : PACKAGE.resolve(copy.source().replace(PACKAGE_IN_IMAGE, ""));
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

  private void run(String command, String path) throws Exception {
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
    } finally {
      process.destroy();
    }
  }
}
