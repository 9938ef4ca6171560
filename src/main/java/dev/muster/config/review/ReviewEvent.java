package dev.muster.config.review;

import dev.muster.outbox.EventType;
import dev.muster.outbox.ItemNames;
import dev.muster.outbox.Notification;
import dev.muster.outbox.Outbox;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pcollections.PSortedMap;

/**
 * What an operation does to a change request, for its namespace's webhooks.
 *
 * @param phrase completes "Change request 7"
 * @param actor the reviewer or commenter; otherwise empty
 */
public record ReviewEvent(EventType type, String phrase, String actor, String comment) {
  public static final ReviewEvent OPENED = new ReviewEvent(EventType.REVIEW_OPENED, "was opened");
  public static final ReviewEvent UPDATED =
      new ReviewEvent(EventType.REVIEW_UPDATED, "was updated and needs a new review");
  public static final ReviewEvent APPROVED =
      new ReviewEvent(EventType.REVIEW_APPROVED, "was approved");
  public static final ReviewEvent UNAPPROVED =
      new ReviewEvent(EventType.REVIEW_UNAPPROVED, "lost an approval");
  public static final ReviewEvent COMMENTED =
      new ReviewEvent(EventType.REVIEW_COMMENTED, "has a new comment");
  public static final ReviewEvent REJECTED =
      new ReviewEvent(EventType.REVIEW_REJECTED, "was rejected");
  public static final ReviewEvent WITHDRAWN =
      new ReviewEvent(EventType.REVIEW_WITHDRAWN, "was withdrawn");
  public static final ReviewEvent SCHEDULE_FAILED =
      new ReviewEvent(
          EventType.REVIEW_SCHEDULE_FAILED, "could not be published at its scheduled time");

  private ReviewEvent(EventType type, String phrase) {
    this(type, phrase, "", "");
  }

  public static ReviewEvent scheduled(long atMillis) {
    return new ReviewEvent(
        EventType.REVIEW_SCHEDULED, "was scheduled for " + Instant.ofEpochMilli(atMillis));
  }

  public static ReviewEvent published(ChangeRequest request) {
    boolean hasCanary = request.items().stream().anyMatch(item -> item.plan() != null);
    return new ReviewEvent(
        EventType.REVIEW_PUBLISHED, hasCanary ? "started a canary rollout" : "was published");
  }

  /** Returns a copy that names the reviewer and quotes the comment, which may be empty. */
  public ReviewEvent by(String reviewer, String message) {
    return new ReviewEvent(type, phrase, reviewer, message);
  }

  /** Returns the notification for an operation that leaves a request with these attributes. */
  public Notification about(
      String namespace, ChangeRequest before, PSortedMap<String, String> attributes) {
    return about(namespace, before.number(), attributes, before.itemNames().toList());
  }

  /**
   * Returns the notification for an operation that leaves a request with these attributes and
   * items.
   */
  public Notification about(
      String namespace,
      long number,
      PSortedMap<String, String> attributes,
      List<String> itemNames) {
    ChangeRequest request = ChangeRequest.of(number, attributes);
    ItemNames items = new ItemNames(itemNames);
    String author = request.publication().author();
    String message = request.publication().message();
    Map<String, Object> data = new HashMap<>();
    data.put("request", number);
    data.put("version", request.version());
    data.put("state", request.state());
    data.put("author", author);
    data.put("message", Outbox.truncate(message));
    data.put("approvals", request.approvals().size());
    data.put("itemCount", itemNames.size());
    data.put("items", items.listed().stream().map(name -> Map.of("name", name)).toList());
    if (request.scheduledAtMillis() != 0) {
      data.put("scheduledAt", Instant.ofEpochMilli(request.scheduledAtMillis()).toString());
    }
    if (!actor.isEmpty() || !comment.isEmpty()) {
      data.put("actor", actor);
      data.put("comment", Outbox.truncate(comment));
    }
    String what = "Change request " + number + " for " + items.summary() + " " + phrase;
    return new Notification(
        type,
        namespace,
        type == EventType.REVIEW_OPENED
            ? Notification.summary(what, author, message)
            : Notification.summary(what, actor, comment),
        data);
  }
}
