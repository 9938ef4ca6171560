package dev.muster.upgrade;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.config.JsonRecords;
import dev.muster.config.change.source.Backlog;
import dev.muster.config.change.source.PendingChange;
import dev.muster.config.change.source.PendingChange.Stage;
import dev.muster.config.item.Configs;
import dev.muster.gitsource.Fingerprints;
import dev.muster.gitsource.Source;
import dev.muster.gitsource.SourceProgress;
import dev.muster.gitsource.git.Commit;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Adds the postponed deletions of each Git source to its {@link Backlog}. A canary of 0.2.0 could
 * not delete an item, so the status said that the commit must be applied again after its rollout.
 */
final class QueuePostponedDeletions implements Migration {
  private static final String STATUS = "status";
  private static final String POSTPONED = "deletionsPostponed";

  @Override
  public Stream<Command.Transact> pending(State state) {
    return Source.list(state).stream().flatMap(source -> Stream.ofNullable(migrate(state, source)));
  }

  private static Command.@Nullable Transact migrate(State state, Source source) {
    Node node = source.node().child(STATUS);
    ObjectNode status = node == null ? null : JsonRecords.decode(node.data(), ObjectNode.class);
    if (status == null || !status.path(POSTPONED).asBoolean()) {
      return null;
    }
    status.remove(POSTPONED);
    SourceProgress progress = SourceProgress.of(state, source);
    List<String> deletions = deletions(progress);
    Backlog backlog = deletions.isEmpty() ? progress.backlog() : withDeletions(progress, deletions);
    Path path = NamespaceNodes.source(source.namespace());
    // The backlog accounts for this revision, so later edits and rollbacks need no guard.
    return new Command.Transact(
        List.of(new Guard.Unchanged(path, state.revision())),
        List.of(
            new Change.SetData(path.child(STATUS), JsonRecords.encode(status)), backlog.put(path)));
  }

  /** Returns the items that the newest commit lacks, without those that were created after it. */
  private static List<String> deletions(SourceProgress progress) {
    State state = progress.state();
    String namespace = progress.source().namespace();
    Node tree = DeriveSourceBacklogs.fingerprintsNode(progress.source());
    long planned = tree == null ? 0 : tree.stat().modifiedRevision();
    return progress.drift(state).entrySet().stream()
        .filter(drift -> drift.getValue() == Fingerprints.Drift.ADDED)
        .map(Map.Entry::getKey)
        .filter(name -> {
          Node item = Configs.find(state, namespace, name);
          return item != null && item.stat().createdRevision() <= planned;
        })
        .toList();
  }

  /**
   * Joins the deletions with the commit's unpublished items, so that they never go first. A review
   * or canary starts again with the whole commit, and a stopped commit stays stopped.
   */
  private static Backlog withDeletions(SourceProgress progress, List<String> deletions) {
    Backlog backlog = progress.backlog();
    List<String> items = new ArrayList<>(deletions);
    items.addAll(backlog.items());
    List<String> commits = Stream.ofNullable(progress.status().latest()).map(Commit::id).toList();
    PendingChange whole = PendingChange.of(items, commits);
    if (backlog.stopped().isEmpty()) {
      return backlog.plus(List.of(whole), List.of(), progress.state().revision());
    }
    List<String> suspects =
        backlog.stopped().stream().flatMap(at -> at.suspects().stream()).distinct().toList();
    List<PendingChange> changes = new ArrayList<>(backlog.changes());
    changes.add(whole.withStage(Stage.ABORTED, 0, suspects));
    return backlog.withChanges(changes);
  }
}
