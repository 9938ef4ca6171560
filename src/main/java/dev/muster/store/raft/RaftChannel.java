package dev.muster.store.raft;

import dev.muster.concurrent.ExponentialBackoff;
import dev.muster.concurrent.Scheduler;
import dev.muster.store.raft.log.DurableLog;
import dev.muster.store.raft.log.LogOptions;
import dev.muster.store.raft.membership.Configuration;
import dev.muster.store.raft.membership.MembershipChange;
import dev.muster.store.raft.peer.MemberResolver;
import dev.muster.store.raft.spi.Halt;
import dev.muster.store.raft.spi.IndexedStateMachine;
import dev.muster.store.raft.spi.RaftListener;
import dev.muster.store.raft.spi.RaftStatus;
import dev.muster.store.raft.tls.MemberSocketFactory;
import dev.muster.store.raft.tls.ReloadingCredentials;
import dev.muster.store.replicated.MembershipException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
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
public final class RaftChannel implements AutoCloseable {
  static final String LOG_DIRECTORY = "log";

  private static final Logger LOG = Logger.getLogger(RaftChannel.class);

  /** How long closing waits for a follower to catch up. */
  private static final Duration HAND_OVER_TIMEOUT = Duration.ofSeconds(2);

  /** How long a restarted member waits for its previous process to leave the others' view. */
  private static final long REJOIN_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);

  /** A renewed certificate is loaded once two consecutive checks see the same files. */
  private static final Duration CERTIFICATE_CHECK_INTERVAL = Duration.ofSeconds(5);

  private static final long REJOIN_PAUSE_MILLIS = 100;
  private static final long REJOIN_PAUSE_MILLIS_MAX = 2_000;
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{(muster\\.[a-z.]+)}");

  private final RaftConfig config;
  private final JChannel channel;
  private final GuardedRaft raft;
  private final DurableLog log;
  private final boolean isCopyOfState;
  private final MemberResolver resolver;
  private final CompletableFuture<Void> removed = new CompletableFuture<>();
  private final Scheduler certificateTimer = new Scheduler("muster-certificates");

  private RaftChannel(
      RaftConfig config,
      JChannel channel,
      GuardedRaft raft,
      DurableLog log,
      boolean isCopyOfState) {
    this.config = config;
    this.channel = channel;
    this.raft = raft;
    this.log = log;
    this.isCopyOfState = isCopyOfState;
    this.resolver = new MemberResolver(channel);
  }

  /**
   * Opens the log and builds the channel, without opening the port.
   *
   * @throws IllegalArgumentException if the certificates are unusable
   * @throws IllegalStateException if another process uses the directory
   * @throws dev.muster.store.raft.log.DamagedLogException if the log is corrupt
   */
  public static RaftChannel open(
      RaftConfig config,
      LogOptions options,
      IndexedStateMachine machine,
      Halt halt,
      RaftListener listener)
      throws Exception {
    ReloadingCredentials credentials =
        config.tls() == null ? null : ReloadingCredentials.of(config.tls());
    Configuration members = MembersFile.load(config);
    Path logDirectory = config.directory().resolve(LOG_DIRECTORY);
    boolean isCopyOfState = false;
    if (DirectoryFingerprint.isCopy(config.directory())) {
      isCopyOfState = !Files.exists(config.directory().resolve(Abstention.MARKER));
      Abstention.begin(config.directory());
      LOG.warnf(
          "%s: %s is a copy and may be outdated. This member does not vote until it has caught up"
              + " or all members are running. See docs/operations/backup.md.",
          config.raftId(), config.directory());
    }
    Abstention abstention = Abstention.load(config.directory(), logDirectory);
    DurableLog log = DurableLog.open(logDirectory, options.withHalt(halt));
    try {
      DirectoryFingerprint.renew(config.directory());
      JChannel channel = new JChannel(renderXml(config, members)).name(config.raftId());
      GuardedRaft raft = channel.getProtocolStack().findProtocol(GuardedRaft.class);
      raft.machine(machine).halt(halt).listener(listener).abstention(abstention);
      raft.log(log);
      raft.maxLogSize(config.snapshotLogBytes());
      RaftChannel raftChannel = new RaftChannel(config, channel, raft, log, isCopyOfState);
      raft.configuration(members, raftChannel::onConfigurationCommitted).joining(config.join());
      if (credentials != null) {
        raftChannel.enableTls(credentials);
      }
      return raftChannel;
    } catch (Exception e) {
      log.close();
      throw e;
    }
  }

  private void onConfigurationCommitted(Configuration committed) {
    MembersFile.store(config.directory(), committed);
    LOG.infof("%s: membership is now %s", config.raftId(), committed.encode());
    if (committed.excludes(config.raftId())) {
      removed.complete(null);
    }
  }

  /** Returns whether this member has caught up, or started on a copy of a member that had. */
  boolean hasState() {
    return isCopyOfState || !status().abstaining();
  }

  /** Completes on the Raft thread when this node learns that it has been removed. */
  CompletableFuture<Void> removed() {
    return removed;
  }

  CompletableFuture<Void> change(MembershipChange change) {
    boolean adds =
        change.kind() == MembershipChange.ChangeType.ADD_LEARNER
            || change.kind() == MembershipChange.ChangeType.ADD_REPLICA;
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

  private void enableTls(ReloadingCredentials credentials) {
    channel
        .getProtocolStack()
        .getTransport()
        .setSocketFactory(new MemberSocketFactory(credentials));
    certificateTimer.repeat(CERTIFICATE_CHECK_INTERVAL, credentials::checkFiles);
  }

  /** Returns the JGroups XML configuration with this member's settings filled in. */
  private static InputStream renderXml(RaftConfig config, Configuration members)
      throws IOException {
    String resource = config.hasClusterPort() ? "/raft/tcp.xml" : "/raft/single.xml";
    Map<String, String> values =
        Map.of(
            "muster.raft.id", config.raftId(),
            "muster.raft.address", config.bindAddress(),
            "muster.raft.port", Integer.toString(config.port()),
            "muster.raft.hosts", String.join(",", hosts(config, members)));
    try (InputStream in =
        Objects.requireNonNull(RaftChannel.class.getResourceAsStream(resource), resource)) {
      String xml = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      Matcher matcher = VARIABLE.matcher(xml);
      String filled =
          matcher.replaceAll(match ->
              Matcher.quoteReplacement(
                  escapeXml(Objects.requireNonNull(values.get(match.group(1)), match.group()))));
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

  private static String escapeXml(String value) {
    return value.replace("&", "&amp;").replace("\"", "&quot;").replace("<", "&lt;");
  }

  /**
   * Restores the state machine from the log and joins a JGroups view, possibly alone.
   *
   * <p>Retries while {@code NO_DUPES} rejects the member because its previous process is still in
   * the view (fault 10 in docs/internals/raft.md).
   */
  public void connect() throws Exception {
    long deadlineNanos = System.nanoTime() + REJOIN_NANOS_MAX;
    for (int attempt = 1; ; attempt++) {
      try {
        channel.connect(config.cluster());
        return;
      } catch (SecurityException e) {
        if (System.nanoTime() - deadlineNanos > 0) {
          throw e;
        }
        LOG.infof("%s: retrying to join the cluster: %s", config.raftId(), e.getMessage());
        Thread.sleep(
            ExponentialBackoff.pauseMillis(attempt, REJOIN_PAUSE_MILLIS, REJOIN_PAUSE_MILLIS_MAX));
      }
    }
  }

  void resolveMembers() {
    resolver.resolve(hosts(config, status().configuration()));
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
      boolean handedOver = raft.handOver(HAND_OVER_TIMEOUT).join();
      if (!handedOver) {
        LOG.warnf("%s: leaving the cluster although no follower has caught up", config.raftId());
      }
    }
    channel.close();
    certificateTimer.shutdownNow();
    log.close();
  }
}
