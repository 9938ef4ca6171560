package dev.muster.cluster;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * A server process that runs the packaged jar, or the native executable in {@code
 * -Dmuster.executable}. It can be killed, paused, resumed, and restarted with the same ports and
 * data. Not thread-safe.
 */
public final class MusterProcess implements AutoCloseable {
  /** The startup timeout, which allows for a busy machine. */
  public static final Duration READY_WITHIN = Duration.ofMinutes(2);

  private static final Duration EXIT_WITHIN = Duration.ofSeconds(60);
  private static final int TAIL_LINES = 40;

  /** Options for short-lived nodes, set by the build. Without them, nodes use {@link #LAUNCH}. */
  private static final List<String> JVM_OPTIONS =
      new Scanner(System.getProperty("muster.jvm", "")).tokens().toList();

  /** The script that starts users' nodes, and so those of benchmarks. It reads JAVA_HOME. */
  private static final Path LAUNCH = Path.of("src/main/dist/jvm/launch");

  private static final HttpClient HTTP =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(Duration.ofSeconds(1))
          .build();

  private final String name;
  private final Path data;
  private final Path logs;
  private final int httpPort;
  private final int zooKeeperPort = Ports.free();
  private final List<String> jvmOptions = new ArrayList<>(JVM_OPTIONS);
  private final Map<String, String> properties = new TreeMap<>();
  private final Map<String, String> environment = new TreeMap<>();
  private List<String> wrapper = List.of();
  private List<String> customCommand = List.of();
  private volatile URI uri;
  private Path jar;
  private String executable = System.getProperty("muster.executable");
  private Process process;
  private Path log;
  private int starts;

  /**
   * Configures a node without starting it.
   *
   * @param data the data directory, which is created if necessary
   * @param logs the directory for the node's output, one file per start
   */
  public MusterProcess(String name, Path data, Path logs) {
    this.name = name;
    this.data = data;
    this.logs = logs;
    this.httpPort = Ports.free();
    this.uri = URI.create("http://127.0.0.1:" + httpPort);
    set("muster.node.name", name);
    set("muster.data.dir", data.toString());
    set("quarkus.http.host", "127.0.0.1");
    set("quarkus.http.port", Integer.toString(httpPort));
    set("muster.zookeeper.port", Integer.toString(zooKeeperPort));
  }

  /** Sets a configuration property for later starts. */
  public MusterProcess set(String property, String value) {
    properties.put(property, value);
    return this;
  }

  /** Sets an environment variable for later starts. Properties take precedence. */
  public MusterProcess environment(String variable, String value) {
    environment.put(variable, value);
    return this;
  }

  /** Replaces the command for later starts. The properties and JVM options are then ignored. */
  public MusterProcess command(List<String> command) {
    customCommand = command;
    return this;
  }

  /** Sets a program, such as taskset, that executes the command of later starts. */
  public MusterProcess wrappedIn(String... program) {
    wrapper = List.of(program);
    return this;
  }

  /** Sets the address at which a custom command serves HTTP. */
  void setUri(URI otherUri) {
    uri = otherUri;
  }

  /** Selects the jar for later starts. */
  public MusterProcess build(Path otherJar) {
    jar = otherJar;
    return this;
  }

  /** Selects a native executable for later starts. */
  public MusterProcess executable(String path) {
    executable = path;
    return this;
  }

  /** Replaces the JVM options for later starts. */
  public MusterProcess jvm(String... options) {
    jvmOptions.clear();
    jvmOptions.addAll(List.of(options));
    return this;
  }

  /** Starts the process and returns at once. */
  public MusterProcess start() {
    if (isAlive()) {
      throw new IllegalStateException(name + " is running, pid " + pid());
    }
    try {
      Files.createDirectories(data);
      Files.createDirectories(logs);
      log = logs.resolve(name + "-" + ++starts + ".log");
      ProcessBuilder builder =
          new ProcessBuilder(customCommand.isEmpty() ? command() : customCommand);
      builder.environment().putAll(environment);
      process =
          builder
              .directory(data.toFile())
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
      process.getOutputStream().close();
      Guardian.guard(process);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return this;
  }

  /** Returns the command for the current properties and JVM options. */
  List<String> command() {
    List<String> command = new ArrayList<>(wrapper);
    if (executable != null) {
      command.add(Path.of(executable).toAbsolutePath().toString());
      jvmOptions.stream().filter(option -> !option.startsWith("-XX:")).forEach(command::add);
      properties.forEach((property, value) -> command.add("-D" + property + "=" + value));
      return command;
    }
    Path build = jar == null ? jar() : jar;
    command.addAll(JVM_OPTIONS.isEmpty() ? launcher(build) : testJvm(build));
    command.addAll(jvmOptions);
    properties.forEach((property, value) -> command.add("-D" + property + "=" + value));
    command.add("-jar");
    command.add(build.toString());
    return command;
  }

  /** Prefers the script of the build's own checkout, which has that version's JVM options. */
  private static List<String> launcher(Path build) {
    Path own = build.getParent().getParent().resolveSibling(LAUNCH);
    return List.of(
        (Files.exists(own) ? own : LAUNCH).toAbsolutePath().toString(), build.toString());
  }

  /** Returns this JVM, with the checkout's options and cache if they exist. It never trains. */
  private static List<String> testJvm(Path build) {
    Path target = build.getParent().getParent();
    Path options = target.resolveSibling("src/main/dist/jvm/options");
    Path cache = target.resolve("cache/server.aot");
    List<String> all = new ArrayList<>();
    all.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    if (Files.exists(options)) {
      all.addAll(List.of("@" + options, "@" + options + "-25"));
    }
    if (Files.exists(cache)) {
      all.addAll(List.of("-XX:AOTCache=" + cache, "-XX:-AOTReplayTraining", "-Xlog:aot*=off"));
    }
    return all;
  }

  /** Waits until the node exits or logs its first line, which it does before opening its data. */
  void awaitFirstOutput() {
    Await.until(READY_WITHIN, () -> name + " logs a line", () -> !isAlive() || Files.size(log) > 0);
  }

  /** Waits until the node is ready and no election is under way. Fails at once if it exits. */
  public MusterProcess awaitReady() {
    Await.until(
        READY_WITHIN,
        () -> name + " is ready; its log ends with\n" + tail(),
        () -> {
          if (!isAlive()) {
            throw new AssertionError(
                name
                    + " ended with exit code "
                    + process.exitValue()
                    + "; its log ends with\n"
                    + tail());
          }
          return Files.size(log) > 0
              && passes("ready", body -> !body.contains("\"confirmed\": false"));
        });
    return this;
  }

  /** Waits until the node serves HTTP, which needs no quorum. */
  public MusterProcess awaitStarted() {
    Await.until(
        READY_WITHIN,
        () -> name + " has started; its log ends with\n" + tail(),
        () -> passes("started", body -> true));
    return this;
  }

  public boolean isReady() {
    return passes("ready", body -> true);
  }

  private boolean passes(String probe, Predicate<String> acceptsBody) {
    try {
      HttpRequest request =
          HttpRequest.newBuilder(uri().resolve("/q/health/" + probe))
              .timeout(Duration.ofSeconds(2))
              .build();
      var response = HTTP.send(request, BodyHandlers.ofString());
      return response.statusCode() == 200 && acceptsBody.test(response.body());
    } catch (IOException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Sends SIGKILL and waits for the process to exit. */
  public void kill() {
    if (process != null) {
      process.destroyForcibly();
      awaitExit();
    }
  }

  /** Sends SIGTERM, waits for the process to exit, and returns the exit code. */
  public int stop() {
    process.destroy();
    return awaitExit();
  }

  /** Waits for the process to exit and returns the exit code. */
  public int awaitExit() {
    try {
      if (!process.waitFor(EXIT_WITHIN.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new AssertionError(
            name + " has not ended within " + EXIT_WITHIN + "; its log ends with\n" + tail());
      }
      return process.exitValue();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted", e);
    }
  }

  /** Sends SIGSTOP, which freezes the process and leaves its sockets open. */
  public void pause() {
    signal("STOP");
    Await.until(EXIT_WITHIN, () -> name + " has stopped", () -> !hasRunningThread());
  }

  /** A signal takes effect asynchronously. Only Linux shows when it has reached every thread. */
  private boolean hasRunningThread() throws IOException {
    File[] threads = new File("/proc/" + pid() + "/task").listFiles();
    for (File thread : threads == null ? new File[0] : threads) {
      if (Files.readString(thread.toPath().resolve("status")).matches("(?s).*State:\\s[RS] .*")) {
        return true;
      }
    }
    return false;
  }

  /** Sends SIGCONT. */
  public void resume() {
    signal("CONT");
  }

  /** Deletes all data, as a disk replacement would. The process must be stopped. */
  public void emptyData() {
    if (isAlive()) {
      throw new IllegalStateException(name + " is running");
    }
    try {
      Files.walkFileTree(data, new Deleter());
      Files.createDirectories(data);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public boolean isAlive() {
    return process != null && process.isAlive();
  }

  public long pid() {
    return process.pid();
  }

  public String name() {
    return name;
  }

  public Path data() {
    return data;
  }

  /** Returns the output since the latest start. */
  public String output() {
    try {
      return Files.readString(log);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public int httpPort() {
    return httpPort;
  }

  public int zooKeeperPort() {
    return zooKeeperPort;
  }

  /** Returns the base URI, which has no path. */
  public URI uri() {
    return uri;
  }

  @Override
  public void close() {
    kill();
  }

  /** Returns the jar under test. */
  public static Path jar() {
    Path jar =
        Path.of(System.getProperty("muster.jar", "target/quarkus-app/quarkus-run.jar"))
            .toAbsolutePath();
    if (!Files.exists(jar)) {
      throw new IllegalStateException(
          "there is no " + jar + "; package it first, or set the system property muster.jar");
    }
    return jar;
  }

  private void signal(String signal) {
    try {
      int exit =
          new ProcessBuilder("kill", "-" + signal, Long.toString(pid()))
              .inheritIO()
              .start()
              .waitFor();
      if (exit != 0) {
        throw new IllegalStateException("kill -" + signal + " " + pid() + " failed");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private String tail() {
    List<String> lines = output().lines().toList();
    return String.join("\n", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()))
        + "\n(full log: "
        + log.toAbsolutePath()
        + ")";
  }

  private static final class Deleter extends SimpleFileVisitor<Path> {
    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
      Files.delete(file);
      return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult postVisitDirectory(Path directory, IOException failure)
        throws IOException {
      Files.delete(directory);
      return FileVisitResult.CONTINUE;
    }
  }
}
