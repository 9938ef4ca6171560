package dev.muster.store.raft;

import dev.muster.store.core.Command;
import dev.muster.store.core.Event;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.memory.Heap;
import dev.muster.store.raft.log.DirectoryLock;
import dev.muster.store.raft.log.LogOptions;
import dev.muster.store.raft.membership.Configuration;
import dev.muster.store.raft.membership.ForwardingMembership;
import dev.muster.store.raft.proposals.Proposals;
import dev.muster.store.replicated.ClusterMembership;
import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.Disk;
import dev.muster.store.replicated.LiveState;
import dev.muster.store.replicated.Peers;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.StoreListener;
import dev.muster.store.replicated.UnavailableException;
import dev.muster.store.watch.Changes;
import dev.muster.store.watch.EventLog;
import dev.muster.store.watch.Scope;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jboss.logging.Logger;
import org.jgroups.Address;
import org.jspecify.annotations.Nullable;

/**
 * The ledger over Raft: one node of the cluster. Commands of this node go through {@link Proposals}
 * to whoever leads, and come back through {@link StateMachine} once a majority has them.
 */
public final class RaftStore implements ReplicatedStore, AutoCloseable {
  private static final Logger LOG = Logger.getLogger(RaftStore.class);
  private static final Duration TIMEOUTS_EVERY = Duration.ofMillis(100);
  private static final Duration LOOK_EVERY = Duration.ofSeconds(1);

  /** Shorter than an election, so that a new cluster's first leader knows its members. */
  private static final Duration ANNOUNCE_EVERY = Duration.ofMillis(200);

  /** As long as the process remembers the answers of name servers. */
  private static final Duration LOOK_UP_EVERY = Duration.ofSeconds(5);

  /** A follower that lacks more than this many positions is not caught up. */
  private static final long READY_LAG_MAX = 10_000;

  private final RaftConfig config;
  private final DirectoryLock lock;
  private final ExecutorService completions;
  private final Timers timers = new Timers();
  private final EventLog events;
  private final LiveState live;
  private final Proposals proposals;
  private final ChannelPeers peers;
  private final Checkpoints checkpoints;
  private final Watchdog watchdog;
  private final ClockCheck clocks;
  private final Stack stack;
  private final MemberCapabilities capabilities;
  private final HeapAdmission admission;
  private final SessionAdmission sessionAdmission;
  private final ClusterMembership membership;
  private final ReadIndex readIndex;

  /** Who leads, and in which term. */
  private record Leadership(RaftListener.@Nullable Leader leader, long term) {}

  private volatile Leadership leadership = new Leadership(null, 0);

  /**
   * Starts this node: reads its log, joins the others. Returns once it is in touch with whoever is
   * there; a leader may come later.
   *
   * @param log how the log is kept
   * @param timeout how long a command may wait for a majority before its caller is told that the
   *     cluster is unavailable
   * @throws Exception with a message for the operator if the directory, the log or the network
   *     cannot be used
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
    java.nio.file.Path directory = config.directory().toAbsolutePath();
    Files.createDirectories(directory.getParent());
    // Before anything in the directory is looked at, or the directory is moved aside.
    DirectoryLock lock =
        DirectoryLock.acquire(
            directory.resolveSibling(directory.getFileName() + ".lock"), directory);
    RaftStore store;
    try {
      store = new RaftStore(config, log, timeout, listener, halt, lock, capacityBytes);
    } catch (Exception failed) {
      lock.close();
      throw failed;
    }
    try {
      store.connect();
      return store;
    } catch (Exception failed) {
      store.close();
      throw failed;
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
    Evidence.moveAside(config.directory());
    Files.createDirectories(config.directory());

    Halt keepingEvidence = Evidence.keepOnDivergence(config.directory(), halt);
    this.completions = Executors.newFixedThreadPool(2, threads("muster-completions"));
    this.events = new EventLog(completions);
    this.live = new LiveState(events, completions);
    this.peers = new ChannelPeers(completions, config.raftId(), Stack::raftIdOf);
    this.proposals =
        new Proposals(
            config.raftId(),
            Incarnation.next(config.directory(), System.currentTimeMillis()),
            new ToLeader(),
            System::currentTimeMillis,
            completions,
            timeout,
            listener,
            keepingEvidence);
    DivergenceGuard divergence =
        new DivergenceGuard(
            config.raftId(), () -> configuration().voters(), this::leaderName, keepingEvidence);
    this.stack =
        Stack.open(
            config,
            log,
            new StateMachine(live, proposals, divergence, keepingEvidence),
            keepingEvidence,
            this::leaderChanged);
    this.checkpoints =
        new Checkpoints(
            divergence, peers, () -> stack.status().inTouch().values(), Stack::raftIdOf);
    this.capabilities = new MemberCapabilities(config.raftId(), capacityBytes);
    this.admission = new HeapAdmission(this, this::smallestHeapBytes);
    this.sessionAdmission = new SessionAdmission(this, this::smallestHeapBytes);
    this.membership = new ForwardingMembership(this, peers, stack::change);
    this.readIndex = new ReadIndex(this, peers, stack::status, stack::standing);
    this.watchdog = new Watchdog(stack::progress, keepingEvidence);
    this.clocks = new ClockCheck(config.raftId(), () -> live.local().timeMillis());
  }

  private void connect() throws Exception {
    peers.on(ChannelPeers.PROPOSE, this::proposeForOther);
    peers.on(ChannelPeers.REJECTED, (sender, content) -> proposals.rejected());
    peers.on(ChannelPeers.CAPABILITIES, this::announced);
    checkpoints.listen();
    peers.channel(stack.channel());
    stack.connect();
    peers.restrictTo(name -> configuration().contains(name));
    proposals.start();
    timers.every(TIMEOUTS_EVERY, "muster-timeouts", proposals::tick);
    timers.every(LOOK_UP_EVERY, "muster-member-lookup", stack::lookForMembers);
    timers.every(LOOK_EVERY, "muster-watchdog", watchdog::look);
    timers.every(ANNOUNCE_EVERY, "muster-capabilities", this::announce);
    timers.every(LOOK_EVERY, "muster-clocks", clocks::look);
    timers.every(LOOK_EVERY, "muster-checkpoints", checkpoints::exchange);
  }

  // ---- the ledger

  @Override
  public CompletableFuture<Applied> propose(Command command) {
    State state = local();
    // Only members that announce their capabilities support a feature beyond the baseline.
    if (state.settings().features().size() <= 1) {
      List<String> outdated = capabilities.silent(members(stack.status()));
      Optional<String> unsupported =
          outdated.isEmpty()
              ? Optional.empty()
              : FirstReleaseData.findUnsupported(command, state.tree());
      if (unsupported.isPresent()) {
        return CompletableFuture.failedFuture(
            new UnavailableException(
                UnavailableException.Outcome.NOT_DONE,
                "Members %s have not announced support for %s. Finish the rolling upgrade."
                    .formatted(outdated, unsupported.get())));
      }
    }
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

  /**
   * A barrier that all reads waiting at this moment share: once this node has applied it, it has
   * applied all before it.
   */
  @Override
  public CompletableFuture<State> linearizable() {
    return proposals.barrier().thenApply(passed -> live.local());
  }

  @Override
  public CompletableFuture<State> confirmed() {
    return readIndex.read().exceptionallyComposeAsync(unconfirmed -> linearizable(), completions);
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
  public List<Event> events(long revision) {
    return events.of(revision);
  }

  @Override
  public int parked() {
    return events.parked();
  }

  /** Messages between the nodes. */
  public Peers peers() {
    return peers;
  }

  public ClusterMembership membership() {
    return membership;
  }

  /** Completes when this node learns that it has been removed from the cluster. */
  public CompletableFuture<Void> removed() {
    return stack.removed().thenRunAsync(() -> {}, completions);
  }

  private Configuration configuration() {
    return stack.status().configuration();
  }

  /** Raft's own view of itself, for meters. */
  public RaftStatus raftStatus() {
    return stack.status();
  }

  /** Takes a snapshot now; completes with the position of its last entry. */
  public CompletableFuture<Long> requestSnapshot() {
    return stack.requestSnapshot();
  }

  @Override
  public ClusterStatus status() {
    RaftStatus raft = stack.status();
    Leadership now = leadership;
    long lag = Math.max(0, raft.leaderCommitIndex() - raft.appliedIndex());
    return new ClusterStatus(
        config.raftId(),
        now.leader() == null ? null : now.leader().raftId(),
        Math.max(
            now.term(), raft.term()), // the first one is in the log, before any leader is known
        raft.commitIndex(),
        raft.appliedIndex(),
        raft.logBytes(),
        raft.snapshotBytes(),
        now.leader() != null && lag <= READY_LAG_MAX,
        members(raft));
  }

  @Override
  public Disk disk() {
    File directory = config.directory().toFile();
    return new Disk(directory.getTotalSpace(), directory.getUsableSpace());
  }

  private List<ClusterStatus.Member> members(RaftStatus raft) {
    List<ClusterStatus.Member> members = new ArrayList<>();
    raft.configuration()
        .members()
        .forEach(
            (name, member) -> {
              boolean reachable = name.equals(config.raftId()) || raft.inTouch().containsKey(name);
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
      return Math.max(0, raft.leaderCommitIndex() - raft.appliedIndex());
    }
    for (RaftStatus.Peer peer : raft.peers()) {
      if (peer.raftId().equals(name)) {
        return Math.max(0, raft.appendedIndex() - peer.matchIndex());
      }
    }
    return null;
  }

  // ---- between the nodes

  private void announce() {
    peers.sendToOthers(
        stack.status().inTouch().values(), ChannelPeers.CAPABILITIES, capabilities.announcement());
  }

  private void announced(Address sender, byte[] announcement) {
    String member = Stack.raftIdOf(sender);
    if (member != null) {
      capabilities.received(member, announcement);
    }
  }

  private @Nullable String leaderName() {
    RaftListener.Leader leader = leadership.leader();
    return leader == null ? null : leader.raftId();
  }

  private void leaderChanged(RaftListener.@Nullable Leader leader, long term) {
    leadership = new Leadership(leader, term);
    peers.leader(leader);
    if (leader == null) {
      LOG.infof("%s: no leader (term %d)", config.raftId(), term);
    } else {
      LOG.infof("%s: %s is the leader for term %d", config.raftId(), leader.raftId(), term);
    }
    if (leader != null) {
      proposals.leaderChanged();
    }
  }

  /** Hands this node's entries to the leader, wherever it is. */
  private final class ToLeader implements Proposals.Outlet {
    @Override
    public boolean hasLeader() {
      return leadership.leader() != null;
    }

    @Override
    public boolean handOver(byte[] entry) {
      Leadership now = leadership;
      RaftListener.Leader leader = now.leader();
      if (leader == null) {
        return false;
      }
      return leader.raftId().equals(config.raftId())
          ? stack.propose(entry, now.term())
          : peers.send(leader.address(), ChannelPeers.PROPOSE, entry);
    }
  }

  private void proposeForOther(Address sender, byte[] entry) {
    if (!stack.propose(entry, leadership.term())) {
      peers.send(sender, ChannelPeers.REJECTED, new byte[0]);
    }
  }

  LiveState liveState() {
    return live;
  }

  Stack stack() {
    return stack;
  }

  // ---- the end

  /**
   * Hands leadership over, leaves the cluster, closes the log. Whoever still waits is told that
   * this node is unavailable.
   */
  @Override
  public void close() {
    timers.close();
    proposals.close();
    stack.close();
    live.close();
    events.close();
    completions.shutdown();
    try {
      if (!completions.awaitTermination(2, TimeUnit.SECONDS)) {
        LOG.warn("Request callbacks are still running during shutdown");
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    try {
      lock.close();
    } catch (IOException unexpected) {
      LOG.warn(
          "Failed to release the data directory lock; it will be released when the process exits",
          unexpected);
    }
  }

  private static ThreadFactory threads(String name) {
    AtomicInteger count = new AtomicInteger();
    return task -> {
      Thread thread = new Thread(task, name + "-" + count.incrementAndGet());
      thread.setDaemon(true);
      return thread;
    };
  }
}
