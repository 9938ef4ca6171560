package dev.muster.cli.api;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A request to the REST API. Names and parameters are percent-encoded.
 *
 * <p>A read is linearizable, unless the user has passed {@code --local}. A long poll is local: its
 * ETag keeps it from going back in time, and it must outlast an election.
 */
public final class ApiRequest {
  private enum Consistency {
    /** As the user has chosen. */
    CHOSEN,
    LINEARIZABLE,
    /** The request has no parameter {@code consistency}. */
    OMITTED
  }

  private final String method;
  private final StringBuilder target = new StringBuilder("/api/v1");
  private HttpRequest.Builder builder =
      HttpRequest.newBuilder().timeout(Duration.ofSeconds(30)).header("User-Agent", "muster-cli");
  private BodyPublisher body = BodyPublishers.noBody();
  private boolean waits;
  private boolean isRead;
  private Consistency consistency;

  public ApiRequest(String method, String... segments) {
    this.method = method;
    isRead = method.equals("GET");
    consistency = isRead ? Consistency.CHOSEN : Consistency.OMITTED;
    appendPath(segments);
  }

  public ApiRequest copy() {
    ApiRequest copy = new ApiRequest(method);
    copy.target.replace(0, copy.target.length(), target.toString());
    copy.builder = builder.copy();
    copy.body = body;
    copy.waits = waits;
    copy.isRead = isRead;
    copy.consistency = consistency;
    return copy;
  }

  public ApiRequest appendPath(String... segments) {
    for (String segment : segments) {
      target.append('/').append(encode(segment));
    }
    return this;
  }

  /** Adds a query parameter, unless the value is null. */
  public ApiRequest param(String name, @Nullable Object value) {
    if (value != null) {
      target
          .append(target.indexOf("?") < 0 ? '?' : '&')
          .append(name)
          .append('=')
          .append(encode(value.toString()));
    }
    return this;
  }

  public ApiRequest ifMatch(@Nullable Long revision) {
    return header("If-Match", revision == null ? null : "\"" + revision + "\"");
  }

  /** Sets a header, unless the value is null. */
  public ApiRequest header(String name, @Nullable String value) {
    if (value != null) {
      builder.setHeader(name, value);
    }
    return this;
  }

  /** Marks a POST that changes nothing, so that it is treated as a GET. */
  public ApiRequest asRead() {
    isRead = true;
    consistency = Consistency.CHOSEN;
    return this;
  }

  /** Requires a quorum even with {@code --local}. */
  public ApiRequest linearizable() {
    consistency = Consistency.LINEARIZABLE;
    return this;
  }

  /** Reads the state of the node that responds, which needs no quorum. */
  public ApiRequest local() {
    consistency = Consistency.OMITTED;
    return this;
  }

  /** Returns whether {@code --local} applies to this request. */
  boolean hasChosenConsistency() {
    return consistency == Consistency.CHOSEN;
  }

  public ApiRequest body(BodyPublisher content) {
    body = content;
    return this;
  }

  public ApiRequest json(Map<String, ?> fields) {
    return json(ApiClient.JSON.<JsonNode>valueToTree(fields));
  }

  public ApiRequest json(JsonNode object) {
    return header("Content-Type", "application/json")
        .body(BodyPublishers.ofString(object.toString()));
  }

  public ApiRequest timeout(Duration timeout) {
    builder.timeout(timeout);
    return this;
  }

  /** Asks the server to wait, but for less time than proxies usually allow. */
  public ApiRequest waiting(long seconds) {
    waits = true;
    consistency = Consistency.OMITTED;
    long capped = Math.max(0, Math.min(seconds, 30));
    return header("Prefer", "wait=" + capped).timeout(Duration.ofSeconds(capped + 15));
  }

  boolean isRead() {
    return isRead;
  }

  /** Returns the namespace whose contents this request addresses, if any. */
  @Nullable String namespace() {
    String[] segments = target.toString().replaceFirst("\\?.*", "").split("/", -1);
    return segments.length > 5 && segments[3].equals("namespaces")
        ? URLDecoder.decode(segments[4], StandardCharsets.UTF_8)
        : null;
  }

  /** Returns whether a response means that this long poll has ended without news. */
  boolean isIdlePoll(int status) {
    return waits && status == 304;
  }

  HttpRequest toHttpRequest(URI server, boolean prefersLocal) {
    String level =
        switch (consistency) {
          case CHOSEN -> prefersLocal ? "local" : "linearizable";
          case LINEARIZABLE -> "linearizable";
          case OMITTED -> null;
        };
    return builder
        .uri(
            URI.create(
                server.toString().replaceFirst("/+$", "")
                    + copy().param("consistency", level).target))
        .method(method, body)
        .build();
  }

  private static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
