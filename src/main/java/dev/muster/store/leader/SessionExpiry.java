package dev.muster.store.leader;

import dev.muster.store.core.Command;
import dev.muster.store.core.Reply;
import dev.muster.store.core.Session;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/**
 * Closes sessions that have sent no heartbeat for their TTL. Deadlines exist only in the leader's
 * memory and count from the start of its term. A new leader therefore gives every session a full
 * TTL, and time in which the process was paused does not count.
 *
 * <p>A partitioned leader receives no heartbeats either, and may reconnect before another is
 * elected. So a session is closed only after a quorum has responded since its deadline, and time
 * without a quorum does not count.
 *
 * <p>Time in which a member is overloaded counts by the rule of {@link SilenceClock}.
 *
 * <p>A heartbeat does not reorder the deadline queue. When a deadline comes up, it is postponed if
 * the session was renewed meanwhile. A tick's cost thus depends on the deadlines that are due, not
 * on the number of sessions.
 */
public final class SessionExpiry implements LeaderTask {
  private static final Logger LOG = Logger.getLogger(SessionExpiry.class);

  /**
   * Limits the sessions that one tick compares with the tracked ones, so that other tasks can run.
   * The next tick continues. If a session sends no heartbeat, its TTL starts when the scan finds
   * it.
   */
  static final int SCANNED_PER_TICK_MAX = 50_000;

  /** Limits the deadlines that one tick takes from each queue. */
  static final int DEADLINES_PER_TICK_MAX = 50_000;

  /** Limits the newly overdue sessions per tick. {@link SessionExpiryPolicy} may extend each. */
  static final int OVERDUE_PER_TICK_MAX = 2_048;

  /** Distant deadlines are checked at this interval, to drop closed sessions from the queue. */
  static final long CHECK_INTERVAL_MILLIS_MAX = 60_000;

  /**
   * A slower quorum check indicates a partition, during which heartbeats could not arrive either.
   */
  static final long QUORUM_CHECK_MILLIS_MAX = 1_000;

  private final ReplicatedStore store;
  private final SessionExpiryPolicy policy;
  private final ToLongFunction<Session> granularityMillis;

  /** The tracked sessions by id. Guarded by this, because heartbeats arrive on other threads. */
  private final NavigableMap<Long, TrackedSession> tracked = new TreeMap<>();

  /** The tracked sessions that are neither closing nor extended, and some discarded entries. */
  private final PriorityQueue<TrackedSession> deadlines = newQueue();

  /**
   * The sessions that the policy has extended. They have their own queue, so that a flood of newly
   * overdue sessions does not delay their expiry.
   */
  private final PriorityQueue<TrackedSession> extendedDeadlines = newQueue();

  private LeaderTerm leaderTerm = new LeaderTerm(0);
  private boolean leading;
  private boolean listening = true;
  private long nowMillis;
  private SilenceClock clock = new SilenceClock();
  private final SessionCloseQueue<TrackedSession> closeQueue = new SessionCloseQueue<>();
  private boolean proposingCloses;

  /** The sessions when the last scan began, or null before the first scan. */
  private @Nullable PSortedMap<Long, Session> scannedSessions;

  /** The last session id that the current scan has visited, or 0 between scans. */
  private long scanCursor;

  /** The start time of the latest successful quorum check. */
  private long quorumConfirmedMillis;

  private boolean checkingQuorum;

  /** The leader's timers for one session, in milliseconds that the leader has run in this term. */
  private static final class TrackedSession {
    final long id;
    final long ttlMillis;
    final long granularityMillis;

    long lastHeartbeatMillis;
    boolean hasHeartbeat;

    /** The end of the policy's extension, or 0 if there was none since the last heartbeat. */
    long extendedUntilMillis;

    /** Whether the next heartbeat must be reported to the policy. */
    boolean notifyPolicy = true;

    /** When to check the session next. This is the queue's sort key. */
    long nextCheckMillis;

    /** Whether the session has ended or a newer entry has replaced this one. */
    boolean discarded;

    /** A command that closes it may still commit, so heartbeats can no longer save it. */
    boolean expired;

    TrackedSession(Session session, long granularityMillis, long lastHeartbeatMillis) {
      this.id = session.id();
      this.ttlMillis = session.ttlMillis();
      this.granularityMillis = granularityMillis;
      this.lastHeartbeatMillis = lastHeartbeatMillis;
    }

    /** Returns false if the TTL has changed, in which case tracking starts over. */
    boolean matches(Session session) {
      return id == session.id() && ttlMillis == session.ttlMillis();
    }

    long ttlDeadlineMillis() {
      long deadline = lastHeartbeatMillis + ttlMillis;
      return deadline + Math.floorMod(-deadline, granularityMillis);
    }

    long expiresAtMillis() {
      return Math.max(ttlDeadlineMillis(), extendedUntilMillis);
    }
  }

  private static PriorityQueue<TrackedSession> newQueue() {
    return new PriorityQueue<>(
        Comparator.comparingLong((TrackedSession entry) -> entry.nextCheckMillis)
            .thenComparingLong(entry -> entry.id));
  }

  public SessionExpiry(ReplicatedStore store) {
    this(store, SessionExpiryPolicy.NONE);
  }

  public SessionExpiry(ReplicatedStore store, SessionExpiryPolicy policy) {
    this(store, policy, session -> 1);
  }

  /** Creates a task that rounds each session's deadline up to a multiple of its granularity. */
  public SessionExpiry(
      ReplicatedStore store,
      SessionExpiryPolicy policy,
      ToLongFunction<Session> granularityMillis) {
    this.store = store;
    this.policy = policy;
    this.granularityMillis = granularityMillis;
  }

  @Override
  public synchronized void begin(LeaderTerm newTerm) {
    clear();
    leaderTerm = newTerm;
    leading = true;
    policy.attach(this);
    nowMillis = 0;
    clock = new SilenceClock();
    quorumConfirmedMillis = 0;
    checkingQuorum = false;
  }

  @Override
  public synchronized void end() {
    clear();
    leading = false;
  }

  private void clear() {
    tracked.clear();
    deadlines.clear();
    extendedDeadlines.clear();
    closeQueue.clear();
    scannedSessions = null;
    scanCursor = 0;
  }

  /** Returns the term in which this node records heartbeats, or null if it is not the leader. */
  synchronized @Nullable LeaderTerm leaderTerm() {
    return leading ? leaderTerm : null;
  }

  /**
   * Sets whether this node's client ports are open. The clock stands still until they are: when all
   * nodes restart, one is elected seconds before any of them can receive a heartbeat.
   */
  public synchronized void setListening(boolean listening) {
    this.listening = listening;
  }

  /** Stops the clock for a while, because a member cannot serve all of its clients. */
  synchronized void recordOverload(long waitedMillis) {
    clock.recordOverload(waitedMillis);
  }

  /** Returns the time of this term's {@link SilenceClock} at the last tick. */
  public synchronized long silenceClockMillis() {
    return nowMillis;
  }

  /** Records heartbeats, and returns the sessions that were not renewed. */
  synchronized List<Long> recordHeartbeats(List<Long> ids) {
    List<Long> unrecorded = new ArrayList<>();
    for (Long id : ids) {
      if (!recordHeartbeat(id)) {
        unrecorded.add(id);
      }
    }
    return unrecorded;
  }

  /**
   * Records a heartbeat. Returns false if this node does not lead, or the session is unknown or
   * being closed. Thread-safe.
   */
  public synchronized boolean recordHeartbeat(long id) {
    TrackedSession entry = tracked.get(id);
    if (!leading || (entry != null && entry.expired)) {
      return false;
    }
    if (entry == null || entry.extendedUntilMillis > 0) {
      Session session = store.local().sessions().get(id);
      if (session == null) {
        return false;
      }
      if (entry != null) {
        entry.discarded = true; // The old entry is queued for the end of its extension.
      }
      entry = track(session, nowUpperBoundMillis());
    }
    entry.lastHeartbeatMillis = nowUpperBoundMillis();
    entry.hasHeartbeat = true;
    if (entry.notifyPolicy) {
      entry.notifyPolicy = false;
      policy.onHeartbeat(id);
    }
    return true;
  }

  /** Returns an upper bound on the clock at the next tick, so that no TTL is cut short. */
  private long nowUpperBoundMillis() {
    return nowMillis + LeaderTasks.TICK_ADVANCE_MILLIS_MAX;
  }

  /** Returns the session's remaining TTL, or empty unless this node is the leader and tracks it. */
  public synchronized OptionalLong millisLeft(Session session) {
    TrackedSession entry = tracked.get(session.id());
    if (entry == null) {
      return OptionalLong.empty();
    }
    long elapsed = Math.max(0, nowMillis - entry.lastHeartbeatMillis);
    return OptionalLong.of(Math.max(0, session.ttlMillis() - elapsed));
  }

  /**
   * Returns how long the leader has missed a session's heartbeats, or empty if it knows of none.
   *
   * @param isInherited whether an earlier leader may have received some
   */
  public synchronized OptionalLong silentMillis(long id, boolean isInherited) {
    TrackedSession entry = tracked.get(id);
    return entry != null && (entry.hasHeartbeat || isInherited)
        ? OptionalLong.of(nowMillis - entry.lastHeartbeatMillis)
        : OptionalLong.empty();
  }

  synchronized int trackedCount() {
    return tracked.size();
  }

  @Override
  public synchronized void tick(long termMillis) {
    if (!listening) {
      clock.skipTo(termMillis);
    }
    nowMillis = clock.advanceTo(termMillis);
    PSortedMap<Long, Session> sessions = store.local().sessions();
    scanSessions(sessions);
    processDeadlines(extendedDeadlines, DEADLINES_PER_TICK_MAX, sessions);
    processDeadlines(deadlines, OVERDUE_PER_TICK_MAX, sessions);
    proposeQueued();
  }

  private TrackedSession track(Session session, long lastHeartbeatMillis) {
    TrackedSession entry =
        new TrackedSession(session, granularityMillis.applyAsLong(session), lastHeartbeatMillis);
    tracked.put(entry.id, entry);
    enqueue(entry);
    return entry;
  }

  private void enqueue(TrackedSession entry) {
    // A time in the past would make the current tick process the entry again.
    entry.nextCheckMillis =
        Math.max(
            nowMillis, Math.min(entry.expiresAtMillis(), nowMillis + CHECK_INTERVAL_MILLIS_MAX));
    (entry.extendedUntilMillis > 0 ? extendedDeadlines : deadlines).add(entry);
  }

  /** Continues the scan that starts tracking new sessions and drops those that have ended. */
  private void scanSessions(PSortedMap<Long, Session> sessions) {
    if (scanCursor == 0) {
      if (sessions == scannedSessions) {
        return; // No session has changed since the last scan.
      }
      scannedSessions = sessions;
    }
    long from = scanCursor;
    List<Session> batch = new ArrayList<>();
    scanCursor = 0;
    for (Session session : sessions.tailMap(from, false).values()) {
      if (batch.size() == SCANNED_PER_TICK_MAX) {
        scanCursor = batch.get(batch.size() - 1).id();
        break;
      }
      batch.add(session);
    }
    Iterator<TrackedSession> entries =
        tracked
            .subMap(from, false, scanCursor == 0 ? Long.MAX_VALUE : scanCursor, true)
            .values()
            .iterator();
    List<Session> untracked = new ArrayList<>();
    int next = 0;
    while (entries.hasNext()) {
      TrackedSession entry = entries.next();
      while (next < batch.size() && batch.get(next).id() < entry.id) {
        untracked.add(batch.get(next++));
      }
      if (next < batch.size() && entry.matches(batch.get(next))) {
        next++;
      } else {
        entries.remove();
        discard(entry);
      }
    }
    untracked.addAll(batch.subList(next, batch.size()));
    untracked.forEach(session -> track(session, nowMillis));
  }

  private void discard(TrackedSession entry) {
    entry.discarded = true;
    policy.onSessionEnded(entry.id);
  }

  /** Processes the entries that are due, until {@code overdueMax} sessions were found overdue. */
  private void processDeadlines(
      PriorityQueue<TrackedSession> queue, int overdueMax, PSortedMap<Long, Session> sessions) {
    int overdue = 0;
    for (int processed = 0;
        processed < DEADLINES_PER_TICK_MAX && overdue < overdueMax;
        processed++) {
      TrackedSession first = queue.peek();
      if (first == null || nowMillis <= first.nextCheckMillis || closeQueue.isFull()) {
        return;
      }
      boolean isOverdue = !first.discarded && nowMillis > first.expiresAtMillis();
      if (isOverdue && quorumConfirmedMillis <= first.expiresAtMillis()) {
        checkQuorum();
        return;
      }
      queue.remove();
      overdue += isOverdue ? 1 : 0;
      Session session = first.discarded ? null : sessions.get(first.id);
      if (session == null) {
        if (!first.discarded) {
          tracked.remove(first.id);
          discard(first);
        }
      } else if (shouldKeep(first, session)) {
        enqueue(first);
      } else {
        closeQueue.add(first, session.ephemerals().size());
      }
    }
  }

  private void proposeQueued() {
    if (proposingCloses) {
      return; // A command completed synchronously, inside the loop below.
    }
    proposingCloses = true;
    try {
      for (List<TrackedSession> batch = closeQueue.nextBatch();
          !batch.isEmpty();
          batch = closeQueue.nextBatch()) {
        closeIfOverdue(batch);
      }
    } finally {
      proposingCloses = false;
    }
  }

  /** Proposes closing the sessions, except those that were renewed while they were queued. */
  private void closeIfOverdue(List<TrackedSession> batch) {
    List<TrackedSession> overdue = new ArrayList<>();
    for (TrackedSession entry : batch) {
      if (!entry.discarded && nowMillis <= entry.expiresAtMillis()) {
        enqueue(entry);
      } else if (!entry.discarded) {
        entry.expired = true;
        overdue.add(entry);
      }
    }
    if (!overdue.isEmpty()) {
      proposeClose(overdue);
    }
  }

  /** Returns whether the session was renewed or the policy extends it. */
  private boolean shouldKeep(TrackedSession entry, Session session) {
    if (nowMillis <= entry.expiresAtMillis()) {
      return true;
    }
    if (entry.expired) {
      return false;
    }
    long millis;
    try {
      millis = policy.extensionMillis(session, nowMillis - entry.lastHeartbeatMillis);
    } catch (RuntimeException unexpected) {
      LOG.errorf(
          unexpected,
          "Expiring session %x: it missed its heartbeats and the protection check failed",
          entry.id);
      millis = 0;
    }
    if (millis > 0) {
      entry.extendedUntilMillis = nowMillis + millis;
      entry.notifyPolicy = true;
    }
    return millis > 0;
  }

  /**
   * Starts a quorum check. Sessions close no earlier than the next tick. {@link HeartbeatRelay}
   * needs this delay, because it trusts a linearizable read for less than one tick. A barrier also
   * detects a stalled log, which can hold up a client's heartbeats behind its writes.
   */
  private void checkQuorum() {
    if (checkingQuorum) {
      return;
    }
    checkingQuorum = true;
    LeaderTerm startedInTerm = leaderTerm;
    long startedMillis = nowMillis;
    var _ =
        store
            .barrier()
            .whenComplete(
                (state, failed) -> onQuorumChecked(startedInTerm, startedMillis, failed == null));
  }

  private synchronized void onQuorumChecked(
      LeaderTerm startedInTerm, long startedMillis, boolean confirmed) {
    if (!startedInTerm.equals(leaderTerm)) {
      return;
    }
    checkingQuorum = false;
    long elapsedMillis = nowMillis - startedMillis;
    if (elapsedMillis > QUORUM_CHECK_MILLIS_MAX) {
      for (TrackedSession entry : tracked.values()) {
        entry.lastHeartbeatMillis =
            Math.min(entry.lastHeartbeatMillis + elapsedMillis, nowUpperBoundMillis());
        entry.extendedUntilMillis =
            entry.extendedUntilMillis == 0 ? 0 : entry.extendedUntilMillis + elapsedMillis;
      }
    }
    if (confirmed) {
      quorumConfirmedMillis = startedMillis;
    }
  }

  private void proposeClose(List<TrackedSession> overdue) {
    LeaderTerm proposedIn = leaderTerm;
    List<Long> ids = overdue.stream().map(entry -> entry.id).toList();
    CompletableFuture<Reply> reply =
        store.submit(new Command.CloseSessions(List.of(leaderTerm.fence()), ids));
    closeQueue.markSent();
    var _ = reply.whenComplete((done, failed) -> onCloseCompleted(proposedIn, overdue));
  }

  /**
   * Requeues the sessions whatever the command's result, so that any survivors are checked again.
   */
  private synchronized void onCloseCompleted(LeaderTerm proposedIn, List<TrackedSession> proposed) {
    if (proposedIn.equals(leaderTerm)) {
      closeQueue.markCompleted();
      proposed.stream().filter(entry -> !entry.discarded).forEach(this::enqueue);
      proposeQueued();
    }
  }
}
