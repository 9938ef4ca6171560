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
 * memory and use the term's clock. A new leader therefore gives every session a full TTL, and time
 * in which the process was paused does not count.
 *
 * <p>A partitioned leader receives no heartbeats either, and may reconnect before another is
 * elected. So a session is closed only after a quorum has responded since its deadline, and time
 * without a quorum does not count.
 *
 * <p>A heartbeat does not reorder the deadline queue. When a deadline comes up, it is postponed if
 * the session was renewed meanwhile. A tick's cost thus depends on the deadlines that are due, not
 * on the number of sessions.
 */
public final class SessionExpiry implements LeaderTask {
  private static final Logger LOG = Logger.getLogger(SessionExpiry.class);

  /**
   * Limits the sessions that one tick compares with the tracked ones, so that other tasks can run.
   * The next tick continues. A session without heartbeats gains time until the scan finds it.
   */
  static final int LOOKED_AT_MAX = 50_000;

  /** Limits the deadlines that one tick takes from each queue. */
  static final int DUE_LOOKED_AT_MAX = 50_000;

  /** Limits the newly overdue sessions per tick, each of which needs a call to the policy. */
  static final int FOUND_SILENT_MAX = 2_048;

  /** Distant deadlines are checked at this interval, to drop closed sessions from the queue. */
  static final long DUE_MILLIS_MAX = 60_000;

  /**
   * A slower quorum check indicates a partition, during which heartbeats could not arrive either.
   */
  static final long IN_TOUCH_MILLIS = 1_000;

  private final ReplicatedStore store;
  private final Reprieve reprieve;
  private final ToLongFunction<Session> granularityMillis;

  /** The tracked sessions by id. Guarded by this, because heartbeats arrive on other threads. */
  private final NavigableMap<Long, Watched> watched = new TreeMap<>();

  /** The tracked sessions that are neither closing nor extended, and some discarded entries. */
  private final PriorityQueue<Watched> due = newQueue();

  /**
   * The sessions that the policy has extended. They have their own queue, so that a flood of newly
   * overdue sessions does not delay their expiry.
   */
  private final PriorityQueue<Watched> keptDue = newQueue();

  private LeaderTerm leaderTerm = new LeaderTerm(0);
  private boolean holdsTenure;
  private long nowMillis;
  private final Closings<Watched> closings = new Closings<>();
  private boolean closing;

  /** The sessions when the last scan began, or null before the first scan. */
  private @Nullable PSortedMap<Long, Session> roundOf;

  /** The last session id that the current scan has visited, or 0 between scans. */
  private long lookedAt;

  /** The start time of the latest successful quorum check. */
  private long inTouchAtMillis;

  private boolean asking;

  /** The leader's timers for one session. All times use the term's clock. */
  private static final class Watched {
    final long id;
    final long ttlMillis;
    final long granularityMillis;

    long heardAt;

    /** The end of the policy's extension, or 0 if there was none since the last heartbeat. */
    long keptUntil;

    /** Whether the next heartbeat must be reported to the policy. */
    boolean isNews = true;

    /** When to check the session next. This is the queue's sort key. */
    long dueAt;

    /** Whether the session has ended or a newer entry has replaced this one. */
    boolean discarded;

    /** A command that closes it may still commit, so heartbeats can no longer save it. */
    boolean expired;

    Watched(Session session, long granularityMillis, long heardAt) {
      this.id = session.id();
      this.ttlMillis = session.ttlMillis();
      this.granularityMillis = granularityMillis;
      this.heardAt = heardAt;
    }

    /** Returns false if the TTL has changed, in which case tracking starts over. */
    boolean isOf(Session session) {
      return id == session.id() && ttlMillis == session.ttlMillis();
    }

    long silentAfter() {
      long deadline = heardAt + ttlMillis;
      return deadline + Math.floorMod(-deadline, granularityMillis);
    }

    long endsAt() {
      return Math.max(silentAfter(), keptUntil);
    }
  }

  private static PriorityQueue<Watched> newQueue() {
    return new PriorityQueue<>(
        Comparator.comparingLong((Watched each) -> each.dueAt).thenComparingLong(each -> each.id));
  }

  public SessionExpiry(ReplicatedStore store) {
    this(store, Reprieve.NONE);
  }

  public SessionExpiry(ReplicatedStore store, Reprieve reprieve) {
    this(store, reprieve, session -> 1);
  }

  /** Creates a task that rounds each session's deadline up to a multiple of its granularity. */
  public SessionExpiry(
      ReplicatedStore store, Reprieve reprieve, ToLongFunction<Session> granularityMillis) {
    this.store = store;
    this.reprieve = reprieve;
    this.granularityMillis = granularityMillis;
  }

  @Override
  public synchronized void begin(LeaderTerm newTenure) {
    forget();
    leaderTerm = newTenure;
    holdsTenure = true;
    nowMillis = 0;
    inTouchAtMillis = 0;
    asking = false;
  }

  @Override
  public synchronized void end() {
    forget();
    holdsTenure = false;
  }

  private void forget() {
    watched.clear();
    due.clear();
    keptDue.clear();
    closings.clear();
    roundOf = null;
    lookedAt = 0;
  }

  /** Returns the claim under which this node records heartbeats, or null if it has none. */
  synchronized @Nullable LeaderTerm leaderTerm() {
    return holdsTenure ? leaderTerm : null;
  }

  /** Records heartbeats, and returns the sessions that were not renewed. */
  synchronized List<Long> heardAll(List<Long> ids) {
    List<Long> unrecorded = new ArrayList<>();
    for (Long id : ids) {
      if (!heard(id)) {
        unrecorded.add(id);
      }
    }
    return unrecorded;
  }

  /**
   * Records a heartbeat. Returns false if this node does not lead, or the session is unknown or
   * being closed. Thread-safe.
   */
  public synchronized boolean heard(long id) {
    Watched known = watched.get(id);
    if (!holdsTenure || (known != null && known.expired)) {
      return false;
    }
    if (known == null || known.keptUntil > 0) {
      Session session = store.local().sessions().get(id);
      if (session == null) {
        return false;
      }
      if (known != null) {
        known.discarded = true; // The old entry is queued for the end of its extension.
      }
      known = watch(session, latestNow());
    }
    known.heardAt = latestNow();
    if (known.isNews) {
      known.isNews = false;
      reprieve.heard(id);
    }
    return true;
  }

  /** Returns the latest time that the clock can show at the next tick, so no TTL is cut short. */
  private long latestNow() {
    return nowMillis + LeaderTasks.TICK_COUNTED_MILLIS_MAX;
  }

  /** Returns the session's remaining TTL, or empty unless this node is the leader and tracks it. */
  public synchronized OptionalLong millisLeft(Session session) {
    Watched known = watched.get(session.id());
    if (known == null) {
      return OptionalLong.empty();
    }
    long silent = Math.max(0, nowMillis - known.heardAt);
    return OptionalLong.of(Math.max(0, session.ttlMillis() - silent));
  }

  synchronized int known() {
    return watched.size();
  }

  @Override
  public synchronized void tick(long tenureMillis) {
    nowMillis = tenureMillis;
    PSortedMap<Long, Session> living = store.local().sessions();
    lookAround(living);
    endSilent(living);
  }

  // Tracking sessions

  private Watched watch(Session session, long heardAt) {
    Watched fresh = new Watched(session, granularityMillis.applyAsLong(session), heardAt);
    watched.put(fresh.id, fresh);
    enqueue(fresh);
    return fresh;
  }

  private void enqueue(Watched each) {
    // A time in the past would make the current tick process the entry again.
    each.dueAt = Math.max(nowMillis, Math.min(each.endsAt(), nowMillis + DUE_MILLIS_MAX));
    (each.keptUntil > 0 ? keptDue : due).add(each);
  }

  /** Continues the scan that starts tracking new sessions and drops those that have ended. */
  private void lookAround(PSortedMap<Long, Session> living) {
    if (lookedAt == 0) {
      if (living == roundOf) {
        return; // No session has changed since the last scan.
      }
      roundOf = living;
    }
    long from = lookedAt;
    List<Session> some = new ArrayList<>();
    lookedAt = 0;
    for (Session session : living.tailMap(from, false).values()) {
      if (some.size() == LOOKED_AT_MAX) {
        lookedAt = some.get(some.size() - 1).id();
        break;
      }
      some.add(session);
    }
    Iterator<Watched> known =
        watched
            .subMap(from, false, lookedAt == 0 ? Long.MAX_VALUE : lookedAt, true)
            .values()
            .iterator();
    List<Session> unknown = new ArrayList<>();
    int next = 0;
    while (known.hasNext()) {
      Watched each = known.next();
      while (next < some.size() && some.get(next).id() < each.id) {
        unknown.add(some.get(next++));
      }
      if (next < some.size() && each.isOf(some.get(next))) {
        next++;
      } else {
        known.remove();
        discard(each);
      }
    }
    unknown.addAll(some.subList(next, some.size()));
    unknown.forEach(session -> watch(session, nowMillis));
  }

  private void discard(Watched each) {
    each.discarded = true;
    reprieve.gone(each.id);
  }

  private void endSilent(PSortedMap<Long, Session> living) {
    look(keptDue, DUE_LOOKED_AT_MAX, living);
    look(due, FOUND_SILENT_MAX, living);
    close();
  }

  /** Processes the entries that are due, until {@code overdueMax} sessions were found overdue. */
  private void look(PriorityQueue<Watched> queue, int silentMax, PSortedMap<Long, Session> living) {
    int silent = 0;
    for (int looks = 0; looks < DUE_LOOKED_AT_MAX && silent < silentMax; looks++) {
      Watched first = queue.peek();
      if (first == null || nowMillis <= first.dueAt || closings.isFull()) {
        return;
      }
      boolean isSilent = !first.discarded && nowMillis > first.endsAt();
      if (isSilent && inTouchAtMillis <= first.endsAt()) {
        ask();
        return;
      }
      queue.remove();
      silent += isSilent ? 1 : 0;
      Session session = first.discarded ? null : living.get(first.id);
      if (session == null) {
        if (!first.discarded) {
          watched.remove(first.id);
          discard(first);
        }
      } else if (isKept(first, session)) {
        enqueue(first);
      } else {
        closings.add(first, session.ephemerals().size());
      }
    }
  }

  /** Proposes queued closes, up to the in-flight limit. */
  private void close() {
    if (closing) {
      return; // A command completed synchronously, inside the loop below.
    }
    closing = true;
    try {
      for (List<Watched> some = closings.next(); !some.isEmpty(); some = closings.next()) {
        proposeSilent(some);
      }
    } finally {
      closing = false;
    }
  }

  /** Proposes closing the sessions, except those that were renewed while they were queued. */
  private void proposeSilent(List<Watched> some) {
    List<Watched> silent = new ArrayList<>();
    for (Watched each : some) {
      if (!each.discarded && nowMillis <= each.endsAt()) {
        enqueue(each);
      } else if (!each.discarded) {
        each.expired = true;
        silent.add(each);
      }
    }
    if (!silent.isEmpty()) {
      propose(silent);
    }
  }

  /** Returns whether the session was renewed or the policy extends it. */
  private boolean isKept(Watched each, Session session) {
    if (nowMillis <= each.endsAt()) {
      return true;
    }
    if (each.expired) {
      return false;
    }
    long millis;
    try {
      millis = reprieve.keepMillis(session, nowMillis - each.heardAt);
    } catch (RuntimeException unexpected) {
      LOG.errorf(
          unexpected,
          "Expiring session %x: it missed its heartbeats and the protection check failed",
          each.id);
      millis = 0;
    }
    if (millis > 0) {
      each.keptUntil = nowMillis + millis;
      each.isNews = true;
    }
    return millis > 0;
  }

  /**
   * Starts a quorum check. Sessions are closed at the next tick, which {@link HeartbeatRelay}
   * relies on.
   */
  private void ask() {
    if (asking) {
      return;
    }
    asking = true;
    LeaderTerm askedIn = leaderTerm;
    long askedAt = nowMillis;
    var unused =
        store
            .linearizable()
            .whenComplete((state, failed) -> answered(askedIn, askedAt, failed == null));
  }

  private synchronized void answered(LeaderTerm askedIn, long askedAt, boolean inTouch) {
    if (!askedIn.equals(leaderTerm)) {
      return;
    }
    asking = false;
    long took = nowMillis - askedAt;
    if (took > IN_TOUCH_MILLIS) {
      for (Watched each : watched.values()) {
        each.heardAt = Math.min(each.heardAt + took, latestNow());
        each.keptUntil = each.keptUntil == 0 ? 0 : each.keptUntil + took;
      }
    }
    if (inTouch) {
      inTouchAtMillis = askedAt;
    }
  }

  private void propose(List<Watched> silent) {
    LeaderTerm proposedIn = leaderTerm;
    List<Long> ids = silent.stream().map(each -> each.id).toList();
    CompletableFuture<Reply> reply =
        store.submit(new Command.CloseSessions(List.of(leaderTerm.fence()), ids));
    closings.sent();
    var unused = reply.whenComplete((done, failed) -> settled(proposedIn, silent));
  }

  /**
   * Requeues the sessions whatever the command's result, so that any survivors are checked again.
   */
  private synchronized void settled(LeaderTerm proposedIn, List<Watched> silent) {
    if (proposedIn.equals(leaderTerm)) {
      closings.settled();
      silent.stream().filter(each -> !each.discarded).forEach(this::enqueue);
      close();
    }
  }
}
