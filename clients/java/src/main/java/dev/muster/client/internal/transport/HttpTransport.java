package dev.muster.client.internal.transport;

import dev.muster.client.internal.concurrent.Failures;
import dev.muster.client.internal.concurrent.Timer;
import dev.muster.client.internal.transport.ServerAddresses.Route;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends one request to one server asynchronously, trying each address of its name. */
public final class HttpTransport {
  public static final int RESPONSE_BYTES_MAX = 32 << 20;
  private static final String USER_AGENT = "muster-java/" + ClientVersion.read();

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

  /** Loads the JDK's HTTP client now, so that this does not count against a request's timeout. */
  public void prepare(URI server) {
    var unused = clients.get(server, null, false);
  }

  public void close() {
    clients.close();
  }

  public void setInterceptor(Interceptor interceptor) {
    this.interceptor = interceptor;
  }

  /**
   * Sends a request, without a timeout. Cancelling or failing the future aborts it.
   *
   * @param maySend asked once the request has a connection, and before any of it is sent
   * @param overdue completes if the response is late, so that later requests use another address
   */
  public CompletableFuture<ApiResponse> send(
      URI server,
      Call call,
      long minRevision,
      BooleanSupplier maySend,
      CompletionStage<?> overdue) {
    try {
      Call sent = interceptor.beforeSend(call);
      HttpRequest.Builder head = head(server, sent, minRevision);
      AddressRace race =
          new AddressRace(
              () -> addresses.resolve(server),
              (route, wins) ->
                  sendTo(
                      server,
                      route,
                      sent,
                      head,
                      () -> wins.getAsBoolean() && maySend.getAsBoolean()),
              executor);
      var unused = race.winner.thenAccept(route -> addresses.prefer(server, route));
      Runnable leave =
          () -> {
            var unusedRoute = race.winner.thenAccept(route -> addresses.leave(server, route));
          };
      var unusedOverdue = overdue.thenRun(leave);
      if (usesTls(server)) {
        race.repeat(timer, connectTimeoutMillis);
      }
      race.tryNextAddress();
      return cancelling(
          race.response,
          race.response.whenComplete((response, failure) -> {
            if (response != null) {
              interceptor.onResponse(call, response);
            }
            if (response == null
                ? isBroken(failure)
                : isStopping(response) || !isFromWorkingNode(response)) {
              leave.run();
            }
          }));
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private HttpRequest.Builder head(URI server, Call call, long minRevision) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(server + "/api/v1/" + call.path()));
    request.setHeader("User-Agent", USER_AGENT);
    call.headers()
        .forEach((name, value) -> {
          if (!(value.isEmpty() && (name.equals(Call.CLUSTER) || name.equals(Call.CLIENT)))) {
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
    }
    if (call.isRead() && !call.headers().containsKey(Call.CLIENT)) {
      // The name lets any server track which client has received which revision.
      request.setHeader(Call.CLIENT, clientName);
      if (!labels.isEmpty()) {
        request.setHeader("Muster-Labels", labels);
      }
    }
    return request;
  }

  private CompletableFuture<ApiResponse> sendTo(
      URI server, Route route, Call call, HttpRequest.Builder head, BooleanSupplier maySend) {
    GatedBody gated = new GatedBody(call.body(), maySend);
    String named = Objects.requireNonNullElse(call.cluster(), "");
    HttpRequest.Builder request = head.copy().method(call.method(), gated);
    if (usesTls(server) && !route.isDefault()) {
      Tunnel.authorize(request);
    }
    CompletableFuture<ApiResponse> exchange =
        Exchanges.send(
            clients.get(server, route.isDefault() ? null : route.address(), call.waits()),
            request.build(),
            (response, body) -> {
              String cluster = response.headers().firstValue(Call.CLUSTER).orElse(named);
              return new ApiResponse(
                  server, cluster, response.statusCode(), response.headers(), body, false);
            });
    return cancelling(
        exchange,
        exchange.exceptionallyCompose(
            failure -> CompletableFuture.failedFuture(gated.fail(Failures.unwrap(failure)))));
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

  /** Returns whether the failure proves that the request never reached the server. */
  public static boolean isUnsent(@Nullable Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof ConnectException || cause instanceof HttpConnectTimeoutException) {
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
