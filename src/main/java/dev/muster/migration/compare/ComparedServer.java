package dev.muster.migration.compare;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.outbound.ApiResponse;
import dev.muster.outbound.HttpApi;
import dev.muster.outbound.RemoteServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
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
    Function<URI, Map<String, String>> headers)
    implements HttpApi<ComparedServer.Response> {
  static final int RESPONSE_BYTES_MAX = 64 << 20;

  private static final int ATTEMPTS_MAX = 10;
  private static final ObjectMapper MAPPER = new ObjectMapper();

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
    return with(_ -> RemoteServer.basicOrBearer(credentials));
  }

  /** A comparison only reads, apart from a login. */
  @Override
  public Response send(
      String method,
      String path,
      String contentType,
      String body,
      Map<String, String> extraHeaders) {
    var request = HttpRequest.newBuilder();
    if (!method.equals("GET")) {
      request
          .header("Content-Type", contentType)
          .method(method, HttpRequest.BodyPublishers.ofString(body));
    }
    return with(_ -> extraHeaders).send(path, request);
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
    request.uri(url).header("User-Agent", "muster-compare").header("Accept", JSON);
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

  /** A response, which is a success only if its status is 200. */
  public static final class Response implements ApiResponse {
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

    @Override
    public int status() {
      return status;
    }

    @Override
    public String header(String name) {
      return headers.firstValue(name).orElse("");
    }

    @Override
    public byte[] bytes() {
      if (status == 401) {
        throw new ReadException(failure("HTTP 401").getMessage() + " Check the credentials.", true);
      }
      if (status != 200) {
        throw failure("HTTP " + status);
      }
      return body;
    }

    @Override
    public JsonNode json(String pointer) {
      try {
        JsonNode json = MAPPER.readTree(bytes()).at(pointer);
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
