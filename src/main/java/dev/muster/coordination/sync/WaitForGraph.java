package dev.muster.coordination.sync;

import dev.muster.coordination.PrimitiveKey;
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
final class WaitForGraph {
  static final int SYNCHRONIZERS_MAX = 32;
  private static final int SESSIONS_MAX = 1_000;

  /** The exclusive upper bound of all coordination paths. '0' is the character after '/'. */
  private static final Path PATHS_END = Path.of(PrimitiveKey.ROOT + "0");

  private final State state;
  private final Function<SyncKey, SyncDraft> drafts;
  private final Set<Long> holders = new HashSet<>();

  /** The visited synchronizers, each with the revision up to which its queue was searched. */
  private final Map<SyncKey, Long> visited = new TreeMap<>();

  private final Set<Long> sessions = new HashSet<>();
  private final Queue<Long> pending = new ArrayDeque<>();

  private WaitForGraph(State state, Function<SyncKey, SyncDraft> drafts) {
    this.state = state;
    this.drafts = drafts;
  }

  /** Builds the graph that starts at a session. The function returns each synchronizer's state. */
  static WaitForGraph of(long session, State state, Function<SyncKey, SyncDraft> drafts) {
    WaitForGraph graph = new WaitForGraph(state, drafts);
    graph.add(session);
    for (Long next = graph.pending.poll(); next != null; next = graph.pending.poll()) {
      graph.visit(next);
    }
    return graph;
  }

  /** Returns whether the session holds permits that a session in the graph waits for. */
  boolean isBlockingHolder(long session) {
    return holders.contains(session);
  }

  Set<SyncKey> visitedKeys() {
    return visited.keySet();
  }

  private void add(long session) {
    if (sessions.size() < SESSIONS_MAX && sessions.add(session)) {
      pending.add(session);
    }
  }

  private void visit(long session) {
    for (SyncKey key : keysOf(state, session, SyncKey.Part.WAITER)) {
      SyncDraft draft = drafts.apply(key);
      Contender waiter = draft.waiter(session);
      long searchedUpTo = visited.getOrDefault(key, 0L);
      boolean withinBound = searchedUpTo > 0 || visited.size() < SYNCHRONIZERS_MAX;
      if (waiter != null && waiter.revision() > searchedUpTo && withinBound) {
        visited.put(key, waiter.revision());
        visit(draft, searchedUpTo, waiter.revision());
      }
    }
  }

  /**
   * Visits a range of a queue. Each waiter waits for those ahead of it and, if too few permits are
   * free, for the holders.
   */
  private void visit(SyncDraft draft, long afterRevision, long upToRevision) {
    List<Contender> range =
        draft.waiters().stream()
            .filter(each -> each.revision() > afterRevision && each.revision() <= upToRevision)
            .toList();
    if (range.stream().anyMatch(each -> each.permits() > draft.freePermits)) {
      for (Contender holder : draft.holders()) {
        holders.add(holder.session());
        add(holder.session());
      }
    }
    range.forEach(each -> add(each.session()));
  }

  /**
   * Returns the synchronizers of which the session is a holder or a waiter, depending on the part.
   */
  static List<SyncKey> keysOf(State state, long session, SyncKey.Part part) {
    List<SyncKey> found = new ArrayList<>();
    Session owner = state.sessions().get(session);
    if (owner != null) {
      for (Path path : owner.ephemerals().subSet(PrimitiveKey.ROOT, PATHS_END)) {
        SyncKey key = SyncKey.part(path) == part ? SyncKey.containing(path) : null;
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
    int queues = keysOf(state, session, SyncKey.Part.WAITER).size();
    boolean linksSynchronizers =
        queues > 1 || (queues > 0 && !keysOf(state, session, SyncKey.Part.HOLDER).isEmpty());
    return linksSynchronizers
        ? of(session, state, key -> new SyncDraft(Synchronizer.of(state, key))).visitedKeys()
        : Set.of();
  }
}
