package dev.muster.notification;

import dev.muster.error.MusterException;
import dev.muster.notification.Delivery.Attempt;
import dev.muster.outbound.AddressRejectedException;
import dev.muster.outbound.OutboundPolicy;
import dev.muster.store.core.State;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * Posts deliveries to an address that the outbound policy has just allowed. It follows no redirect
 * and reads only the status of a response.
 *
 * <p>It has its own Vert.x instance, because the server's would put URLs into metrics.
 */
public final class HttpSender implements Sender, AutoCloseable {
  public static final Duration TIMEOUT = Duration.ofSeconds(15);

  /** Decrypts a webhook's credential. May block. */
  @FunctionalInterface
  public interface Decryptor {
    String decrypt(State state, String namespace, String owner, String encrypted);
  }

  private final OutboundPolicy policy;
  private final Decryptor credentials;
  private final LongSupplier clockMillis;
  private final Duration timeout;

  /** Runs DNS lookups and decryption. The dispatcher bounds how many run at once. */
  private final ExecutorService workers =
      Executors.newCachedThreadPool(
          task -> {
            Thread thread = new Thread(task, "muster-webhook");
            thread.setDaemon(true);
            return thread;
          });

  /** Both are created by the first delivery. Guarded by this. */
  private @Nullable Vertx vertx;

  private @Nullable HttpClient client;

  public HttpSender(
      OutboundPolicy policy, Decryptor credentials, LongSupplier clockMillis, Duration timeout) {
    this.policy = policy;
    this.credentials = credentials;
    this.clockMillis = clockMillis;
    this.timeout = timeout;
  }

  @Override
  public CompletableFuture<Attempt> send(State state, Webhook webhook, Delivery delivery) {
    long startMillis = clockMillis.getAsLong();
    CompletableFuture<Integer> status = new CompletableFuture<>();
    workers.execute(
        () -> {
          try {
            String body = Payloads.render(webhook, delivery);
            post(request(state, webhook, delivery.id(), startMillis / 1_000, body), body, status);
          } catch (IOException | AddressRejectedException | RuntimeException failure) {
            status.completeExceptionally(failure);
          }
        });
    return status
        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
        .handle(
            (code, failure) ->
                failure == null
                    ? new Attempt(startMillis, code, describe(code))
                    : new Attempt(startMillis, 0, Outbox.truncate(describe(failure))));
  }

  private RequestOptions request(
      State state, Webhook webhook, String id, long timestampSeconds, String body)
      throws UnknownHostException, AddressRejectedException {
    Webhook.Settings settings = webhook.settings();
    WebhookUrl url =
        WebhookUrl.parse(
            settings.encryptedUrl().isEmpty()
                ? settings.url()
                : decrypt(state, webhook, "url", settings.encryptedUrl()));
    // The name stays attached to the checked address, for TLS.
    InetAddress address =
        InetAddress.getByAddress(url.host(), policy.resolve(url.host()).getAddress());
    RequestOptions request =
        new RequestOptions()
            .setServer(SocketAddress.inetSocketAddress(new InetSocketAddress(address, url.port())))
            .setHost(url.host())
            .setPort(url.port())
            .setSsl(url.isHttps())
            .setMethod(HttpMethod.POST)
            .setURI(url.pathAndQuery())
            .setFollowRedirects(false)
            .putHeader("host", url.uri().getRawAuthority())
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

  private void post(RequestOptions options, String body, CompletableFuture<Integer> status) {
    client()
        .request(options)
        .onFailure(status::completeExceptionally)
        .onSuccess(
            request -> {
              request.exceptionHandler(status::completeExceptionally);
              if (!status.isDone()) { // A late request could arrive after the next event's.
                request
                    .send(body)
                    .onFailure(status::completeExceptionally)
                    .onSuccess(
                        response -> {
                          response.exceptionHandler(closedEarly -> {});
                          status.complete(response.statusCode());
                        });
              }
              var unused = status.whenComplete((code, failure) -> request.connection().close());
            });
  }

  private synchronized HttpClient client() {
    if (client == null) {
      vertx =
          Vertx.vertx(
              new VertxOptions()
                  .setEventLoopPoolSize(1)
                  .setWorkerPoolSize(1)
                  .setInternalBlockingPoolSize(1)
                  .setFileSystemOptions(
                      new FileSystemOptions()
                          .setFileCachingEnabled(false)
                          .setClassPathResolvingEnabled(false)));
      client =
          vertx.createHttpClient(
              new HttpClientOptions()
                  .setKeepAlive(false)
                  // Webhooks on one host must not wait for each other's connections.
                  .setMaxPoolSize(Dispatcher.IN_FLIGHT_MAX)
                  .setConnectTimeout((int) timeout.toMillis()));
    }
    return client;
  }

  private static String describe(int status) {
    return switch (status / 100) {
      case 2 -> "";
      case 3 -> "HTTP " + status + ": redirects are not followed";
      default -> "HTTP " + status;
    };
  }

  /** Quotes only the messages that cannot contain the URL's path or the response. */
  private String describe(Throwable failure) {
    if (failure instanceof TimeoutException) {
      return "No response within " + timeout.toMillis() + " ms";
    } else if (failure instanceof UnknownHostException) {
      return "DNS lookup failed: " + failure.getMessage();
    } else if (failure.getCause() instanceof SSLHandshakeException handshake) {
      return "TLS handshake failed: " + handshake.getMessage();
    } else if (failure instanceof SocketException
        || failure instanceof AddressRejectedException
        || failure instanceof MusterException) {
      return String.valueOf(failure.getMessage());
    }
    return "No valid HTTP response (" + failure.getClass().getSimpleName() + ")";
  }

  @Override
  public synchronized void close() {
    workers.shutdownNow();
    if (vertx != null) {
      vertx.close();
    }
  }
}
