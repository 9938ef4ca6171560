package dev.muster.config.rollout;

import dev.muster.config.ListPage;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.Publication;
import dev.muster.config.rollout.Audience.Recipient;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.Segments;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * Canary rollouts, which serve an item's new content to some clients first. The plan is stored at
 * {@code /muster/rollouts/{namespace}/{item}}, with the item name encoded as one segment, and the
 * content in a child node. The item cannot be published until the rollout is promoted, aborted or
 * halted.
 *
 * <p>The canary has its own revision, so the item and its other clients are unaffected.
 */
public final class Rollouts {
  public static final Path ALL = Path.of("/muster/rollouts");

  /** The name of the child node that holds the canary. */
  public static final String CONTENT = "content";

  private Rollouts() {}

  /** Returns the revision of an item's canary, or 0 if there is none or it is halted. */
  public static long revision(State state, Path item) {
    Rollout rollout = find(state, item.segment(1), Configs.name(item));
    return rollout == null || rollout.plan().status() == RolloutStatus.HALTED
        ? 0
        : rollout.revision();
  }

  public static Path path(String namespace) {
    return ALL.child(namespace);
  }

  public static Path path(String namespace, String item) {
    return path(namespace).child(Segments.encode(item));
  }

  /** Returns the last revision that changed a rollout of the namespace; 0 if it never had one. */
  public static long lastChanged(State state, String namespace) {
    Node namespaceRollouts = state.tree().find(path(namespace));
    return namespaceRollouts == null ? 0 : namespaceRollouts.stat().subtreeRevision();
  }

  /** Returns the item that a rollout's path belongs to, or empty for a path above the rollouts. */
  public static String item(Path rollout) {
    int depth = ALL.depth() + 1;
    return rollout.depth() > depth ? Segments.decode(rollout.segment(depth)) : "";
  }

  public static boolean isRolloutPath(Path path) {
    return path.isAtOrUnder(ALL);
  }

  public static @Nullable Rollout find(State state, String namespace, String item) {
    return find(state.tree().find(path(namespace)), item);
  }

  public static @Nullable Rollout find(@Nullable Node namespaceRollouts, String item) {
    if (namespaceRollouts == null) {
      return null;
    }
    String name = Segments.encode(item);
    Node node = namespaceRollouts.child(name);
    return node == null ? null : read(name, node);
  }

  /** Decodes a child of a namespace's rollouts node, or returns null if it has no content. */
  public static @Nullable Rollout read(String name, Node node) {
    Node content = node.child(CONTENT);
    return content == null ? null : Rollout.of(Segments.decode(name), node, content);
  }

  /**
   * Returns up to {@code limit} rollouts after an item, by encoded name; {@code ""} starts the
   * list.
   */
  public static ListPage<Rollout> page(State state, String namespace, String afterItem, int limit) {
    return ListPage.of(
        ListPage.childrenAfter(state.tree().find(path(namespace)), Segments.encode(afterItem))
            .map(entry -> read(entry.getKey(), entry.getValue()))
            .filter(Objects::nonNull),
        limit);
  }

  /** Returns the node to serve to a client: the canary if it is targeted, or else the item. */
  public static Node select(
      State state, String namespace, String name, Node item, Recipient recipient) {
    return select(state.tree().find(path(namespace)), name, item, recipient);
  }

  /** Selects the canary or the item, given the node at {@link #path(String)} if it exists. */
  public static Node select(
      @Nullable Node namespaceRollouts, String name, Node item, Recipient recipient) {
    Rollout rollout = find(namespaceRollouts, name);
    return rollout != null && rollout.evaluate(recipient).isTargeted() ? rollout.content() : item;
  }

  /**
   * Appends the changes that store a rollout. The content must already be validated and, for a
   * secret item, encrypted.
   *
   * @param origin the number of the release that the content rolls back to, or 0
   */
  public static void add(
      String namespace,
      String item,
      Content content,
      long origin,
      RolloutPlan plan,
      Publication publication,
      List<Change> changes) {
    PSortedMap<String, String> attributes =
        Releases.with(TreePMap.singleton(Configs.CONTENT_TYPE, content.type()), publication);
    Path path = path(namespace, item);
    changes.add(new Change.Ensure(path(namespace), NodeLifetime.persistent()));
    changes.add(new Change.Put(path, Bytes.EMPTY, plan.addTo(TreePMap.empty())));
    changes.add(
        new Change.Put(
            path.child(CONTENT),
            content.data(),
            ItemMetadata.withSecretFlag(
                Releases.withOrigin(attributes, origin), content.isEncrypted())));
  }

  /**
   * Returns the revision that last changed or aborted a rollout of the item, or 0. The maximum of
   * this and the item's revision never decreases, because an abort touches the item's history node.
   */
  public static long lastChanged(State state, String namespace, String item) {
    Rollout rollout = find(state, namespace, item);
    if (rollout != null) {
      return rollout.node().stat().subtreeRevision();
    }
    Node history = state.tree().find(Releases.path(namespace, item));
    return history == null ? 0 : history.stat().modifiedRevision();
  }

  public static Rejected notFound(String item) {
    return new Rejected(
        ErrorCode.UNKNOWN_ROLLOUT, "Item '" + item + "' has no rollout in progress.");
  }

  /**
   * Returns a rejection if a rollout blocks writes to the item, or else null. A halted rollout does
   * not block: the write ends it.
   */
  public static @Nullable Rejected findBlocker(State state, String namespace, String item) {
    Rollout rollout = find(state, namespace, item);
    return rollout == null
            || rollout.plan().status() == RolloutStatus.HALTED
            || Configs.find(state, namespace, item)
                == null // A member on an older version left the rollout.
        ? null
        : new Rejected(
            ErrorCode.ROLLOUT_UNDER_WAY,
            "A rollout of '" + item + "' is in progress. Promote or abort it first.");
  }

  /** Returns a guard that the rollout is unchanged or, for null, that the item still has none. */
  public static Guard unchanged(String namespace, String item, @Nullable Rollout rollout) {
    Path path = path(namespace, item);
    return rollout == null
        ? new Guard.Absent(path)
        : new Guard.Unchanged(path, rollout.node().stat().subtreeRevision());
  }
}
