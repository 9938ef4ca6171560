package dev.muster.quarkus.deployment.devservices;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jboss.logging.Logger;

/** A server in a temporary directory. Both end with this JVM at the latest, however it exits. */
final class ServerProcess implements AutoCloseable {
  static final String OWN_JAVA = Path.of(System.getProperty("java.home"), "bin", "java").toString();

  private static final Logger LOG = Logger.getLogger(ServerProcess.class);
  private static final Pattern LISTENING =
      Pattern.compile("Listening on: (http://127\\.0\\.0\\.1:\\d+)");

  /** Other variables could configure the server, such as the application's QUARKUS_HTTP_PORT. */
  private static final Pattern INHERITED_VARIABLE =
      Pattern.compile("(?i)PATH|HOME|JAVA_HOME|LANG|LC_\\w+|TZ|TEMP|TMP|SystemRoot");

  /** On Windows, this path is relative to the current drive, and must not be run. */
  private static final Path SHELL = Path.of("/bin/sh");

  private static final int LINES_RETAINED = 30;
  private static final long STOP_TIMEOUT_SECONDS = 10;

  private final Process supervisor;
  private final Path directory;
  private final Queue<String> lastLines = new ArrayBlockingQueue<>(LINES_RETAINED);
  private final CompletableFuture<URI> url = new CompletableFuture<>();

  private ServerProcess(Process supervisor, Path directory) {
    this.supervisor = supervisor;
    this.directory = directory;
  }

  /** Launches the server without waiting for it. */
  static ServerProcess launch(Path server, int port) throws IOException {
    Path directory = Files.createTempDirectory("muster-devservices-");
    ServerProcess process;
    try {
      List<String> command = supervisorCommand(directory);
      command.addAll(ServerCommand.of(server, directory));
      writeSettings(directory, port);
      ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
      builder.environment().keySet().removeIf(INHERITED_VARIABLE.asMatchPredicate().negate());
      process = new ServerProcess(builder.start(), directory);
    } catch (IOException | RuntimeException e) {
      Supervisor.delete(directory);
      throw e;
    }
    Thread reader = new Thread(process::readOutput, "muster-devservices-log");
    reader.setDaemon(true);
    reader.start();
    return process;
  }

  private static List<String> supervisorCommand(Path directory) throws IOException {
    String name = Supervisor.class.getName();
    String resource = name.replace('.', '/') + ".class";
    Path copy = directory.resolve(resource);
    Files.createDirectories(copy.getParent());
    try (InputStream code = Supervisor.class.getResourceAsStream("/" + resource)) {
      Files.copy(Objects.requireNonNull(code), copy);
    }
    List<String> command = new ArrayList<>();
    if (SHELL.isAbsolute() && Files.isExecutable(SHELL)) {
      // Ctrl-C signals the whole process group, but the application needs the server to deregister.
      command.addAll(List.of(SHELL.toString(), "-c", "trap '' INT; exec \"$@\"", "sh"));
    }
    command.addAll(List.of(OWN_JAVA, "-Xmx32m", "-Xint", "-XX:+UseSerialGC"));
    command.addAll(List.of("-cp", directory.toString(), name, directory.toString()));
    return command;
  }

  private static void writeSettings(Path directory, int port) throws IOException {
    byte[] masterKey = new byte[32];
    new SecureRandom().nextBytes(masterKey);
    Files.write(
        Files.createDirectory(directory.resolve("config")).resolve("application.properties"),
        List.of(
            "quarkus.http.host=127.0.0.1",
            "quarkus.http.port=" + port,
            "muster.zookeeper.enabled=false",
            "muster.nacos.enabled=false",
            "muster.secrets.keys=dev:" + Base64.getEncoder().encodeToString(masterKey)));
  }

  private void readOutput() {
    try (BufferedReader output = supervisor.inputReader(StandardCharsets.UTF_8)) {
      for (String line; (line = output.readLine()) != null; ) {
        LOG.debug(line);
        while (!lastLines.offer(line)) {
          lastLines.remove();
        }
        Matcher listening = LISTENING.matcher(line);
        if (listening.find()) {
          url.complete(URI.create(listening.group(1)));
        }
      }
    } catch (IOException e) {
      LOG.debug("Cannot read the server's output", e);
    }
    url.completeExceptionally(new IOException("The server has exited"));
  }

  /** Waits until the server listens. A failure includes the server's last output. */
  URI awaitUrl(Duration timeout) throws IOException, InterruptedException {
    try {
      return url.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException exited) {
      throw failure("exited during startup");
    } catch (TimeoutException e) {
      throw failure("did not start within muster.devservices.start-timeout");
    }
  }

  IOException failure(String problem) {
    return new IOException(
        "The Muster server " + problem + ". Its last output:\n" + String.join("\n", lastLines));
  }

  Path directory() {
    return directory;
  }

  boolean isAlive() {
    return supervisor.isAlive();
  }

  @Override
  public void close() {
    try {
      supervisor.getOutputStream().close();
      if (!supervisor.waitFor(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        LOG.warnf(
            "The Muster server, a child of process %d, has not stopped yet", supervisor.pid());
      }
    } catch (IOException e) {
      supervisor.destroy();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
