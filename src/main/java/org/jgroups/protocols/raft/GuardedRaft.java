package org.jgroups.protocols.raft;

import dev.muster.store.raft.log.DurableLog;
import dev.muster.store.raft.log.NoSpaceException;
import dev.muster.store.raft.membership.Configuration;
import dev.muster.store.raft.membership.MembershipChange;
import dev.muster.store.raft.spi.Halt;
import dev.muster.store.raft.spi.IndexedStateMachine;
import dev.muster.store.raft.spi.PeerFilter;
import dev.muster.store.raft.spi.RaftListener;
import dev.muster.store.raft.spi.RaftStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.Header;
import org.jgroups.Message;
import org.jgroups.ObjectMessage;
import org.jgroups.View;
import org.jgroups.annotations.MBean;
import org.jgroups.conf.ClassConfigurator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Extends jgroups-raft's RAFT with safer replication, elections and snapshots. The log, term, vote
 * and role change only on the Raft thread ({@link RaftLoop}). Call the setters before starting.
 *
 * <p>This class connects the components. {@code docs/internals/raft.md} lists what the superclass
 * still does, and the numbered faults that comments in this package refer to.
 */
@NullMarked
@MBean(description = "Raft with additional safety checks")
@SuppressWarnings("this-escape") // The components use it only once the protocol has started.
public class GuardedRaft extends SingleThreadedRaft {

  public static final int ENTRY_BYTES_MAX = 4 << 20;

  private static final long DISK_FULL_BACKOFF_MILLIS = 1_000;

  static {
    ClassConfigurator.addIfAbsent(RaftSignal.MAGIC_ID, RaftSignal.class);
  }

  final LiveMembers liveMembers = new LiveMembers(this);
  final Configurations configurations = new Configurations(this);
  final IdentityCheck identity = new IdentityCheck(this);
  final Generations generations = new Generations(this);
  final Reconfiguration reconfiguration = new Reconfiguration(this);
  final Election election = new Election(this);
  final EntryPipeline entries = new EntryPipeline(this);
  final Recovery recovery = new Recovery(this);
  final SnapshotReceiver receiver = new SnapshotReceiver(this);
  private final StatusReporter reporter = new StatusReporter(this);
  private final RaftLoop loop = new RaftLoop(this, inbox, new MessageDispatcher(this), reporter);

  PeerFilter peerFilter = PeerFilter.NONE;

  private @Nullable BackgroundExecutors background;
  private @Nullable Snapshotter snapshots;
  private LongSupplier clock = System::nanoTime;
  private long tailBytes = Snapshotter.TAIL_BYTES;

  private volatile boolean accepting = true;

  private long ledTerm;
  long lastLeaderMessageNanos;

  /** The highest commit index received from this term's leader. */
  long leaderCommit;

  public GuardedRaft() {
    setId(RAFT_ID); // JGroups assigns ids by exact class, and this class must use RAFT's.
    impl = new GuardedFollower(this);
    maxLogCacheSize(0); // DurableLog has its own cache, and a wrapper would hide its type.
  }

  public GuardedRaft machine(IndexedStateMachine machine) {
    state_machine = machine;
    return this;
  }

  public GuardedRaft halt(Halt halt) {
    setHalt(halt);
    return this;
  }

  public GuardedRaft listener(RaftListener listener) {
    reporter.listener(listener);
    return this;
  }

  public GuardedRaft peerFilter(PeerFilter filter) {
    peerFilter = filter;
    return this;
  }

  public GuardedRaft abstention(Abstention abstention) throws IOException {
    recovery.abstention(abstention);
    Path directory = abstention.directory();
    if (directory != null) {
      generations.load(directory);
      identity.load(directory);
    }
    return this;
  }

  /** Sets the members, and a callback that durably stores each committed configuration. */
  public GuardedRaft configuration(Configuration initial, Consumer<Configuration> store) {
    configurations.init(initial, store);
    return this;
  }

  public GuardedRaft joining(boolean joining) {
    election.setJoining(joining);
    return this;
  }

  /** Sets how much of the log is retained after a snapshot, for lagging followers. */
  GuardedRaft tailBytes(long bytes) {
    this.tailBytes = bytes;
    return this;
  }

  GuardedRaft clock(LongSupplier nanoTime) {
    this.clock = nanoTime;
    return this;
  }

  /**
   * Queues an entry without blocking. Thread-safe. If the leader changes before the entry is
   * applied, it may or may not commit.
   *
   * @param entry must not be modified afterwards
   * @return false if this member does not lead the expected term, is handing over or is overloaded
   */
  public boolean propose(byte[] entry, long expectedTerm) {
    if (entry.length > ENTRY_BYTES_MAX) {
      throw new IllegalArgumentException(
          "An entry must be at most " + ENTRY_BYTES_MAX + " bytes, but has " + entry.length);
    }
    if (!accepting
        || reconfiguration.isTransferring()
        || isHalted()
        || !isLeader()
        || currentTerm() != expectedTerm) {
      return false;
    }
    return offer(new LogEntry(expectedTerm, entry));
  }

  /**
   * Executes a membership request if this member leads. The future completes on the Raft thread.
   */
  public CompletableFuture<Void> change(MembershipChange change) {
    CompletableFuture<Void> result = new CompletableFuture<>();
    post(() -> reconfiguration.begin(change, result));
    return result;
  }

  /** Returns the status after the last loop iteration or term change. Thread-safe. */
  public RaftStatus status() {
    return reporter.status();
  }

  /**
   * Completes with true once this leader has committed an entry in its term and applied all its
   * commits, or with false if it does not lead. Thread-safe; may complete on the Raft thread.
   */
  public CompletableFuture<Boolean> leading() {
    return impl instanceof GuardedLeader leader
        ? leader.upToDate
        : CompletableFuture.completedFuture(false);
  }

  /** Returns whether a process belongs to this member's cluster. Thread-safe. */
  public boolean admits(Address process) {
    return identity.admits(process);
  }

  /** Returns a counter that grows several times a second unless the Raft thread hangs. */
  public long progress() {
    return progress.get();
  }

  /** Takes a snapshot, or joins the one in progress, and completes with its last index. */
  public CompletableFuture<Long> requestSnapshot() {
    CompletableFuture<Long> future = new CompletableFuture<>();
    post(() -> snapshots().request(future));
    return future;
  }

  /**
   * Stops accepting proposals for good, and waits until all are committed and a follower has the
   * whole log. Then announces the shutdown, which triggers an election. Completes with false on a
   * timeout, and immediately on a follower. Thread-safe.
   */
  public CompletableFuture<Boolean> handOver(Duration timeout) {
    accepting = false;
    return loop.handOver(timeout);
  }

  void setLeader(@Nullable Address leader) {
    raft_state.setLeader(leader);
    lastLeaderMessageNanos = nanoTime();
  }

  /** Records that this term's leader has sent entries or a snapshot. */
  void onLeaderMessage(Address from) {
    if (leader() == null && liveMembers.live().contains(from)) {
      setLeader(from);
    }
    lastLeaderMessageNanos = nanoTime();
  }

  /** Counts a part of a slowly arriving message as a sign of life. Thread-safe. */
  void onSlowMessage(Address from) {
    post(() -> {
      liveMembers.onSlowMessage(from);
      if (from.equals(leader())) {
        onLeaderMessage(from);
      }
    });
  }

  /** Publishes the term before any vote in it is sent, because reads trust the status. */
  void adoptTerm(long term) {
    currentTerm(term);
    leaderCommit = commit_index;
    reporter.publish();
  }

  /**
   * Steps down, because followers may have entries of this term that the leader failed to store.
   */
  void onDiskFull(NoSpaceException e) {
    getLog().error("%s: %s", raft_id, e.getMessage());
    last_appended = log_impl.lastAppended();
    if (isLeader()) {
      setLeader(null);
    }
    election.backOff(nanoTime(), DISK_FULL_BACKOFF_MILLIS);
  }

  @Override
  public void start() throws Exception {
    if (!(log_impl instanceof DurableLog)
        || !(state_machine instanceof IndexedStateMachine)
        || !recovery.hasAbstention()) {
      throw new IllegalStateException(
          "The log, state machine and abstention must be set before starting.");
    }

    if (!recovery.isRecovered()) {
      List<String> voters = configurations.latest().voters();
      snapshots =
          new Snapshotter(
              this,
              maxLogSize(),
              Math.max(0, voters.indexOf(raft_id)),
              Math.max(1, voters.size()),
              tailBytes);
    }
    background = new BackgroundExecutors(this::fail, synchronous);
    loop.start();
    durableLog().afterFsync(loop::keepAlive);
    election.awaitExistingLeader(nanoTime());
    prepareThread();
    logUseFsync(log_impl.useFsync());
    super.start();
    reporter.tick();
    reporter.publish();
  }

  /** Applies only the entries after the snapshot (fault 3). */
  @Override
  public void initStateMachineFromLog() {
    if (recovery.isRecovered()) {
      commit_index = status().commitIndex(); // On a reconnect, the state is already loaded.
    } else {
      recovery.recoverFromLog();
    }
  }

  /**
   * Stops the Raft thread between iterations, so that no write is interrupted. The log stays open
   * for a reconnect until {@link #destroy}.
   */
  @Override
  public void stop() {
    stopThread(() -> setLeader(null));
    background().close();
    Log openLog = log_impl;
    log_impl = null; // Prevents the superclass from closing it.
    try {
      super.stop();
    } finally {
      log_impl = openLog;
    }
    liveMembers.disconnected();
  }

  @Override
  public void destroy() {
    super.destroy();
    receiver.abort();
    try {
      if (log_impl != null) {
        log_impl.close();
      }
    } catch (IOException e) {
      getLog().warn("%s: closing the log failed: %s", raft_id, e);
    }
  }

  /** Handles the view on the Raft thread, unlike the superclass (fault 14). */
  @Override
  public void handleView(View newView) {
    view = newView;
    post(() -> liveMembers.onViewChange(newView));
  }

  /** Runs only on the Raft thread, when the leader or the term changes. */
  @Override
  protected RAFT changeRole(Role role) {
    boolean isLeading = impl instanceof GuardedLeader;
    if (role == Role.Leader && !isLeading) {
      ledTerm = currentTerm();
      impl = new GuardedLeader(this);
      receiver.abort();
      impl.init();
    } else if (role != Role.Leader && isLeading) {
      impl.destroy();
      impl = new GuardedFollower(this);
    }
    return this;
  }

  /** Routes {@link #addServer} and {@link #removeServer} through the safety checks (fault 13). */
  @Override
  protected CompletableFuture<byte[]> changeMembers(String name, InternalCommand.Type type) {
    var kind =
        type == InternalCommand.Type.addServer
            ? MembershipChange.ChangeType.PROMOTE
            : MembershipChange.ChangeType.REMOVE;
    return change(new MembershipChange(kind, name)).thenApply(done -> new byte[0]);
  }

  /** Propagates a failure instead of skipping the entry (fault 5). */
  @Override
  protected long applyCommits(long toInclusive, boolean serializeResponse) {
    entries.applyTo(toInclusive);
    return commit_index;
  }

  /** Only counts the bytes. The snapshot is written later, in the background (fault 11). */
  @Override
  protected void snapshotIfNeeded(int bytesAdded) {
    snapshots().onAppended(last_appended, bytesAdded);
  }

  @Override
  public CompletableFuture<Void> snapshotAsync() {
    return requestSnapshot().thenAccept(index -> {});
  }

  @Override
  RaftLoop loop() {
    return loop;
  }

  DurableLog durableLog() {
    return (DurableLog) log_impl;
  }

  IndexedStateMachine machine() {
    return (IndexedStateMachine) state_machine;
  }

  Snapshotter snapshots() {
    return Objects.requireNonNull(snapshots);
  }

  BackgroundExecutors background() {
    return Objects.requireNonNull(background);
  }

  /** Returns whether this member has led the current term, which it may do only once. */
  boolean hasLed() {
    return ledTerm == currentTerm();
  }

  void send(Address to, @Nullable LogEntries entries, Header header) {
    sendIfAdmitted(new ObjectMessage(to, entries).putHeader(id, header));
  }

  /**
   * Sends any message but a ping. A process is reachable before its release is known, and an
   * outdated one would follow this leader and halt at the first entry that it cannot read.
   */
  void sendIfAdmitted(Message message) {
    if (peerFilter.isAdmitted(message.getDest())) {
      down_prot.down(message);
    }
  }

  /**
   * Sends a ping, without ordering, retransmission or flow control. It has the published term,
   * because a newer one may not be durable yet.
   */
  void ping(Address to) {
    if (peerFilter.isRefused(to)) {
      return;
    }

    RaftSignal ping =
        new RaftSignal(RaftSignal.SignalType.PING, status().term())
            .flag(recovery.isAbstaining())
            .part(0, liveMembers.hears(to) ? 0 : 1);
    down_prot.down(
        withAnnouncement(to, ping)
            .setFlag(Message.Flag.OOB, Message.Flag.NO_RELIABILITY, Message.Flag.NO_FC));
  }

  /** Sends a vote or an election result, with this member's {@link Announcement}. */
  void announce(Address to, RaftSignal signal) {
    sendIfAdmitted(withAnnouncement(to, signal));
  }

  private Message withAnnouncement(Address to, RaftSignal signal) {
    // An empty founder announces no committed members, so joining nodes never help found a cluster.
    boolean founding = last_appended == 0 && configurations.latest().version() == 0;
    Announcement announcement =
        new Announcement(
            founding ? Configuration.NONE : configurations.committed(),
            configurations.latest(),
            generations.all(),
            identity.own());
    return new BytesMessage(to, announcement.encode()).putHeader(id, signal);
  }

  void respond(Address to, AppendResult result) {
    result.commitIndex(commit_index);
    send(to, null, new AppendEntriesResponse(currentTerm(), result));
  }

  long nanoTime() {
    return clock.getAsLong();
  }

  /** Returns whether a deadline has passed and every message that met it has been handled. */
  boolean hasPassed(long deadlineNanos) {
    return loop.hasPassed(deadlineNanos);
  }
}
