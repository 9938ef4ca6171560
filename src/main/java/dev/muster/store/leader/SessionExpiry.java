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
 * Ends sessions that nobody has heard of for their time to live. Deadlines are here alone, by the
 * tenure's clock: a new leader has heard nobody yet and gives everybody a full time to live, and a
 * leader that was stopped does not count the time in which it could not listen.
 *
 * <p>A leader that is cut off hears nobody either, and may be in touch again before another one is
 * elected. So a session ends only after a majority has answered since it fell silent, and the time
 * in which none did is not counted.
 *
 * <p>Deadlines are in the order of time, and a sign of life does not move them: one that has come
 * is put off if its session was heard of meanwhile. So a tick costs what is due, however many live.
 */
public final class SessionExpiry implements LeaderTask {
  private static final Logger LOG = Logger.getLogger(SessionExpiry.class);

  /**
   * Living sessions that one tick compares with those it knows, so that a million of them do not
   * keep the duties' thread busy; the next tick goes on behind them. Until then, one that was never
   * heard of is given time that is not its due.
   */
  static final int LOOKED_AT_MAX = 50_000;

  /** Deadlines that one tick looks at; the rest waits for the next tick. */
  static final int DUE_LOOKED_AT_MAX = 50_000;

  /** Sessions that one tick finds to be silent: about each of them somebody is asked. */
  static final int FOUND_SILENT_MAX = 2_048;

  /** Deadlines that are further away are looked at in between, to forget those that are gone. */
  static final long DUE_MILLIS_MAX = 60_000;

  /** A majority that answers later than this was out of touch, and so were the sessions. */
  static final long IN_TOUCH_MILLIS = 1_000;

  private final ReplicatedStore store;
  private final Reprieve reprieve;
  private final ToLongFunction<Session> granularityMillis;

  /** What is known of the living, by id. Guarded by this: heartbeats come on other threads. */
  private final NavigableMap<Long, Watched> watched = new TreeMap<>();

  /** Each that is watched, unless it is to end or is kept, and some that are no more. */
  private final PriorityQueue<Watched> due = newQueue();

  /**
   * Those that are kept though they are silent. Apart, so that many more that fall silent do not
   * keep those waiting whose time is really over.
   */
  private final PriorityQueue<Watched> keptDue = newQueue();

  private LeaderTerm leaderTerm = new LeaderTerm(0);
  private boolean holdsTenure;
  private long nowMillis;
  private final Closings<Watched> closings = new Closings<>();
  private boolean closing;

  /** The living when the last round through them began; absent before the first. */
  private @Nullable PSortedMap<Long, Session> roundOf;

  /** The last session that this round has looked at; 0 between rounds. */
  private long lookedAt;

  /** When the newest question that a majority has answered was asked. */
  private long inTouchAtMillis;

  private boolean asking;

  /** A session as the leader sees it. */
  private static final class Watched {
    final long id;
    final long ttlMillis;
    final long granularityMillis;

    /** When it was heard of last, by the tenure's clock. */
    long heardAt;

    /** Until when it is kept though it is silent; 0 if it was not since it was heard of. */
    long keptUntil;

    /** Whether a sign of life is news to those who may keep it. */
    boolean isNews = true;

    /** Its place among the deadlines: when it is looked at. */
    long dueAt;

    /** Over, or watched by another one of these. */
    boolean discarded;

    /** A command that closes it may still commit, so heartbeats can no longer save it. */
    boolean expired;

    Watched(Session session, long granularityMillis, long heardAt) {
      this.id = session.id();
      this.ttlMillis = session.ttlMillis();
      this.granularityMillis = granularityMillis;
      this.heardAt = heardAt;
    }

    /** One with another time to live begins anew. */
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
        known.discarded = true; // Its place in the queue belongs to the silence that just ended.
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

  /**
   * What the clock may have got to since the last tick: nobody is given less than the full time.
   */
  private long latestNow() {
    return nowMillis + LeaderTasks.TICK_COUNTED_MILLIS_MAX;
  }

  /** How long a session has left if it stays silent; unknown unless this node leads. */
  public synchronized OptionalLong millisLeft(Session session) {
    Watched known = watched.get(session.id());
    if (known == null) {
      return OptionalLong.empty();
    }
    long silent = Math.max(0, nowMillis - known.heardAt);
    return OptionalLong.of(Math.max(0, session.ttlMillis() - silent));
  }

  /** How many sessions it has a time for. */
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

  // ---- who lives

  private Watched watch(Session session, long heardAt) {
    Watched fresh = new Watched(session, granularityMillis.applyAsLong(session), heardAt);
    watched.put(fresh.id, fresh);
    enqueue(fresh);
    return fresh;
  }

  private void enqueue(Watched each) {
    // Not before the next tick: this one may be about to look at those that are due.
    each.dueAt = Math.max(nowMillis, Math.min(each.endsAt(), nowMillis + DUE_MILLIS_MAX));
    (each.keptUntil > 0 ? keptDue : due).add(each);
  }

  /** Goes on with a round through the living: watches who is new, forgets who is gone. */
  private void lookAround(PSortedMap<Long, Session> living) {
    if (lookedAt == 0) {
      if (living == roundOf) {
        return; // nobody came or went since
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

  // ---- who is silent

  private void endSilent(PSortedMap<Long, Session> living) {
    look(keptDue, DUE_LOOKED_AT_MAX, living);
    look(due, FOUND_SILENT_MAX, living);
    close();
  }

  /** Looks at those that are due, until so many of them were silent. */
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

  /** Sends what there is room for. */
  private void close() {
    if (closing) {
      return; // an answer came at once, to the loop below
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

  /** Some may have been heard of while they waited for their turn. */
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

  /** Whether it is not to be ended now: it was heard of, or somebody keeps it for longer. */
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

  /** Asks for a majority. Sessions end at the next tick, which {@link HeartbeatRelay} relies on. */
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

  /** Done, refused or given up: what still lives is looked at again. */
  private synchronized void settled(LeaderTerm proposedIn, List<Watched> silent) {
    if (proposedIn.equals(leaderTerm)) {
      closings.settled();
      silent.stream().filter(each -> !each.discarded).forEach(this::enqueue);
      close();
    }
  }
}
