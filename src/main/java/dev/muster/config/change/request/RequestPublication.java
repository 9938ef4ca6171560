package dev.muster.config.change.request;

import dev.muster.config.change.ItemEdit;
import dev.muster.config.change.ItemWriter;
import dev.muster.config.change.NamespaceQuota;
import dev.muster.config.change.Publisher;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRequest.Item;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.schema.Schemas;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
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
record RequestPublication(
    Publisher publisher, State state, String namespace, ChangeRequest request) {

  /** Appends the guards and changes of all items, deletions first. Throws if over the quota. */
  void addTo(List<Guard> guards, List<Change> changes) {
    List<Item> items = new ArrayList<>(request.items());
    Collections.reverse(items); // Children must be deleted before their folder.
    Publication publication = publication();
    guards.add(Schemas.unchanged(state, namespace));
    for (Item item : items) {
      Path path = Configs.path(namespace, item.name());
      Node current = Configs.asItem(state.tree().find(path));
      Rollouts.addHaltedRolloutRemoval(state, namespace, item.name(), guards, changes);
      if (item.content() == null && current != null) {
        ItemWriter.addDeletion(state, path, current, publication, guards, changes);
      }
    }
    int created = 0;
    for (Item item : items) {
      Content content = item.content();
      if (content != null) {
        Path path = Configs.path(namespace, item.name());
        if (content.isEncrypted()) {
          content = publisher.encrypt(state, namespace, item.name(), content, guards, changes);
        }
        Node current = state.tree().find(path);
        guards.add(
            current == null
                ? new Guard.Absent(path)
                : new Guard.Modified(path, current.stat().modifiedRevision()));
        RolloutPlan plan = item.plan();
        if (plan == null) {
          created += Configs.asItem(current) == null ? 1 : 0;
          put(path, current, content, item.metadata(), changes);
        } else {
          RolloutPlan approved = plan.withApprovals(request.approvals().size());
          Rollouts.add(namespace, item.name(), content, approved, publication, changes);
        }
      }
    }
    if (!items.stream().allMatch(Item::isDeletion)) {
      NamespaceQuota.checkQuota(state, namespace, created, guards);
    }
  }

  /** Returns the request's author and message, with its number appended. */
  private Publication publication() {
    String message = request.publication().message();
    return new Publication(
        request.publication().author(),
        (message.isEmpty() ? "" : message + "\n") + "change request " + request.number());
  }

  private void put(
      Path path,
      @Nullable Node node,
      Content content,
      ItemMetadata metadata,
      List<Change> changes) {
    ItemEdit.NewVersion version =
        new ItemEdit.NewVersion(
            content, metadata, Releases.Action.PUBLISHED, 0, ItemEdit.Validation.SCHEMAS, true);
    if (node != null
        && node.data().equals(content.data())
        && node.attributes().equals(version.attributes())) {
      return; // An unchanged item gets no new release.
    }
    if (path.depth() > 3) {
      // A deletion in this transaction may have removed the folder.
      changes.add(new Change.Ensure(path.parent(), NodeLifetime.persistent()));
    }

    Publisher.addWrite(state, path, version, publication(), changes);
  }
}
