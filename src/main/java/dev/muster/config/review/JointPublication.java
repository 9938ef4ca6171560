package dev.muster.config.review;

import dev.muster.config.Quota;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.Edit;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.ItemWriter;
import dev.muster.config.item.Publication;
import dev.muster.config.item.Publisher;
import dev.muster.config.review.ChangeRequest.Item;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.schema.Schemas;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Life;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds the transaction that publishes all items of a change request or starts their rollouts. The
 * contents must have been validated against the same state.
 */
final class JointPublication {
  private final Publisher publisher;
  private final State state;
  private final String namespace;
  private final List<Item> items;
  private final Publication publication;
  private final int approvals;
  private final List<Guard> guards;
  private final List<Change> changes;

  /** Creates a builder that appends to {@code guards} and {@code changes}. */
  JointPublication(
      Publisher publisher,
      State state,
      String namespace,
      ChangeRequest request,
      List<Guard> guards,
      List<Change> changes) {
    this.publisher = publisher;
    this.state = state;
    this.namespace = namespace;
    this.items = new ArrayList<>(request.items());
    Collections.reverse(items); // Children must be deleted before their folder.
    String message = request.publication().message();
    this.publication =
        new Publication(
            request.publication().author(),
            (message.isEmpty() ? "" : message + "\n") + "change request " + request.number());
    this.approvals = request.approvals().size();
    this.guards = guards;
    this.changes = changes;
  }

  /** Adds all items, deletions first. Throws if they exceed the quota. */
  void add() {
    guards.add(Schemas.unchanged(state, namespace));
    for (Item item : items) {
      Path path = Configs.path(namespace, item.name());
      Node present = Configs.asItem(state.tree().find(path));
      Rollouts.addEnd(state, namespace, item.name(), guards, changes);
      if (item.content() == null && present != null) {
        ItemWriter.addDeletion(state, path, present, publication, guards, changes);
      }
    }
    int created = 0;
    for (Item item : items) {
      Content content = item.content();
      if (content != null) {
        Path path = Configs.path(namespace, item.name());
        if (content.isSealed()) {
          content = publisher.sealed(state, namespace, item.name(), content, guards, changes);
        }
        Node present = state.tree().find(path);
        guards.add(
            present == null
                ? new Guard.Absent(path)
                : new Guard.Modified(path, present.stat().modifiedRevision()));
        RolloutPlan plan = item.plan();
        if (plan == null) {
          created += Configs.asItem(present) == null ? 1 : 0;
          put(path, present, content, item.metadata());
        } else {
          RolloutPlan approved = plan.approvedBy(approvals);
          Rollouts.add(namespace, item.name(), content, approved, publication, changes);
        }
      }
    }
    if (!items.stream().allMatch(Item::isDeletion)) {
      Quota.demandRoom(state, namespace, created, guards);
    }
  }

  private void put(Path path, @Nullable Node node, Content content, ItemMetadata metadata) {
    Edit.Edition edition =
        new Edit.Edition(content, metadata, Releases.Action.PUBLISHED, 0, Edit.Check.SCHEMAS, true);
    if (node != null
        && node.data().equals(content.data())
        && node.attributes().equals(edition.attributes())) {
      return; // An unchanged item gets no new release.
    }
    if (path.depth() > 3) {
      // A deletion in this transaction may have removed the folder.
      changes.add(new Change.Ensure(path.parent(), Life.persistent()));
    }

    Publisher.add(state, path, edition, publication, changes);
  }
}
