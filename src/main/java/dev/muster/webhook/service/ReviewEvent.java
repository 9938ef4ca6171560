package dev.muster.webhook.service;

import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ReviewComment;
import dev.muster.outbox.EventType;
import dev.muster.outbox.Notification;
import dev.muster.outbox.Outbox;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.Segments;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * What a transaction does to a change request.
 *
 * @param phrase completes "Change request 7"
 * @param actor the reviewer or commenter; otherwise empty
 */
record ReviewEvent(EventType type, String phrase, String actor, String comment) {
  private ReviewEvent(EventType type, String phrase) {
    this(type, phrase, "", "");
  }

  /** Compares the request at a path before and after the changes. */
  static Optional<Notification> of(State state, Path path, List<Change> changes) {
    Node node = state.tree().find(path);
    Bytes data = node == null ? Bytes.EMPTY : node.data();
    SortedMap<String, String> attributes = node == null ? TreePMap.empty() : node.attributes();
    Set<String> items = new TreeSet<>(node == null ? Set.of() : node.children().keySet());
    for (Change change : changes) {
      if (change.path().equals(path)) {
        data = Optional.ofNullable(change.data()).orElse(data);
        attributes = Optional.ofNullable(change.attributes()).orElse(attributes);
      } else if (change.path().depth() == path.depth() + 1 && change.path().isAtOrUnder(path)) {
        if (change instanceof Change.Delete) {
          items.remove(change.path().name());
        } else if (change.data() != null) {
          items.add(change.path().name());
        }
      }
    }
    // Reading a request does not use its node's stat.
    ChangeRequest after =
        ChangeRequest.read(
            path.name(),
            Node.assemble(
                data, Change.attributes(attributes), state.tree().root().stat(), TreePMap.empty()));
    ReviewEvent event =
        node == null
            ? new ReviewEvent(EventType.REVIEW_OPENED, "was opened")
            : between(ChangeRequest.read(path.name(), node), after);
    ItemNames names = new ItemNames(items.stream().map(Segments::decode).toList());
    return Optional.ofNullable(event).map(e -> e.notification(path.segment(2), after, names));
  }

  private static @Nullable ReviewEvent between(ChangeRequest before, ChangeRequest after) {
    List<ReviewComment> comments = after.comments();
    ReviewComment added =
        comments.size() > before.comments().size() ? comments.get(comments.size() - 1) : null;
    String commenter = added == null ? "" : added.by();
    String comment = added == null ? "" : added.message();
    ChangeRequest.Resolution resolution = after.resolution();
    if (resolution != null) {
      return before.resolution() != null
          ? null
          : switch (resolution) {
            case PUBLISHED ->
                new ReviewEvent(
                    EventType.REVIEW_PUBLISHED,
                    before.items().stream().anyMatch(item -> item.plan() != null)
                        ? "started a canary rollout"
                        : "was published");
            case WITHDRAWN -> new ReviewEvent(EventType.REVIEW_WITHDRAWN, "was withdrawn");
            case REJECTED ->
                new ReviewEvent(EventType.REVIEW_REJECTED, "was rejected", commenter, comment);
          };
    }
    if (after.version() != before.version()) {
      return new ReviewEvent(EventType.REVIEW_UPDATED, "was updated and needs a new review");
    }
    for (String user : after.approvals().keySet()) {
      if (!before.approvals().containsKey(user)) {
        return new ReviewEvent(EventType.REVIEW_APPROVED, "was approved", user, comment);
      }
    }
    for (String user : before.approvals().keySet()) {
      if (!after.approvals().containsKey(user)) {
        return new ReviewEvent(EventType.REVIEW_UNAPPROVED, "lost an approval", user, comment);
      }
    }
    if (!after.scheduleFailure().isEmpty() && before.scheduleFailure().isEmpty()) {
      return new ReviewEvent(
          EventType.REVIEW_SCHEDULE_FAILED, "could not be published at its scheduled time");
    }
    if (after.scheduledAtMillis() != 0 && after.scheduledAtMillis() != before.scheduledAtMillis()) {
      return new ReviewEvent(
          EventType.REVIEW_SCHEDULED,
          "was scheduled for " + Instant.ofEpochMilli(after.scheduledAtMillis()));
    }
    return added == null
        ? null
        : new ReviewEvent(EventType.REVIEW_COMMENTED, "has a new comment", commenter, comment);
  }

  private Notification notification(String namespace, ChangeRequest request, ItemNames items) {
    String author = request.publication().author();
    String message = request.publication().message();
    Map<String, Object> data = new HashMap<>();
    data.put("request", request.number());
    data.put("version", request.version());
    data.put("state", request.state());
    data.put("author", author);
    data.put("message", Outbox.truncate(message));
    data.put("approvals", request.approvals().size());
    data.put("itemCount", items.all().size());
    data.put("items", items.listed().stream().map(name -> Map.of("name", name)).toList());
    if (request.scheduledAtMillis() != 0) {
      data.put("scheduledAt", Instant.ofEpochMilli(request.scheduledAtMillis()).toString());
    }
    if (!actor.isEmpty() || !comment.isEmpty()) {
      data.put("actor", actor);
      data.put("comment", Outbox.truncate(comment));
    }
    String what = "Change request " + request.number() + " for " + items.summary() + " " + phrase;
    return new Notification(
        type,
        namespace,
        type == EventType.REVIEW_OPENED
            ? ConfigEvents.summary(what, author, message)
            : ConfigEvents.summary(what, actor, comment),
        data);
  }
}
