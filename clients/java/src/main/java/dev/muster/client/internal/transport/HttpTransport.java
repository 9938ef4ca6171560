package dev.muster.client.internal.transport;

import dev.muster.client.internal.concurrent.Failures;
import dev.muster.client.internal.concurrent.Timer;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends one request to one server asynchronously, trying each address of its name. */
public final class HttpTransport implements Connections.Dialer {
  public static final int RESPONSE_BYTES_MAX = 32 << 20;
  private static final String USER_AGENT = "muster-java/0.6.0";
  private static final Set<Integer> NOT_ROUTED = Set.of(400, 403, 404, 421);

  private final HttpClients clients;
  private final ServerAddresses addresses = new ServerAddresses();
  private final Executor executor;
  private final Timer timer;
  private final long connectTimeoutMillis;
  private final String clientName;
  private final String labels;
  private final @Nullable Supplier<String> token;
  private volatile Interceptor interceptor = Interceptor.NONE;
  private volatile boolean hasSeenKeepAlive;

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
    this.executor = executor;
    this.connectTimeoutMillis = connectTimeoutMillis;
    this.clients = new HttpClients(executor, Duration.ofMillis(connectTimeoutMillis), tls, timer);
  }

  /**
   * Connects by sending a probe, because the JDK opens connections only for requests. The probe
   * needs no credentials and changes nothing, and any status will do.
   */
  @Override
  public CompletableFuture<?> connect(URI server, boolean isForPolls) {
    CompletableFuture<URI> race =
        new AddressRace(
                () -> addresses.byAddress(server),
                url -> probe(server, url, isForPolls),
                executor,
                timer)
            .start(
                connectTimeoutMillis,
                Math.max(connectTimeoutMillis, Connections.ATTEMPT_MILLIS_MAX));
    return cancelling(race, race.thenAccept(url -> addresses.prefer(server, url)));
  }

  @Override
  public URI address(URI server) {
    return addresses.preferred(server);
  }

  private CompletableFuture<ApiResponse> probe(URI server, URI url, boolean isForPolls) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url + "/api/v1/poll"))
            .method("OPTIONS", BodyPublishers.noBody())
            .header("User-Agent", USER_AGENT)
            .build();
    return sendTo(server, url, request, isForPolls);
  }

  /** Loads the JDK's HTTP client now, so that this does not count against a request's timeout. */
  public void prepare(URI server) {
    var unused = clients.get(server, server, false);
  }

  public void setInterceptor(Interceptor interceptor) {
    this.interceptor = interceptor;
  }

  /**
   * Sends a request. Cancelling the future aborts it.
   *
   * @param timeoutMillis the limit for receiving the entire response
   */
  public CompletableFuture<ApiResponse> send(
      URI server, Call call, long minRevision, long timeoutMillis) {
    try {
      CompletableFuture<ApiResponse> response =
          exchange(server, interceptor.beforeSend(call), minRevision, timeoutMillis);
      var unused = response.thenAccept(received -> interceptor.onResponse(call, received));
      return response;
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private CompletableFuture<ApiResponse> exchange(
      URI server, Call call, long minRevision, long timeoutMillis) {
    byte[] body = call.body();
    HttpRequest.Builder request =
        HttpRequest.newBuilder()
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
    return new Attempts(server, call, request).start(timeoutMillis);
  }

  /**
   * The attempts of one request. It moves to the next address only if it has not reached Muster.
   */
  private final class Attempts {
    private final CompletableFuture<ApiResponse> result = new CompletableFuture<>();
    private final URI server;
    private final Call call;
    private final HttpRequest.Builder request;

    /** The URL that later requests try first if the current attempt fails. */
    private volatile URI alternative;

    Attempts(URI server, Call call, HttpRequest.Builder request) {
      this.server = server;
      this.call = call;
      this.request = request;
      this.alternative = server;
    }

    CompletableFuture<ApiResponse> start(long timeoutMillis) {
      // HttpRequest's own timeout covers only the response headers.
      Timer.Task timeout =
          timer.after(
              timeoutMillis,
              () -> {
                addresses.prefer(server, alternative);
                result.completeExceptionally(timeout(timeoutMillis));
              });
      var unused = result.whenComplete((ignored, failure) -> timeout.cancel());
      proceed(() -> attempt(addresses.resolve(server), 0, null));
      return result;
    }

    /** Runs a step on the executor, unless the request has ended. */
    private void proceed(Runnable step) {
      executor.execute(
          () -> {
            try {
              if (!result.isDone()) {
                step.run();
              }
            } catch (RuntimeException e) {
              result.completeExceptionally(e);
            }
          });
    }

    private void attempt(List<URI> urls, int index, @Nullable Throwable earlier) {
      if (index == urls.size()) {
        result.completeExceptionally(earlier);
        return;
      }
      URI url = urls.get(index);
      alternative = urls.get((index + 1) % urls.size());
      request.uri(URI.create(url + "/api/v1/" + call.path()));
      CompletableFuture<ApiResponse> exchange =
          sendTo(server, url, request.build(), call.waitSeconds() > 0);
      var unusedAfter = cancelling(exchange, result);
      var unused =
          exchange.whenComplete(
              (response, failure) ->
                  proceed(
                      () -> {
                        if (response == null
                            || isStopping(response)
                            || !isFromWorkingNode(response)) {
                          addresses.prefer(server, alternative);
                        }
                        if (response != null) {
                          result.complete(response);
                        } else if (isUnsent(failure)) {
                          attempt(urls, index + 1, moreTelling(earlier, Failures.unwrap(failure)));
                        } else {
                          result.completeExceptionally(Failures.unwrap(failure));
                        }
                      }));
    }
  }

  private CompletableFuture<ApiResponse> sendTo(
      URI server, URI url, HttpRequest request, boolean isPoll) {
    String named = request.headers().firstValue(Call.CLUSTER).orElse("");
    CompletableFuture<ApiResponse> exchange =
        Exchanges.send(
            clients.get(server, url, isPoll),
            request,
            (head, body) -> {
              String cluster = head.headers().firstValue(Call.CLUSTER).orElse(named);
              return new ApiResponse(
                  server, cluster, head.statusCode(), head.headers(), body, false);
            });
    return url.equals(server)
        ? exchange
        : cancelling(exchange, exchange.thenCompose(response -> requireRouted(url, response)));
  }

  /** Returns the dependent future, whose cancellation now also aborts the request. */
  public static <T> CompletableFuture<T> cancelling(
      CompletableFuture<?> request, CompletableFuture<T> dependent) {
    var unused = dependent.whenComplete((ignored, failure) -> request.cancel(true));
    return dependent;
  }

  static boolean usesTls(URI server) {
    return server.getScheme().equalsIgnoreCase("https");
  }

  static HttpTimeoutException timeout(long millis) {
    return new HttpTimeoutException("no response within " + millis + " ms");
  }

  /**
   * Treats a reverse proxy that has no route for an IP address as unreachable. The JDK does not let
   * the client put the server's name in the Host header.
   */
  private static CompletableFuture<ApiResponse> requireRouted(URI url, ApiResponse response) {
    return NOT_ROUTED.contains(response.status()) && response.code().isEmpty()
        ? CompletableFuture.failedFuture(
            new ConnectException("a proxy at " + url + " responded with " + response.status()))
        : CompletableFuture.completedFuture(response);
  }

  /** A proxy that has closed every connection so far does not count as stopping. */
  private boolean isStopping(ApiResponse response) {
    if (response.closesConnection()) {
      return hasSeenKeepAlive;
    }
    hasSeenKeepAlive = true;
    return false;
  }

  private static boolean isFromWorkingNode(ApiResponse response) {
    boolean isMuster = response.revision() >= 0 || !response.code().isEmpty();
    return isMuster && response.status() < 500 && !response.isCutOff();
  }

  /** Keeps a rejected certificate from being hidden by an address that is merely down. */
  static Throwable moreTelling(@Nullable Throwable earlier, Throwable latest) {
    return earlier != null && latest instanceof ConnectException ? earlier : latest;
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
