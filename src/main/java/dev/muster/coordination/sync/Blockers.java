package dev.muster.coordination.sync;

import dev.muster.coordination.Place;
import dev.muster.store.core.Path;
import dev.muster.store.core.Session;
import dev.muster.store.core.State;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Whom a session waits for: those who hold what it wants, those who are ahead of it, and whomever
 * these wait for in turn.
 *
 * <p>How far that is followed has a bound. Whoever is beyond it counts as not waited for: then the
 * order of arrival holds, as it does for strangers.
 */
final class Blockers {
  static final int PLACES_MAX = 32;
  private static final int SESSIONS_MAX = 1_000;

  /** The character that follows the slash ends what is under a path. */
  private static final Path BEHIND_ALL = Path.of(Place.ALL + "0");

  private final State state;
  private final Function<SyncKey, Look> looks;
  private final Set<Long> holders = new HashSet<>();

  /** What was looked at, each with the revision up to which its queue was. */
  private final Map<SyncKey, Long> places = new TreeMap<>();

  private final Set<Long> known = new HashSet<>();
  private final Queue<Long> toFollow = new ArrayDeque<>();

  private Blockers(State state, Function<SyncKey, Look> looks) {
    this.state = state;
    this.looks = looks;
  }

  /**
   * Finds those of a session.
   *
   * @param looks how a synchronizer is
   */
  static Blockers of(long session, State state, Function<SyncKey, Look> looks) {
    Blockers blockers = new Blockers(state, looks);
    blockers.add(session);
    for (Long next = blockers.toFollow.poll(); next != null; next = blockers.toFollow.poll()) {
      blockers.follow(next);
    }
    return blockers;
  }

  /** Whether a session holds something that is waited for. */
  boolean holds(long session) {
    return holders.contains(session);
  }

  /** All that was looked at to find them. */
  Set<SyncKey> places() {
    return places.keySet();
  }

  private void add(long session) {
    if (known.size() < SESSIONS_MAX && known.add(session)) {
      toFollow.add(session);
    }
  }

  private void follow(long session) {
    for (SyncKey key : contended(state, session, SyncKey.Part.WAITER)) {
      Look look = looks.apply(key);
      Contender waiter = look.waiter(session);
      long lookedUpTo = places.getOrDefault(key, 0L);
      boolean room = lookedUpTo > 0 || places.size() < PLACES_MAX;
      if (waiter != null && waiter.revision() > lookedUpTo && room) {
        places.put(key, waiter.revision());
        follow(look, lookedUpTo, waiter.revision());
      }
    }
  }

  /** Follows a part of a queue: each in it waits for those ahead, and for holders in its way. */
  private void follow(Look look, long afterRevision, long upToRevision) {
    List<Contender> part =
        look.waiters().stream()
            .filter(each -> each.revision() > afterRevision && each.revision() <= upToRevision)
            .toList();
    if (part.stream().anyMatch(each -> each.permits() > look.free)) {
      for (Contender holder : look.holders()) {
        holders.add(holder.session());
        add(holder.session());
      }
    }
    part.forEach(each -> add(each.session()));
  }

  // ---- what a session has to do with

  /** What a session holds, or waits for. */
  static List<SyncKey> contended(State state, long session, SyncKey.Part as) {
    List<SyncKey> found = new ArrayList<>();
    Session owner = state.sessions().get(session);
    if (owner != null) {
      for (Path path : owner.ephemerals().subSet(Place.ALL, BEHIND_ALL)) {
        SyncKey key = SyncKey.part(path) == as ? SyncKey.at(path) : null;
        if (key != null) {
          found.add(key);
        }
      }
    }
    return found;
  }

  /**
   * Where somebody may be next, now that a session holds more than before, or waits for more:
   * whoever is ahead there may have come to wait for who is behind. Nothing, mostly.
   */
  static Set<SyncKey> places(State state, long session) {
    int waits = contended(state, session, SyncKey.Part.WAITER).size();
    boolean isInBetween =
        waits > 1 || (waits > 0 && !contended(state, session, SyncKey.Part.HOLDER).isEmpty());
    return isInBetween
        ? of(session, state, key -> new Look(Synchronizer.of(state, key))).places()
        : Set.of();
  }
}
