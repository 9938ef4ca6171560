package dev.muster.webhook;

import static dev.muster.error.MusterException.invalidField;

import dev.muster.outbound.HttpUrl;
import dev.muster.outbox.EventType;
import dev.muster.outbox.Webhook.Format;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The validated settings to change in a webhook. A null field keeps its value, because a client
 * cannot read a credential in order to send it again.
 *
 * @param secret empty to stop signing
 */
public record WebhookSpec(
    @Nullable HttpUrl url,
    @Nullable Format format,
    @Nullable List<String> events,
    @Nullable String secret) {

  /** Validates a request's fields, or throws {@code invalid-field}. */
  public static WebhookSpec parse(
      @Nullable String url,
      @Nullable String format,
      @Nullable List<? extends @Nullable String> events,
      @Nullable String secret) {
    if (secret != null && !secret.isEmpty()) {
      SigningSecret.parse(secret);
    }
    HttpUrl parsed = url == null ? null : HttpUrl.parse(url, "secret");
    // Without this default, a forgotten format would store Slack's credential in plain text.
    boolean isSlack = parsed != null && parsed.host().equalsIgnoreCase("hooks.slack.com");
    return new WebhookSpec(
        parsed,
        format != null ? parseFormat(format) : isSlack ? Format.SLACK : null,
        events == null ? null : events.stream().map(WebhookSpec::parseFilter).distinct().toList(),
        secret);
  }

  private static Format parseFormat(String text) {
    return Arrays.stream(Format.values())
        .filter(format -> format.text().equals(text))
        .findFirst()
        .orElseThrow(() -> invalidField("format", "must be 'standard' or 'slack'"));
  }

  private static String parseFilter(@Nullable String filter) {
    if (filter == null || Arrays.stream(EventType.values()).noneMatch(t -> t.matches(filter))) {
      throw invalidField(
          "events",
          "must contain only groups such as review.*, or these types: "
              + String.join(", ", Arrays.stream(EventType.values()).map(EventType::text).toList()));
    }
    return filter;
  }

  /** Omits the secret. */
  @Override
  public String toString() {
    return "WebhookSpec[" + url + ", " + format + ", " + events + "]";
  }
}
