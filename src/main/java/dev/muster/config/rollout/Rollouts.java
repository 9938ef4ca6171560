package dev.muster.config.rollout;

import dev.muster.config.ListPage;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.Publication;
import dev.muster.config.rollout.Audience.Recipient;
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
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * Canary rollouts, which serve a change to some clients first. Each item has the node {@code
 * /muster/rollouts/{namespace}/{item}}, with the name encoded as one segment, and its canary in a
 * child node. The item cannot be published until the rollout is promoted, aborted or halted.
 *
 * <p>The rollout of a single item stores its plan on that node. The items of a change request
 * instead refer to one plan in a sibling node, so that they cannot advance or halt separately.
 *
 * <p>The canary has its own revision, so the item and its other clients are unaffected.
 */
public final class Rollouts {
  public static final Path ALL = Path.of("/muster/rollouts");

  /** The name of the child node that holds the canary. */
  public static final String CONTENT = "content";

  /** Starts the name of a shared plan. No encoded item name contains this escape. */
  static final String SHARED_PLAN = "%request-";

  /** The attribute that names the change request of an item's shared plan. */
  private static final String REQUEST = "request";

  private Rollouts() {}

  /** Returns the revision of an item's canary, or 0 if there is none or it is halted. */
  public static long revision(State state, Path item) {
    Rollout rollout = find(state, item.segment(1), Configs.name(item));
    return rollout == null || rollout.isHalted() ? 0 : rollout.revision();
  }

  public static Path path(String namespace) {
    return ALL.child(namespace);
  }

  public static Path path(String namespace, String item) {
    return path(namespace).child(Segments.encode(item));
  }

  /** Returns the path of a plan: the shared one of a change request or, for 0, the item's own. */
  static Path planPath(String namespace, String item, long request) {
    return request == 0 ? path(namespace, item) : path(namespace).child(SHARED_PLAN + request);
  }

  /** Returns the last revision that changed a rollout of the namespace; 0 if it never had one. */
  public static long lastChanged(State state, String namespace) {
    Node namespaceRollouts = state.tree().find(path(namespace));
    return namespaceRollouts == null ? 0 : namespaceRollouts.stat().subtreeRevision();
  }

  /** Returns the item that a rollout's path belongs to, or empty if it is no item's. */
  public static String item(Path rollout) {
    int depth = ALL.depth() + 1;
    return rollout.depth() > depth && !rollout.segment(depth).startsWith(SHARED_PLAN)
        ? Segments.decode(rollout.segment(depth))
        : "";
  }

  /** Returns the change request of the shared plan that a path is at or below. */
  public static long sharedPlanRequest(Path plan) {
    return Long.parseLong(plan.segment(ALL.depth() + 1).substring(SHARED_PLAN.length()));
  }

  public static boolean isRolloutPath(Path path) {
    return path.isAtOrUnder(ALL);
  }

  public static @Nullable Rollout find(State state, String namespace, String item) {
    return find(state.tree().find(path(namespace)), item);
  }

  public static @Nullable Rollout find(@Nullable Node namespaceRollouts, String item) {
    return namespaceRollouts == null ? null : read(namespaceRollouts, Segments.encode(item));
  }

  /** Decodes a child of a namespace's rollouts node, or returns null if it is no item's rollout. */
  public static @Nullable Rollout read(Node namespaceRollouts, String name) {
    Node node = namespaceRollouts.child(name);
    Node content = node == null ? null : node.child(CONTENT);
    if (node == null || content == null) {
      return null;
    }
    long request = Long.parseLong(node.attributes().getOrDefault(REQUEST, "0"));
    Node plan = request == 0 ? node : namespaceRollouts.child(SHARED_PLAN + request);
    return plan == null ? null : Rollout.of(Segments.decode(name), request, plan, content);
  }

  /**
   * Returns up to {@code limit} rollouts of visible items after an item, by encoded name; {@code
   * ""} starts the list.
   */
  public static ListPage<Rollout> page(
      State state, String namespace, String afterItem, int limit, Predicate<String> visible) {
    Node all = state.tree().find(path(namespace));
    return ListPage.of(
        ListPage.childrenAfter(all, Segments.encode(afterItem))
            .map(entry -> read(Objects.requireNonNull(all), entry.getKey()))
            .filter(Objects::nonNull)
            .filter(rollout -> visible.test(rollout.item())),
        limit);
  }

  /**
   * Returns the node to serve to a client: the canary if it is targeted, or else the published
   * item. Returns null if the item does not exist for this client.
   */
  public static @Nullable Node select(
      State state, String namespace, String name, @Nullable Node item, Recipient recipient) {
    return select(state.tree().find(path(namespace)), name, item, recipient);
  }

  /** Selects the canary or the item, given the node at {@link #path(String)} if it exists. */
  public static @Nullable Node select(
      @Nullable Node namespaceRollouts, String name, @Nullable Node item, Recipient recipient) {
    Rollout rollout = find(namespaceRollouts, name);
    Node served =
        rollout != null && rollout.evaluate(recipient).isTargeted()
            ? rollout.content()
            : Withdrawals.find(namespaceRollouts, name, recipient.client());
    return served == null ? item : Configs.asItem(served);
  }

  /**
   * Appends the changes that store the rollout of a single item. The content must already be
   * validated and, for a secret item, encrypted.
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
    changes.addAll(markStart(namespace));
    changes.add(new Change.Put(path, Bytes.EMPTY, plan.addTo(TreePMap.empty())));
    changes.add(
        new Change.Put(
            path.child(CONTENT),
            content.data(),
            ItemMetadata.withSecretFlag(
                Releases.withOrigin(attributes, origin), content.isEncrypted())));
  }

  /**
   * Appends the changes that store one item of a change request's rollout.
   *
   * @param attributes the item's next attributes, which have no content type if it is deleted
   */
  public static void addItem(
      String namespace,
      String item,
      long request,
      Bytes data,
      PSortedMap<String, String> attributes,
      List<Change> changes) {
    Path path = path(namespace, item);
    changes.add(
        new Change.Put(path, Bytes.EMPTY, TreePMap.singleton(REQUEST, Long.toString(request))));
    changes.add(new Change.Put(path.child(CONTENT), data, attributes));
  }

  /** Returns the change that stores the plan that the items of a change request share. */
  public static Change putPlan(
      String namespace, long request, RolloutPlan plan, AffectedApplications applications) {
    return new Change.Put(
        planPath(namespace, "", request), applications.encode(), plan.addTo(TreePMap.empty()));
  }

  /**
   * Returns the revision that last changed or aborted a rollout of the item, or 0. The maximum of
   * this and the item's revision never decreases, because an abort touches the item's history node.
   */
  public static long lastChanged(State state, String namespace, String item) {
    Rollout rollout = find(state, namespace, item);

    Node history = state.tree().find(Releases.path(namespace, item));
    return Math.max(
        rollout == null ? 0 : rollout.node().stat().subtreeRevision(),
        history == null ? 0 : history.stat().modifiedRevision());
  }

  public static Rejected notFound(String item) {
    return new Rejected(
        ErrorCode.UNKNOWN_ROLLOUT,
        "Item '"
            + item
            + "' has no rollout in progress. To undo a published change, roll it back.");
  }

  /**
   * Returns a rejection if a rollout blocks writes to the item, or else null. A halted rollout does
   * not block: the write ends it.
   */
  public static @Nullable Rejected findBlocker(State state, String namespace, String item) {
    Rollout rollout = find(state, namespace, item);
    return rollout == null || rollout.isHalted()
        ? null
        : new Rejected(
            ErrorCode.ROLLOUT_UNDER_WAY,
            ("A rollout of '%s' is in progress. Publish or abort that rollout first. To abort it"
                    + " and publish at once, write with steps=none in the REST API, or --steps none.")
                .formatted(item));
  }

  /**
   * Returns a guard that the rollout has the same plan and content or, for null, that the item
   * still has none. It ignores the roster, which each starting process may change.
   */
  public static Guard unchanged(String namespace, String item, @Nullable Rollout rollout) {
    return rollout == null
        ? new Guard.Absent(path(namespace, item).child(CONTENT))
        : new Guard.Modified(
            planPath(namespace, item, rollout.request()), rollout.node().stat().modifiedRevision());
  }

  /** Returns the changes with which the start of a rollout fails {@link #noneStarted}. */
  public static List<Change> markStart(String namespace) {
    return List.of(
        new Change.Ensure(path(namespace), NodeLifetime.persistent()),
        new Change.SetData(path(namespace), Bytes.EMPTY));
  }

  /** Returns a guard that no rollout has started since a state. */
  public static Guard noneStarted(State state, String namespace) {
    return Guard.asRead(path(namespace), state.tree().find(path(namespace)));
  }
}
