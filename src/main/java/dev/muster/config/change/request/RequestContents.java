package dev.muster.config.change.request;

import dev.muster.config.ConfigLimits;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.ItemEdit;
import dev.muster.config.change.ItemEdits;
import dev.muster.config.change.Publisher;
import dev.muster.config.change.request.ChangeRequests.PropertyEdit;
import dev.muster.config.change.request.ChangeRequests.Proposal;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRequest.Item;
import dev.muster.config.rollout.Rollouts;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.Segments;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Validates, stores, rebases and evicts the contents of change requests. */
final class RequestContents {
  private final Publisher publisher;

  RequestContents(Publisher publisher) {
    this.publisher = publisher;
  }

  /** Returns what prevents publishing the item, or null. */
  @Nullable Rejected findBlocker(State state, String namespace, Item item) {
    if (item.isOutdated(state, namespace)) {
      return outdatedBaseRejection(
          state,
          namespace,
          item.name(),
          "the change request was made. Review the diff and rebase it.");
    }
    Rejected inProgress = Rollouts.findBlocker(state, namespace, item.name());
    if (inProgress != null) {
      return inProgress;
    }
    Rejected rejection = checkContent(state, namespace, item);
    return rejection == null && item.plan() != null
        ? checkSecretFlag(state, namespace, item)
        : rejection;
  }

  private static Rejected outdatedBaseRejection(
      State state, String namespace, String item, String since) {
    return new Rejected(
        ErrorCode.BASE_MOVED,
        "Item '%s' has changed since %s".formatted(item, since),
        Configs.revision(state, Configs.path(namespace, item)),
        Map.of("item", item));
  }

  /**
   * Checks that the content and the item are both secret or both plain: a rollout cannot change
   * that.
   */
  private static @Nullable Rejected checkSecretFlag(State state, String namespace, Item item) {
    Node current = Configs.find(state, namespace, item.name());
    Content content = item.content();
    return current == null
            || content == null
            || content.isEncrypted() == ItemMetadata.isSecret(current.attributes())
        ? null
        : new Rejected(
            ErrorCode.INAPPLICABLE_CHANGE,
            "Item '%s' is no longer secret. Submit its content again.".formatted(item.name()));
  }

  private @Nullable Rejected checkContent(State state, String namespace, Item item) {
    Content content = item.content();
    if (item.plan() != null && Configs.find(state, namespace, item.name()) == null) {
      return Rejected.unknownItem(namespace, item.name()); // A rollout needs a published version.
    }
    return content == null
            || content.isEncrypted() // A secret was validated before it was encrypted.
        ? null
        : publisher.validate(state, namespace, item.name(), content, item.metadata());
  }

  /** Adds the items to the transaction that stores a request. Throws the first rejection. */
  void add(
      State state,
      String namespace,
      Path request,
      List<Proposal> proposals,
      List<Guard> guards,
      List<Change> changes) {
    long bytes = 0;
    for (Proposal proposal : proposals) {
      Node current = Configs.find(state, namespace, proposal.item());
      if (proposal.isDeletion() && current == null && proposal.base() == null) {
        throw Rejected.unknownItem(namespace, proposal.item()).toException();
      }
      Content content = proposal.content();
      PropertyEdit property = proposal.property();
      if (property != null) {
        content = applyPropertyEdit(state, namespace, proposal, property, current).content();
      }
      bytes += content == null ? 0 : content.data().length();
      Limits.requireAtMost("request.bytes", bytes, ConfigLimits.REQUEST_BYTES_MAX, "bytes");
      Item item = toItem(proposal, content, current);
      Rejected rejection = checkContent(state, namespace, item);
      if (rejection == null && current != null) {
        rejection = checkRolloutMetadata(item, ItemMetadata.of(current.attributes()));
      }
      if (rejection != null) {
        throw rejection.forItem(item.name()).toException();
      }
      if (content != null && item.metadata().isSecret()) {
        content = publisher.encrypt(state, namespace, item.name(), content, guards, changes);
      } else if (content != null && Releases.wasSecret(state, namespace, item.name())) {
        throw Publisher.revealDenied(
            item.name(), "a change request cannot publish it in plain text");
      }
      changes.add(
          new Change.Put(
              request.child(Segments.encode(item.name())),
              content == null ? Bytes.EMPTY : content.data(),
              item.attributes()));
    }
  }

  private ItemEdit.NewVersion applyPropertyEdit(
      State state,
      String namespace,
      Proposal proposal,
      PropertyEdit property,
      @Nullable Node current) {
    Long base = proposal.base();
    if (base != null && current != null && base != current.stat().modifiedRevision()) {
      throw outdatedBaseRejection(
              state, namespace, proposal.item(), "revision " + base + ". Reload it.")
          .toException();
    }
    Publisher reader = property.mayReveal() ? publisher.withRevealPermission() : publisher;
    String value = property.value();
    ItemEdit edit =
        value == null
            ? ItemEdits.removeProperty(
                reader, namespace, proposal.item(), property.key(), property.line())
            : ItemEdits.setProperty(
                reader, namespace, proposal.item(), property.key(), value, property.line());
    return edit.apply(state, current);
  }

  /** Adds the change, if any, that rebases an item. Encrypts its content if it became secret. */
  void rebase(
      State state,
      String namespace,
      Path request,
      Item item,
      List<Guard> guards,
      List<Change> changes) {
    Path path = request.child(Segments.encode(item.name()));
    Node current = Configs.find(state, namespace, item.name());
    Content content = item.content();
    if (content != null && item.becameSecret(state, namespace)) {
      Content encrypted =
          publisher.encrypt(state, namespace, item.name(), content, guards, changes);
      Item secret =
          new Item(
              item.name(),
              false,
              encrypted,
              item.metadata().withSecret(true),
              item.base(),
              item.plan());
      changes.add(new Change.Put(path, encrypted.data(), secret.rebased(current).attributes()));
    } else if (!item.rebased(current).equals(item)) {
      changes.add(new Change.SetAttributes(path, item.rebased(current).attributes()));
    }
  }

  private static @Nullable Rejected checkRolloutMetadata(Item item, ItemMetadata current) {
    return item.plan() == null || item.metadata().equals(current)
        ? null
        : new Rejected(
            ErrorCode.INAPPLICABLE_CHANGE,
            "A rollout can only change the content. Change the metadata in a separate request.");
  }

  private static Item toItem(Proposal proposal, @Nullable Content content, @Nullable Node current) {
    ItemMetadata metadata =
        current == null ? ItemMetadata.NONE : ItemMetadata.of(current.attributes());
    long newest = current == null ? 0 : current.stat().modifiedRevision();
    Long base = proposal.base();
    return new Item(
        proposal.item(),
        content == null,
        content,
        proposal.metadata().applyTo(metadata),
        base == null ? newest : base,
        proposal.plan());
  }

  /** Evicts expired and surplus closed requests, and enforces the limit on open ones. */
  static void evictClosed(State state, Path requestsPath, Node requestsNode, List<Change> changes) {
    long cutoffMillis =
        state.timeMillis() - TimeUnit.DAYS.toMillis(ConfigLimits.REQUEST_RETENTION_DAYS);
    int surplus = requestsNode.children().size() + 1 - ConfigLimits.RETAINED_REQUESTS_MAX;
    int open = 1;
    int evicted = 0;
    for (Map.Entry<String, Node> entry : requestsNode.children().entrySet()) {
      Node node = entry.getValue();
      if (ChangeRequest.read(entry.getKey(), node).resolution() == null) {
        open++;
      } else if (evicted < ConfigLimits.REQUEST_EVICTION_BATCH_MAX
          && (evicted < surplus || node.stat().modifiedMillis() < cutoffMillis)) {
        changes.add(new Change.DeleteSubtree(requestsPath.child(entry.getKey())));
        evicted++;
      }
    }
    Limits.requireAtMost("requests.open", open, ConfigLimits.REQUESTS_OPEN_MAX, "in a namespace");
  }
}
