package dev.muster.outbound;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.concurrent.EventLoops;
import dev.muster.error.MusterException;
import io.vertx.core.Handler;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.tracing.TracingPolicy;
import java.io.IOException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * The server's HTTP client for Git sources, webhooks and bridges. It connects only to addresses
 * that the outbound policy allows, and follows no redirect. Thread-safe.
 */
public final class OutboundHttp implements AutoCloseable {
  public record Response(int status, MultiMap headers, ChunkedBytes body) {}

  /** Counts the bytes of a response's body as they arrive, and throws if there are too many. */
  @FunctionalInterface
  public interface BodyLimit {
    void charge(int bytes) throws IOException;
  }

  private static final int PRIVATE_CAS_MAX = 256;

  private final OutboundPolicy policy;
  private final HttpClientOptions options;
  private final Duration timeout;

  /** Unless the constructor is given an instance, the first request sets both. Guarded by this. */
  private @Nullable Vertx ownVertx;

  private @Nullable HttpClient client;

  /** The clients that trust a private CA, by its certificates. */
  private final Cache<String, OutboundHttp> byCertificates =
      Caffeine.newBuilder()
          .maximumSize(PRIVATE_CAS_MAX)
          .<String, OutboundHttp>evictionListener(
              (pem, evicted, cause) -> Objects.requireNonNull(evicted).close())
          .build();

  /** Creates a client with its own Vert.x instance, so that its URLs stay out of the metrics. */
  public OutboundHttp(OutboundPolicy policy, HttpClientOptions options, Duration timeout) {
    this.policy = policy;
    this.options =
        options.setConnectTimeout((int) timeout.toMillis()).setTracingPolicy(TracingPolicy.IGNORE);
    this.timeout = timeout;
  }

  /** Creates a short-lived client, which uses the threads of an existing Vert.x instance. */
  public OutboundHttp(
      Vertx vertx, OutboundPolicy policy, HttpClientOptions options, Duration timeout) {
    this(policy, options, timeout);
    this.client = InterimResponses.skippingClient(vertx, this.options);
  }

  /** Returns a client for {@link RemoteServer}s, which reuses connections. */
  public static OutboundHttp pooled(OutboundPolicy policy) {
    return new OutboundHttp(
        policy,
        new HttpClientOptions()
            .setMaxPoolSize(32)
            .setKeepAliveTimeout(10)
            .setDecompressionSupported(true),
        Duration.ofSeconds(10));
  }

  /**
   * Returns a client that trusts the given PEM certificates instead of the JVM's, or this client if
   * the text is empty. The result is shared and may be closed later, so use it for one request.
   */
  synchronized OutboundHttp trusting(String pem) {
    if (pem.isEmpty()) {
      return this;
    }
    return byCertificates.get(
        pem, _ -> new OutboundHttp(ownVertx(), policy, optionsTrusting(pem), timeout));
  }

  private HttpClientOptions optionsTrusting(String pem) {
    var copy = new HttpClientOptions(options);
    return pem.isEmpty()
        ? copy
        : copy.setTrustOptions(new PemTrustOptions().addCertValue(Buffer.buffer(pem)));
  }

  /** Sends a request on a connection of its own, so that streams cannot exhaust the pool. */
  LineStream stream(RequestOptions request, String pem, Duration silenceMax) {
    return new LineStream(
        InterimResponses.skippingClient(
            ownVertx(), optionsTrusting(pem).setDecompressionSupported(false)),
        request,
        silenceMax);
  }

  Duration timeout() {
    return timeout;
  }

  /** Addresses a request to an allowed address of the URL's host. May block on DNS. */
  public RequestOptions options(HttpMethod method, HttpUrl url)
      throws UnknownHostException, AddressRejectedException {
    return options(method, url.host(), url.port(), url.isHttps())
        .putHeader("host", url.uri().getRawAuthority());
  }

  /** Addresses a request to an allowed address of a host. May block on DNS. */
  public RequestOptions options(HttpMethod method, String host, int port, boolean isHttps)
      throws UnknownHostException, AddressRejectedException {
    return new PinnedAddress(policy.resolve(host), host, port).request(method).setSsl(isHttps);
  }

  /**
   * Sends a request that {@link #options} addressed, and waits for the whole response. Any failure
   * closes the connection.
   *
   * @throws ExecutionException if the request fails or the body exceeds the limit
   */
  public Response exchange(
      RequestOptions request, @Nullable Buffer body, BodyLimit limit, Duration wait)
      throws ExecutionException, TimeoutException, InterruptedException {
    var result = new CompletableFuture<Response>();
    send(request, body, result, head -> receive(head, limit, result));
    try {
      return result.get(wait.toNanos(), TimeUnit.NANOSECONDS);
    } finally {
      result.cancel(false);
    }
  }

  /**
   * Sends a request without waiting, completes the future with the response's status and headers,
   * and closes the connection. The caller abandons the request by failing the future.
   */
  public void sendForHead(RequestOptions request, Buffer body, CompletableFuture<Response> result) {
    send(
        request,
        body,
        result,
        head -> {
          result.complete(new Response(head.statusCode(), head.headers(), new ChunkedBytes()));
          head.request().connection().close();
        });
  }

  private void send(
      RequestOptions target,
      @Nullable Buffer body,
      CompletableFuture<?> result,
      Handler<HttpClientResponse> onResponse) {
    Handler<Throwable> fail = result::completeExceptionally;
    client()
        .request(target)
        .onFailure(fail)
        .onSuccess(request -> {
          request.exceptionHandler(fail);
          // The handlers must be in place before the response can arrive.
          request
              .response()
              .onFailure(fail)
              .onSuccess(head -> onResponse.handle(head.exceptionHandler(fail)));
          if (!result.isDone()) { // An abandoned request could arrive after the caller's next one.
            var _ = body == null ? request.end() : request.end(body);
          }
          var _ =
              result.whenComplete((value, failure) -> {
                if (failure != null) {
                  request.connection().close();
                }
              });
        });
  }

  private static void receive(
      HttpClientResponse head, BodyLimit limit, CompletableFuture<Response> result) {
    var body = new ChunkedBytes();
    head.endHandler(end -> result.complete(new Response(head.statusCode(), head.headers(), body)));
    head.handler(chunk -> {
      try {
        limit.charge(chunk.length());
        body.append(chunk.getBytes());
      } catch (IOException | RuntimeException exceeded) {
        result.completeExceptionally(exceeded);
      }
    });
  }

  private synchronized HttpClient client() {
    if (client == null) {
      client = InterimResponses.skippingClient(ownVertx(), options);
    }
    return client;
  }

  private synchronized Vertx ownVertx() {
    if (ownVertx == null) {
      ownVertx = EventLoops.create(1);
    }
    return ownVertx;
  }

  /** Describes a failure. Quotes only messages that cannot contain the path or the response. */
  public String describe(Throwable failure) {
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
    if (ownVertx != null) {
      ownVertx.close();
    } else if (client != null) {
      client.close();
    }
  }
}
