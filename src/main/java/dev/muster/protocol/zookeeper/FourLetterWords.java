package dev.muster.protocol.zookeeper;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.muster.compat.zookeeper.model.ZnodeCaller;
import dev.muster.compat.zookeeper.model.ZnodeSession;
import dev.muster.compat.zookeeper.read.ZnodeSnapshot;
import dev.muster.store.replicated.ClusterStatus;
import dev.muster.version.Version;
import io.micrometer.core.instrument.Timer;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * ZooKeeper's four-letter commands, which are sent instead of a handshake. Tools parse the output,
 * so it follows ZooKeeper's format.
 *
 * @see <a href="https://zookeeper.apache.org/doc/r3.9.3/zookeeperAdmin.html#sc_4lw">The four letter
 *     words</a>
 */
final class FourLetterWords {
  private static final String WILDCARD = "*";

  /** Tools expect a known ZooKeeper version. */
  private static final String VERSION = "3.9.0-muster-" + Version.CURRENT;

  private static final Set<String> KNOWN =
      Set.of(
          "conf", "cons", "crst", "dump", "envi", "isro", "mntr", "ruok", "srst", "srvr", "stat",
          "wchc", "wchp", "wchs");

  private final ServerContext server;
  private final Timer fsync;

  FourLetterWords(ServerContext server, Timer fsync) {
    this.server = server;
    this.fsync = fsync;
  }

  /** Returns whether this is a valid allowlist entry. */
  static boolean isKnown(String word) {
    return KNOWN.contains(word) || word.equals(WILDCARD);
  }

  /** Returns the command's output, or null if the bytes should be read as a frame length. */
  @Nullable String execute(String word) {
    if (!KNOWN.contains(word)) {
      return null;
    }
    Set<String> allowed = server.settings().words();
    // Clients of a read-only server use isro to find a writable one.
    boolean alwaysAllowed = word.equals("isro") && server.settings().readOnlyMode();
    if (!alwaysAllowed && !allowed.contains(word) && !allowed.contains(WILDCARD)) {
      return word + " is not executed because it is not in the whitelist.\n";
    }
    return switch (word) {
      case "ruok" -> "imok";
      case "isro" -> server.isReadOnly() ? "ro" : "rw";
      case "srvr" -> version() + serverSummary();
      case "stat" -> version() + "Clients:\n" + connections(false) + "\n" + serverSummary();
      case "cons" -> connections(true) + "\n";
      case "mntr" -> monitor();
      case "conf" -> configuration();
      case "envi" -> environment();
      case "dump" -> ephemerals();
      case "wchs" -> watches();
      case "wchc" -> watchesBySession();
      case "wchp" -> watchesByPath();
      default -> {
        server.stats().reset();
        yield word.equals("srst") ? "Server stats reset.\n" : "Connection stats reset.\n";
      }
    };
  }

  private String version() {
    return "Zookeeper version: "
        + VERSION
        + ", built on Muster\n"
        + (server.isReadOnly() ? "READ-ONLY mode; serving only read-only clients\n" : "");
  }

  private String mode() {
    if (server.isReadOnly()) {
      return "read-only";
    }
    ClusterStatus status = server.znodes().clusterStatus();
    if (status.members().size() <= 1) {
      return "standalone";
    }
    if (!status.voters().contains(status.node())) {
      return "observer";
    }
    return status.isLeader() ? "leader" : "follower";
  }

  private String serverSummary() {
    ServerStats stats = server.stats();
    ZnodeSnapshot state = server.view().snapshot();
    return String.format(
            Locale.ROOT,
            "Latency min/avg/max: %d/%.4f/%d\n",
            stats.minLatencyMillis(),
            stats.averageLatencyMillis(),
            stats.maxLatencyMillis())
        + "Received: %d\nSent: %d\nConnections: %d\nOutstanding: %d\n"
            .formatted(
                stats.requests.sum(),
                stats.responses(),
                server.connections().size(),
                stats.outstanding.sum())
        + "Zxid: 0x%x\nMode: %s\nNode count: %d\n"
            .formatted(state.revision(), mode(), state.totals().nodes());
  }

  private String connections(boolean withSessions) {
    StringBuilder text = new StringBuilder();
    for (ZooKeeperClientConnection connection : server.connections()) {
      ZnodeSession session = connection.session();
      text.append(" /").append(connection.remote()).append("[1](");
      long received = connection.requestCount();
      long sent = Math.min(received, connection.responseCount());
      text.append("queued=%d,recved=%d,sent=%d".formatted(received - sent, received, sent));
      if (withSessions && session != null) {
        text.append(",sid=0x%x,to=%d".formatted(session.id(), session.timeoutMillis()));
      }
      text.append(")\n");
    }
    return text.toString();
  }

  private String monitor() {
    ServerStats stats = server.stats();
    ZnodeSnapshot.Totals totals = server.view().snapshot().totals();
    ClusterStatus status = server.znodes().clusterStatus();
    Map<String, Object> values = new LinkedHashMap<>();
    values.put("version", VERSION);
    values.put("server_state", mode());
    values.put("min_latency", stats.minLatencyMillis());
    values.put("avg_latency", stats.averageLatencyMillis());
    values.put("max_latency", stats.maxLatencyMillis());
    values.put("packets_received", stats.requests.sum());
    values.put("packets_sent", stats.responses());
    values.put("num_alive_connections", server.connections().size());
    values.put("outstanding_requests", stats.outstanding.sum());
    values.put("znode_count", totals.nodes());
    values.put("watch_count", server.view().watchCount());
    values.put("ephemerals_count", totals.ephemerals());
    values.put("approximate_data_size", totals.bytes());
    values.put("global_sessions", totals.sessions());
    values.put("connection_request_count", stats.handshakes.sum());
    values.put("connection_rejected", stats.rejectedConnections.sum());
    values.put("auth_failed_count", stats.authFailures.sum());
    values.put("uptime", ManagementFactory.getRuntimeMXBean().getUptime());
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
      values.put("open_file_descriptor_count", unix.getOpenFileDescriptorCount());
      values.put("max_file_descriptor_count", unix.getMaxFileDescriptorCount());
    }
    values.putAll(ensembleMetrics(status));
    values.putAll(stats.reads.metrics("readlatency"));
    values.putAll(stats.updates.metrics("updatelatency"));
    values.put("avg_fsynctime", fsync.mean(TimeUnit.MILLISECONDS));
    values.put("max_fsynctime", (long) fsync.max(TimeUnit.MILLISECONDS));
    values.put("cnt_fsynctime", fsync.count());
    values.put("sum_fsynctime", (long) fsync.totalTime(TimeUnit.MILLISECONDS));
    StringBuilder text = new StringBuilder();
    values.forEach((key, value) -> text.append("zk_" + key + "\t" + format(value) + "\n"));
    return text.toString();
  }

  private static String format(Object value) {
    return value instanceof Double number
        ? String.format(Locale.ROOT, "%.4f", number)
        : value.toString();
  }

  /** Returns the {@code mntr} keys that only members of an ensemble report. */
  static Map<String, Object> ensembleMetrics(ClusterStatus status) {
    Map<String, Object> values = new LinkedHashMap<>();
    int members = status.members().size();
    if (members <= 1) {
      return values;
    }
    values.put(
        "quorum_size", status.voters().size()); // ZooKeeper reports the voters, not the majority
    if (status.isLeader()) {
      long followers = status.reachableVoters() - 1L;
      long reachable = status.members().stream().filter(ClusterStatus.Member::reachable).count();
      values.put("learners", members - 1);
      values.put("followers", followers);
      values.put("synced_followers", followers);
      values.put("synced_observers", reachable - status.reachableVoters());
      // Exporters expect these. Non-voters count as observers, and syncs have no queue.
      values.put("synced_non_voting_followers", 0);
      values.put("pending_syncs", 0);
    }
    return values;
  }

  private String configuration() {
    ZooKeeperSettings settings = server.settings();
    return "clientPort=%d\ntickTime=%d\nmaxClientCnxns=%d\n"
            .formatted(settings.port(), settings.tickMillis(), settings.connectionsPerAddressMax())
        + "minSessionTimeout=%d\nmaxSessionTimeout=%d\n"
            .formatted(settings.negotiateTimeout(0), settings.negotiateTimeout(Integer.MAX_VALUE));
  }

  private static String environment() {
    StringBuilder text = new StringBuilder("Environment:\nzookeeper.version=" + VERSION + "\n");
    for (String name : new String[] {"java.version", "java.vendor", "os.name", "os.arch"}) {
      text.append(name).append('=').append(System.getProperty(name)).append('\n');
    }
    return text.toString();
  }

  private String ephemerals() {
    ZnodeCaller anonymous = server.znodes().connect("", null);
    var paths = server.view().snapshot().ephemerals(anonymous);
    return "Sessions with Ephemerals (%d):\n".formatted(paths.size()) + bySession(paths, ":");
  }

  private static String bySession(Map<Long, ? extends Iterable<String>> paths, String suffix) {
    StringBuilder text = new StringBuilder();
    paths.forEach((session, sessionPaths) -> {
      text.append("0x%x%s\n".formatted(session, suffix));
      sessionPaths.forEach(path -> text.append('\t').append(path).append('\n'));
    });
    return text.toString();
  }

  private String watches() {
    Map<String, Set<Long>> sessions = server.view().watchingSessionsByPath();
    return String.format(
        Locale.ROOT,
        "%d connections watching %d paths\nTotal watches:%d\n",
        sessions.values().stream().flatMap(Set::stream).distinct().count(),
        sessions.size(),
        server.view().watchCount());
  }

  private String watchesByPath() {
    StringBuilder text = new StringBuilder();
    server
        .view()
        .watchingSessionsByPath()
        .forEach((path, sessions) -> {
          text.append(path).append('\n');
          sessions.forEach(session -> text.append("\t0x%x\n".formatted(session)));
        });
    return text.toString();
  }

  private String watchesBySession() {
    Map<Long, Set<String>> paths = new TreeMap<>();
    server
        .view()
        .watchingSessionsByPath()
        .forEach((path, sessions) ->
            sessions.forEach(
                session -> paths.computeIfAbsent(session, first -> new TreeSet<>()).add(path)));
    return bySession(paths, "");
  }
}
