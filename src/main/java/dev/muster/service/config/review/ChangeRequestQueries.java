package dev.muster.service.config.review;

import dev.muster.access.permission.Verb;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.request.ChangeRequests;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.review.ReviewComment;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.config.PublishWarnings;
import dev.muster.service.namespace.NamespaceQueries;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.State;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Lists and reads change requests. */
@Singleton
public class ChangeRequestQueries {
  private final ChangeRequests requests;
  private final BlockingQueries queries;
  private final NamespaceQueries lists;
  private final PublishWarnings warnings;

  ChangeRequestQueries(
      ChangeRequests requests,
      BlockingQueries queries,
      NamespaceQueries lists,
      PublishWarnings warnings) {
    this.requests = requests;
    this.queries = queries;
    this.lists = lists;
    this.warnings = warnings;
  }

  public record RequestPage(
      String namespace, List<RequestSummary> requests, @Nullable Long next, long revision) {}

  public record NamespacedRequest(String namespace, RequestSummary request) {}

  public record AllRequestsPage(List<NamespacedRequest> requests, @Nullable String next) {}

  /** A request in full. {@code blocked} is the code of the error that prevents publishing. */
  public record RequestDetail(
      String namespace,
      RequestSummary request,
      List<RequestedItem> changes,
      List<RequestComment> comments,
      @Nullable String blocked,
      @Nullable String why,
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
    BiFunction<State, Long, RequestPage> reader =
        (state, version) -> {
          var page = ChangeRequest.page(state, namespace, before, openOnly, limit);
          var found = page.entries().stream().map(RequestSummary::of).toList();

          return new RequestPage(namespace, found, page.next(ChangeRequest::number), version);
        };
    return call.perform(Action.READ, Addresses.configs(namespace))
        .run(() -> lists.poll(call, options, namespace, ChangeRequest::path, reader));
  }

  public Uni<Versioned<AllRequestsPage>> listAll(
      Call call, boolean openOnly, boolean missedOnly, Cursor cursor, ReadOptions options) {
    NamespaceQueries.EntryReader<NamespacedRequest> reader =
        (namespace, name, node) -> {
          ChangeRequest request = ChangeRequest.read(name, node);
          return (openOnly && request.resolution() != null)
                  || (missedOnly && request.scheduleFailure().isEmpty())
              ? null
              : new NamespacedRequest(namespace, RequestSummary.of(request));
        };
    return call.perform(Action.READ, Addresses.NAMESPACES)
        .run(
            () ->
                lists.pollAll(
                    call, options, ChangeRequest.ALL, cursor, reader, AllRequestsPage::new));
  }

  /** Returns a request if the caller may read all of its items. Secrets are never included. */
  public Uni<Versioned<RequestDetail>> get(
      Call call, String namespace, long number, ReadOptions options) {
    return call.perform(Action.BROWSE, Addresses.configs(NamespaceChecks.requireName(namespace)))
        .run(
            () ->
                queries.readOnWorker(
                    call, options, state -> detail(call, state, namespace, number)));
  }

  private RequestDetail detail(Call call, State state, String namespace, long number) {
    NamespaceChecks.requireExists(state, namespace);
    ChangeRequest request = ChangeRequest.find(state, namespace, number);
    if (request == null) {
      throw new MusterException(
          ErrorCode.UNKNOWN_CHANGE_REQUEST, "Change request " + number + " does not exist.");
    }
    request
        .items()
        .forEach(item -> call.require(Verb.READ, Addresses.item(namespace, item.name())));
    boolean open = request.resolution() == null;
    List<RequestedItem> changes = new ArrayList<>();
    for (ChangeRequest.Item item : request.items()) {
      Rejected rejection = open ? requests.findBlocker(state, namespace, item) : null;
      changes.add(RequestedItem.of(state, namespace, item, open, rejection));
    }
    Rejected blocked = open ? requests.findBlocker(state, namespace, request) : null;
    if (open && blocked == null) {
      blocked =
          ChangeRule.of(state, namespace).freezeRejection(namespace, System.currentTimeMillis());
    }
    return new RequestDetail(
        namespace,
        RequestSummary.of(request),
        changes,
        request.comments().stream().map(RequestComment::of).toList(),
        blocked == null ? null : blocked.code().text(),
        blocked == null ? null : blocked.detail(),
        open ? warnings.find(call, state, namespace, request) : List.of());
  }
}
