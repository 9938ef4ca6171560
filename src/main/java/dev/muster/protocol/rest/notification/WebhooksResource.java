package dev.muster.protocol.rest.notification;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.binding.CurrentRequest.precondition;

import dev.muster.outbound.HttpUrl;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.protocol.rest.openapi.Statuses;
import dev.muster.service.Action;
import dev.muster.service.Deleted;
import dev.muster.service.Versioned;
import dev.muster.webhook.WebhookSpec;
import dev.muster.webhook.service.WebhookService;
import dev.muster.webhook.service.WebhookService.WebhookKey;
import dev.muster.webhook.service.WebhookViews.WebhookDeliveryPage;
import dev.muster.webhook.service.WebhookViews.WebhookInfo;
import dev.muster.webhook.service.WebhookViews.WebhookList;
import dev.muster.webhook.service.WebhookViews.WebhookWritten;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/namespaces/{namespace}/webhooks")
@Tag(name = "Namespaces")
public class WebhooksResource {
  private final WebhookService webhooks;

  WebhooksResource(WebhookService webhooks) {
    this.webhooks = webhooks;
  }

  public record WebhookPath(@RestPath String namespace, @RestPath String webhook) {
    WebhookKey key() {
      return new WebhookKey(namespace, webhook);
    }
  }

  public record WebhookBody(
      @Schema(maxLength = HttpUrl.LENGTH_MAX) @Nullable String url,
      @Schema(enumeration = {"standard", "slack"}) @Nullable String format,
      @Nullable List<@Nullable String> events,
      @Nullable String secret) {}

  @GET
  @Operation(operationId = "listWebhooks", summary = "List a namespace's webhooks")
  public Uni<Versioned<WebhookList>> list(@RestPath String namespace, @BeanParam ReadParams read) {
    return webhooks.list(call(), namespace, read.options());
  }

  @GET
  @Path("/{webhook}")
  @Operation(operationId = "getWebhook", summary = "Read a webhook, without its credentials")
  public Uni<Versioned<WebhookInfo>> get(@BeanParam WebhookPath path, @BeanParam ReadParams read) {
    return webhooks.get(call(), path.key(), read.options());
  }

  @PUT
  @Path("/{webhook}")
  @Operation(
      operationId = "putWebhook",
      summary = "Create or change a webhook",
      description = "Omitted fields keep their values.")
  @Performs(Action.WEBHOOK_PUT)
  @Accepts({ApiHeader.IF_MATCH, ApiHeader.IF_ABSENT})
  @Statuses({201, 422})
  public Uni<Versioned<WebhookWritten>> put(@BeanParam WebhookPath path, WebhookBody body) {
    WebhookSpec spec = WebhookSpec.parse(body.url, body.format, body.events, body.secret);
    return webhooks.put(call(), path.key(), spec, precondition());
  }

  @DELETE
  @Path("/{webhook}")
  @Operation(operationId = "deleteWebhook", summary = "Delete a webhook and its pending deliveries")
  @Performs(Action.WEBHOOK_DELETE)
  @Accepts(ApiHeader.IF_MATCH)
  public Uni<Versioned<Deleted>> delete(@BeanParam WebhookPath path) {
    return webhooks.delete(call(), path.key(), precondition());
  }

  @GET
  @Path("/{webhook}/deliveries")
  @Operation(
      operationId = "listWebhookDeliveries",
      summary = "List a webhook's pending and recent deliveries, newest first")
  public Uni<Versioned<WebhookDeliveryPage>> deliveries(
      @BeanParam WebhookPath path, @BeanParam PageParams page, @BeanParam ReadParams read) {
    return webhooks.deliveries(call(), path.key(), page.cursor(), read.options());
  }

  @POST
  @Path("/{webhook}/test")
  @Operation(
      operationId = "testWebhook",
      summary = "Queue a test event",
      description = "The result appears in the webhook's deliveries, with the same `revision`.")
  @Performs(Action.WEBHOOK_TEST)
  public Uni<Versioned<WebhookWritten>> test(@BeanParam WebhookPath path) {
    return webhooks.test(call(), path.key());
  }

  @POST
  @Path("/{webhook}/retry")
  @Operation(
      operationId = "retryWebhook",
      summary = "Send a webhook's pending events now",
      description = "Also resumes a disabled webhook. The webhook gets a new `revision`.")
  @Performs(Action.WEBHOOK_RETRY)
  public Uni<Versioned<WebhookWritten>> retry(@BeanParam WebhookPath path) {
    return webhooks.retry(call(), path.key());
  }

  @POST
  @Path("/{webhook}/deliveries/{id}/resend")
  @Operation(
      operationId = "resendWebhookDelivery",
      summary = "Queue a failed event again",
      description = "The event keeps its id and its body, and follows the pending events.")
  @Performs(Action.WEBHOOK_RESEND)
  @Statuses(422)
  public Uni<Versioned<WebhookWritten>> resend(@BeanParam WebhookPath path, @RestPath String id) {
    return webhooks.resend(call(), path.key(), id);
  }
}
