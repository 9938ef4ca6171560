package dev.muster.discovery.health.probe;

import dev.muster.discovery.health.check.CheckCredentials;
import dev.muster.discovery.health.check.CheckLimits;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.check.CheckTlsSettings;
import dev.muster.discovery.instance.Health;
import dev.muster.outbound.InterimResponses;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.tracing.TracingPolicy;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Runs an HTTP check. Each request opens a new connection, because a healthy instance must accept
 * one. Reads only as much as needed, and never follows a redirect to another address or port.
 */
final class HttpProbe {
  private static final int TOO_MANY_REQUESTS = 429;

  /** How much of an unexpected response's body is quoted in the output. */
  private static final int EXCERPT_BYTES_MAX = 256;

  private static final int HEADER_BYTES_MAX = 64 << 10;

  /** Consul's checks send this. Some servers reject a request that accepts nothing. */
  private static final String ACCEPT = "text/plain, text/*, */*";

  private static final int REDIRECTS_MAX = 10;
  private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);

  private final RunningProbe probe;
  private final CheckSpec.Http spec;
  private final InetAddress allowedAddress;
  private final String method;
  private final String path;
  private final int redirects;

  private HttpProbe(
      RunningProbe probe,
      CheckSpec.Http spec,
      InetAddress allowedAddress,
      String method,
      String path,
      int redirects) {
    this.probe = probe;
    this.spec = spec;
    this.allowedAddress = allowedAddress;
    this.method = method;
    this.path = path;
    this.redirects = redirects;
  }

  static void run(RunningProbe probe, CheckSpec.Http spec, InetAddress allowedAddress) {
    new HttpProbe(probe, spec, allowedAddress, spec.method(), spec.path(), 0).run();
  }

  private void run() {
    HttpClient client = InterimResponses.skippingClient(probe.vertx(), options());
    probe.onFinish(() -> client.close());
    RequestOptions request =
        probe.pin(allowedAddress).request(HttpMethod.valueOf(method)).setURI(path);
    client.request(request).onSuccess(this::send).onFailure(probe::fail);
  }

  private HttpClientOptions options() {
    HttpClientOptions options =
        new HttpClientOptions()
            .setProtocolVersion(HttpVersion.HTTP_1_1)
            .setKeepAlive(false)
            .setMaxPoolSize(1)
            .setConnectTimeout(probe.timeoutMillis())
            .setMaxHeaderSize(HEADER_BYTES_MAX)
            .setTracingPolicy(TracingPolicy.IGNORE);
    CheckTlsSettings tls = spec.tls();
    if (tls != null) {
      ClientTls.configure(options, tls, probe.timeoutMillis());
      options.setVerifyHost(tls.verify());
    }
    return options;
  }

  private void send(HttpClientRequest request) {
    probe.setStage("waiting for the response");
    request.putHeader("user-agent", "muster-check");
    request.putHeader("accept", ACCEPT);
    spec.headers().forEach(request::putHeader);
    request.exceptionHandler(probe::fail);
    String body = method.equals(spec.method()) ? spec.body() : null;
    (body == null ? request.send() : request.send(body))
        .onSuccess(this::onResponse)
        .onFailure(probe::fail);
  }

  private void onResponse(HttpClientResponse response) {
    int status = response.statusCode();
    String statusLine = "HTTP " + status + " " + response.statusMessage();
    response.exceptionHandler(probe::fail);
    String next = redirectedPath(response);
    if (next != null) {
      String nextMethod = status >= 307 || method.equals("HEAD") ? method : "GET";
      new HttpProbe(probe, spec, allowedAddress, nextMethod, next, redirects + 1).run();
    } else if (!spec.expectedStatus().contains(status)) {
      Health health = status == TOO_MANY_REQUESTS ? Health.WARNING : Health.CRITICAL;
      finishWithExcerpt(response, health, statusLine);
    } else if (spec.bodyContains() == null) {
      probe.finish(ProbeResult.passing(statusLine));
    } else {
      probe.setStage(statusLine + ", reading its body");
      searchBody(response, statusLine, spec.bodyContains());
    }
  }

  /** Returns the path to request next, or null if the response is not a redirect to follow. */
  private @Nullable String redirectedPath(HttpClientResponse response) {
    String location = response.getHeader("location");
    if (!spec.followRedirects()
        || !REDIRECTS.contains(response.statusCode())
        || redirects == REDIRECTS_MAX
        || location == null) {
      return null;
    }
    try {
      String scheme = spec.tls() == null ? "http" : "https";
      String host = probe.serverName();
      String authority =
          (host.contains(":") ? "[" + host + "]" : host) + ":" + probe.target().port();
      URI from = new URI(scheme + "://" + spec.headers().getOrDefault("host", authority) + path);
      URI to = new URI(from.resolve(new URI(location)).toASCIIString());
      return origin(to).equalsIgnoreCase(origin(from))
          ? (to.getRawPath().isEmpty() ? "/" : to.getRawPath())
              + (to.getRawQuery() == null ? "" : "?" + to.getRawQuery())
          : null;
    } catch (URISyntaxException malformed) {
      return null;
    }
  }

  private static String origin(URI uri) {
    String defaultPort = "https".equalsIgnoreCase(uri.getScheme()) ? ":443$" : ":80$";
    return (uri.getScheme() + "://" + uri.getRawAuthority()).replaceFirst(defaultPort, "");
  }

  /**
   * Reports an unexpected status, with the start of the body if that arrives before the timeout.
   */
  private void finishWithExcerpt(HttpClientResponse response, Health health, String statusLine) {
    probe.setFallback(new ProbeResult.Completed(health, statusLine));
    ByteArrayOutputStream excerpt = new ByteArrayOutputStream();
    Runnable end =
        () ->
            probe.finish(
                new ProbeResult.Completed(
                    health, statusLine + quote(excerpt.toString(StandardCharsets.UTF_8).strip())));
    response.handler(chunk -> {
      int length = Math.min(chunk.length(), EXCERPT_BYTES_MAX - excerpt.size());
      excerpt.writeBytes(chunk.getBytes(0, length));
      if (excerpt.size() == EXCERPT_BYTES_MAX) {
        end.run();
      }
    });
    response.endHandler(ended -> end.run());
  }

  /** Every reader of the service sees the output, so it must not repeat a credential. */
  private String quote(String excerpt) {
    if (excerpt.isEmpty()) {
      return "";
    }
    return CheckCredentials.isQuotedIn(excerpt, spec)
        ? ", with a body that quotes the request"
        : ": " + excerpt;
  }

  private void searchBody(HttpClientResponse response, String statusLine, String text) {
    TextSearch search = new TextSearch(text.getBytes(StandardCharsets.UTF_8));
    response.handler(chunk -> {
      if (search.feed(chunk.getBytes(), CheckLimits.BODY_BYTES_MAX)) {
        probe.finish(ProbeResult.passing(statusLine));
      } else if (search.bytesSearched() >= CheckLimits.BODY_BYTES_MAX) {
        probe.finish(
            ProbeResult.critical(
                statusLine
                    + ", but the first "
                    + (CheckLimits.BODY_BYTES_MAX >> 10)
                    + " KiB of its body lack the text that is expected"));
      }
    });
    response.endHandler(ended ->
        probe.finish(
            ProbeResult.critical(statusLine + ", but its body lacks the text that is expected")));
  }
}
