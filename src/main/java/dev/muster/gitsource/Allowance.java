package dev.muster.gitsource;

import dev.muster.config.JsonRecords;
import dev.muster.config.change.source.Backlog;
import dev.muster.config.change.source.Backlog.FoundCommit;
import dev.muster.config.change.source.PendingChange;
import dev.muster.config.change.source.PendingChange.Stage;
import dev.muster.config.harm.Harm;
import dev.muster.gitsource.git.Commit;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.hash.Sha256;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The harms that a caller has allowed, on their way to the leader. They are stored with a trigger,
 * and the sync that handles it moves them into the {@link Backlog}. They name what the caller has
 * seen, so they cover no commit that arrives in between.
 *
 * @param tree the files of the commit that a PUT has planned, or empty
 * @param changes the {@linkplain #key keys} of the changes that were waiting
 */
public record Allowance(Set<Harm> harms, String tree, List<String> changes) {
  public static final Allowance NONE = new Allowance(Set.of(), "", List.of());

  private static final String NODE = "allowances";

  /** Covers all that a sync publishes if it fetches the files of this commit. */
  static Allowance ofCommit(Set<Harm> harms, Commit commit) {
    return new Allowance(harms, commit.tree(), List.of());
  }

  /** Covers some changes, unless a later commit joins them first. */
  public static Allowance of(Set<Harm> harms, List<PendingChange> waiting) {
    return waiting.isEmpty()
        ? NONE
        : new Allowance(harms, "", waiting.stream().map(Allowance::key).toList());
  }

  /**
   * Returns the changes that wait for an allowance.
   *
   * @param commit selects those of its push that contain no later commit; null for all
   */
  public static List<PendingChange> waiting(SourceProgress progress, @Nullable String commit) {
    if (commit == null) {
      return waiting(progress.backlog(), change -> true);
    }
    FoundCommit named = progress.findCommit(commit);
    if (named == null) {
      return List.of();
    }
    List<FoundCommit> known = progress.backlog().commits();
    List<FoundCommit> later = known.subList(known.indexOf(named) + 1, known.size());
    return waiting(
        progress.ofPush(commit).backlog(),
        change -> later.stream().noneMatch(at -> Backlog.contains(change, at)));
  }

  private static List<PendingChange> waiting(Backlog backlog, Predicate<PendingChange> selects) {
    return backlog.changes().stream()
        .filter(PendingChange::awaitsAllowance)
        .filter(selects)
        .toList();
  }

  /** Returns a hash that differs once a change has another commit or item. */
  private static String key(PendingChange change) {
    var parts = List.of(change.items(), change.commits(), change.last());
    return Sha256.hex(JsonRecords.encode(parts).array());
  }

  /** Returns the changes that store this, next to the allowances that no sync has handled yet. */
  List<Change> put(String namespace, @Nullable Source source) {
    if (harms.isEmpty()) {
      return List.of();
    }
    Bytes all =
        JsonRecords.encode(
            Stream.concat(Stream.ofNullable(source).flatMap(Allowance::unhandled), Stream.of(this))
                .distinct()
                .toList());
    return List.of(
        new Change.Put(
            NamespaceNodes.source(namespace).child(NODE), all, Change.attributes(Map.of())));
  }

  private static Stream<Allowance> unhandled(Source source) {
    Node node = source.node().child(NODE);
    return node == null || node.stat().modifiedRevision() <= source.status().handledTrigger()
        ? Stream.empty()
        : Stream.of(JsonRecords.decode(node.data(), Allowance[].class));
  }

  /** Applies a source's allowances for waiting changes. Call it before adding new commits. */
  static Backlog applyToWaiting(Source source, Backlog backlog) {
    return apply(source, backlog, (allowance, change) -> allowance.changes.contains(key(change)));
  }

  /** Applies a source's allowances for a commit, once the backlog has that commit's changes. */
  static Backlog applyToCommit(Source source, Backlog backlog, Commit commit) {
    return apply(
        source,
        backlog,
        (allowance, change) ->
            allowance.tree.equals(commit.tree())
                && (change.stage() == Stage.NEW || change.awaitsAllowance()));
  }

  private static Backlog apply(
      Source source, Backlog backlog, BiPredicate<Allowance, PendingChange> covers) {
    List<PendingChange> changes = new ArrayList<>(backlog.changes());
    for (Allowance allowance : unhandled(source).toList()) {
      changes.replaceAll(at -> covers.test(allowance, at) ? at.allowing(allowance.harms) : at);
    }
    return backlog.withChanges(changes);
  }
}
