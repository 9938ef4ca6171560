package dev.muster.protocol.http;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.json.Json;
import dev.muster.service.RequestLimits;
import dev.muster.service.Workers;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.smallrye.mutiny.Uni;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.impl.ContextInternal;
import io.vertx.ext.web.RoutingContext;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Reads request bodies and enforces their size and time limits. */
public final class Bodies {
  private static final Logger LOG = Logger.getLogger(Bodies.class);

  private Bodies() {}

  /**
   * Reads the raw body. Call this from the resource method itself, or chunks may be missed.
   *
   * <p>Fails with {@link ErrorCode#BODY_TIMEOUT} after {@link RequestLimits#BODY_TIMEOUT_MILLIS},
   * with {@link ErrorCode#MALFORMED_BODY} if the body is malformed or truncated, and with {@link
   * ErrorCode#BODY_TOO_LARGE} if it exceeds {@code bytesMax}.
   */
  public static Uni<byte[]> bytes(RoutingContext context, int bytesMax) {
    return bytes(context, bytesMax, RequestLimits.BODY_TIMEOUT_MILLIS);
  }

  static Uni<byte[]> bytes(RoutingContext context, int bytesMax, long timeoutMillis) {
    HttpServerRequest request = context.request();
    checkUncompressed(request);
    checkDeclaredLength(request, bytesMax);
    return Uni.createFrom()
        .emitter(emitter -> {
          var body = new Collected(context);
          read(
              context,
              bytesMax,
              timeoutMillis,
              body::add,
              () -> emitter.complete(body.bytes()),
              emitter::fail);
        });
  }

  /** The parts of a body. The usual body has only one, which is copied only once. */
  private static final class Collected {
    private static final int GROWTH_BYTES_MAX = 4 << 20;

    private final RoutingContext context;
    private final BodyBudget budget = new BodyBudget();
    private byte[] bytes = {};
    private int length;

    Collected(RoutingContext context) {
      this.context = context;
    }

    /** Appends a part, or returns false if the budget has no room for it. */
    boolean add(Buffer part) {
      int needed = length + part.length();
      if (!budget.reserve(context, needed)) {
        return false;
      }
      if (needed > bytes.length) {
        bytes = Arrays.copyOf(bytes, needed + Math.min(length, GROWTH_BYTES_MAX));
      }
      part.getBytes(bytes, length);
      length = needed;
      return true;
    }

    byte[] bytes() {
      return length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
    }
  }

  /**
   * Passes the body to a consumer part by part, and keeps none of it. Fails like {@link #bytes}.
   * Subscribe on the request's event loop.
   */
  public static Uni<Void> stream(RoutingContext context, int bytesMax, Consumer<byte[]> parts) {
    checkUncompressed(context.request());
    checkDeclaredLength(context.request(), bytesMax);
    Predicate<Buffer> pass =
        part -> {
          parts.accept(part.getBytes());
          return true;
        };
    return Uni.createFrom()
        .emitter(emitter ->
            read(
                context,
                bytesMax,
                RequestLimits.BODY_TIMEOUT_MILLIS,
                pass,
                () -> emitter.complete(null),
                emitter::fail));
  }

  /** Reads a JSON body strictly, as {@link Json} describes. A worker decodes a large one. */
  public static <T> Uni<T> json(RoutingContext context, Class<T> type, int bytesMax) {
    requireJson(context);
    return bytes(context, bytesMax)
        .flatMap(json ->
            Workers.run(json.length > Workers.INLINE_BYTES_MAX, () -> Json.decode(json, type)));
  }

  /** Like {@link #json}, but yields null if the request has no body. */
  public static <T> Uni<@Nullable T> optionalJson(RoutingContext context, Class<T> type) {
    if (isAbsent(context.request())) {
      return Uni.createFrom().nullItem();
    }
    requireJson(context);
    return bytes(context, RequestLimits.JSON_BODY_BYTES_MAX)
        .map(json -> json.length == 0 ? null : Json.decode(json, type));
  }

  /** Returns whether the headers show that the request has no body. */
  public static boolean isAbsent(HttpServerRequest request) {
    String length = request.getHeader(HttpHeaderNames.CONTENT_LENGTH);
    return length == null
        ? !isChunked(request) && request.version() != HttpVersion.HTTP_2
        : length.equals("0");
  }

  static boolean isChunked(HttpServerRequest request) {
    return request.headers().contains(HttpHeaderNames.TRANSFER_ENCODING);
  }

  private static void requireJson(RoutingContext context) {
    String contentType = context.request().getHeader(HttpHeaderNames.CONTENT_TYPE);
    if (contentType != null && !isJson(contentType)) {
      throw new MusterException(
          ErrorCode.UNSUPPORTED_MEDIA_TYPE,
          "Unsupported Content-Type '" + contentType + "'. Send application/json in UTF-8.");
    }
  }

  private static boolean isJson(String contentType) {
    String type = contentType.toLowerCase(Locale.ROOT).replace(" ", "").replace("\"", "");
    return type.equals("application/json") || type.equals("application/json;charset=utf-8");
  }

  /** Rejects a compressed body: stored as sent, it would not match its Content-Type. */
  private static void checkUncompressed(HttpServerRequest request) {
    String coding = request.getHeader(HttpHeaderNames.CONTENT_ENCODING);
    if (coding != null && !coding.trim().equalsIgnoreCase("identity")) {
      throw new MusterException(
              ErrorCode.UNSUPPORTED_CONTENT_ENCODING,
              "Content-Encoding is not supported. Send the body uncompressed.")
          .header("Accept-Encoding", "identity");
    }
  }

  static void checkDeclaredLength(HttpServerRequest request, int bytesMax) {
    String length = request.getHeader(HttpHeaderNames.CONTENT_LENGTH);
    if (length != null) {
      long bytes;
      try {
        bytes = Long.parseLong(length);
      } catch (NumberFormatException e) {
        bytes = Long.MAX_VALUE;
      }
      if (bytes > bytesMax) {
        throw tooLarge(bytes, bytesMax);
      }
    }
  }

  /**
   * Starts reading a body, and then calls either {@code onEnd} or {@code onFailure}.
   *
   * @param accept takes a part, or returns false if the {@link BodyBudget} has no room for it
   */
  private static void read(
      RoutingContext context,
      int bytesMax,
      long timeoutMillis,
      Predicate<Buffer> accept,
      Runnable onEnd,
      Consumer<MusterException> onFailure) {
    HttpServerRequest request = context.request();
    AtomicLong receivedBytes = new AtomicLong();
    // A Vert.x timer would also be registered in maps that all event loops share.
    ContextInternal loop = (ContextInternal) context.vertx().getOrCreateContext();
    Runnable timeOut =
        () -> {
          request.handler(ignored -> {});
          request.pause();
          onFailure.accept(timedOut(receivedBytes.get(), timeoutMillis));
        };
    Future<?> timer =
        loop.nettyEventLoop()
            .schedule(
                () -> loop.emit(ignored -> timeOut.run()), timeoutMillis, TimeUnit.MILLISECONDS);
    request.exceptionHandler(failure -> {
      timer.cancel(false);
      LOG.debugf(failure, "Request body ended early");
      MusterException problem =
          new MusterException(
              ErrorCode.MALFORMED_BODY,
              "The request body is truncated or its chunked encoding is malformed.");
      // Flush now: the connection closes as soon as this handler returns.
      HttpResultWriter.writeAndFlush(context, ProblemDetails.result(problem));
      onFailure.accept(problem);
    });
    request.handler(part -> {
      if (receivedBytes.addAndGet(part.length()) > bytesMax) {
        timer.cancel(false);
        request.handler(ignored -> {});
        request.pause();
        onFailure.accept(tooLarge(receivedBytes.get(), bytesMax));
      } else if (!accept.test(part)) {
        timer.cancel(false);
        request.handler(null).endHandler(null).exceptionHandler(null);
        onFailure.accept(BodyBudget.exhausted());
      }
    });
    request.endHandler(end -> {
      timer.cancel(false);
      // Release the buffer: a long poll keeps the request alive for up to a minute.
      request.handler(null).endHandler(null).exceptionHandler(null);
      onEnd.run();
    });
    if ("100-continue".equalsIgnoreCase(request.getHeader(HttpHeaderNames.EXPECT))) {
      request.response().writeContinue();
    }
    request.resume();
  }

  private static MusterException timedOut(long bytes, long timeoutMillis) {
    return new MusterException(
            ErrorCode.BODY_TIMEOUT,
            "The request body timed out after %s ms, with %s bytes received."
                .formatted(timeoutMillis, bytes))
        .with("maxMillis", timeoutMillis);
  }

  private static MusterException tooLarge(long bytes, int bytesMax) {
    return new MusterException(
            ErrorCode.BODY_TOO_LARGE,
            "The request body exceeds the limit of " + bytesMax + " bytes.")
        .with("limit", "body.bytes")
        .with("value", bytes)
        .with("max", bytesMax);
  }
}
