package dev.muster.service.config.review;

import dev.muster.access.permission.Verb;
import dev.muster.config.ListPage;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.Blocker;
import dev.muster.config.change.CheckedPlan;
import dev.muster.config.change.Plan;
import dev.muster.config.change.request.ChangeRequests;
import dev.muster.config.harm.Refusal;
import dev.muster.config.harm.RefusedHarm;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ReviewComment;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.Errors;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.Visibility;
import dev.muster.service.WriteOptions;
import dev.muster.service.config.CallInitiator;
import dev.muster.service.config.impact.Impact;
import dev.muster.service.config.transfer.PlanEffects;
import dev.muster.service.namespace.NamespaceQueries;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists and reads change requests. */
@Singleton
public class ChangeRequestQueries {
  /** A page of a request ends once its proposed and current contents exceed this size. */
  private static final int PAGE_BYTES = 1 << 20;

  private final ChangeRequests requests;
  private final BlockingQueries queries;
  private final NamespaceQueries lists;
  private final PlanEffects effects;

  ChangeRequestQueries(
      ChangeRequests requests,
      BlockingQueries queries,
      NamespaceQueries lists,
      PlanEffects effects) {
    this.requests = requests;
    this.queries = queries;
    this.lists = lists;
    this.effects = effects;
  }

  public record RequestPage(
      String namespace,
      List<RequestSummary> requests,
      @Nullable Long next,
      long revision,
      @Nullable Boolean filtered) {}

  public record NamespacedRequest(String namespace, RequestSummary request) {}

  public record AllRequestsPage(
      List<NamespacedRequest> requests, @Nullable String next, @Nullable Boolean filtered) {}

  /**
   * A request with a page of its changes. {@code blocked} is the code of the error that prevents
   * publishing.
   */
  public record RequestDetail(
      String namespace,
      RequestSummary request,
      List<RequestedItem> changes,
      @Nullable String next,
      List<RequestComment> comments,
      @Nullable String blocked,
      @Nullable String why,
      @Nullable List<RefusedHarm> harms,
      List<Impact.ApplicationChange> applications,
      boolean applicationsTruncated,
      List<String> warnings) {}

  public record RequestComment(String by, String at, long version, String action, String message) {
    static RequestComment of(ReviewComment comment) {
      String at = Instant.ofEpochMilli(comment.atMillis()).toString();
      return new RequestComment(
          comment.by(), at, comment.version(), comment.action(), comment.message());
    }
  }

  /** Lists the requests with a number below {@code before}, newest first. */
  public Uni<Versioned<RequestPage>> list(
      Call call, String namespace, boolean openOnly, long before, int limit, ReadOptions options) {
    NamespaceQueries.PageReader<RequestPage> reader =
        (state, version, visibility) -> {
          Predicate<ChangeRequest> filter =
              request ->
                  (!openOnly || request.resolution() == null)
                      && includesAllItems(visibility, namespace, request);
          var page = ChangeRequest.page(state, namespace, before, filter, limit);
          var found =
              page.entries().stream()
                  .map(each -> RequestSummary.of(state, namespace, each))
                  .toList();
          return new RequestPage(
              namespace, found, page.next(ChangeRequest::number), version, visibility.flag());
        };
    return call.list(Addresses.configs(namespace))
        .run(() ->
            lists.poll(
                call,
                options,
                namespace,
                ChangeRequest::path,
                rollbacks(openOnly, Releases.path(NamespaceChecks.requireName(namespace))),
                reader));
  }

  public Uni<Versioned<AllRequestsPage>> listAll(
      Call call, boolean openOnly, boolean missedOnly, Cursor cursor, ReadOptions options) {
    NamespaceQueries.EntryReader<NamespacedRequest> reader =
        new NamespaceQueries.EntryReader<>() {
          @Override
          public boolean isVisible(
              Visibility visibility, String namespace, Node parent, String name) {
            return includesAllItems(
                visibility,
                namespace,
                ChangeRequest.read(name, Objects.requireNonNull(parent.child(name))));
          }

          @Override
          public @Nullable NamespacedRequest read(
              State state, String namespace, Node parent, String name) {
            ChangeRequest request =
                ChangeRequest.read(name, Objects.requireNonNull(parent.child(name)));
            return (openOnly && request.resolution() != null)
                    || (missedOnly && request.scheduleFailure().isEmpty())
                ? null
                : new NamespacedRequest(namespace, RequestSummary.of(state, namespace, request));
          }
        };
    return call.list(Addresses.NAMESPACES)
        .run(() ->
            lists.pollAll(
                call,
                options,
                ChangeRequest.ALL,
                rollbacks(openOnly, Releases.ALL),
                cursor,
                reader,
                AllRequestsPage::new));
  }

  /** A request is listed only for callers who may open it. */
  private static boolean includesAllItems(
      Visibility visibility, String namespace, ChangeRequest request) {
    return visibility.includes(Addresses.configs(namespace))
        || request.itemNames().allMatch(item -> visibility.includesItem(namespace, item));
  }

  /** A rollback changes the outcome of a closed request, but writes only to the history. */
  private static List<Path> rollbacks(boolean openOnly, Path history) {
    return openOnly ? List.of() : List.of(history);
  }

  /**
   * Returns a request if the caller may read all of its items. Secrets are never included.
   *
   * @param after the item that the previous page ended with; empty for the first page
   */
  public Uni<Versioned<RequestDetail>> get(
      Call call, String namespace, long number, String after, ReadOptions options) {
    return call.perform(Action.BROWSE, Addresses.configs(NamespaceChecks.requireName(namespace)))
        .run(() ->
            queries.readOnWorker(
                call, options, state -> detail(call, state, namespace, number, after)));
  }

  private RequestDetail detail(
      Call call, State state, String namespace, long number, String after) {
    ChangeRequest request = require(call, state, namespace, number);
    Plan plan =
        request.resolution() == null
            ? requests
                .withInitiator(new CallInitiator(call, WriteOptions.NONE, state, namespace))
                .plan(state, namespace, request)
            : null;
    Map<String, Rejected> problems = new HashMap<>();
    Rejected blocked = null;
    List<Blocker> refusal =
        plan == null || !plan.problems().isEmpty()
            ? List.of()
            : Blocker.from(null, () -> CheckedPlan.of(plan));
    if (plan != null) {
      blocked = ChangeRequests.missingApprovals(state, namespace, request);
      for (Blocker blocker : Stream.concat(plan.blockers().stream(), refusal.stream()).toList()) {
        MusterException error = Errors.of(blocker.error());
        Rejected rejection = new Rejected(error.code(), error.detail(), error.members());
        blocked = blocked == null ? rejection : blocked;
        problems.putIfAbsent(Objects.requireNonNullElse(blocker.item(), ""), rejection);
      }
    }
    ListPage<ChangeRequest.Item> page = page(state, namespace, request, after);
    PlanEffects.Effects found =
        plan == null || !after.isEmpty()
            ? PlanEffects.Effects.NONE
            : effects.of(
                call, plan, refusal.isEmpty() ? PlanEffects.Depth.ALL : PlanEffects.Depth.VALUES);
    List<RefusedHarm> harms =
        refusal.isEmpty() ? List.of() : Refusal.harmsOf(refusal.get(0).error());
    return new RequestDetail(
        namespace,
        RequestSummary.of(state, namespace, request),
        page.entries().stream()
            .map(item ->
                RequestedItem.of(state, namespace, request, item, problems.get(item.name())))
            .toList(),
        page.next(ChangeRequest.Item::name),
        request.comments().stream().map(RequestComment::of).toList(),
        blocked == null ? null : blocked.code().text(),
        blocked == null ? null : blocked.detail(),
        harms.isEmpty() ? null : harms,
        found.impact().applications(),
        found.impact().truncated(),
        found.warnings());
  }

  /** Returns a request, or fails if it does not exist or the caller may not read all its items. */
  static ChangeRequest require(Call call, State state, String namespace, long number) {
    NamespaceChecks.requireExists(state, namespace);
    ChangeRequest request = ChangeRequest.find(state, namespace, number);
    if (request == null) {
      throw new MusterException(
          ErrorCode.UNKNOWN_CHANGE_REQUEST, "Change request " + number + " does not exist.");
    }
    request.itemNames().forEach(item -> call.requireOnUnnamedItem(Verb.READ, namespace, item));
    return request;
  }

  private static ListPage<ChangeRequest.Item> page(
      State state, String namespace, ChangeRequest request, String after) {
    List<ChangeRequest.Item> items = new ArrayList<>();
    long bytes = 0;
    for (ChangeRequest.Item item : request.itemsAfter(after)) {
      if (bytes > PAGE_BYTES && items.size() >= RequestSummary.ITEMS_MAX) {
        return new ListPage<>(items, true);
      }
      items.add(item);
      Content content = item.content();
      Node current = Configs.find(state, namespace, item.name());
      bytes += content == null ? 0 : content.data().length();
      bytes += current == null ? 0 : current.data().length();
    }
    return new ListPage<>(items, false);
  }
}
