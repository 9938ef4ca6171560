package dev.muster.outbox;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import java.util.Locale;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * One event on its way to one webhook, or in that webhook's delivery log.
 *
 * @param key the name of its node, which sorts in the order of the events
 * @param id the {@code webhook-id}, which is the same for every attempt
 * @param data the event's details as a JSON object; empty once it is delivered
 * @param revision the revision at which the event happened
 * @param attempts the number of completed attempts
 */
public record Delivery(
    String key,
    String id,
    String type,
    String summary,
    Bytes data,
    long revision,
    long eventMillis,
    Status status,
    int attempts,
    Attempt last) {

  public enum Status {
    PENDING,
    DELIVERED,
    FAILED;

    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * The result of one request.
   *
   * @param httpStatus 0 if there was no response
   * @param error empty if the receiver accepted the event
   * @param retryAfterMillis how long the receiver asked to be left alone; 0 if it did not
   * @param webhookRevision the revision of the settings that the request used
   */
  public record Attempt(
      long atMillis, int httpStatus, String error, long retryAfterMillis, long webhookRevision) {
    /** The status with which a receiver asks for no more requests. */
    public static final int GONE = 410;

    public boolean succeeded() {
      return error.isEmpty();
    }
  }

  /** Returns this delivery after one more attempt. */
  public Delivery after(Attempt attempt, Status next) {
    return new Delivery(
        key, id, type, summary, data, revision, eventMillis, next, attempts + 1, attempt);
  }

  /** Returns the attributes of a new delivery, whose node supplies the revision and the time. */
  static PSortedMap<String, String> attributes(String id, String type, String summary) {
    return TreePMap.singleton("id", id).plus("type", type).plus("summary", summary);
  }

  /** Returns the attributes that describe the event, without those of its attempts. */
  PSortedMap<String, String> eventAttributes() {
    return attributes(id, type, summary)
        .plus("revision", Long.toString(revision))
        .plus("event-at", Long.toString(eventMillis));
  }

  PSortedMap<String, String> attributes() {
    return eventAttributes()
        .plus("status", status.name())
        .plus("attempts", Integer.toString(attempts))
        .plus("attempt-at", Long.toString(last.atMillis))
        .plus("http-status", Integer.toString(last.httpStatus))
        .plus("error", last.error)
        .plus("retry-after", Long.toString(last.retryAfterMillis))
        .plus("webhook-revision", Long.toString(last.webhookRevision));
  }

  static Delivery read(String key, Node node) {
    PSortedMap<String, String> attributes = node.attributes();
    return new Delivery(
        key,
        attributes.getOrDefault("id", ""),
        attributes.getOrDefault("type", ""),
        attributes.getOrDefault("summary", ""),
        node.data(),
        number(node, "revision", node.stat().createdRevision()),
        number(node, "event-at", node.stat().createdMillis()),
        Status.valueOf(attributes.getOrDefault("status", Status.PENDING.name())),
        (int) number(node, "attempts", 0),
        new Attempt(
            number(node, "attempt-at", 0),
            (int) number(node, "http-status", 0),
            attributes.getOrDefault("error", ""),
            number(node, "retry-after", 0),
            number(node, "webhook-revision", 0)));
  }

  private static long number(Node node, String attribute, long absent) {
    String text = node.attributes().get(attribute);
    return text == null ? absent : Long.parseLong(text);
  }
}
