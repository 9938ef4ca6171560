package dev.muster.config.rollout;

import dev.muster.config.Namespaces;
import dev.muster.config.Outcome;
import dev.muster.config.ParseExecutor;
import dev.muster.config.Quota;
import dev.muster.config.Writes;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.Edit;
import dev.muster.config.item.Edits;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.Preconditions;
import dev.muster.config.item.Publication;
import dev.muster.config.item.Publisher;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.Audience.Recipient;
import dev.muster.config.rollout.RolloutPlan.Pace;
import dev.muster.config.schema.Schemas;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Life;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.Segments;
import dev.muster.store.replicated.Precondition;
import dev.muster.store.replicated.ReplicatedStore;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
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
@Singleton
public class Rollouts {
  public static final Path ALL = Path.of("/muster/rollouts");

  private static final String CONTENT = "content";

  private final ReplicatedStore store;
  private final Publisher publisher;

  @Inject
  public Rollouts(ReplicatedStore store, Secrets secrets) {
    this(store, new Publisher(store, secrets, false));
  }

  /** Creates an instance without master keys. */
  public Rollouts(ReplicatedStore store) {
    this(store, new Secrets(MasterKeys.NONE));
  }

  private Rollouts(ReplicatedStore store, Publisher publisher) {
    this.store = store;
    this.publisher = publisher;
  }

  /** Returns a copy that writes through another store, such as a fenced one. */
  public Rollouts over(ReplicatedStore other) {
    return new Rollouts(other, publisher.over(other));
  }

  /** Returns the revision of an item's canary, or 0 if there is none or it is halted. */
  public static long revision(State state, Path item) {
    Rollout rollout = find(state, item.segment(1), Configs.name(item));
    return rollout == null || rollout.plan().pace() == Pace.HALTED ? 0 : rollout.revision();
  }

  /** A page of rollouts, sorted by encoded item name. */
  public record Page(List<Rollout> rollouts, boolean more) {}

  // ---- reading

  public static Path of(String namespace) {
    return ALL.child(namespace);
  }

  public static Path of(String namespace, String item) {
    return of(namespace).child(Segments.of(item));
  }

  /** Returns the last revision that changed a rollout of the namespace; 0 if it never had one. */
  public static long lastChanged(State state, String namespace) {
    Node all = state.tree().find(of(namespace));
    return all == null ? 0 : all.stat().subtreeRevision();
  }

  /** Returns the item that a rollout's path is about; empty for a path above the rollouts. */
  public static String item(Path rollout) {
    int depth = ALL.depth() + 1;
    return rollout.depth() > depth ? Segments.name(rollout.segment(depth)) : "";
  }

  /** Returns whether the path is at or below {@link #ALL}. */
  public static boolean isAt(Path path) {
    return path.isAtOrUnder(ALL);
  }

  public static @Nullable Rollout find(State state, String namespace, String item) {
    return find(state.tree().find(of(namespace)), item);
  }

  static @Nullable Rollout find(@Nullable Node all, String item) {
    String name = Segments.of(item);
    Node node = all == null ? null : all.child(name);
    return node == null ? null : read(name, node);
  }

  /** Decodes a child of a namespace's rollouts node, or returns null if it has no content. */
  public static @Nullable Rollout read(String name, Node node) {
    Node content = node.child(CONTENT);
    return content == null ? null : Rollout.of(Segments.name(name), node, content);
  }

  /** Returns up to {@code limit} rollouts after an item; pass {@code ""} for the first page. */
  public static Page page(State state, String namespace, String afterItem, int limit) {
    Node all = state.tree().find(of(namespace));
    List<Rollout> found = new ArrayList<>();
    if (all != null) {
      for (Map.Entry<String, Node> each :
          all.children().tailMap(Segments.of(afterItem), false).entrySet()) {
        if (found.size() == limit) {
          return new Page(found, true);
        }
        Rollout rollout = read(each.getKey(), each.getValue());
        if (rollout != null) {
          found.add(rollout);
        }
      }
    }
    return new Page(found, false);
  }

  /** Returns the node to serve to a client: the canary if it is targeted, or else the item. */
  public static Node select(
      State state, String namespace, String name, Node item, Recipient recipient) {
    return select(state.tree().find(of(namespace)), name, item, recipient);
  }

  /**
   * Selects the canary or the item without looking up the namespace again.
   *
   * @param all the node at {@link #of(String)}, or null if it does not exist
   */
  public static Node select(@Nullable Node all, String name, Node item, Recipient recipient) {
    Rollout rollout = find(all, name);
    return rollout != null && rollout.judge(recipient).isIn() ? rollout.content() : item;
  }

  // ---- writing

  /**
   * Starts a rollout of an existing item, or replaces the one in progress.
   *
   * @param base the item revision that the content is based on, which must be current; 0 for any
   * @param precondition applies to the rollout
   */
  public CompletableFuture<Outcome> put(
      String namespace,
      String item,
      Content content,
      RolloutPlan plan,
      long base,
      Publication publication,
      Precondition precondition) {
    content.checked();
    return Writes.run(
        store,
        Writes.ATTEMPTS_MAX,
        state ->
            ParseExecutor.run(
                true,
                () -> {
                  Node present = Configs.find(state, namespace, item);
                  if (present == null) {
                    return new Writes.Decision.Answer(unknown(state, namespace, item));
                  }
                  Outcome.@Nullable Refused refused =
                      refusal(state, namespace, item, present, base, precondition, content);
                  return refused == null
                      ? put(state, namespace, item, present, content, publication, plan)
                      : new Writes.Decision.Answer(refused);
                }));
  }

  /** Returns the rejection for a missing item or namespace. */
  public static Outcome.Refused unknown(State state, String namespace, String item) {
    return NamespaceNodes.exists(state, namespace)
        ? Edits.unknown(namespace, item).why()
        : Namespaces.none(namespace);
  }

  private Outcome.@Nullable Refused refusal(
      State state,
      String namespace,
      String item,
      Node present,
      long base,
      Precondition precondition,
      Content content) {
    Outcome.@Nullable Refused unmet =
        base == 0
            ? null
            : Preconditions.unmet(
                new Precondition.Modified(base), "the item '" + item + "'", present);
    if (unmet == null) {
      unmet = unmet(precondition, item, find(state, namespace, item));
    }
    return unmet == null
        ? publisher.fault(state, namespace, item, content, ItemMetadata.of(present.attributes()))
        : unmet;
  }

  private Writes.Decision put(
      State state,
      String namespace,
      String item,
      Node present,
      Content content,
      Publication publication,
      RolloutPlan plan) {
    Rollout rollout = find(state, namespace, item);
    Path path = of(namespace, item);
    List<Guard> guards = new ArrayList<>();
    guards.add(
        new Guard.Modified(Configs.path(namespace, item), present.stat().modifiedRevision()));
    guards.add(Schemas.unchanged(state, namespace));
    guards.add(rollout == null ? new Guard.Absent(path) : unchanged(namespace, item, rollout));
    Outcome.@Nullable Refused full = Quota.demandRoom(state, namespace, false, guards);
    if (full != null) {
      return new Writes.Decision.Answer(full);
    }
    List<Change> changes = new ArrayList<>();
    Content kept = content;
    if (ItemMetadata.isSecret(present.attributes())) {
      kept = publisher.sealed(state, namespace, item, content, guards, changes);
    }
    add(namespace, item, kept, plan, publication, changes);
    Outcome.Effect effect = rollout == null ? Outcome.Effect.CREATED : Outcome.Effect.REPLACED;
    return new Writes.Decision.Submit(
        new Command.Transact(guards, changes), reply -> Preconditions.written(reply, effect, null));
  }

  /**
   * Appends the changes that store a rollout. The content must already be validated and, for a
   * secret item, encrypted.
   */
  public static void add(
      String namespace,
      String item,
      Content content,
      RolloutPlan plan,
      Publication publication,
      List<Change> changes) {
    PSortedMap<String, String> attributes =
        Releases.with(TreePMap.singleton(Configs.CONTENT_TYPE, content.type()), publication);
    Path path = of(namespace, item);
    changes.add(new Change.Ensure(of(namespace), Life.persistent()));
    changes.add(new Change.Put(path, Bytes.EMPTY, plan.in(TreePMap.empty())));
    changes.add(
        new Change.Put(
            path.child(CONTENT),
            content.data(),
            ItemMetadata.with(attributes, content.isSealed())));
  }

  /** Updates a rollout's plan, for example to raise its percentage or pause it. */
  public CompletableFuture<Outcome> change(
      String namespace, String item, UnaryOperator<RolloutPlan> change, Precondition precondition) {
    Path path = of(namespace, item);
    return change(
        namespace,
        item,
        precondition,
        (state, rollout) -> {
          RolloutPlan plan = change.apply(rollout.plan()).insteadOf(rollout.plan());
          List<Change> changes = new ArrayList<>();
          if (rollout.plan().pace() == Pace.HALTED && plan.pace() != Pace.HALTED) {
            // Use a new revision, or the earlier failure reports would halt it again.
            Node content = rollout.content();
            changes.add(new Change.Put(path.child(CONTENT), content.data(), content.attributes()));
          }
          changes.add(new Change.SetAttributes(path, plan.in(TreePMap.empty())));
          return new Writes.Decision.Submit(
              new Command.Transact(List.of(unchanged(namespace, item, rollout)), changes),
              reply -> Preconditions.written(reply, Outcome.Effect.REPLACED, null),
              ChangeRule.backing(state, namespace, plan));
        });
  }

  /**
   * Publishes the current canary to all clients. Fails if it is replaced concurrently.
   *
   * @param publication empty fields default to the rollout's author and message
   * @param precondition applies to the rollout
   */
  public CompletableFuture<Outcome> promote(
      String namespace, String item, Publication publication, Precondition precondition) {
    Rollout seen = find(store.local(), namespace, item);
    Precondition asSeen =
        seen != null && precondition instanceof Precondition.None
            ? new Precondition.Modified(seen.node().stat().modifiedRevision())
            : precondition;
    Edit edit = new Promotion(namespace, item, asSeen, null);
    Publication said = seen == null ? publication : publication.or(seen.publication());
    return publisher.publish(namespace, item, edit, said, new Precondition.None());
  }

  /**
   * Promotes automatically, provided that the rollout is unchanged and the fence holds.
   *
   * @param changes additional changes for the same transaction
   */
  CompletableFuture<Outcome> promote(
      String namespace, Rollout rollout, Guard fence, List<Change> changes) {
    Precondition none = new Precondition.None();
    List<Guard> guards = List.of(fence, unchanged(namespace, rollout.item(), rollout));
    Edit edit =
        new Promotion(
            namespace,
            rollout.item(),
            none,
            new Promotion.LastStep(rollout.plan(), guards, changes));
    return publisher.publish(namespace, rollout.item(), edit, rollout.publication(), none);
  }

  /** Aborts the rollout, so that all clients receive the published content. */
  public CompletableFuture<Outcome> drop(String namespace, String item, Precondition precondition) {
    return change(
        namespace,
        item,
        precondition,
        (state, rollout) ->
            new Writes.Decision.Submit(
                new Command.Transact(
                    List.of(unchanged(namespace, item, rollout)), abort(state, namespace, item)),
                Preconditions::deleted));
  }

  private static List<Change> abort(State state, String namespace, String item) {
    Change end = new Change.DeleteSubtree(of(namespace, item));
    Path history = Releases.of(namespace, item);
    return state.tree().find(history) == null
        ? List.of(end)
        : List.of(end, new Change.SetData(history, Bytes.EMPTY));
  }

  /**
   * Returns the revision that last changed or aborted a rollout of the item, or 0. Together with
   * the item's own revision it never decreases, because an abort touches the item's history node.
   */
  public static long lastChanged(State state, String namespace, String item) {
    Rollout rollout = find(state, namespace, item);
    if (rollout != null) {
      return rollout.node().stat().subtreeRevision();
    }
    Node history = state.tree().find(Releases.of(namespace, item));
    return history == null ? 0 : history.stat().modifiedRevision();
  }

  private CompletableFuture<Outcome> change(
      String namespace,
      String item,
      Precondition precondition,
      BiFunction<State, Rollout, Writes.Decision> decide) {
    return Writes.run(
        store,
        state -> {
          Rollout rollout = find(state, namespace, item);
          if (rollout == null) {
            boolean isUnknown = Configs.find(state, namespace, item) == null;
            return new Writes.Decision.Answer(
                isUnknown ? unknown(state, namespace, item) : none(item));
          }
          Outcome.@Nullable Refused unmet = unmet(precondition, item, rollout);
          return unmet == null ? decide.apply(state, rollout) : new Writes.Decision.Answer(unmet);
        });
  }

  static Outcome.@Nullable Refused unmet(
      Precondition precondition, String item, @Nullable Rollout rollout) {
    return Preconditions.unmet(
        precondition, "the rollout of '" + item + "'", rollout == null ? null : rollout.node());
  }

  // ---- for publishers

  static Outcome.Refused none(String item) {
    return new Outcome.Refused(
        Outcome.Reason.UNKNOWN_ROLLOUT, "Item '" + item + "' has no rollout in progress.");
  }

  /**
   * Returns a rejection if a rollout blocks writes to the item, or else null. A halted rollout does
   * not block: the write ends it.
   */
  public static Outcome.@Nullable Refused inTheWay(State state, String namespace, String item) {
    Rollout rollout = find(state, namespace, item);
    return rollout == null
            || rollout.plan().pace() == Pace.HALTED
            || Configs.find(state, namespace, item) == null // Deleted by a node unaware of it.
        ? null
        : new Outcome.Refused(
            Outcome.Reason.ROLLOUT_UNDER_WAY,
            "A rollout of '" + item + "' is in progress. Promote or abort it first.");
  }

  /** Like {@link #inTheWay}, but returns only the message. */
  public static @Nullable String why(State state, String namespace, String item) {
    Outcome.Refused underWay = inTheWay(state, namespace, item);
    return underWay == null ? null : underWay.detail();
  }

  /** Returns a guard that the rollout has not changed since it was read. */
  public static Guard unchanged(String namespace, String item, Rollout rollout) {
    return new Guard.Unchanged(of(namespace, item), rollout.node().stat().subtreeRevision());
  }

  /** Appends the deletion of a halted rollout, if any, and a guard that none starts or resumes. */
  public static void addEnd(
      State state, String namespace, String item, List<Guard> guards, List<Change> changes) {
    Path path = of(namespace, item);
    Rollout halted = find(state, namespace, item);
    if (halted == null) {
      guards.add(new Guard.Absent(path));
    } else {
      guards.add(unchanged(namespace, item, halted));
      changes.add(new Change.DeleteSubtree(path));
    }
  }
}
