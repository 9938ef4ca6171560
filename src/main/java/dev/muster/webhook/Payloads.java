package dev.muster.webhook;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.outbox.Delivery;
import dev.muster.outbox.Webhook;
import java.time.Instant;

/** Renders request bodies. Every attempt at a delivery has the same body. */
final class Payloads {
  private static final ObjectMapper JSON = new ObjectMapper();

  private Payloads() {}

  static String render(Webhook webhook, Delivery delivery) {
    return switch (webhook.settings().format()) {
      case STANDARD -> standard(webhook.namespace(), delivery);
      case SLACK -> slack("[" + webhook.namespace() + "] " + delivery.summary());
    };
  }

  private static String standard(String namespace, Delivery delivery) {
    ObjectNode body =
        JSON.createObjectNode()
            .put("type", delivery.type())
            .put("timestamp", Instant.ofEpochMilli(delivery.eventMillis()).toString());
    try {
      body.putObject("data")
          .put("namespace", namespace)
          .put("revision", delivery.revision())
          .put("summary", delivery.summary())
          .setAll((ObjectNode) JSON.readTree(delivery.data().utf8()));
    } catch (JsonProcessingException corrupt) {
      throw new IllegalStateException("A queued event is not valid JSON.", corrupt);
    }
    return body.toString();
  }

  /** Returns a one-line message in which users' text can neither mention nor disguise a link. */
  private static String slack(String text) {
    String escaped =
        text.replaceAll("\\R+", " ")
            .replace("&", "&amp;")
            .replace("<", "&lt;")
            .replace(">", "&gt;")
            // Compatible servers read plain @names and Markdown links. A zero-width space breaks
            // both.
            .replaceAll("(?<!\\w)@", "@\u200b")
            .replace("](", "]\u200b(");
    return JSON.createObjectNode().put("text", escaped).put("mrkdwn", false).toString();
  }
}
