package dev.muster.webhook;

import dev.muster.concurrent.Threads;
import dev.muster.outbound.AddressRejectedException;
import dev.muster.outbound.HttpUrl;
import dev.muster.outbound.OutboundHttp;
import dev.muster.outbound.OutboundHttp.Response;
import dev.muster.outbound.OutboundPolicy;
import dev.muster.outbound.RetryAfter;
import dev.muster.outbox.Delivery;
import dev.muster.outbox.Delivery.Attempt;
import dev.muster.outbox.Outbox;
import dev.muster.outbox.Webhook;
import dev.muster.store.core.State;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import java.io.IOException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Posts deliveries to an address that the outbound policy has just allowed. It follows no redirect
 * and reads only the status and headers of a response.
 */
public final class HttpSender implements Sender, AutoCloseable {
  public static final Duration TIMEOUT = Duration.ofSeconds(15);

  /** Decrypts a webhook's credential. May block. */
  @FunctionalInterface
  public interface Decryptor {
    String decrypt(State state, String namespace, String owner, String encrypted);
  }

  private final OutboundHttp http;
  private final Decryptor credentials;
  private final LongSupplier clockMillis;
  private final Duration timeout;

  /** Runs DNS lookups and decryption. The dispatcher bounds how many run at once. */
  private final ExecutorService workers = Threads.cachedPool("muster-webhook");

  public HttpSender(
      OutboundPolicy policy, Decryptor credentials, LongSupplier clockMillis, Duration timeout) {
    // Webhooks on one host must not wait for each other's connections.
    var options =
        new HttpClientOptions().setKeepAlive(false).setMaxPoolSize(Dispatcher.IN_FLIGHT_MAX);
    this.http = new OutboundHttp(policy, options, timeout);
    this.credentials = credentials;
    this.clockMillis = clockMillis;
    this.timeout = timeout;
  }

  @Override
  public CompletableFuture<Attempt> send(State state, Webhook webhook, Delivery delivery) {
    long startMillis = clockMillis.getAsLong();
    CompletableFuture<Response> head = new CompletableFuture<>();
    workers.execute(() -> {
      try {
        String body = Payloads.render(webhook, delivery);
        var request = request(state, webhook, delivery.id(), startMillis / 1_000, body);
        http.sendForHead(request, Buffer.buffer(body), head);
      } catch (IOException | AddressRejectedException | RuntimeException failure) {
        head.completeExceptionally(failure);
      }
    });
    return head.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
        .handle((response, failure) ->
            failure == null
                ? attempt(webhook, startMillis, response)
                : new Attempt(
                    startMillis,
                    0,
                    Outbox.truncate(http.describe(failure)),
                    0,
                    webhook.savedRevision()));
  }

  private RequestOptions request(
      State state, Webhook webhook, String id, long timestampSeconds, String body)
      throws UnknownHostException, AddressRejectedException {
    Webhook.Settings settings = webhook.settings();
    HttpUrl url =
        HttpUrl.parse(
            settings.encryptedUrl().isEmpty()
                ? settings.url()
                : decrypt(state, webhook, "url", settings.encryptedUrl()),
            "secret");
    RequestOptions request =
        http.options(HttpMethod.POST, url)
            .setURI(url.pathAndQuery())
            .putHeader("user-agent", "muster-webhook")
            .putHeader("content-type", "application/json")
            .putHeader("webhook-id", id)
            .putHeader("webhook-timestamp", Long.toString(timestampSeconds));
    if (!settings.encryptedSecret().isEmpty()) {
      String secret = decrypt(state, webhook, "secret", settings.encryptedSecret());
      request.putHeader(
          "webhook-signature", SigningSecret.parse(secret).sign(id, timestampSeconds, body));
    }
    return request;
  }

  private String decrypt(State state, Webhook webhook, String field, String encrypted) {
    return credentials.decrypt(
        state, webhook.namespace(), Webhook.credentialOwner(webhook.name(), field), encrypted);
  }

  private Attempt attempt(Webhook webhook, long startMillis, Response response) {
    int status = response.status();
    long retryAfterMillis =
        status == 429 || status == 503
            ? RetryAfter.millis(response.headers().get("Retry-After"), clockMillis.getAsLong())
            : 0;
    return new Attempt(
        startMillis,
        status,
        describe(status, retryAfterMillis),
        retryAfterMillis,
        webhook.savedRevision());
  }

  private static String describe(int status, long retryAfterMillis) {
    if (status == Attempt.GONE) {
      return "HTTP 410: the receiver wants no more requests. Save the webhook again to resume.";
    }
    if (retryAfterMillis > 0) {
      return "HTTP " + status + ": waiting " + retryAfterMillis / 1_000 + " s for Retry-After";
    }
    return switch (status / 100) {
      case 2 -> "";
      case 3 -> "HTTP " + status + ": redirects are not followed";
      default -> "HTTP " + status;
    };
  }

  @Override
  public void close() {
    workers.shutdownNow();
    http.close();
  }
}
