package dev.muster.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A private network with a DNS server, created by {@code network.sh}, that connects simulated pods
 * to this machine. It disappears with its processes, however this JVM exits. A JVM can have only
 * one at a time.
 */
final class PodNetwork implements AutoCloseable {
  private static final Duration CREATED_WITHIN = Duration.ofSeconds(60);
  private static final int FIRST_POD = 10;
  private static final int LAST_POD = 254;
  private static final List<String> TOOLS =
      List.of("unshare", "nsenter", "setpriv", "chroot", "ip", "tc", "iptables", "dnsmasq");

  private final long jvmPid = ProcessHandle.current().pid();
  // Derived from the pid, so that concurrent JVMs use different subnets.
  private final String subnet = "10.%d.%d.".formatted(128 + jvmPid / 256 % 128, jvmPid % 256);
  private final Path records;
  private final Process process;
  private int last = FIRST_POD - 1;

  /** The direction of the traffic that a partition drops. */
  enum Partition {
    BOTH,
    INBOUND,
    OUTBOUND
  }

  /** Creates the network. Its DNS server has no records yet. */
  PodNetwork(Path folder) throws IOException {
    records = Files.createDirectories(folder.resolve("records"));
    Path log = folder.resolve("network.log");
    process =
        new ProcessBuilder(
                "unshare",
                "--net",
                script("network.sh"),
                Long.toString(jvmPid),
                subnet,
                records.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    Guardian.guard(process);
    Await.until(
        CREATED_WITHIN,
        () -> "the network is up; see " + log,
        () -> {
          NetworkInterface link = NetworkInterface.getByName(name());
          return link != null && link.isUp();
        });
  }

  /** Ends the calling test if this machine cannot create the network; see {@link Prerequisites}. */
  static void assumePossible() {
    List<String> missing = new ArrayList<>(TOOLS);
    missing.removeIf(Prerequisites::isInstalled);
    if (!System.getProperty("user.name").equals("root")) {
      missing.add("root privileges");
    }
    if (missing.isEmpty() && !mayUnshare()) {
      missing.add("permission to create namespaces, which a container may lack");
    }
    Prerequisites.require(missing.isEmpty(), "simulated pods, and they need " + missing);
  }

  private static boolean mayUnshare() {
    try {
      return new ProcessBuilder("unshare", "--net", "--mount", "true").start().waitFor() == 0;
    } catch (IOException | InterruptedException failed) {
      throw new AssertionError(failed);
    }
  }

  static String script(String name) {
    return Path.of("src", "test", "resources", "pods", name).toAbsolutePath().toString();
  }

  /** Returns the pid of the process that owns the network namespace. */
  long pid() {
    return process.pid();
  }

  /** Returns this machine's address on the network. */
  String localAddress() {
    return subnet + 1;
  }

  /** Returns the address of the host on which {@link #runJava} runs. */
  String remoteAddress() {
    return subnet + 2;
  }

  /** Runs a main class of the tests inside the network namespace and returns its output. */
  String runJava(Class<?> main, Path log, List<String> arguments)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "nsenter",
                "--net",
                "--target",
                Long.toString(pid()),
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName()));
    command.addAll(arguments);
    Process started = new ProcessBuilder(command).redirectError(log.toFile()).start();
    Guardian.guard(started);
    String printed = new String(started.getInputStream().readAllBytes(), UTF_8);
    started.waitFor();
    return printed;
  }

  /** Allocates an address that has not been used before. */
  String nextAddress() {
    if (last == LAST_POD) {
      throw new IllegalStateException("all addresses of " + subnet + " are allocated");
    }
    return subnet + ++last;
  }

  /** Replaces all DNS records. */
  void setDnsRecords(Map<String, String> addressesByName) {
    StringBuilder lines = new StringBuilder();
    addressesByName.forEach(
        (name, address) -> lines.append(address).append(' ').append(name).append('\n'));
    try {
      // dnsmasq reads every new file in the folder unless its name starts with a dot.
      Path next = Files.writeString(records.resolve(".next"), lines);
      Files.move(next, records.resolve("pods"), StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Partitions a pod from the other pods and the DNS server. This machine can still reach it. */
  void partition(MusterProcess pod, Partition direction) {
    if (direction != Partition.OUTBOUND) {
      filter(pod, "-A", "INPUT", "-i", "eth0", "!", "-s", subnet + 1, "-j", "DROP");
    }
    if (direction != Partition.INBOUND) {
      filter(pod, "-A", "OUTPUT", "-o", "eth0", "!", "-d", subnet + 1, "-j", "DROP");
    }
  }

  /** Limits the traffic from this machine into the network, to a rate such as {@code 5mbit}. */
  void limitRate(String rate) {
    run(
        List.of(
            "tc", "qdisc", "replace", "dev", name(), "root", "tbf", "rate", rate, "burst", "32k",
            "latency", "200ms"));
  }

  void heal(MusterProcess pod) {
    filter(pod, "-F");
  }

  private static void filter(MusterProcess pod, String... rule) {
    List<String> command =
        new ArrayList<>(
            List.of("nsenter", "--net", "--target", Long.toString(pod.pid()), "iptables", "-w"));
    command.addAll(List.of(rule));
    run(command);
  }

  private static void run(List<String> command) {
    try {
      int exit = new ProcessBuilder(command).inheritIO().start().waitFor();
      if (exit != 0) {
        throw new IllegalStateException(command + " ended with " + exit);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted", e);
    }
  }

  private String name() {
    return "muster-" + jvmPid;
  }

  /** Removes the network. Close the pods first. */
  @Override
  public void close() {
    // Delete the link now. The kernel cleans up lazily, and the next network reuses the name.
    run(List.of("ip", "link", "delete", name()));
    process.destroyForcibly();
  }
}
