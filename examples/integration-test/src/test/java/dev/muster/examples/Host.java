package dev.muster.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.restassured.path.json.JsonPath;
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
  private final List<Host> attachedHosts = new ArrayList<>();
  private final Process holder;

  /** Creates the host with the interfaces eth0 and eth1, which have no addresses yet. */
  Host(Path directory) throws IOException {
    this(
        directory,
        new ProcessBuilder("unshare", "--map-root-user"),
        """
        hostname %s
        for n in 0 1; do
          ip link add eth$n up type veth peer name peer$n
          ip link set peer$n up
        done
        """
            .formatted(NAME));
  }

  private Host(Path directory, ProcessBuilder unshare, String setup) throws IOException {
    this.directory = directory;
    String script = setup + "ip link set lo up; echo ready; exec cat";
    unshare.command().addAll(List.of("--net", "--uts", "sh", "-ec", script));
    holder = unshare.redirectErrorStream(true).start();
    processes.add(holder);
    String line = holder.inputReader(UTF_8).readLine();
    if (!"ready".equals(line)) {
      throw new IOException("Cannot create a network namespace: " + line);
    }
  }

  /** Creates another host, whose eth0 is connected to one of this host's bridges. */
  Host attach(String bridge, String name, String network) throws IOException {
    String setup =
        """
        hostname %1$s
        ip link add eth0 up type veth peer name %1$s netns %2$d
        ip address add %3$s dev eth0
        """
            .formatted(name, holder.pid(), network);
    Host attached = new Host(directory, inside(Stream.of("unshare")), setup);
    attachedHosts.add(attached);
    run("ip", "link", "set", name, "up", "master", bridge);
    return attached;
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

  /** Calls a node on this host, which has TestCa's certificate for "muster.test", with curl. */
  JsonPath api(int port, String token, String path, String... options) throws IOException {
    String node = "muster.test:" + port;
    List<String> curl = new ArrayList<>(List.of("curl", "-sS", "-m30", "--fail-with-body"));
    curl.addAll(List.of("--cacert", "ca.crt", "--resolve", node + ":127.0.0.1"));
    curl.addAll(List.of("--oauth2-bearer", token, "https://" + node + "/api/v1/" + path));
    curl.addAll(List.of(options));
    return JsonPath.from(run(curl.toArray(String[]::new)));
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
    return start(command, log);
  }

  /** Starts a command with one argument on each line. It ends with the host at the latest. */
  Process start(String command, Path log) throws IOException {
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
    ProcessBuilder builder =
        new ProcessBuilder(Stream.concat(enter, command).toArray(String[]::new));
    builder.environment().keySet().retainAll(List.of("PATH")); // As under systemd.
    return builder.directory(directory.toFile()).redirectErrorStream(true);
  }

  @Override
  public void close() {
    attachedHosts.forEach(Host::close);
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }
}
