package dev.muster.service.config.inbox;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.Verb;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRule;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.service.config.ReviewIdentity;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists the open change requests of all namespaces that the caller made or can act on. */
@Singleton
public class InboxService {
  private static final int ENTRIES_MAX = 500;

  private final BlockingQueries queries;

  InboxService(BlockingQueries queries) {
    this.queries = queries;
  }

  /** Each request is in at most one list. The lists are sorted by namespace and number. */
  public record Inbox(
      List<InboxEntry> toReview,
      List<InboxEntry> toPublish,
      List<InboxEntry> own,
      boolean truncated) {}

  /** A change request without its list of items, which can be long. */
  public record InboxEntry(
      String namespace,
      long number,
      String state,
      String author,
      String message,
      String firstItem,
      int itemCount,
      int approvals,
      int approvalsRequired,
      String modified) {
    static InboxEntry of(String namespace, ChangeRequest request, int approvalsRequired) {
      List<String> items = request.itemNames().toList();
      return new InboxEntry(
          namespace,
          request.number(),
          request.state(),
          request.publication().author(),
          request.publication().message(),
          items.get(0),
          items.size(),
          request.approvals().size(),
          approvalsRequired,
          Instant.ofEpochMilli(request.node().stat().modifiedMillis()).toString());
    }
  }

  public Uni<Versioned<Inbox>> get(Call call, ReadOptions options) {
    return call.perform(Action.BROWSE, Address.ALL)
        .run(() -> queries.readOnWorker(call, options, state -> collect(call, state)));
  }

  private static Inbox collect(Call call, State state) {
    Inbox inbox = new Inbox(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), false);
    boolean truncated = false;
    for (var requests : state.tree().children(ChangeRequest.ALL).entrySet()) {
      String namespace = requests.getKey();
      if (!NamespaceNodes.exists(state, namespace)
          || !call.isAllowed(null, Addresses.configs(namespace))) {
        continue;
      }
      int required = ChangeRule.of(state, namespace).approvals();
      for (var stored : requests.getValue().children().entrySet()) {
        ChangeRequest request = ChangeRequest.read(stored.getKey(), stored.getValue());
        List<InboxEntry> list = listFor(inbox, call, namespace, request, required);
        if (list != null && list.size() < ENTRIES_MAX) {
          list.add(InboxEntry.of(namespace, request, required));
        } else if (list != null) {
          truncated = true;
        }
      }
    }
    return new Inbox(inbox.toReview, inbox.toPublish, inbox.own, truncated);
  }

  /** Returns the list that a request belongs in, or null if it does not concern the caller. */
  private static @Nullable List<InboxEntry> listFor(
      Inbox inbox, Call call, String namespace, ChangeRequest request, int required) {
    if (request.resolution() != null || !isAllowed(call, Verb.READ, namespace, request)) {
      return null;
    }
    String user = ReviewIdentity.of(call);
    if (request.editors().contains(user)) {
      return inbox.own;
    }
    boolean isScheduled = request.scheduledAtMillis() != 0;
    // Where approvals are optional, opening a request asks for one unless it is scheduled.
    int wanted = isScheduled ? required : Math.max(required, 1);
    if (request.approvals().size() < wanted) {
      boolean canReview =
          !request.approvals().containsKey(user)
              && isAllowed(call, Verb.APPROVE, namespace, request);
      return canReview ? inbox.toReview : null;
    }
    return !isScheduled && isAllowed(call, Verb.PUBLISH, namespace, request)
        ? inbox.toPublish
        : null;
  }

  private static boolean isAllowed(Call call, Verb verb, String namespace, ChangeRequest request) {
    return call.isAllowed(verb, Addresses.configs(namespace))
        || request
            .itemNames()
            .allMatch(item -> call.isAllowed(verb, Addresses.item(namespace, item)));
  }
}
