package dev.muster.store.raft;

import dev.muster.concurrent.Scheduler;
import dev.muster.concurrent.Threads;
import dev.muster.store.codec.EntryCodec;
import dev.muster.store.core.Command;
import dev.muster.store.core.Event;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.memory.Heap;
import dev.muster.store.raft.admission.HeapAdmission;
import dev.muster.store.raft.admission.MemberCapabilities;
import dev.muster.store.raft.admission.ReleaseCheck;
import dev.muster.store.raft.admission.SessionAdmission;
import dev.muster.store.raft.divergence.DivergedDirectory;
import dev.muster.store.raft.divergence.DivergenceDetector;
import dev.muster.store.raft.divergence.HashExchange;
import dev.muster.store.raft.log.DirectoryLock;
import dev.muster.store.raft.log.LogOptions;
import dev.muster.store.raft.membership.Configuration;
import dev.muster.store.raft.membership.ForwardingMembership;
import dev.muster.store.raft.peer.ChannelPeers;
import dev.muster.store.raft.proposals.Proposals;
import dev.muster.store.raft.spi.Halt;
import dev.muster.store.raft.spi.RaftListener;
import dev.muster.store.raft.spi.RaftStatus;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.ClusterMembership;
import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.DiskUsage;
import dev.muster.store.replicated.LiveState;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.StoreListener;
import dev.muster.store.replicated.WhenFull;
import dev.muster.store.replicated.clock.MemberClock;
import dev.muster.store.replicated.peer.Peers;
import dev.muster.store.watch.Changes;
import dev.muster.store.watch.EventLog;
import dev.muster.store.watch.KeyIndex;
import dev.muster.store.watch.Scope;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;
import org.jgroups.Address;
import org.jgroups.raft.util.Utils;
import org.jspecify.annotations.Nullable;

/**
 * One node of the Raft-replicated store. Commands go through {@link Proposals} to the leader, and
 * the {@link StoreStateMachine} applies them once they commit.
 */
public final class RaftStore implements ReplicatedStore, AutoCloseable {
  private static final Logger LOG = Logger.getLogger(RaftStore.class);
  private static final Duration TIMEOUT_CHECK_INTERVAL = Duration.ofMillis(100);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /** Shorter than an election, so that members have admitted each other by then. */
  private static final Duration ANNOUNCE_INTERVAL = Duration.ofMillis(200);

  /** Matches the JVM's DNS cache time. */
  private static final Duration RESOLVE_INTERVAL = Duration.ofSeconds(5);

  /** A follower that lags by more entries is not ready. */
  private static final long READY_LAG_MAX = 10_000;

  private final RaftConfig config;
  private final DirectoryLock lock;
  private final ExecutorService completions;
  private final List<Scheduler> timers = new CopyOnWriteArrayList<>();
  private final EventLog events;
  private final LiveState live;
  private final Proposals proposals;
  private final ChannelPeers peers;
  private final HashExchange hashExchange;
  private final RaftWatchdog watchdog;
  private final MemberClock clock;
  private final RaftChannel raftChannel;
  private final MemberCapabilities capabilities;
  private final ReleaseCheck releases = new ReleaseCheck();
  private final HeapAdmission admission;
  private final SessionAdmission sessionAdmission;
  private final ClusterMembership membership;
  private final ReadIndex readIndex;

  private record Leadership(RaftListener.@Nullable Leader leader, long term) {}

  private volatile Leadership leadership = new Leadership(null, 0);

  /**
   * Recovers from the log and joins the cluster. A leader may be elected later.
   *
   * @param timeout how long a command waits for a majority before it fails as unavailable
   * @throws Exception with a message for the operator if the directory, log or port is unusable
   */
  public static RaftStore start(
      RaftConfig config, LogOptions log, Duration timeout, StoreListener listener, Halt halt)
      throws Exception {
    return start(config, log, timeout, listener, halt, Heap.DATA_BYTES);
  }

  /** Starts a node that reports the given data capacity instead of deriving it from its heap. */
  public static RaftStore start(
      RaftConfig config,
      LogOptions log,
      Duration timeout,
      StoreListener listener,
      Halt halt,
      long capacityBytes)
      throws Exception {
    var directory = config.directory().toAbsolutePath();
    Files.createDirectories(directory.getParent());
    // The lock is outside the directory, because the directory may be moved aside.
    DirectoryLock lock =
        DirectoryLock.acquire(
            directory.resolveSibling(directory.getFileName() + ".lock"), directory);
    RaftStore store;
    try {
      store = new RaftStore(config, log, timeout, listener, halt, lock, capacityBytes);
    } catch (Exception e) {
      lock.close();
      throw e;
    }
    try {
      store.connect();
      return store;
    } catch (Exception e) {
      store.close();
      throw e;
    }
  }

  private RaftStore(
      RaftConfig config,
      LogOptions log,
      Duration timeout,
      StoreListener listener,
      Halt halt,
      DirectoryLock lock,
      long capacityBytes)
      throws Exception {
    this.config = config;
    this.lock = lock;
    DivergedDirectory.moveAsideIfMarked(config.directory());
    Files.createDirectories(config.directory());

    Halt markingHalt = DivergedDirectory.markOnDivergence(config.directory(), halt);
    this.completions = Threads.fixedPool("muster-completions", 2);
    this.events = new EventLog(completions);
    this.live = new LiveState(events, completions);
    this.peers = new ChannelPeers(completions, config.raftId(), Utils::extractRaftId);
    this.clock = new MemberClock(config.raftId(), this);
    this.proposals =
        new Proposals(
            config.raftId(),
            Incarnation.next(config.directory(), System.currentTimeMillis()),
            new LeaderForwarder(),
            clock::millis,
            completions,
            timeout,
            listener,
            markingHalt);
    DivergenceDetector divergence =
        new DivergenceDetector(
            config.raftId(), () -> configuration().voters(), this::leaderName, markingHalt);
    this.raftChannel =
        RaftChannel.open(
            config,
            log,
            new StoreStateMachine(live, proposals, divergence, markingHalt),
            markingHalt,
            this::onLeaderChanged);
    this.hashExchange =
        new HashExchange(
            divergence,
            peers,
            () -> raftChannel.status().reachable().values(),
            Utils::extractRaftId);
    this.capabilities = new MemberCapabilities(config.raftId(), capacityBytes);
    this.admission = new HeapAdmission(this, this::smallestHeapBytes);
    this.sessionAdmission = new SessionAdmission(this, this::smallestHeapBytes);
    this.membership = new ForwardingMembership(this, peers, raftChannel::change);
    this.readIndex =
        new ReadIndex(
            this, peers, raftChannel::status, raftChannel.raft()::leading, completions, timeout);
    this.watchdog = new RaftWatchdog(raftChannel.raft()::progress, markingHalt);
  }

  private void connect() throws Exception {
    peers.register(ChannelPeers.PROPOSE, this::onForwardedEntry);
    peers.register(ChannelPeers.REJECTED, (sender, content) -> proposals.onRejected());
    peers.register(ChannelPeers.CAPABILITIES, this::onAnnouncement);
    peers.register(ChannelPeers.CLOCK, this::onClockReport);
    hashExchange.listen();
    raftChannel.raft().peerFilter(releases);
    peers.admitOnly(process -> raftChannel.raft().admits(process) && releases.isAdmitted(process));
    peers.setChannel(raftChannel.channel());
    raftChannel.connect();
    peers.restrictTo(name -> configuration().contains(name));
    proposals.start();
    repeat(TIMEOUT_CHECK_INTERVAL, "muster-timeouts", proposals::tick);
    repeat(RESOLVE_INTERVAL, "muster-member-lookup", raftChannel::resolveMembers);
    repeat(CHECK_INTERVAL, "muster-watchdog", watchdog::check);
    repeat(ANNOUNCE_INTERVAL, "muster-capabilities", this::announce);
    repeat(ANNOUNCE_INTERVAL, "muster-clocks", clock::tick);
    repeat(CHECK_INTERVAL, "muster-checkpoints", hashExchange::exchange);
  }

  /** Runs a periodic job on its own thread, so that a blocked job cannot delay another. */
  private void repeat(Duration delay, String threadName, Runnable job) {
    Scheduler timer = new Scheduler(threadName);
    timers.add(timer);
    timer.repeat(delay, job);
  }

  @Override
  public CompletableFuture<Applied> propose(Command command, WhenFull whenFull) {
    return admission.admit(command, next -> sessionAdmission.admit(next, proposals::submit));
  }

  @Override
  public long capacityBytes() {
    return Math.min(ReplicatedStore.super.capacityBytes(), smallestHeapBytes());
  }

  private long smallestHeapBytes() {
    return capabilities.smallestBytes(configuration().members().keySet());
  }

  @Override
  public State local() {
    return live.local();
  }

  @Override
  public boolean hasState() {
    return raftChannel.hasState();
  }

  @Override
  public CompletableFuture<State> linearizable() {
    return readIndex.read();
  }

  @Override
  public CompletableFuture<State> barrier() {
    return proposals.barrier().thenApply(unusedResult -> live.local());
  }

  @Override
  public CompletableFuture<State> at(long revision) {
    return live.at(revision);
  }

  @Override
  public CompletableFuture<Changes> changes(Scope scope, Path path, long afterRevision) {
    return live.changes(scope, path, afterRevision);
  }

  @Override
  public void maintain(KeyIndex index) {
    live.maintain(index);
  }

  @Override
  public List<Event> events(long revision) {
    return events.eventsAt(revision);
  }

  @Override
  public int waitingWatches() {
    return live.waitingWatches();
  }

  @Override
  public ClusterClock clock() {
    return clock;
  }

  public Peers peers() {
    return peers;
  }

  public ClusterMembership membership() {
    return membership;
  }

  /** Completes when this node learns that it has been removed from the cluster. */
  public CompletableFuture<Void> removed() {
    return raftChannel.removed().thenRunAsync(() -> {}, completions);
  }

  private Configuration configuration() {
    return raftChannel.status().configuration();
  }

  public RaftStatus raftStatus() {
    return raftChannel.status();
  }

  /** Takes a snapshot and completes with the index of its last entry. */
  public CompletableFuture<Long> requestSnapshot() {
    return raftChannel.requestSnapshot();
  }

  @Override
  public ClusterStatus status() {
    RaftStatus raft = raftChannel.status();
    Leadership current = leadership;
    long lag = Math.max(0, raft.leaderCommitIndex() - raft.commitIndex());
    List<ClusterStatus.Member> members = members(raft);
    return new ClusterStatus(
        config.raftId(),
        current.leader() == null ? null : current.leader().raftId(),
        Math.max(current.term(), raft.term()), // The stored term is known before any leader is.
        raft.commitIndex(),
        raft.commitIndex(),
        raft.logBytes(),
        raft.snapshotBytes(),
        current.leader() != null && lag <= READY_LAG_MAX && clock.isSet(members),
        members);
  }

  @Override
  public DiskUsage disk() {
    File directory = config.directory().toFile();
    return new DiskUsage(directory.getTotalSpace(), directory.getUsableSpace());
  }

  private List<ClusterStatus.Member> members(RaftStatus raft) {
    List<ClusterStatus.Member> members = new ArrayList<>();
    raft.configuration()
        .members()
        .forEach((name, member) -> {
          boolean reachable = name.equals(config.raftId()) || raft.reachable().containsKey(name);
          members.add(
              new ClusterStatus.Member(
                  name,
                  member.address().isEmpty() ? null : member.address(),
                  member.role(),
                  reachable,
                  lagOf(name, raft),
                  capabilities.featuresOf(name, reachable)));
        });
    return members;
  }

  private @Nullable Long lagOf(String name, RaftStatus raft) {
    if (name.equals(config.raftId())) {
      return Math.max(0, raft.leaderCommitIndex() - raft.commitIndex());
    }
    Long match = raft.matchIndexes().get(name);
    return match == null ? null : Math.max(0, raft.appendedIndex() - match);
  }

  private void announce() {
    var reachable = raftChannel.status().reachable().values();
    peers.sendToOthers(reachable, ChannelPeers.CAPABILITIES, capabilities.announcement());
    peers.sendToOthers(reachable, ChannelPeers.CLOCK, clock.report());
  }

  private void onClockReport(Address sender, byte[] report) {
    String member = Utils.extractRaftId(sender);
    if (member != null) {
      clock.onReport(member, member.equals(leaderName()), report);
    }
  }

  private void onAnnouncement(Address sender, byte[] announcement) {
    String member = Utils.extractRaftId(sender);
    if (member != null && raftChannel.raft().admits(sender)) {
      releases.onAnnouncement(sender, capabilities.onAnnouncement(member, announcement));
    }
  }

  private @Nullable String leaderName() {
    RaftListener.Leader leader = leadership.leader();
    return leader == null ? null : leader.raftId();
  }

  private void onLeaderChanged(RaftListener.@Nullable Leader leader, long term) {
    leadership = new Leadership(leader, term);
    if (leader == null) {
      LOG.infof("%s: no leader (term %d)", config.raftId(), term);
    } else {
      LOG.infof("%s: %s is the leader for term %d", config.raftId(), leader.raftId(), term);
      proposals.onLeaderChanged();
    }
  }

  private final class LeaderForwarder implements Proposals.LeaderTransport {
    @Override
    public boolean hasLeader() {
      return leadership.leader() != null;
    }

    @Override
    public boolean send(byte[] entry) {
      Leadership current = leadership;
      RaftListener.Leader leader = current.leader();
      if (leader == null) {
        return false;
      }
      return leader.raftId().equals(config.raftId())
          ? append(entry, current.term())
          : peers.send(leader.address(), ChannelPeers.PROPOSE, entry);
    }
  }

  /** Appends an entry with the leader's time. Returns false if the proposer must retry. */
  private boolean append(byte[] entry, long term) {
    if (!config.raftId().equals(leaderName())) {
      return false;
    }
    clock.start();
    return raftChannel.propose(EntryCodec.withTime(entry, clock.stampMillis()), term);
  }

  private void onForwardedEntry(Address sender, byte[] entry) {
    if (!append(entry, leadership.term())) {
      peers.send(sender, ChannelPeers.REJECTED, new byte[0]);
    }
  }

  LiveState liveState() {
    return live;
  }

  RaftChannel raftChannel() {
    return raftChannel;
  }

  /** Hands over leadership, leaves the cluster and fails all pending requests as unavailable. */
  @Override
  public void close() {
    timers.forEach(Scheduler::shutdownNow);
    proposals.close();
    raftChannel.close();
    live.close();
    events.close();
    completions.shutdown();
    try {
      if (!completions.awaitTermination(2, TimeUnit.SECONDS)) {
        LOG.warn("Request callbacks are still running during shutdown");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    try {
      lock.close();
    } catch (IOException e) {
      LOG.warn(
          "Failed to release the data directory lock; it will be released when the process exits",
          e);
    }
  }
}
