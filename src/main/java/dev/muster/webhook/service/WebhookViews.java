package dev.muster.webhook.service;

import dev.muster.outbound.HttpUrl;
import dev.muster.outbox.Delivery;
import dev.muster.outbox.Outbox;
import dev.muster.outbox.Webhook;
import dev.muster.webhook.WebhookUrls;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Webhooks and deliveries as the API shows them, without signing secrets and Slack URLs. */
public final class WebhookViews {
  private WebhookViews() {}

  public record WebhookInfo(
      String name,
      @Nullable String url,
      String origin,
      String format,
      List<String> events,
      boolean signed,
      boolean disabled,
      int pending,
      long dropped,
      int failed,
      @Nullable String failure,
      @Nullable String error,
      long revision) {

    static WebhookInfo of(Outbox outbox, WebhookUrls urls) {
      Webhook webhook = outbox.webhook();
      Webhook.Settings settings = webhook.settings();
      List<Delivery> failed = outbox.failed();
      return new WebhookInfo(
          webhook.name(),
          urls.visible(outbox.state(), webhook),
          HttpUrl.parse(settings.url(), "secret").origin(),
          settings.format().text(),
          settings.events(),
          !settings.encryptedSecret().isEmpty(),
          outbox.isDisabled(),
          outbox.pendingCount(),
          outbox.droppedCount(),
          failed.size(),
          failed.isEmpty() ? null : failed.getFirst().last().error(),
          outbox.error(),
          webhook.revision());
    }
  }

  public record WebhookList(String namespace, List<WebhookInfo> webhooks) {}

  public record WebhookWritten(String namespace, String name, long revision, String result) {}

  public record WebhookDelivery(
      String id,
      String type,
      String summary,
      long revision,
      String created,
      String status,
      int attempts,
      @Nullable String attempted,
      @Nullable Integer httpStatus,
      @Nullable String error) {

    static WebhookDelivery of(Delivery delivery) {
      Delivery.Attempt last = delivery.last();
      return new WebhookDelivery(
          delivery.id(),
          delivery.type(),
          delivery.summary(),
          delivery.revision(),
          Instant.ofEpochMilli(delivery.eventMillis()).toString(),
          delivery.status().text(),
          delivery.attempts(),
          delivery.attempts() == 0 ? null : Instant.ofEpochMilli(last.atMillis()).toString(),
          last.httpStatus() == 0 ? null : last.httpStatus(),
          last.succeeded() ? null : last.error());
    }
  }

  public record WebhookDeliveryPage(List<WebhookDelivery> deliveries, @Nullable String next) {}
}
