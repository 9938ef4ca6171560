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
 * The sessions that one session transitively waits for: the holders of what it requested, the
 * waiters ahead of it, and the sessions that those wait for. Used to avoid deadlocks that queue
 * order alone would cause.
 *
 * <p>The search is bounded. A session beyond the bound counts as unrelated, so plain queue order
 * applies to it.
 */
final class Blockers {
  static final int PLACES_MAX = 32;
  private static final int SESSIONS_MAX = 1_000;

  /** The exclusive upper bound of all coordination paths. '0' is the character after '/'. */
  private static final Path BEHIND_ALL = Path.of(Place.ALL + "0");

  private final State state;
  private final Function<SyncKey, Look> looks;
  private final Set<Long> holders = new HashSet<>();

  /** The visited synchronizers, each with the revision up to which its queue was searched. */
  private final Map<SyncKey, Long> places = new TreeMap<>();

  private final Set<Long> known = new HashSet<>();
  private final Queue<Long> toFollow = new ArrayDeque<>();

  private Blockers(State state, Function<SyncKey, Look> looks) {
    this.state = state;
    this.looks = looks;
  }

  /**
   * Builds the graph that starts at a session.
   *
   * @param looks returns a synchronizer's current state
   */
  static Blockers of(long session, State state, Function<SyncKey, Look> looks) {
    Blockers blockers = new Blockers(state, looks);
    blockers.add(session);
    for (Long next = blockers.toFollow.poll(); next != null; next = blockers.toFollow.poll()) {
      blockers.follow(next);
    }
    return blockers;
  }

  /** Returns whether the session holds permits that a session in the graph waits for. */
  boolean holds(long session) {
    return holders.contains(session);
  }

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

  /**
   * Visits a range of a queue. Each waiter waits for those ahead of it and, if too few permits are
   * free, for the holders.
   */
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

  /**
   * Returns the synchronizers of which the session is a holder or a waiter, depending on the part.
   */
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
   * Returns the synchronizers where a waiter may have become eligible because this session now
   * holds or waits for more. That is possible only if the session links two synchronizers, so the
   * result is usually empty.
   */
  static Set<SyncKey> affectedKeys(State state, long session) {
    int waits = contended(state, session, SyncKey.Part.WAITER).size();
    boolean isInBetween =
        waits > 1 || (waits > 0 && !contended(state, session, SyncKey.Part.HOLDER).isEmpty());
    return isInBetween
        ? of(session, state, key -> new Look(Synchronizer.of(state, key))).places()
        : Set.of();
  }
}
