package dev.muster.quarkus.internal.counting;

import dev.muster.client.RequestCounter;
import dev.muster.client.internal.framework.GrpcCalls;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.vertx.core.http.HttpHeaders;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.List;

/**
 * Ends the counted requests of one connection when their responses start. It runs on the
 * connection's event loop.
 *
 * <p>A Vert.x response has room for one handler of each event, and the router's lists of handlers
 * occupy the same places. Any handler for counting could therefore displace the application's, or
 * be displaced. This class instead looks at the responses whenever the connection flushes.
 */
final class OpenRequests extends ChannelDuplexHandler {
  private final List<Exchange> open = new ArrayList<>();

  /** Counts a request. The connection is the context of Vert.x's own channel handler. */
  static void add(
      ChannelHandlerContext connection, RoutingContext routing, RequestCounter counter) {
    if (!connection.executor().inEventLoop()) {
      connection.executor().execute(() -> add(connection, routing, counter));
    } else if (connection.channel().isActive() && !connection.isRemoved()) {
      OpenRequests requests = connection.pipeline().get(OpenRequests.class);
      if (requests == null) {
        requests = new OpenRequests();
        connection.pipeline().addBefore(connection.name(), null, requests);
      }
      requests.open.add(new Exchange(routing, counter.start()));
    }
  }

  @Override
  public void flush(ChannelHandlerContext context) {
    open.removeIf(Exchange::finishIfAnswered);
    context.flush();
  }

  /**
   * Finds the HTTP/2 streams that the caller has reset. That could deadlock during a flush, which
   * may hold the connection's lock: {@code closed()} takes the response's lock first.
   */
  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    context.fireChannelReadComplete();
    open.removeIf(Exchange::endIfClosed);
  }

  /** Netty removes the handlers of a closed connection. */
  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    open.forEach(Exchange::end);
    open.clear();
  }

  private static final class Exchange {
    private final RoutingContext routing;
    private final RequestCounter.Request request;

    /** {@link CountingInterceptor} counts and times a gRPC call, unless the router refuses it. */
    private final boolean isGrpc;

    Exchange(RoutingContext routing, RequestCounter.Request request) {
      this.routing = routing;
      this.request = request;
      this.isGrpc = GrpcCalls.isGrpc(routing.request().getHeader(HttpHeaders.CONTENT_TYPE));
      if (isGrpc) {
        request.responseStarted();
      }
    }

    boolean finishIfAnswered() {
      if (!routing.response().headWritten()) {
        return false;
      }
      if (routing.failed()) {
        request.exceptionThrown();
      }
      int status = routing.response().getStatusCode();
      if (isGrpc && status == 200) {
        request.abandon();
      } else {
        request.finish(status);
      }
      return true;
    }

    boolean endIfClosed() {
      boolean isClosed = routing.response().closed();
      if (isClosed) {
        end();
      }
      return isClosed;
    }

    void end() {
      if (!finishIfAnswered()) {
        request.abandon();
      }
    }
  }
}
