package dev.muster.upgrade;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.config.JsonRecords;
import dev.muster.config.change.source.Backlog;
import dev.muster.config.change.source.Backlog.FoundCommit;
import dev.muster.config.change.source.PendingChange;
import dev.muster.config.change.source.PendingChange.Stage;
import dev.muster.config.history.Origin.GitCommit;
import dev.muster.config.review.ChangeRequest;
import dev.muster.gitsource.Source;
import dev.muster.gitsource.SourceStatus;
import dev.muster.gitsource.git.Commit;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives each Git source a {@link Backlog}. Up to 0.3.0, its status held the pending changes: one
 * request as {@code proposal}, earlier ones as {@code stopped}, and the files that were left out as
 * {@code withheld}. It also held a warning about them, which is now derived from the backlog.
 */
final class DeriveSourceBacklogs implements Migration {
  private static final String STATUS = "status";
  private static final String REMEDY = " Fix or revert it in Git, or sync with reapply=true.";

  @Override
  public Stream<Command.Transact> pending(State state) {
    return Source.list(state).stream().flatMap(source -> Stream.ofNullable(migrate(state, source)));
  }

  private static Command.@Nullable Transact migrate(State state, Source source) {
    Node node = source.node().child(STATUS);
    if (node == null) {
      return null;
    }
    ObjectNode status = JsonRecords.decode(node.data(), ObjectNode.class);
    List<String> warnings = source.status().warnings();
    List<String> kept = warnings.stream().filter(text -> !text.endsWith(REMEDY)).toList();
    Path path = NamespaceNodes.source(source.namespace());
    List<Guard> guards = new ArrayList<>(List.of(new Guard.Unchanged(path, state.revision())));
    Backlog backlog = Backlog.find(source.node(), STATUS);
    if (backlog == null) {
      backlog = derive(state, source, status, guards);
    } else if (kept.equals(warnings)) {
      return null;
    }
    if (backlog == null) {
      return null;
    }
    status.remove(List.of("stopped", "withheld"));
    kept.forEach(status.putArray("warnings")::add);
    return new Command.Transact(
        guards,
        List.of(
            new Change.SetData(path.child(STATUS), JsonRecords.encode(status)), backlog.put(path)));
  }

  /** Returns null for a source that needs no backlog, as a new one or a shared label. */
  private static @Nullable Backlog derive(
      State state, Source source, JsonNode old, List<Guard> guards) {
    SourceStatus status = source.status();
    Commit latest = status.latest();
    List<PendingChange> changes = new ArrayList<>();
    Set<String> rolledBack = new HashSet<>(texts(old.path("withheld")));
    for (JsonNode stopped : old.path("stopped")) {
      List<String> items = texts(stopped.path("items"));
      changes.add(
          PendingChange.of(items, List.of())
              .withStage(
                  Stage.HALTED, stopped.path("request").asLong(), texts(stopped.path("culprits"))));
      items.forEach(rolledBack::remove);
    }
    changes.add(PendingChange.rolledBack(rolledBack, 0));

    // The stages are only a start: each reader of a backlog looks up what became of its requests.
    SourceStatus.Proposal proposal = status.proposal();
    if (proposal != null && changes.stream().noneMatch(at -> at.request() == proposal.request())) {
      Path path = ChangeRequest.path(source.namespace(), proposal.request());
      guards.add(Guard.asRead(path, state.tree().find(path)));
      ChangeRequest request = ChangeRequest.find(state, source.namespace(), proposal.request());
      Collection<String> items =
          request == null // It has expired, so only the commits tell what it changed.
              ? source.fingerprints(latest).differences(source.fingerprints(status.current()))
              : request.itemNames().toList();
      changes.add(
          PendingChange.of(items, List.of(proposal.commit().id()))
              .withStage(Stage.IN_REVIEW, proposal.request(), List.of()));
    }
    changes.removeIf(change -> change.items().isEmpty());

    Node tree = fingerprintsNode(source);
    if (tree == null && changes.isEmpty()) {
      return null;
    }
    long planned = tree == null ? state.revision() : tree.stat().modifiedRevision();
    List<FoundCommit> commits =
        Stream.ofNullable(latest)
            .map(at -> new GitCommit(at.id(), at.author(), at.subject()))
            .map(commit -> new FoundCommit(commit, planned, 0))
            .toList();
    return new Backlog(changes, commits, planned, false);
  }

  /** Returns the node that was written when the source's newest commit was planned, or null. */
  static @Nullable Node fingerprintsNode(Source source) {
    Commit latest = source.status().latest();
    return latest == null ? null : source.node().child("tree-" + latest.tree());
  }

  private static List<String> texts(JsonNode array) {
    return array.valueStream().map(JsonNode::asText).toList();
  }
}
