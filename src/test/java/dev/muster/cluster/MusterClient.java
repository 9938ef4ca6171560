package dev.muster.cluster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;

/**
 * Sends one request to one node and returns the response. It never retries, because a retry would
 * be a second operation in the history.
 */
public final class MusterClient {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(Duration.ofSeconds(15))
          .build();
  private final Duration timeout;

  public MusterClient(Duration timeout) {
    this.timeout = timeout;
  }

  /** A node's response, with any status. */
  public record Response(URI node, int status, HttpHeaders headers, String text) {

    /** Returns the {@code Muster-Revision} header, or -1 if it is absent. */
    public long revision() {
      return headers.firstValueAsLong("Muster-Revision").orElse(-1);
    }

    public String etag() {
      return headers.firstValue("ETag").orElse(null);
    }

    /** Returns the revision in the ETag, at which the content was last modified. */
    public long modifiedRevision() {
      String etag = etag();
      if (etag == null || !etag.matches("\"\\d+\"")) {
        throw new AssertionError("the ETag is not a quoted revision: " + this);
      }
      return Long.parseLong(etag.substring(1, etag.length() - 1));
    }

    public JsonNode json() {
      try {
        return JSON.readTree(text);
      } catch (JsonProcessingException e) {
        throw new AssertionError("not JSON: " + this, e);
      }
    }

    /** Returns the error code of a problem response, or an empty string. */
    public String code() {
      boolean problem =
          headers.firstValue("Content-Type").orElse("").startsWith("application/problem+json");
      return problem ? json().path("code").asText() : "";
    }

    /** Returns this response if it has one of the statuses, and fails otherwise. */
    public Response expect(int... statuses) {
      for (int expected : statuses) {
        if (status == expected) {
          return this;
        }
      }
      throw new AssertionError("unexpected: " + this);
    }

    @Override
    public String toString() {
      return status + " of " + node + " " + headers.map() + " " + text;
    }
  }

  /** Starts a request. The URI's user info, if any, is sent as a bearer token. */
  static HttpRequest.Builder request(URI uri) {
    HttpRequest.Builder request = HttpRequest.newBuilder(uri);
    String token = uri.getUserInfo();
    return token == null ? request : request.header("Authorization", "Bearer " + token);
  }

  public Response get(URI node, String path, String... headers) throws IOException {
    return send(node, "GET", path, null, headers);
  }

  public Response put(URI node, String path, String body, String... headers) throws IOException {
    return send(node, "PUT", path, body, headers);
  }

  public Response delete(URI node, String path, String... headers) throws IOException {
    return send(node, "DELETE", path, null, headers);
  }

  public Response putJson(URI node, String path, Map<String, ?> body) throws IOException {
    return put(node, path, JSON.writeValueAsString(body), "Content-Type", "application/json");
  }

  /**
   * Sends a request and waits for the whole response.
   *
   * @throws java.net.ConnectException if the connection failed, so the request had no effect
   * @throws IOException on a timeout or a broken connection; the request may have taken effect
   */
  public Response send(URI node, String method, String path, String body, String... headers)
      throws IOException {
    HttpRequest.Builder request =
        request(node.resolve(path))
            .method(method, body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(body))
            .timeout(timeout);
    if (headers.length > 0) {
      request.headers(headers);
    }
    try {
      HttpResponse<String> httpResponse =
          http.send(request.build(), BodyHandlers.ofString(StandardCharsets.UTF_8));
      return new Response(
          node, httpResponse.statusCode(), httpResponse.headers(), httpResponse.body());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }
}
