package dev.muster.client.internal.transport;

import dev.muster.client.internal.concurrent.Failures;
import dev.muster.client.internal.concurrent.Timer;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends one request to one server asynchronously. */
public final class HttpTransport {
  public static final int RESPONSE_BYTES_MAX = 32 << 20;
  private static final String USER_AGENT = "muster-java/0.5.0";

  private final Supplier<HttpClient> client;
  private final Timer timer;
  private final String clientName;
  private final String labels;
  private final @Nullable Supplier<String> token;

  /**
   * Creates the transport.
   *
   * @param labels the client's labels, such as {@code zone=a,version=2}, or an empty string
   * @param token supplies the bearer token, or null to send none
   * @throws IllegalArgumentException if a TLS file is unreadable or invalid
   */
  public HttpTransport(
      Executor executor,
      Timer timer,
      long connectTimeoutMillis,
      String clientName,
      String labels,
      @Nullable Supplier<String> token,
      TlsFiles tls) {
    this.labels = labels;
    this.token = token;
    this.timer = timer;
    this.clientName = clientName;
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NEVER)
            .connectTimeout(Duration.ofMillis(connectTimeoutMillis))
            .executor(executor);
    if (tls.isEmpty()) {
      HttpClient fixed = builder.build();
      this.client = () -> fixed;
    } else {
      this.client = new ReloadingClient(builder, tls, timer);
    }
  }

  /**
   * Sends a request. Cancelling the future aborts it.
   *
   * @param timeoutMillis the limit for receiving the entire response
   */
  public CompletableFuture<ApiResponse> send(
      URI server, Call call, long minRevision, long timeoutMillis) {
    try {
      return exchange(server, call, minRevision, timeoutMillis);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private CompletableFuture<ApiResponse> exchange(
      URI server, Call call, long minRevision, long timeoutMillis) {
    byte[] body = call.body();
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(server + "/api/v1/" + call.path()))
            .method(
                call.method(),
                body == null ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(body));
    request.setHeader("User-Agent", USER_AGENT);
    call.headers()
        .forEach(
            (name, value) -> {
              if (!(name.equals(Call.CLUSTER) && value.isEmpty())) {
                request.setHeader(name, value);
              }
            });
    if (call.isMinimal()) {
      request.header("Prefer", "return=minimal");
    }
    if (token != null) {
      request.setHeader("Authorization", "Bearer " + token.get());
    }
    if (call.isRead()) {
      request.setHeader("Muster-Min-Revision", Long.toString(minRevision));
      // The name lets any server track which client has received which revision.
      request.setHeader("Muster-Client", clientName);
      if (!labels.isEmpty()) {
        request.setHeader("Muster-Labels", labels);
      }
    }
    CompletableFuture<HttpResponse<byte[]>> exchange =
        client.get().sendAsync(request.build(), LimitedBody.handler(RESPONSE_BYTES_MAX));
    CompletableFuture<ApiResponse> result = new CompletableFuture<>();
    // HttpRequest's own timeout covers only the response headers.
    Timer.Task timeout =
        timer.after(
            timeoutMillis,
            () ->
                result.completeExceptionally(
                    new HttpTimeoutException("no response within " + timeoutMillis + " ms")));
    var unused =
        exchange.whenComplete(
            (response, failure) -> {
              if (failure != null) {
                result.completeExceptionally(Failures.unwrap(failure));
              } else {
                String cluster =
                    response
                        .headers()
                        .firstValue(Call.CLUSTER)
                        .orElse(Objects.requireNonNullElse(call.cluster(), ""));
                result.complete(
                    new ApiResponse(
                        server,
                        cluster,
                        response.statusCode(),
                        response.headers(),
                        response.body(),
                        false));
              }
            });
    var unusedAfter =
        result.whenComplete(
            (ignored, failure) -> {
              timeout.cancel();
              exchange.cancel(true);
            });
    return result;
  }

  /** Returns whether the failure proves that the request never reached the server. */
  public static boolean isUnsent(@Nullable Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof ConnectException
          || cause instanceof HttpConnectTimeoutException
          || cause instanceof CertificateException
          || cause instanceof UnresolvedAddressException
          || cause instanceof UnknownHostException) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether the connection closed before the response arrived. Timeouts do not count. */
  public static boolean isBroken(@Nullable Throwable failure) {
    return failure instanceof IOException
        && !(failure instanceof HttpTimeoutException)
        && !isUnsent(failure);
  }
}
