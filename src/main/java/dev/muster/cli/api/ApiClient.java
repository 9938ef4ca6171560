package dev.muster.cli.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.muster.certificate.Certificates;
import dev.muster.client.internal.transport.TlsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to one of several servers. Reads fail over; writes only if never sent.
 *
 * <p>Each request names the cluster of the earlier responses. If the servers now belong to another
 * cluster, one request fails with {@code wrong-cluster}, so that no command carries a revision or a
 * request's number over to it. Later requests go to the new cluster.
 */
public final class ApiClient implements LazyMapper {
  public static final String WRONG_CLUSTER = "wrong-cluster";

  static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

  private final List<URI> servers;
  private final Supplier<@Nullable String> token;
  private final HttpClient http;
  private final boolean prefersLocal;
  private volatile int current;
  private volatile String cluster = "";

  RequestTrail trail = new RequestTrail();

  /**
   * Creates a client. It asks for the token before each request, because a file may rotate.
   *
   * @param prefersLocal whether the user accepts reads that may be out of date
   */
  ApiClient(
      List<URI> servers,
      Supplier<@Nullable String> token,
      @Nullable Path caFile,
      boolean prefersLocal) {
    this.prefersLocal = prefersLocal;
    this.servers = servers;
    this.token = token;
    boolean isPlain = servers.stream().allMatch(server -> "http".equals(server.getScheme()));
    this.http =
        isPlain && caFile == null
            ? builder().sslContext(TlsFiles.trustingNobody()).build()
            : client(caFile);
  }

  public static HttpClient client(@Nullable Path caFile) {
    return (caFile == null ? builder() : builder().sslContext(sslContextTrusting(caFile))).build();
  }

  private static HttpClient.Builder builder() {
    return HttpClient.newBuilder()
        .version(HttpClient.Version.HTTP_1_1)
        .connectTimeout(CONNECT_TIMEOUT);
  }

  /** Returns the identity of the cluster, or an empty string if no response has had one. */
  public String cluster() {
    return cluster;
  }

  public JsonNode json(ApiRequest request) {
    return json(send(request));
  }

  /** Reads the latest version of a resource. The result is a missing node if there is none. */
  public JsonNode jsonIfExists(ApiRequest request) {
    try {
      return json(request.linearizable());
    } catch (CliException failure) {
      if (failure.hasStatus(404)) {
        return JSON.missingNode();
      }
      throw failure;
    }
  }

  public static JsonNode json(HttpResponse<InputStream> response) {
    try (InputStream body = response.body()) {
      return JsonTrees.read(body);
    } catch (IOException e) {
      throw new CliException(
          "The response from %s (HTTP %d) is not valid JSON."
              .formatted(response.uri(), response.statusCode()));
    }
  }

  /** Parses JSON that the Java client has received. */
  public static JsonNode json(byte[] content) {
    try {
      return JsonTrees.read(content);
    } catch (IOException e) {
      throw new CliException("The response is not valid JSON.");
    }
  }

  public static String etag(HttpResponse<?> response) {
    return response.headers().firstValue("ETag").orElseThrow();
  }

  /** Sends a conditional read, and discards the content. */
  public boolean isModified(ApiRequest request, String etag) throws IOException {
    var response = send(request.header("If-None-Match", etag));
    response.body().close();
    return response.statusCode() != 304;
  }

  /** The entries of a list, and whether it leaves out what the caller may not read. */
  public record Entries(ArrayNode rows, boolean isFiltered) {}

  /** Collects an array field from every page of a list. Fails if the list is filtered. */
  public ArrayNode list(String field, Supplier<ApiRequest> request) {
    Entries entries = listVisible(field, request);
    if (entries.isFiltered) {
      throw new CliException(
          "Permission denied. The command needs to read all " + field + ".", 403);
    }
    return entries.rows;
  }

  /** Collects an array field from every page of a list that may be filtered. */
  public Entries listVisible(String field, Supplier<ApiRequest> request) {
    return listVisible(field, "cursor", request);
  }

  public Entries listVisible(String field, String cursorParameter, Supplier<ApiRequest> request) {
    boolean isFiltered = false;
    ArrayNode all = JsonNodeFactory.instance.arrayNode();
    String cursor = null;
    do {
      JsonNode page = json(request.get().param("limit", 1000).param(cursorParameter, cursor));
      page.path(field).forEach(all::add);
      isFiltered |= page.path("filtered").asBoolean();
      cursor = page.hasNonNull("next") ? page.path("next").asText() : null;
    } while (cursor != null);
    return new Entries(all, isFiltered);
  }

  /**
   * Like {@link #listVisible}, for a list of items or services. The server refuses to filter those
   * in a linearizable read, so this reads the revision first, and then a state that has it.
   *
   * @param barrier any read that the caller is allowed
   */
  public Entries listVisibleAfter(ApiRequest barrier, String field, Supplier<ApiRequest> request)
      throws IOException {
    var response = send(barrier);
    response.body().close();
    String revision = response.headers().firstValue("Muster-Revision").orElseThrow();
    return listVisible(field, () -> request.get().local().header("Muster-Min-Revision", revision));
  }

  /** Returns a successful response, whose body the caller closes, or throws the server's error. */
  public HttpResponse<InputStream> send(ApiRequest request) {
    trail.add(request);
    String bearer = token.get();
    if (bearer != null && !bearer.matches("[!-~]+")) {
      throw new CliException("The token must be one word of printable ASCII.", 401);
    }
    request.header("Authorization", bearer == null ? null : "Bearer " + bearer);
    String named = cluster;
    request.header("Muster-Cluster", named.isEmpty() ? null : named);
    int attemptsMax = servers.size();
    CliException noQuorum = null;
    for (int attempt = 1; ; attempt++) {
      int index = current;
      URI server = servers.get(index);
      CliException failure;
      boolean repeatable = request.isRead();
      try {
        var response =
            http.send(
                request.toHttpRequest(server, prefersLocal),
                HttpResponse.BodyHandlers.ofInputStream());
        if (named.isEmpty()) {
          response.headers().firstValue("Muster-Cluster").ifPresent(identity -> cluster = identity);
        }
        if (response.statusCode() >= 300 && response.statusCode() != 304) {
          failure =
              error(response).withQuorumAdvice(server.toString(), request.hasChosenConsistency());
        } else if (request.isIdlePoll(response.statusCode())
            && response.headers().firstValue("Muster-Cut-Off").isPresent()) {
          response.body().close();
          failure = new CliException(server + " is cut off from its cluster.");
        } else {
          return response;
        }
      } catch (HttpConnectTimeoutException e) {
        // The timeout includes the TLS handshake, and the first one is slow on a busy machine.
        attemptsMax = 2 * servers.size();
        repeatable = true;
        failure =
            new CliException(
                "Cannot connect to "
                    + server
                    + " in time. Check --url or MUSTER_URL, and the server's load.");
      } catch (ConnectException e) {
        repeatable = true;
        failure = new CliException(TlsDiagnosis.explain(server, e));
      } catch (IOException e) {
        failure = new CliException(TlsDiagnosis.explain(server, e));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new CliException("Interrupted.");
      }
      if (failure.hasCode(WRONG_CLUSTER)) {
        if (attempt < servers.size()) {
          current = (index + 1) % servers.size();
          continue; // Another server may still belong to the cluster.
        }
        cluster = failure.problem().path("cluster").asText();
      }
      if (request.isRead() && failure.hasCode("unavailable")) {
        noQuorum = failure;
      }
      if (failure.isTransient()) {
        current = (index + 1) % servers.size();
      }
      if (!failure.isTransient() || !repeatable || attempt >= attemptsMax) {
        // A surviving node's answer explains more than the last dead node's refused connection.
        throw failure.isTransient() && noQuorum != null ? noQuorum : failure;
      }
    }
  }

  private static CliException error(HttpResponse<InputStream> response) throws IOException {
    if (response.headers().firstValue("Content-Type").orElse("").contains("problem+json")) {
      return new CliException(json(response));
    }
    response.body().close();
    return new CliException(
        response.uri() + " returned HTTP " + response.statusCode() + ".", response.statusCode());
  }

  private static SSLContext sslContextTrusting(Path caFile) {
    try {
      return Certificates.clientContext(caFile);
    } catch (IOException | GeneralSecurityException e) {
      throw new CliException("Cannot read CA certificates from " + caFile + ": " + e);
    }
  }
}
