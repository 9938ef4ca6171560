package dev.muster.spring;

import dev.muster.client.Muster;
import dev.muster.client.MusterException;
import dev.muster.client.Precondition;
import dev.muster.client.internal.framework.ServerJvm;
import dev.muster.spring.config.StartupException;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.FileSystemUtils;

/** A server process on a free loopback port, with its data in a temporary directory. */
final class LocalServer implements AutoCloseable {
  private static final Pattern LISTENING =
      Pattern.compile("Listening on: (http://127\\.0\\.0\\.1:\\d+)\\D");
  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
  private static final Path SEED_DEFAULT = Path.of("src/main/muster");

  private final MusterProperties.Local settings;
  private final Path directory;
  private final Process process;
  private final URI url;

  private LocalServer(MusterProperties.Local settings, Path directory, Process process, URI url) {
    this.settings = settings;
    this.directory = directory;
    this.process = process;
    this.url = url;
  }

  /** Starts a server and waits until it listens. A failure includes the server's output. */
  static LocalServer start(MusterProperties.Local settings) {
    Path directory = null;
    Process process = null;
    try {
      directory = Files.createTempDirectory("muster-local-");
      Path log = directory.resolve("server.log");
      process =
          processFor(withExtension(settings.server()))
              .directory(directory.toFile())
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
      return new LocalServer(settings, directory, process, awaitUrl(process, log));
    } catch (IOException | InterruptedException e) {
      if (e instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      stop(process, directory);
      throw new StartupException(
          "Cannot start a local Muster server: " + e.getMessage(),
          "Put the muster command on the PATH, or set muster.local.server to its path.");
    }
  }

  /** On Windows, the command is {@code muster.cmd}, but Java only tries the extension .exe. */
  private static String withExtension(String server) {
    boolean isWindows = File.separatorChar == '\\';
    return isWindows && !new File(server).getName().contains(".") ? server + ".cmd" : server;
  }

  private static ProcessBuilder processFor(String server) throws IOException {
    Path file = Path.of(server).toAbsolutePath();
    ServerJvm jvm = ServerJvm.ofThisMachine();
    ProcessBuilder builder =
        server.endsWith(".jar")
            ? new ProcessBuilder(
                jvm.command(), "-Xmx512m", "-XX:TieredStopAtLevel=1", "-jar", file.toString())
            : new ProcessBuilder(Files.isRegularFile(file) ? file.toString() : server, "server");
    byte[] masterKey = new byte[32];
    new SecureRandom().nextBytes(masterKey);
    Map<String, String> variables = builder.environment();
    variables.keySet().removeIf(name -> name.startsWith("MUSTER_") || name.startsWith("QUARKUS_"));
    jvm.home().ifPresent(home -> variables.put("JAVA_HOME", home.toString()));
    variables.put("QUARKUS_HTTP_HOST", "127.0.0.1");
    variables.put("QUARKUS_HTTP_PORT", "0");
    variables.put("MUSTER_ZOOKEEPER_ENABLED", "false");
    variables.put("MUSTER_NACOS_ENABLED", "false");
    variables.put("MUSTER_SECRETS_KEYS", "local:" + Base64.getEncoder().encodeToString(masterKey));
    return builder;
  }

  private static URI awaitUrl(Process process, Path log) throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (true) {
      boolean hasExited = process.waitFor(50, TimeUnit.MILLISECONDS);
      String output = new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
      if (hasExited || System.nanoTime() - start > START_TIMEOUT.toNanos()) {
        throw new IOException(
            (hasExited ? "it exited" : "it timed out") + " with this output:\n" + output);
      }
      Matcher listening = LISTENING.matcher(output);
      if (listening.find()) {
        return URI.create(listening.group(1));
      }
    }
  }

  URI url() {
    return url;
  }

  /** Returns the settings that override the application's. No caller needs to wait for a drain. */
  MapPropertySource settings() {
    return new MapPropertySource(
        "musterLocal",
        Map.of("muster.url", url.toString(), "muster.registration.drain-timeout", "0s"));
  }

  /** Creates the client's namespace, and publishes each seed file as the item named by its path. */
  void seed(Muster client) {
    client.createNamespace();
    Path seed = settings.seed() == null ? SEED_DEFAULT : Path.of(settings.seed());
    if (settings.seed() == null && !Files.exists(seed)) {
      return;
    }
    try (Stream<Path> files = Files.walk(seed)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String item = seed.relativize(file).toString().replace(File.separatorChar, '/');
        if (!item.startsWith(".") && !item.contains("/.")) {
          // With this content type, the server infers the format from the name.
          client.put(
              item, Files.readAllBytes(file), "application/octet-stream", Precondition.none());
        }
      }
    } catch (IOException | MusterException e) {
      throw new StartupException(
          "Cannot publish the files in " + seed + ": " + e, "Correct them, or muster.local.seed.");
    }
  }

  @Override
  public void close() {
    stop(process, directory);
  }

  private static void stop(@Nullable Process process, @Nullable Path directory) {
    if (process != null) {
      List<ProcessHandle> descendants = process.descendants().toList();
      descendants.forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly().onExit().completeOnTimeout(process, 5, TimeUnit.SECONDS).join();
      // On Windows, the server is a child of the script, and its open files cannot be deleted.
      descendants.forEach(
          each -> each.onExit().completeOnTimeout(each, 5, TimeUnit.SECONDS).join());
    }
    FileSystemUtils.deleteRecursively(directory == null ? null : directory.toFile());
  }
}
