package dev.muster.config.change.request;

import dev.muster.config.ConfigLimits;
import dev.muster.config.RejectedWriteException;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.Blocker;
import dev.muster.config.change.ChangeScope;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.CurrentItem;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.ItemEdit;
import dev.muster.config.change.ItemVersion;
import dev.muster.config.change.ItemVersion.Validation;
import dev.muster.config.change.NamespaceQuota;
import dev.muster.config.change.Plan;
import dev.muster.config.change.Plan.Step;
import dev.muster.config.change.PlanReaders;
import dev.muster.config.change.Planner;
import dev.muster.config.harm.HarmFinding;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRequest.Item;
import dev.muster.config.review.ChangeRule.ReviewStatus;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.error.ErrorCode;
import dev.muster.error.SuggestedCommand;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Converts between the stored items of change requests and change sets. */
final class RequestContents {
  private final Planner planner;

  RequestContents(Planner planner) {
    this.planner = planner;
  }

  /** Returns the changes that publish a request or start its rollouts. */
  static ChangeSet changeSet(String namespace, ChangeRequest request) {
    List<ItemChange> changes = new ArrayList<>();
    for (Item item : request.items()) {
      RolloutPlan plan = request.planOf(item);
      changes.add(
          new ItemChange(item.name(), new RequestedEdit(request.number(), item))
              .withCanary(plan == null ? null : plan.withApprovals(request.approvals().size())));
    }
    var publication =
        new Publication(
            request.publication().author(),
            request.releaseMessage(),
            request.publication().skipsBake(),
            request.publication().allowed());
    return new ChangeSet(namespace, changes, publication)
        .withOrigin(request.origin())
        .withReviewStatus(ReviewStatus.APPROVED)
        .withRequest(request.number());
  }

  private record RequestedEdit(long request, Item item) implements ItemEdit {
    @Override
    public @Nullable ItemVersion apply(CurrentItem current) {
      return requestedVersion(request, item, current);
    }

    @Override
    public long undoneCreation() {
      return item.origin();
    }
  }

  private static @Nullable ItemVersion requestedVersion(
      long request, Item item, CurrentItem current) {
    if (item.isOutdated(current.state(), current.namespace())) {
      String rebase = SuggestedCommand.in(current.namespace(), "request rebase " + request);
      throw baseMoved(
          current, "the change request was made. Run " + rebase + ", and review the diff.");
    }
    Content content = item.content();
    if (content == null) {
      return null;
    }
    return new ItemVersion(content, item.metadata(), item.origin(), Validation.UNLESS_BLANK);
  }

  static RejectedWriteException baseMoved(CurrentItem current, String since) {
    return new Rejected(
            ErrorCode.BASE_MOVED,
            "Item '%s' has changed since %s".formatted(current.name(), since),
            Configs.revision(current.state(), Configs.path(current.namespace(), current.name())),
            Map.of("item", current.name()))
        .toException();
  }

  /**
   * Adds a plan's items to the transaction that stores a request. Throws the first rejection.
   *
   * @param bases the base revisions that the caller declared, by item
   */
  void add(
      Plan plan, Map<String, Long> bases, Path request, List<Guard> guards, List<Change> changes) {
    Blocker.throwFirstWithItem(plan.problems());
    State state = plan.state();
    String namespace = plan.namespace();
    checkSize(plan, guards);
    for (Step step : plan.steps()) {
      String name = step.item();
      Item item = itemOf(step, bases);
      Content content = item.content();
      if (content != null && item.metadata().isSecret()) {
        Content encrypted = planner.encrypt(state, namespace, name, content, guards, changes);
        item = item.withContent(encrypted, item.metadata());
      } else if (content != null && Releases.wasSecret(state, namespace, name)) {
        throw Planner.revealDenied(name, "a change request cannot publish it in plain text");
      }
      changes.add(item.put(request));
    }
  }

  private static Item itemOf(Step step, Map<String, Long> bases) {
    String name = step.item();
    Node before = step.before();
    ItemVersion after = step.after();
    long base = bases.getOrDefault(name, before == null ? 0 : before.stat().modifiedRevision());
    RolloutPlan canary = step.change().canary();
    long undone = step.change().edit().undoneCreation();
    return after == null
        ? new Item(name, true, null, ItemMetadata.NONE, base, undone, canary)
        : new Item(name, false, after.content(), after.metadata(), base, after.origin(), canary);
  }

  /** Returns whether a request has exactly the items that {@link #add} would store for a plan. */
  boolean matches(ChangeRequest request, Plan plan, Map<String, Long> bases) {
    Map<String, Item> stored =
        request.items().stream().collect(Collectors.toMap(Item::name, item -> item));
    return stored.size() == plan.steps().size()
        && plan.steps().stream()
            .allMatch(step -> {
              Item own = itemOf(step, bases);
              Item other = stored.get(own.name());
              return other != null
                  && own.attributes().equals(other.attributes())
                  && plaintext(plan, own).equals(plaintext(plan, other));
            });
  }

  private Bytes plaintext(Plan plan, Item item) {
    Content content = item.content();
    return content == null
        ? Bytes.EMPTY
        : planner.decrypt(plan.state(), plan.namespace(), item.name(), content).data();
  }

  /** Checks the limits of a request and the namespace's quota. Deletions need no quota. */
  private static void checkSize(Plan plan, List<Guard> guards) {
    List<ItemVersion> versions =
        plan.steps().stream().map(Step::after).filter(Objects::nonNull).toList();
    LongSummaryStatistics bytes =
        versions.stream().mapToLong(each -> each.content().data().length()).summaryStatistics();
    int items = plan.steps().size();
    Limits.requireAtMost("request.items", items, ConfigLimits.REQUEST_ITEMS_MAX, "items");
    Limits.requireAtMost("request.bytes", bytes.getSum(), ConfigLimits.REQUEST_BYTES_MAX, "bytes");
    if (!versions.isEmpty()) {
      NamespaceQuota.checkQuota(
          plan.state(), plan.namespace(), 0, bytes.getSum() - bytes.getMax(), guards);
    }
  }

  /**
   * Adds the change, if any, that rebases an item: it gets the edits that were published since its
   * base, and is encrypted if the item became secret.
   *
   * @return the published values that this discards
   */
  List<HarmFinding> rebase(
      State state,
      String namespace,
      Path request,
      Item item,
      List<Guard> guards,
      List<Change> changes) {
    Item merged = ItemMerge.of(planner, state, namespace, item);
    Item rebased = merged.rebased(state, namespace);
    Content content = rebased.content();
    if (content != null && rebased.becameSecret(state, namespace)) {
      Content encrypted = planner.encrypt(state, namespace, item.name(), content, guards, changes);
      rebased = rebased.withContent(encrypted, rebased.metadata().withSecret(true));
    }
    if (!rebased.equals(item)) {
      changes.add(rebased.put(request));
    }
    return Overwrites.of(planner, state, namespace, item, merged);
  }

  /**
   * Returns a source's plan with a problem if one of its applications has had a rollback since the
   * request was planned. Publishing it would then produce a state that the source never had.
   */
  static Plan checkNoRollbackSince(ChangeRequest request, Plan plan) {
    State state = plan.state();
    String namespace = plan.namespace();
    List<String> rolledBack =
        Releases.rolledBackAfter(state, namespace, request.plannedRevision()).toList();
    if (rolledBack.isEmpty()) {
      return plan;
    }
    var rollback = ChangeScope.of(rolledBack, PlanReaders.of(state, namespace, rolledBack));
    var own = ChangeScope.of(request.itemNames().toList(), PlanReaders.of(plan).readers());
    // A shared file's canary is published only once the team that has rolled back has tried it.
    boolean needsEvidence =
        request.origin().source() != null && plan.changeSet().wholeRollout() != null;
    if (!(needsEvidence ? rollback.stops(own) : rollback.overlaps(own))) {
      return plan;
    }
    String detail =
        "An application of change request %d was rolled back after the request was made, and would get a mix of two commits. The source replaces the request."
            .formatted(request.number());
    return plan.withProblem(Blocker.of(null, new Rejected(ErrorCode.BASE_MOVED, detail)));
  }

  /**
   * Evicts expired and surplus closed requests and contents, and enforces the limit on open ones.
   */
  static void evictClosed(State state, Path requestsPath, Node requestsNode, List<Change> changes) {
    long retainedMillis = TimeUnit.DAYS.toMillis(ConfigLimits.REQUEST_RETENTION_DAYS);
    int surplus = requestsNode.children().size() + 1 - ConfigLimits.RETAINED_REQUESTS_MAX;
    List<Map.Entry<String, Node>> closed =
        requestsNode.children().entrySet().stream()
            .filter(entry -> ChangeRequest.isClosed(entry.getValue()))
            .toList();
    int surplusItems =
        closed.stream().mapToInt(entry -> itemsIfLarge(entry.getValue())).sum()
            - ConfigLimits.RETAINED_LARGE_REQUEST_ITEMS_MAX;
    closed.stream()
        .filter(entry -> ChangeRequest.outcomeOf(entry.getValue()) == ChangeRequest.Outcome.ABORTED)
        .map(entry -> ChangeRequest.read(entry.getKey(), entry.getValue()))
        .sorted(Comparator.comparingLong(ChangeRequest::number).reversed())
        .map(request -> request.dropContents(requestsPath.name()))
        .filter(drops -> !drops.isEmpty())
        .skip(ConfigLimits.RETAINED_ABORTED_CONTENTS_MAX)
        .findFirst()
        .ifPresent(changes::addAll);
    int evicted = 0;
    int evictedItems = 0;
    for (Map.Entry<String, Node> entry : closed) {
      Node node = entry.getValue();
      if (ChangeRequest.outcomeOf(node) != ChangeRequest.Outcome.ROLLING_OUT
          && evicted < ConfigLimits.REQUEST_EVICTION_BATCH_MAX
          && evictedItems < Limits.SUBTREE_DELETE_NODES_MAX / 2
          && (evicted < surplus
              || (itemsIfLarge(node) > 0 && evictedItems < surplusItems)
              || state.ageMillis(node.stat().modifiedMillis()) > retainedMillis)) {
        changes.add(new Change.DeleteSubtree(requestsPath.child(entry.getKey())));
        evicted++;
        evictedItems += itemsIfLarge(node);
      }
    }
    int open = requestsNode.children().size() - closed.size() + 1;
    Limits.requireAtMost("requests.open", open, ConfigLimits.REQUESTS_OPEN_MAX, "in a namespace");
  }

  private static int itemsIfLarge(Node request) {
    int items = request.children().size();
    return items > ConfigLimits.SMALL_REQUEST_ITEMS_MAX ? items : 0;
  }
}
