package dev.muster.protocol.http;

import dev.muster.format.json.Json;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.watch.ChangeStream;
import dev.muster.store.core.Bytes;
import io.netty.buffer.Unpooled;
import io.netty.util.AsciiString;
import io.smallrye.mutiny.Uni;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An immutable HTTP response, built with the {@code with...} methods.
 *
 * @param revision the revision of the state that was read, or -1
 * @param etag a revision, or -1
 * @param headers additional headers as alternating names and values
 * @param shared the body's bytes if other responses share them; the key in {@link GzipCache}
 * @param stream takes over the response once its headers are set; null unless streaming
 */
public record HttpResult(
    int status,
    long revision,
    long etag,
    @Nullable String contentType,
    List<CharSequence> headers,
    @Nullable Buffer body,
    @Nullable Bytes shared,
    @Nullable Consumer<RoutingContext> stream) {
  public static final String JSON = "application/json";
  public static final String PROBLEM_JSON = "application/problem+json";

  private static final byte[] LINE_END = {'\n'};

  /** Up to this size, a copy costs less than a composite buffer. */
  private static final int COPIED_BYTES_MAX = 1 << 10;

  private static final List<CharSequence> CONTENT_HEADERS =
      List.of(
          AsciiString.cached("X-Content-Type-Options"),
          AsciiString.cached("nosniff"),
          AsciiString.cached("Content-Security-Policy"),
          AsciiString.cached("sandbox"));

  public static HttpResult of(int status) {
    return new HttpResult(status, -1, -1, null, List.of(), null, null, null);
  }

  /** Encodes a service's result as JSON. */
  public static Uni<HttpResult> json(Versioned<?> result) {
    return Workers.run(result.large(), () -> from(result, (head, value) -> head.withJson(value)));
  }

  /**
   * Converts a service's result to a 200, 201, 202 or 304. The function adds the body, if there is
   * one.
   */
  public static <T> HttpResult from(
      Versioned<T> result, BiFunction<HttpResult, T, HttpResult> body) {
    int status =
        result.isUnchanged() ? 304 : result.created() ? 201 : result.accepted() ? 202 : 200;
    HttpResult head = of(status).withRevision(result.revision()).withEtag(result.version());
    return result.isUnchanged() ? head : body.apply(head, result.get());
  }

  /** Streams changes as server-sent events. */
  public static HttpResult events(Versioned<ChangeStream> stream) {
    return of(200)
        .withRevision(stream.revision())
        .withEvents(context ->
            new EventStream(context, stream.get(), EventStream.Timeouts.DEFAULT).begin());
  }

  /** Hands the response to a writer of server-sent events, with proxy buffering switched off. */
  public HttpResult withEvents(Consumer<RoutingContext> writer) {
    return withHeader("Cache-Control", "no-store")
        .withHeader("X-Accel-Buffering", "no")
        .withStream("text/event-stream", writer);
  }

  /** Returns the 304 that stands for this response. */
  HttpResult notModified() {
    return new HttpResult(304, revision, etag, null, headers, null, null, null);
  }

  public HttpResult withRevision(long newRevision) {
    return new HttpResult(status, newRevision, etag, contentType, headers, body, shared, stream);
  }

  public HttpResult withEtag(long newEtag) {
    return new HttpResult(status, revision, newEtag, contentType, headers, body, shared, stream);
  }

  public HttpResult withHeader(String name, String value) {
    return withHeaders(List.of(name, value));
  }

  /** Adds an immutable list of alternating names and values. */
  public HttpResult withHeaders(List<CharSequence> more) {
    return new HttpResult(
        status, revision, etag, contentType, concat(headers, more), body, shared, stream);
  }

  public HttpResult withHeaders(Map<? extends CharSequence, String> more) {
    HttpResult result = this;
    for (var header : more.entrySet()) {
      result = result.withHeader(header.getKey().toString(), header.getValue());
    }
    return result;
  }

  public HttpResult withBody(String newContentType, Buffer newBody) {
    return with(newContentType, newBody, null);
  }

  private HttpResult with(String newContentType, Buffer newBody, @Nullable Bytes newShared) {
    return new HttpResult(
        status, revision, etag, newContentType, headers, newBody, newShared, stream);
  }

  /** Sets pre-encoded JSON that many responses share. The array is not copied. */
  public HttpResult withJson(byte[] json) {
    return with(JSON, wrap(json, LINE_END), Bytes.wrap(json));
  }

  /** Sets JSON that consists of several parts, which are not copied. */
  public HttpResult withJsonParts(List<byte[]> parts) {
    return withBody(JSON, wrap(parts.toArray(byte[][]::new)));
  }

  /** Sets a body that many responses share. It is not copied, and is compressed only once. */
  public HttpResult withSharedBody(String newContentType, byte[] bytes) {
    return with(newContentType, wrap(bytes), Bytes.wrap(bytes));
  }

  /** Sets a JSON body with a trailing newline, so that a shell prompt starts on its own line. */
  public HttpResult withJson(String type, byte[] json) {
    return withBody(type, wrap(json, LINE_END));
  }

  public HttpResult withJson(Object value) {
    return withJson(JSON, Json.encode(value));
  }

  /**
   * Sets user-supplied content without copying it. Browsers must not sniff its type or run its
   * scripts.
   */
  public HttpResult withContent(String newContentType, Bytes content) {
    return new HttpResult(
        status,
        revision,
        etag,
        newContentType,
        concat(CONTENT_HEADERS, headers),
        wrap(content.array()),
        content,
        stream);
  }

  public HttpResult withStream(String newContentType, Consumer<RoutingContext> newStream) {
    return new HttpResult(status, revision, etag, newContentType, headers, null, null, newStream);
  }

  private static List<CharSequence> concat(List<CharSequence> first, List<CharSequence> second) {
    if (first.isEmpty() || second.isEmpty()) {
      return first.isEmpty() ? second : first;
    }
    List<CharSequence> all = new ArrayList<>(first);
    all.addAll(second);
    return List.copyOf(all);
  }

  @SuppressWarnings("deprecation") // No other public API avoids a copy.
  static Buffer wrap(byte[]... parts) {
    long size = 0;
    for (byte[] part : parts) {
      size += part.length;
    }
    boolean copies = parts.length > 1 && size <= COPIED_BYTES_MAX;
    return Buffer.buffer(copies ? Unpooled.copiedBuffer(parts) : Unpooled.wrappedBuffer(parts));
  }
}
