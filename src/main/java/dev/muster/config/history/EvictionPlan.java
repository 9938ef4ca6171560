package dev.muster.config.history;

import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.Segments;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;

/**
 * Chooses which history to evict when the cluster is nearly full, in this order:
 *
 * <ol>
 *   <li>the histories of deleted items, earliest deletion first;
 *   <li>superseded releases, longest history first, so that a busy item cannot displace the few
 *       releases of a quiet one;
 *   <li>the histories of deleted secrets, which keep an item secret if it is created again.
 * </ol>
 *
 * <p>The current release of an existing item is never evicted.
 */
final class EvictionPlan {
  private final List<Candidate> deleted = new ArrayList<>();
  private final List<Candidate> deletedSecrets = new ArrayList<>();
  private final List<Candidate> superseded = new ArrayList<>();
  private final State state;
  private long evictableBytes;

  private record Candidate(Path namespace, String name, Node history) {
    Path path() {
      return namespace.child(name);
    }
  }

  /** A history whose oldest releases are being selected. */
  private static final class Trim {
    final Candidate candidate;
    final Iterator<Map.Entry<String, Node>> oldestFirst;
    int selected;

    Trim(Candidate candidate) {
      this.candidate = candidate;
      this.oldestFirst = candidate.history.children().entrySet().iterator();
    }

    int remaining() {
      return candidate.history.children().size() - selected;
    }
  }

  /** Scans all histories, which takes time in proportion to the number of items. */
  EvictionPlan(State state) {
    this.state = state;
    state.tree().children(Releases.ALL).forEach(this::scan);
  }

  private void scan(String namespace, Node histories) {
    if (!NamespaceNodes.exists(state, namespace)) {
      return; // HistoryReaper is removing them.
    }
    Path path = Releases.path(namespace);
    for (Map.Entry<String, Node> entry : histories.children().entrySet()) {
      Node history = entry.getValue();
      if (history.children().isEmpty()) {
        continue;
      }
      if (Releases.endsInDeletion(history)) {
        boolean secret = Releases.wasSecret(state, namespace, Segments.decode(entry.getKey()));
        (secret ? deletedSecrets : deleted).add(new Candidate(path, entry.getKey(), history));
        evictableBytes += history.subtreeBytes();
      } else if (history.children().size() > 1) {
        superseded.add(new Candidate(path, entry.getKey(), history));
        for (Node release : history.children().headMap(history.children().lastKey()).values()) {
          evictableBytes += release.subtreeBytes();
        }
      }
    }
  }

  long evictableBytes() {
    return evictableBytes;
  }

  /** Returns independent transactions that free at least this much, or else all that they can. */
  List<Command.Transact> free(long bytes) {
    List<Command.Transact> commands = new ArrayList<>();
    long bytesToFree = removeHistories(deleted, bytes, commands);
    bytesToFree = trimHistories(bytesToFree, commands);
    removeHistories(deletedSecrets, bytesToFree, commands);
    return commands;
  }

  private long removeHistories(
      List<Candidate> candidates, long bytes, List<Command.Transact> commands) {
    candidates.sort(
        Comparator.comparingLong(candidate -> candidate.history.stat().childrenRevision()));
    long bytesToFree = bytes;
    for (Iterator<Candidate> next = candidates.iterator(); bytesToFree > 0 && next.hasNext(); ) {
      Candidate candidate = next.next();
      commands.add(removal(state, candidate.path(), candidate.history));
      bytesToFree -= candidate.history.subtreeBytes();
    }
    return bytesToFree;
  }

  private long trimHistories(long bytes, List<Command.Transact> commands) {
    if (bytes <= 0) {
      return bytes;
    }
    List<Trim> trims = superseded.stream().map(Trim::new).toList();
    PriorityQueue<Trim> longestFirst =
        new PriorityQueue<>(Comparator.comparingInt(Trim::remaining).reversed());
    longestFirst.addAll(trims);
    long bytesToFree = bytes;
    while (bytesToFree > 0 && !longestFirst.isEmpty()) {
      Trim trim = longestFirst.remove();
      bytesToFree -= trim.oldestFirst.next().getValue().subtreeBytes();
      trim.selected++;
      if (trim.remaining() > 1) {
        longestFirst.add(trim);
      }
    }
    for (Trim trim : trims) {
      if (trim.selected > 0) {
        commands.add(pruning(trim.candidate.path(), trim.candidate.history, trim.selected));
      }
    }
    return bytesToFree;
  }

  /** Returns the transaction that removes a history, unless its item is restored first. */
  static Command.Transact removal(State state, Path path, Node history) {
    return new Command.Transact(
        List.of(new Guard.Unchanged(path, history.stat().subtreeRevision())),
        LostHistories.removal(state, path, history));
  }

  /** Returns the transaction that removes a history's oldest releases. */
  static Command.Transact pruning(Path path, Node history, int releases) {
    return new Command.Transact(
        List.of(new Guard.Created(path, history.stat().createdRevision())),
        history.children().keySet().stream()
            .limit(releases)
            .<Change>map(name -> new Change.Delete(path.child(name)))
            .toList());
  }
}
