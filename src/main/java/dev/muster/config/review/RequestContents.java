package dev.muster.config.review;

import dev.muster.config.ConfigLimits;
import dev.muster.config.Outcome.Refused;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.Edit;
import dev.muster.config.item.Edits;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.Publisher;
import dev.muster.config.review.ChangeRequest.Item;
import dev.muster.config.review.ChangeRequests.PropertyEdit;
import dev.muster.config.review.ChangeRequests.Proposal;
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
  @Nullable Refused fault(State state, String namespace, Item item) {
    if (item.moved(state, namespace)) {
      return baseMoved(
          state,
          namespace,
          item.name(),
          "the change request was made. Review the diff and rebase it.");
    }
    Refused inProgress = Rollouts.inTheWay(state, namespace, item.name());
    if (inProgress != null) {
      return inProgress;
    }
    Refused fault = faultOfContent(state, namespace, item);
    return fault == null && item.plan() != null ? faultOfSeal(state, namespace, item) : fault;
  }

  private static Refused baseMoved(State state, String namespace, String item, String since) {
    return new Refused(
        ErrorCode.BASE_MOVED,
        "Item '%s' has changed since %s".formatted(item, since),
        Configs.revision(state, Configs.path(namespace, item)),
        Map.of("item", item));
  }

  /**
   * Checks that the content and the item agree on being secret, as a rollout keeps the metadata.
   */
  private static @Nullable Refused faultOfSeal(State state, String namespace, Item item) {
    Node present = Configs.find(state, namespace, item.name());
    Content content = item.content();
    return present == null
            || content == null
            || content.isSealed() == ItemMetadata.isSecret(present.attributes())
        ? null
        : new Refused(
            ErrorCode.INAPPLICABLE_CHANGE,
            "Item '%s' is no longer secret. Submit its content again.".formatted(item.name()));
  }

  private @Nullable Refused faultOfContent(State state, String namespace, Item item) {
    Content content = item.content();
    if (item.plan() != null && Configs.find(state, namespace, item.name()) == null) {
      return Refused.unknownItem(namespace, item.name()); // A rollout needs a published version.
    }
    return content == null || content.isSealed() // A secret was validated before it was encrypted.
        ? null
        : publisher.fault(state, namespace, item.name(), content, item.metadata());
  }

  /** Adds the items to the transaction that stores a request. Throws the first rejection. */
  void add(
      State state,
      String namespace,
      Path request,
      List<Proposal> wishes,
      List<Guard> guards,
      List<Change> changes) {
    long bytes = 0;
    for (Proposal wish : wishes) {
      Node present = Configs.find(state, namespace, wish.item());
      if (wish.isDeletion() && present == null && wish.base() == null) {
        throw Refused.unknownItem(namespace, wish.item()).toException();
      }
      Content content = wish.content();
      PropertyEdit property = wish.property();
      if (property != null) {
        content = edit(state, namespace, wish, property, present).content();
      }
      bytes += content == null ? 0 : content.data().length();
      Limits.atMost("request.bytes", bytes, ConfigLimits.REQUEST_BYTES_MAX, "bytes");
      Item item = item(wish, content, present);
      Refused fault = faultOfContent(state, namespace, item);
      if (fault == null && present != null) {
        fault = faultOfPlan(item, ItemMetadata.of(present.attributes()));
      }
      if (fault != null) {
        throw fault.forItem(item.name()).toException();
      }
      if (content != null && item.metadata().isSecret()) {
        content = publisher.sealed(state, namespace, item.name(), content, guards, changes);
      } else if (content != null && Releases.wasSecret(state, namespace, item.name())) {
        throw Publisher.withheld(item.name(), "a change request cannot publish it in plain text");
      }
      changes.add(
          new Change.Put(
              request.child(Segments.of(item.name())),
              content == null ? Bytes.EMPTY : content.data(),
              item.attributes()));
    }
  }

  private Edit.Edition edit(
      State state, String namespace, Proposal wish, PropertyEdit property, @Nullable Node present) {
    Long base = wish.base();
    if (base != null && present != null && base != present.stat().modifiedRevision()) {
      throw baseMoved(state, namespace, wish.item(), "revision " + base + ". Reload it.")
          .toException();
    }
    Publisher reader = property.mayReveal() ? publisher.revealing() : publisher;
    String value = property.value();
    Edit edit =
        value == null
            ? Edits.removal(reader, namespace, wish.item(), property.key(), property.line())
            : Edits.property(
                reader, namespace, wish.item(), property.key(), value, property.line());
    return edit.of(state, present);
  }

  /** Adds the change, if any, that rebases an item. Encrypts its content if it became secret. */
  void rebase(
      State state,
      String namespace,
      Path request,
      Item item,
      List<Guard> guards,
      List<Change> changes) {
    Path path = request.child(Segments.of(item.name()));
    Node present = Configs.find(state, namespace, item.name());
    Content content = item.content();
    if (content != null && item.becameSecret(state, namespace)) {
      Content sealed = publisher.sealed(state, namespace, item.name(), content, guards, changes);
      Item secret =
          new Item(
              item.name(), false, sealed, item.metadata().secretIf(true), item.base(), item.plan());
      changes.add(new Change.Put(path, sealed.data(), secret.rebased(present).attributes()));
    } else if (!item.rebased(present).equals(item)) {
      changes.add(new Change.SetAttributes(path, item.rebased(present).attributes()));
    }
  }

  private static @Nullable Refused faultOfPlan(Item item, ItemMetadata present) {
    return item.plan() == null || item.metadata().equals(present)
        ? null
        : new Refused(
            ErrorCode.INAPPLICABLE_CHANGE,
            "A rollout can only change the content. Change the metadata in a separate request.");
  }

  private static Item item(Proposal wish, @Nullable Content content, @Nullable Node present) {
    ItemMetadata metadata =
        present == null ? ItemMetadata.NONE : ItemMetadata.of(present.attributes());
    long newest = present == null ? 0 : present.stat().modifiedRevision();
    Long base = wish.base();
    return new Item(
        wish.item(),
        content == null,
        content,
        wish.metadata().applyTo(metadata),
        base == null ? newest : base,
        wish.plan());
  }

  /** Evicts expired and surplus closed requests, and enforces the limit on open ones. */
  static void evictClosed(State state, Path all, Node known, List<Change> changes) {
    long old = state.timeMillis() - TimeUnit.DAYS.toMillis(ConfigLimits.REQUESTS_KEPT_DAYS);
    int surplus = known.children().size() + 1 - ConfigLimits.REQUESTS_KEPT_MAX;
    int open = 1;
    int dropped = 0;
    for (Map.Entry<String, Node> each : known.children().entrySet()) {
      Node node = each.getValue();
      if (ChangeRequest.read(each.getKey(), node).ended() == null) {
        open++;
      } else if (dropped < ConfigLimits.REQUESTS_FORGOTTEN_AT_ONCE_MAX
          && (dropped < surplus || node.stat().modifiedMillis() < old)) {
        changes.add(new Change.DeleteSubtree(all.child(each.getKey())));
        dropped++;
      }
    }
    Limits.atMost("requests.open", open, ConfigLimits.REQUESTS_OPEN_MAX, "in a namespace");
  }
}
