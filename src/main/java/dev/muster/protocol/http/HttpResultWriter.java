package dev.muster.protocol.http;

import dev.muster.error.ErrorCode;
import dev.muster.service.Call;
import dev.muster.service.Errors;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.subscription.Protocols;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.util.AsciiString;
import io.netty.util.AttributeKey;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import io.smallrye.mutiny.subscription.Cancellable;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.MultivaluedMap;
import jakarta.ws.rs.ext.Provider;
import java.io.OutputStream;
import java.lang.annotation.Annotation;
import java.lang.reflect.Type;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jboss.resteasy.reactive.server.spi.ResteasyReactiveResourceInfo;
import org.jboss.resteasy.reactive.server.spi.ServerMessageBodyWriter;
import org.jboss.resteasy.reactive.server.spi.ServerRequestContext;
import org.jboss.resteasy.reactive.server.vertx.VertxResteasyReactiveRequestContext;
import org.jspecify.annotations.Nullable;

/**
 * Writes an {@link HttpResult} straight to the connection: contents are not copied and no second
 * set of headers is built.
 */
@Provider
public class HttpResultWriter implements ServerMessageBodyWriter<Record> {
  public static final String REVISION = "Muster-Revision";

  /** Vert.x validates and encodes these faster than strings. */
  private static final AsciiString REVISION_NAME = AsciiString.cached(REVISION);

  private static final AsciiString PREFERENCE_APPLIED = AsciiString.cached("Preference-Applied");

  private static final String HOLD_KEY = HttpResultWriter.class.getName();
  private static final AttributeKey<Boolean> CLOSING =
      AttributeKey.valueOf(HttpResultWriter.class, "closing");

  /** Long enough for the client to read the response before the connection is reset. */
  private static final long CLOSE_DELAY_MILLIS = 200;

  @Override
  public boolean isWriteable(
      Class<?> type,
      @Nullable Type genericType,
      @Nullable ResteasyReactiveResourceInfo target,
      @Nullable MediaType mediaType) {
    return type == HttpResult.class || type == Versioned.class;
  }

  @Override
  public boolean isWriteable(
      Class<?> type,
      @Nullable Type genericType,
      Annotation @Nullable [] annotations,
      @Nullable MediaType mediaType) {
    return type == HttpResult.class || type == Versioned.class;
  }

  @Override
  public void writeResponse(Record result, Type genericType, ServerRequestContext context) {
    // Otherwise the framework would overwrite the status and headers.
    context.serverResponse().setPreCommitListener(null);
    writeEntity(((VertxResteasyReactiveRequestContext) context).getContext(), result);
  }

  @Override
  public void writeTo(
      Record result,
      Class<?> type,
      Type genericType,
      Annotation[] annotations,
      MediaType mediaType,
      MultivaluedMap<String, Object> httpHeaders,
      OutputStream entityStream) {
    throw new UnsupportedOperationException("Use writeResponse to write responses.");
  }

  /** Sends a response on a connection that is about to be closed. */
  static void writeAndFlush(RoutingContext context, HttpResult result) {
    if (context.response().headWritten()) {
      return; // A failed connection reports its close as a second failure.
    }
    markClosing(context);
    send(context, result);
    // Vert.x defers the flush until the read completes, but here it closes first.
    if (context.request().connection() instanceof ConnectionBase connection) {
      connection.channel().flush();
    }
  }

  /** Sends a response, and closes the connection once the client has had time to read it. */
  static void writeAndClose(RoutingContext context, HttpResult result) {
    markClosing(context);
    write(context, result);
    closeSoon(context);
  }

  /** Sets {@code Connection: close} and marks the connection so that later requests are ignored. */
  private static void markClosing(RoutingContext context) {
    context.response().putHeader(HttpHeaderNames.CONNECTION, "close");
    // Vert.x ignores that header and would keep serving pipelined requests.
    // HTTP/2 streams are independent of each other.
    if (context.request().version() != HttpVersion.HTTP_2
        && context.request().connection() instanceof ConnectionBase connection) {
      connection.channel().attr(CLOSING).set(true);
    }
  }

  /** Returns whether the connection has sent its last response and must ignore new requests. */
  static boolean isClosing(HttpServerRequest request) {
    return request.version() != HttpVersion.HTTP_2
        && request.connection() instanceof ConnectionBase connection
        && isClosing(connection.channel());
  }

  static boolean isClosing(Channel channel) {
    return channel.hasAttr(CLOSING);
  }

  private static void closeSoon(RoutingContext context) {
    HttpConnection connection = context.request().connection();
    context.vertx().setTimer(CLOSE_DELAY_MILLIS, fired -> connection.close());
  }

  /** Delays the response, for example until its audit event is written. */
  public static void holdUntil(RoutingContext context, Uni<Void> done) {
    context.put(HOLD_KEY, done);
  }

  /** Sends a resource's result, or an error if no service authorized it, which is a bug. */
  static void writeEntity(RoutingContext context, @Nullable Object entity) {
    Call call = HttpCalls.find(context);
    if (call != null && call.operation() == null) {
      writeFailure(context, bypassedService());
    } else if (entity instanceof Versioned<?> result) {
      HttpResult.json(result)
          .subscribe()
          .with(encoded -> write(context, encoded), failure -> writeFailure(context, failure));
    } else if (entity instanceof HttpResult result) {
      write(context, result);
    }
  }

  private static void writeFailure(RoutingContext context, Throwable failure) {
    write(context, ProblemDetails.result(Errors.of(failure)));
  }

  /**
   * Sends a handler's result or its encoded failure, and cancels the handler if the client
   * disconnects. The result must not be a stream, which needs the response's close handler for
   * itself.
   */
  public static void write(RoutingContext context, HttpProtocol protocol, Uni<HttpResult> handler) {
    Consumer<Throwable> reject =
        failure -> {
          try {
            write(context, protocol.reject(context, Errors.of(failure)));
          } catch (RuntimeException unencodable) {
            context.fail(unencodable);
          }
        };
    Cancellable running =
        handler
            .subscribe()
            .with(
                result -> {
                  if (result.status() < 400 && HttpCalls.call(context).operation() == null) {
                    reject.accept(bypassedService());
                  } else {
                    write(context, result);
                  }
                },
                reject);
    if (context.response().ended()) {
      return;
    }
    context.addEndHandler(ended -> {
      if (ended.failed()) {
        running.cancel();
      }
    });
    HttpServerRequest request = context.request();
    if (!HttpCalls.call(context).waited().isZero() && !Bodies.isChunked(request)) {
      request.resume(); // Ends a waiting request now, instead of when thousands wake at once.
    }
  }

  private static IllegalStateException bypassedService() {
    return new IllegalStateException("The endpoint bypassed the service layer.");
  }

  /** Sends a response, discarding any unread part of the request body. */
  public static void write(RoutingContext context, HttpResult result) {
    Uni<Void> hold = context.remove(HOLD_KEY);
    if (hold != null) {
      hold.subscribe().with(done -> send(context, result));
    } else {
      send(context, result);
    }
  }

  private static void send(RoutingContext context, HttpResult result) {
    HttpServerResponse response = context.response();
    if (response.ended() || response.closed()) {
      if (result.stream() != null && response.closed()) {
        result.stream().accept(context); // Releases what the stream holds.
      }
      return;
    }
    if (result.status() == 200 && result.etag() >= 0 && EntityTag.matchesAny(context)) {
      send(context, result.notModified());
      return;
    }
    HttpServerRequest request = context.request();
    setStatusAndHeaders(context, result);
    if (result.stream() != null) {
      result.stream().accept(context);
      return;
    }
    boolean closing = !request.isEnded() && leavesBodyUnread(request, result);
    if (closing) {
      markClosing(context);
    } else if (!request.isEnded()) {
      request.resume();
    }
    Buffer body = result.body();
    if (body == null) {
      response.end();
    } else if (ContentEncoding.isCompressible(result.contentType(), body.length())
        && !response.headers().contains(HttpHeaderNames.CONTENT_ENCODING)) {
      response.putHeader(HttpHeaderNames.VARY, HttpHeaderNames.ACCEPT_ENCODING);
      if (ContentEncoding.acceptsGzip(request)) {
        compress(context, result, body);
      } else {
        end(context, body);
      }
    } else {
      end(context, body);
    }
    if (closing) {
      closeSoon(context);
    }
  }

  private static void end(RoutingContext context, Buffer body) {
    HttpServerResponse response = context.response();
    if (context.request().method() == HttpMethod.HEAD) {
      response.putHeader(HttpHeaderNames.CONTENT_LENGTH, Integer.toString(body.length()));
      response.end();
    } else {
      response.end(body);
    }
  }

  /** Sends the body compressed, from the cache if possible. A worker compresses a large one. */
  private static void compress(RoutingContext context, HttpResult result, Buffer body) {
    byte[] shared = result.shared() == null ? null : result.shared().array();
    CompletableFuture<byte[]> compressed = shared == null ? null : GzipCache.BODIES.find(shared);
    if (compressed == null) {
      if (context.request().method() == HttpMethod.HEAD) {
        // HEAD may omit Content-Length, so skip the compression.
        setGzipHeaders(context, result);
        context.response().end();
        return;
      }
      Supplier<byte[]> gzip = () -> Gzip.of(body.getBytes());
      Executor executor =
          body.length() <= Workers.INLINE_BYTES_MAX
              ? Runnable::run
              : Infrastructure.getDefaultWorkerPool();
      compressed =
          shared == null
              ? CompletableFuture.supplyAsync(gzip, executor)
              : GzipCache.BODIES.compress(shared, gzip, executor);
    }
    Future.fromCompletionStage(compressed, context.vertx().getOrCreateContext())
        .onComplete(done -> {
          if (context.response().closed()) {
            return;
          }
          if (done.succeeded()) {
            setGzipHeaders(context, result);
          }
          end(context, done.succeeded() ? HttpResult.wrap(done.result()) : body);
        });
  }

  private static void setGzipHeaders(RoutingContext context, HttpResult result) {
    HttpServerResponse response = context.response();
    response.putHeader(HttpHeaderNames.CONTENT_ENCODING, ContentEncoding.GZIP);
    if (result.etag() >= 0) {
      response.putHeader(HttpHeaderNames.ETAG, EntityTag.gzipText(result.etag()));
    }
  }

  private static boolean leavesBodyUnread(HttpServerRequest request, HttpResult result) {
    return result.status() == ErrorCode.BODY_TOO_LARGE.status()
        || result.status() == ErrorCode.BODY_TIMEOUT.status()
        || Bodies.isChunked(request);
  }

  private static void setStatusAndHeaders(RoutingContext context, HttpResult result) {
    HttpServerResponse response = context.response();
    response.setStatusCode(result.status());
    Call call = HttpCalls.find(context);
    if (call != null && call.hasRevealedSecret()) {
      response.putHeader(HttpHeaderNames.CACHE_CONTROL, "no-store");
      // Other products' protocols have no secrets. This keeps a bridge from storing one as plain.
      response.putHeader("Muster-Revealed", "true");
    }
    if (call != null && call.isFiltered() && call.protocol().equals(Protocols.REST)) {
      response.putHeader("Muster-Filtered", "true");
    }
    if (call != null && !call.waited().isZero()) {
      response.putHeader(PREFERENCE_APPLIED, "wait=" + call.waited().toSeconds());
    }
    if (call != null && call.reportDelayMillis() > 0 && call.protocol().equals(Protocols.REST)) {
      response.putHeader("Muster-Report-Delay-Millis", Long.toString(call.reportDelayMillis()));
    }
    if (result.revision() >= 0) {
      response.putHeader(REVISION_NAME, Long.toString(result.revision()));
    }
    if (result.etag() >= 0) {
      boolean notModified = result.status() == 304;
      response.putHeader(
          HttpHeaderNames.ETAG,
          notModified
              ? EntityTag.notModifiedText(context, result.etag())
              : EntityTag.text(result.etag()));
      if (notModified) {
        response.putHeader(HttpHeaderNames.VARY, HttpHeaderNames.ACCEPT_ENCODING);
      }
    }
    String contentType = result.contentType();
    if (contentType != null) {
      response.putHeader(HttpHeaderNames.CONTENT_TYPE, contentType);
    }
    List<CharSequence> headers = result.headers();
    for (int i = 0; i + 1 < headers.size(); i += 2) {
      response.putHeader(headers.get(i), headers.get(i + 1));
    }
  }
}
