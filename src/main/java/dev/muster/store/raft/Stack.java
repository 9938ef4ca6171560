package dev.muster.store.raft;

import dev.muster.store.raft.log.DurableLog;
import dev.muster.store.raft.log.LogOptions;
import dev.muster.store.raft.membership.Configuration;
import dev.muster.store.raft.membership.MembershipChange;
import dev.muster.store.raft.tls.MemberSockets;
import dev.muster.store.raft.tls.RenewedCredentials;
import dev.muster.store.replicated.MembershipException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jboss.logging.Logger;
import org.jgroups.JChannel;
import org.jgroups.protocols.raft.Abstention;
import org.jgroups.protocols.raft.GuardedRaft;

/**
 * A member's JGroups channel with {@link GuardedRaft} on top. Open it, set a receiver on {@link
 * #channel()}, then call {@link #connect()}.
 */
public final class Stack implements AutoCloseable {
  static final String LOG_DIRECTORY = "log";

  private static final Logger LOG = Logger.getLogger(Stack.class);

  /** How long closing waits for a follower to catch up. */
  private static final Duration HAND_OVER_MAX = Duration.ofSeconds(2);

  /** How long a restarted member waits for its previous process to leave the others' view. */
  private static final long REJOIN_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);

  /** A renewed certificate is loaded by the second check that finds it. */
  private static final Duration LOOK_AT_CERTIFICATES_EVERY = Duration.ofSeconds(5);

  private static final long REJOIN_PAUSE_MILLIS = 100;
  private static final long REJOIN_PAUSE_MILLIS_MAX = 2_000;
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{(muster\\.[a-z.]+)}");

  private final RaftConfig config;
  private final JChannel channel;
  private final GuardedRaft raft;
  private final DurableLog log;
  private final MemberLookup lookup;
  private final CompletableFuture<Void> removed = new CompletableFuture<>();
  private final Timers timers = new Timers();

  private Stack(RaftConfig config, JChannel channel, GuardedRaft raft, DurableLog log) {
    this.config = config;
    this.channel = channel;
    this.raft = raft;
    this.log = log;
    this.lookup = new MemberLookup(channel);
  }

  /**
   * Opens the log and builds the channel, without opening the port.
   *
   * @throws IllegalArgumentException if the certificates are unusable
   * @throws IllegalStateException if another process uses the directory
   * @throws dev.muster.store.raft.log.DamagedLogException if the log is corrupt
   */
  public static Stack open(
      RaftConfig config,
      LogOptions options,
      ReplicatedMachine machine,
      Halt halt,
      RaftListener listener)
      throws Exception {
    RenewedCredentials credentials =
        config.tls() == null ? null : RenewedCredentials.of(config.tls());
    Configuration members = MembersFile.load(config);
    Path logDirectory = config.directory().resolve(LOG_DIRECTORY);
    if (Fingerprint.isCopy(config.directory())) {
      Abstention.begin(config.directory());
      LOG.warnf(
          "%s: %s is a copy and may be outdated. This member does not vote until it has caught up"
              + " or all members are running. See docs/backup.md.",
          config.raftId(), config.directory());
    }
    Abstention abstention = Abstention.in(config.directory(), logDirectory);
    DurableLog log = DurableLog.open(logDirectory, options.withHalt(halt));
    try {
      Fingerprint.renew(config.directory());
      JChannel channel = new JChannel(stackOf(config, members)).name(config.raftId());
      GuardedRaft raft = channel.getProtocolStack().findProtocol(GuardedRaft.class);
      raft.machine(machine).halt(halt).listener(listener).abstention(abstention);
      raft.log(log);
      raft.maxLogSize(config.snapshotLogBytes());
      Stack stack = new Stack(config, channel, raft, log);
      raft.configuration(members, stack::configurationCommitted).joining(config.join());
      if (credentials != null) {
        stack.secure(credentials);
      }
      return stack;
    } catch (Exception e) {
      log.close();
      throw e;
    }
  }

  private void configurationCommitted(Configuration committed) {
    MembersFile.store(config.directory(), committed);
    LOG.infof("%s: membership is now %s", config.raftId(), committed.encode());
    if (committed.excludes(config.raftId())) {
      removed.complete(null);
    }
  }

  /** Completes on the Raft thread when this node learns that it has been removed. */
  CompletableFuture<Void> removed() {
    return removed;
  }

  CompletableFuture<Void> change(MembershipChange change) {
    boolean adds =
        change.kind() == MembershipChange.Kind.ADD_LEARNER
            || change.kind() == MembershipChange.Kind.ADD_REPLICA;
    if (adds && !config.hasClusterPort()) {
      return CompletableFuture.failedFuture(
          new MembershipException(
              MembershipException.Reason.NO_CLUSTER_PORT,
              "This node has no cluster port. Restart it with muster.cluster.join=true and"
                  + " muster.cluster.members="
                  + config.raftId()
                  + "@host:port."));
    }
    return raft.change(change);
  }

  private void secure(RenewedCredentials credentials) {
    channel.getProtocolStack().getTransport().setSocketFactory(new MemberSockets(credentials));
    timers.every(LOOK_AT_CERTIFICATES_EVERY, "muster-certificates", credentials::look);
  }

  /** Returns the JGroups XML configuration with this member's settings filled in. */
  private static InputStream stackOf(RaftConfig config, Configuration members) throws IOException {
    String resource = config.hasClusterPort() ? "/raft/tcp.xml" : "/raft/single.xml";
    Map<String, String> values =
        Map.of(
            "muster.raft.id", config.raftId(),
            "muster.raft.address", config.bindAddress(),
            "muster.raft.port", Integer.toString(config.port()),
            "muster.raft.hosts", String.join(",", hosts(config, members)));
    try (InputStream in =
        Objects.requireNonNull(Stack.class.getResourceAsStream(resource), resource)) {
      String xml = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      Matcher matcher = VARIABLE.matcher(xml);
      String filled =
          matcher.replaceAll(
              match ->
                  Matcher.quoteReplacement(
                      escaped(Objects.requireNonNull(values.get(match.group(1)), match.group()))));
      return new ByteArrayInputStream(filled.getBytes(StandardCharsets.UTF_8));
    }
  }

  /** Returns the configured and the replicated addresses in JGroups' {@code host[port]} form. */
  private static List<String> hosts(RaftConfig config, Configuration members) {
    return Stream.concat(
            config.initialHosts().stream(),
            members.members().values().stream().map(Configuration.Member::address))
        .filter(address -> !address.isEmpty())
        .map(address -> address.replaceFirst("^\\[?(.*?)]?:(\\d+)$", "$1[$2]"))
        .distinct()
        .toList();
  }

  private static String escaped(String value) {
    return value.replace("&", "&amp;").replace("\"", "&quot;").replace("<", "&lt;");
  }

  /**
   * Restores the state machine from the log and joins a view, possibly alone.
   *
   * <p>Retries while {@code NO_DUPES} rejects the member because its previous process is still in
   * the view (fault 10).
   */
  public void connect() throws Exception {
    long until = System.nanoTime() + REJOIN_NANOS_MAX;
    long pauseMillis = REJOIN_PAUSE_MILLIS;
    while (true) {
      try {
        channel.connect(config.cluster());
        return;
      } catch (SecurityException refused) {
        if (System.nanoTime() - until > 0) {
          throw refused;
        }
        LOG.infof("%s: retrying to join the cluster: %s", config.raftId(), refused.getMessage());
        Thread.sleep(pauseMillis);
        pauseMillis = Math.min(2 * pauseMillis, REJOIN_PAUSE_MILLIS_MAX);
      }
    }
  }

  void lookForMembers() {
    lookup.look(hosts(config, status().configuration()));
  }

  public JChannel channel() {
    return channel;
  }

  public boolean propose(byte[] entry, long expectedTerm) {
    return raft.propose(entry, expectedTerm);
  }

  public RaftStatus status() {
    return raft.status();
  }

  GuardedRaft raft() {
    return raft;
  }

  public CompletableFuture<Long> requestSnapshot() {
    return raft.requestSnapshot();
  }

  /** Hands over leadership, leaves the cluster and closes the log. */
  @Override
  public void close() {
    if (channel.isConnected()) {
      boolean handedOver = raft.handOver(HAND_OVER_MAX).join();
      if (!handedOver) {
        LOG.warnf("%s: leaving the cluster although no follower has caught up", config.raftId());
      }
    }
    channel.close();
    timers.close();
    log.close();
  }
}
