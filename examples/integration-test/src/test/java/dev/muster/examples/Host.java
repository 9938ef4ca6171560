package dev.muster.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A Linux host with its own name and network, from which no packet reaches the real ones. */
final class Host implements AutoCloseable {
  static final String NAME = "web-7";

  private final Path directory;
  private final List<Process> processes = new ArrayList<>();
  private final Process holder;

  /** Creates the host with the interfaces eth0 and eth1, which have no addresses yet. */
  Host(Path directory) throws IOException {
    this.directory = directory;
    String script =
        """
        hostname %s
        ip link set lo up
        for n in 0 1; do
          ip link add eth$n up type veth peer name peer$n
          ip link set peer$n up
        done
        echo ready
        exec cat
        """
            .formatted(NAME);
    holder =
        new ProcessBuilder("unshare", "--map-root-user", "--net", "--uts", "sh", "-ec", script)
            .redirectErrorStream(true)
            .start();
    processes.add(holder);
    String line = holder.inputReader(UTF_8).readLine();
    if (!"ready".equals(line)) {
      throw new IOException("Cannot create a network namespace: " + line);
    }
  }

  /** Replaces the addresses. The first goes to eth0, and the second to eth1. */
  void setAddresses(String... networks) throws IOException {
    run("ip", "address", "flush", "scope", "global");
    for (int i = 0; i < networks.length; i++) {
      run("ip", "address", "add", networks[i], "dev", "eth" + i, "nodad");
    }
  }

  /** Runs a command, and returns its output. Fails unless it exits with 0. */
  String run(String... command) throws IOException {
    Process process = inside(Stream.of(command)).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException(List.of(command) + " failed: " + output);
    }
    return output;
  }

  /**
   * Starts a jar with one JVM option on each line. It resolves only the names in the file "hosts".
   */
  Process launch(Path jar, String options, Path log) throws IOException {
    String command =
        """
        %s/bin/java
        -Xmx256m
        -XX:TieredStopAtLevel=1
        -XX:+UseSerialGC
        -XX:MetaspaceSize=128m
        -Djdk.net.hosts.file=hosts
        %s
        -jar
        %s
        """
            .formatted(
                System.getProperty("java.home"), options.strip(), jar.toAbsolutePath().normalize());
    Process process = inside(command.lines()).redirectOutput(log.toFile()).start();
    processes.add(process);
    return process;
  }

  private ProcessBuilder inside(Stream<String> command) {
    Stream<String> enter =
        Stream.of(
            "nsenter",
            "--target=" + holder.pid(),
            "--user",
            "--preserve-credentials",
            "--net",
            "--uts");
    ProcessBuilder builder = new ProcessBuilder(Stream.concat(enter, command).toList());
    builder.environment().keySet().retainAll(List.of("PATH")); // As under systemd.
    return builder.directory(directory.toFile()).redirectErrorStream(true);
  }

  @Override
  public void close() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }
}
