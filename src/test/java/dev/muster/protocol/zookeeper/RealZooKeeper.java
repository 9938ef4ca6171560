package dev.muster.protocol.zookeeper;

import dev.muster.cluster.Await;
import dev.muster.cluster.Ports;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.TerminalFailureException;

/** Apache ZooKeeper in a separate process, as the reference for Muster's behavior. */
public final class RealZooKeeper implements ProtocolServer {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

  private static final String LOGGING =
      """
      logger.level=WARN
      logger.handlers=CONSOLE
      handler.CONSOLE=org.jboss.logmanager.handlers.ConsoleHandler
      handler.CONSOLE.formatter=PATTERN
      formatter.PATTERN=org.jboss.logmanager.formatters.PatternFormatter
      formatter.PATTERN.properties=pattern
      formatter.PATTERN.pattern=%d %p %c %s%e%n
      """;

  private final InetSocketAddress address;
  private final Process process;

  private RealZooKeeper(InetSocketAddress address, Process process) {
    this.address = address;
    this.process = process;
  }

  /**
   * Starts a standalone server and waits until it is ready. Its data stays in the folder across
   * restarts.
   *
   * @param settings lines for {@code zoo.cfg}, such as {@code tickTime=500}; later lines take
   *     precedence
   */
  static RealZooKeeper start(Path folder, String... settings) throws IOException {
    return start(folder, List.of(), settings);
  }

  static RealZooKeeper start(Path folder, List<String> jvmOptions, String... settings)
      throws IOException {
    InetSocketAddress address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.free());
    List<String> lines =
        new ArrayList<>(
            List.of(
                "dataDir=" + folder.resolve("data"),
                "clientPortAddress=" + address.getAddress().getHostAddress(),
                "clientPort=" + address.getPort(),
                "maxClientCnxns=0",
                "tickTime=2000",
                "admin.enableServer=false",
                "4lw.commands.whitelist=*",
                "extendedTypesEnabled=true",
                "enforceQuota=true",
                "authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider",
                // Tests make thousands of sequential writes and need no durability.
                "forceSync=no"));
    lines.addAll(List.of(settings));
    List<String> options = new ArrayList<>(jvmOptions);
    Collections.addAll(
        options,
        "-Xmx256m",
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        // Never delete empty containers, so that comparisons do not depend on timing.
        "-Dznode.container.checkIntervalMs=" + Integer.MAX_VALUE);
    Process process = launch(folder, lines, options.toArray(String[]::new));
    RealZooKeeper server = new RealZooKeeper(address, process);
    server.awaitReady(folder);
    return server;
  }

  /**
   * Starts a standalone or ensemble server without waiting for it. The process ends with this JVM.
   *
   * @param folder the directory for its configuration and log
   * @param lines the lines of {@code zoo.cfg}
   */
  public static Process launch(Path folder, List<String> lines, String... jvmOptions)
      throws IOException {
    Path configuration = Files.write(folder.resolve("zoo.cfg"), lines);
    Path logging = Files.writeString(folder.resolve("logging.properties"), LOGGING);
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of(jvmOptions));
    command.add("-Djava.util.logging.manager=org.jboss.logmanager.LogManager");
    command.add("-Dlogging.configuration=" + logging.toUri());
    command.add("-cp");
    command.add(classPath());
    command.add(QuorumPeerMain.class.getName());
    command.add(configuration.toString());
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("zookeeper.log").toFile())
            .start();
    // An aborted test run must not leave the process behind.
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    return process;
  }

  @Override
  public InetSocketAddress address() {
    return address;
  }

  @Override
  public void close() {
    process.destroy();
    try {
      if (!process.waitFor(10, TimeUnit.SECONDS)) process.destroyForcibly().waitFor();
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }

  private void awaitReady(Path folder) throws IOException {
    try {
      Await.that("ZooKeeper is ready")
          .atMost(START_TIMEOUT)
          .failFast(() -> !process.isAlive())
          .until(this::isReady);
    } catch (ConditionTimeoutException | TerminalFailureException failure) {
      close();
      throw new IllegalStateException(
          "ZooKeeper did not start: " + Files.readString(folder.resolve("zookeeper.log")), failure);
    }
  }

  private boolean isReady() {
    try {
      // A starting server can accept the connection and never close it.
      return WireClient.fourLetterCommand(address, "isro", Duration.ofSeconds(1)).equals("rw");
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Returns the test class path without Quarkus, which would buffer the log output until it starts.
   */
  private static String classPath() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry -> !Path.of(entry).getFileName().toString().startsWith("quarkus"))
        .collect(Collectors.joining(File.pathSeparator));
  }
}
