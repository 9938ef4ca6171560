package dev.muster.outbound;

import dev.muster.error.MusterException;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.SocketAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP client that connects only to addresses that the outbound policy allows, and follows no
 * redirect. It has its own Vert.x instance, because the server's would put URLs into metrics.
 */
public final class OutboundHttp implements AutoCloseable {
  private final OutboundPolicy policy;
  private final HttpClientOptions options;
  private final Duration timeout;

  /** Both are created by the first request. Guarded by this. */
  private @Nullable Vertx vertx;

  private @Nullable HttpClient client;

  public OutboundHttp(OutboundPolicy policy, HttpClientOptions options, Duration timeout) {
    this.policy = policy;
    this.options = options.setConnectTimeout((int) timeout.toMillis());
    this.timeout = timeout;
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

  Duration timeout() {
    return timeout;
  }

  /** Addresses a request to an allowed address of the URL's host. May block on DNS. */
  public RequestOptions options(HttpMethod method, HttpUrl url)
      throws UnknownHostException, AddressRejectedException {
    // The name stays attached to the checked address, for TLS.
    InetAddress address =
        InetAddress.getByAddress(url.host(), policy.resolve(url.host()).getAddress());
    return new RequestOptions()
        .setServer(SocketAddress.inetSocketAddress(new InetSocketAddress(address, url.port())))
        .setHost(url.host())
        .setPort(url.port())
        .setSsl(url.isHttps())
        .setMethod(method)
        .setFollowRedirects(false)
        .putHeader("host", url.uri().getRawAuthority());
  }

  /** Starts a request with the result of {@link #options}. */
  public synchronized Future<HttpClientRequest> request(RequestOptions request) {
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
      client = vertx.createHttpClient(options);
    }
    return client.request(request);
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
    if (vertx != null) {
      vertx.close();
    }
  }
}
