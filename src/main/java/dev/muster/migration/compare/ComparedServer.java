package dev.muster.migration.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * One side of a comparison. Requests are bounded in time and size, and follow no redirects, so
 * credentials go only to the given addresses.
 *
 * @param name how messages refer to the server
 * @param urls base URLs without credentials, tried in order
 * @param headers returns the headers for a request's URL, which a signature may depend on
 */
public record ComparedServer(
    String name,
    List<URI> urls,
    HttpClient http,
    Duration timeout,
    Function<URI, Map<String, String>> headers) {
  static final int RESPONSE_BYTES_MAX = 64 << 20;

  private static final int ATTEMPTS_MAX = 10;
  private static final ObjectMapper JSON = new ObjectMapper();

  ComparedServer withBasePath(String path) {
    return new ComparedServer(
        name, urls.stream().map(url -> resolve(url, path)).toList(), http, timeout, headers);
  }

  ComparedServer with(Function<URI, Map<String, String>> extraHeaders) {
    return new ComparedServer(
        name,
        urls,
        http,
        timeout,
        url -> {
          Map<String, String> all = new HashMap<>(headers.apply(url));
          all.putAll(extraHeaders.apply(url));
          return all;
        });
  }

  ComparedServer with(String header, String value) {
    return with(url -> Map.of(header, value));
  }

  /** Authenticates with {@code USER:PASSWORD} or a bearer token, unless the text is empty. */
  ComparedServer authenticated(String credentials) {
    if (credentials.contains(":")) {
      return with(
          "Authorization",
          "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8)));
    }
    return credentials.isEmpty() ? this : with("Authorization", "Bearer " + credentials);
  }

  /** Reads a path, in which each {@code %s} stands for a percent-encoded argument. */
  Response get(String path, Object... arguments) {
    return send(encode(path, arguments), HttpRequest.newBuilder());
  }

  /** Posts a login form. All other requests are reads. */
  Response logIn(String path, String form, Object... arguments) {
    return send(
        path,
        HttpRequest.newBuilder()
            .header("Content-Type", "application/x-www-form-urlencoded")
            .POST(HttpRequest.BodyPublishers.ofString(encode(form, arguments))));
  }

  private Response send(String path, HttpRequest.Builder request) {
    int index = 0;
    boolean hasReconnected = false;
    for (int attempt = 1; ; attempt++) {
      URI url = resolve(urls.get(index), path);
      String problem;
      try {
        Response response = exchange(url, request.copy());
        if (response.status != 429 || attempt >= ATTEMPTS_MAX) {
          return response;
        }
        Thread.sleep(1000);
        continue;
      } catch (TimeoutException e) {
        problem = "no complete response within " + timeout.toSeconds() + " s";
      } catch (ExecutionException e) {
        if (e.getCause() instanceof ReadException tooLarge) {
          throw tooLarge;
        }
        if (e.getCause() instanceof ConnectException
            || e.getCause() instanceof HttpConnectTimeoutException) {
          problem = "cannot connect";
        } else if (e.getCause() instanceof SSLException tls) {
          problem = "TLS failed: " + tls.getMessage();
        } else if (hasReconnected) {
          problem = "the connection was closed, or the response is not HTTP";
        } else {
          hasReconnected = true; // A pooled connection can break although the server works.
          continue;
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new ReadException("Interrupted.", true);
      }
      if (++index == urls.size()) {
        throw new ReadException(
            "%s is unreachable at %s: %s.".formatted(name, url.getRawAuthority(), problem), true);
      }
    }
  }

  private Response exchange(URI url, HttpRequest.Builder request)
      throws InterruptedException, ExecutionException, TimeoutException {
    request.uri(url).header("User-Agent", "muster-compare").header("Accept", "application/json");
    try {
      headers.apply(url).forEach(request::setHeader);
    } catch (IllegalArgumentException mayContainCredentials) {
      throw new ReadException(name + " has credentials that are not one line of ASCII.", true);
    }
    var body = new ByteArrayOutputStream();
    var result = new CompletableFuture<Response>();
    var exchange =
        http.sendAsync(
            request.build(),
            HttpResponse.BodyHandlers.ofByteArrayConsumer(chunk -> {
              byte[] bytes = chunk.orElse(new byte[0]);
              if (body.size() + bytes.length <= RESPONSE_BYTES_MAX) {
                body.writeBytes(bytes);
              } else {
                result.completeExceptionally(
                    failure(name, url, "more than " + (RESPONSE_BYTES_MAX >> 20) + " MiB"));
              }
            }));
    var _ =
        exchange.handle((response, failure) ->
            failure != null
                ? result.completeExceptionally(failure)
                : result.complete(new Response(name, response, body.toByteArray())));
    try {
      return result.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } finally {
      exchange.cancel(true);
    }
  }

  private static ReadException failure(String server, URI url, String problem) {
    return new ReadException(
        "%s returned %s for %s.".formatted(server, problem, url.getPath()), false);
  }

  private static URI resolve(URI base, String path) {
    return URI.create(base.toString().replaceFirst("/+$", "") + path);
  }

  static String encode(String template, Object... arguments) {
    return template.formatted(
        Stream.of(arguments)
            .map(each -> URLEncoder.encode(each.toString(), UTF_8).replace("+", "%20"))
            .toArray());
  }

  /** A complete response. Its content is available only if the status is 200. */
  static final class Response {
    private final String server;
    private final URI url;
    private final int status;
    private final HttpHeaders headers;
    private final byte[] body;

    private Response(String server, HttpResponse<?> response, byte[] body) {
      this.server = server;
      this.url = response.uri();
      this.status = response.statusCode();
      this.headers = response.headers();
      this.body = body;
    }

    boolean isSuccess() {
      return status == 200;
    }

    boolean isDenied() {
      return status == 401 || status == 403;
    }

    boolean isMissing() {
      return status == 404;
    }

    String header(String name) {
      return headers.firstValue(name).orElse("");
    }

    byte[] bytes() {
      if (status == 401) {
        throw new ReadException(failure("HTTP 401").getMessage() + " Check the credentials.", true);
      }
      if (status != 200) {
        throw failure("HTTP " + status);
      }
      return body;
    }

    /** Returns the JSON at a pointer. Fails if it is missing, as in another product's response. */
    JsonNode json(String pointer) {
      try {
        JsonNode json = JSON.readTree(bytes()).at(pointer);
        if (json.isMissingNode() || json.isNull()) {
          throw failure("an unexpected response");
        }
        return json;
      } catch (IOException mayContainSecrets) {
        throw failure("invalid JSON");
      }
    }

    ReadException failure(String problem) {
      return ComparedServer.failure(server, url, problem);
    }
  }
}
