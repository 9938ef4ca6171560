package dev.muster.discovery.health.probe;

import dev.muster.discovery.Health;
import dev.muster.discovery.health.check.CheckLimits;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.check.ProbeResult;
import dev.muster.discovery.health.check.TlsTerms;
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
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Sends each request over a new connection, because accepting one is part of being healthy, and
 * reads no more than it needs. A redirect never leads to another address or port.
 */
final class HttpProbe {
  private static final int TOO_MANY_REQUESTS = 429;

  /** How much of an unexpected response's body is quoted in the output. */
  private static final int EXCERPT_BYTES_MAX = 256;

  private static final int HEADER_BYTES_MAX = 16 << 10;
  private static final int REDIRECTS_MAX = 10;
  private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);

  private final Attempt attempt;
  private final CheckSpec.Http spec;
  private final InetAddress judged;
  private final String method;
  private final String path;
  private final int redirects;

  private HttpProbe(
      Attempt attempt,
      CheckSpec.Http spec,
      InetAddress judged,
      String method,
      String path,
      int redirects) {
    this.attempt = attempt;
    this.spec = spec;
    this.judged = judged;
    this.method = method;
    this.path = path;
    this.redirects = redirects;
  }

  static void run(Attempt attempt, CheckSpec.Http spec, InetAddress judged) {
    new HttpProbe(attempt, spec, judged, spec.method(), spec.path(), 0).run();
  }

  private void run() {
    HttpClient client = attempt.vertx().createHttpClient(options());
    attempt.closing(() -> client.close());
    RequestOptions request =
        new RequestOptions()
            .setServer(attempt.socketAddress(judged, attempt.serverName()))
            .setHost(attempt.serverName())
            .setPort(attempt.target().port())
            .setMethod(HttpMethod.valueOf(method))
            .setURI(path)
            .setFollowRedirects(false);
    client.request(request).onSuccess(this::send).onFailure(attempt::failed);
  }

  private HttpClientOptions options() {
    HttpClientOptions options =
        new HttpClientOptions()
            .setProtocolVersion(HttpVersion.HTTP_1_1)
            .setKeepAlive(false)
            .setMaxPoolSize(1)
            .setConnectTimeout(attempt.timeoutMillis())
            .setMaxHeaderSize(HEADER_BYTES_MAX)
            .setTracingPolicy(TracingPolicy.IGNORE);
    TlsTerms tls = spec.tls();
    if (tls != null) {
      ClientTls.configure(options, tls, attempt.timeoutMillis());
      options.setVerifyHost(tls.verify());
    }
    return options;
  }

  private void send(HttpClientRequest request) {
    attempt.stage("waiting for the response");
    request.putHeader("user-agent", "muster-check");
    String address = attempt.serverName();
    if (address.indexOf(':') >= 0) {
      request.putHeader("host", "[" + address + "]:" + attempt.target().port()); // RFC 3986, 3.2.2
    }
    for (Map.Entry<String, String> header : spec.headers().entrySet()) {
      request.putHeader(header.getKey(), header.getValue());
    }
    request.exceptionHandler(attempt::failed);
    String body = method.equals(spec.method()) ? spec.body() : null;
    (body == null ? request.send() : request.send(body))
        .onSuccess(this::answered)
        .onFailure(attempt::failed);
  }

  private void answered(HttpClientResponse response) {
    int status = response.statusCode();
    String told = "HTTP " + status + " " + response.statusMessage();
    response.exceptionHandler(attempt::failed);
    String next = redirectedPath(response);
    if (next != null) {
      String nextMethod = status >= 307 || method.equals("HEAD") ? method : "GET";
      new HttpProbe(attempt, spec, judged, nextMethod, next, redirects + 1).run();
    } else if (!spec.expectedStatus().contains(status)) {
      Health health = status == TOO_MANY_REQUESTS ? Health.WARNING : Health.CRITICAL;
      quote(response, health, told);
    } else if (spec.bodyContains() == null) {
      attempt.finish(ProbeResult.passing(told));
    } else {
      attempt.stage(told + ", reading its body");
      search(response, told, spec.bodyContains());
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
      String host = attempt.serverName();
      String authority =
          (host.contains(":") ? "[" + host + "]" : host) + ":" + attempt.target().port();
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
  private void quote(HttpClientResponse response, Health health, String told) {
    attempt.known(new ProbeResult.Found(health, told));
    ByteArrayOutputStream excerpt = new ByteArrayOutputStream();
    Runnable end =
        () ->
            attempt.finish(
                new ProbeResult.Found(
                    health,
                    excerpt.size() == 0
                        ? told
                        : told + ": " + excerpt.toString(StandardCharsets.UTF_8).strip()));
    response.handler(
        chunk -> {
          int length = Math.min(chunk.length(), EXCERPT_BYTES_MAX - excerpt.size());
          excerpt.writeBytes(chunk.getBytes(0, length));
          if (excerpt.size() == EXCERPT_BYTES_MAX) {
            end.run();
          }
        });
    response.endHandler(ended -> end.run());
  }

  private void search(HttpClientResponse response, String told, String text) {
    TextSearch search = new TextSearch(text.getBytes(StandardCharsets.UTF_8));
    response.handler(
        chunk -> {
          if (search.found(chunk.getBytes(), CheckLimits.BODY_BYTES_MAX)) {
            attempt.finish(ProbeResult.passing(told));
          } else if (search.searched() >= CheckLimits.BODY_BYTES_MAX) {
            attempt.finish(
                ProbeResult.critical(
                    told
                        + ", but the first "
                        + (CheckLimits.BODY_BYTES_MAX >> 10)
                        + " KiB of its body lack the text that is expected"));
          }
        });
    response.endHandler(
        ended ->
            attempt.finish(
                ProbeResult.critical(told + ", but its body lacks the text that is expected")));
  }
}
