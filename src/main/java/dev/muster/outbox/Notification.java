package dev.muster.outbox;

import java.util.Map;

/**
 * An event to report to a namespace's webhooks. It leaves the cluster, so it must contain neither
 * an item's content nor a credential.
 *
 * @param summary a sentence for people, in plain text
 * @param data the details for programs: strings, numbers, booleans, and lists and maps of them
 */
public record Notification(EventType type, String namespace, String summary, Map<String, ?> data) {

  /** Returns "what (by author): detail", without the parts that are empty. */
  public static String summary(String what, String author, String detail) {
    return what
        + (author.isEmpty() ? "" : " (by " + author + ")")
        + (detail.isEmpty() ? "" : ": " + detail);
  }
}
