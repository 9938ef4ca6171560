package dev.muster.protocol.nacos;

import dev.muster.service.RequestLimits;
import dev.muster.store.memory.Heap;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.impl.HttpServerRequestInternal;
import io.vertx.core.http.impl.HttpServerRequestWrapper;
import io.vertx.grpc.common.GrpcError;
import java.util.concurrent.atomic.AtomicLong;

/** Bounds the duration of a unary request, and the memory that all large requests use together. */
final class BoundedRequest extends HttpServerRequestWrapper {
  /** Requests up to this size, such as health checks and registrations, are never rejected. */
  private static final int EXEMPT_BYTES = 16 << 10;

  private final AtomicLong totalReservedBytes;
  private long receivedBytes;
  private long reservedBytes;
  private boolean closed;

  BoundedRequest(Vertx vertx, HttpServerRequest request, AtomicLong totalReservedBytes) {
    super((HttpServerRequestInternal) request);
    this.totalReservedBytes = totalReservedBytes;
    long timer =
        vertx.setTimer(RequestLimits.BODY_TIMEOUT_MILLIS, fired -> abort(GrpcError.CANCELLED));
    request
        .response()
        .closeHandler(ended -> {
          closed = true;
          vertx.cancelTimer(timer);
          totalReservedBytes.addAndGet(-reservedBytes);
        });
  }

  @Override
  public HttpServerRequest handler(Handler<Buffer> handler) {
    return super.handler(chunk -> {
      if (!closed && reserve(chunk.length())) {
        handler.handle(chunk);
      } else {
        abort(GrpcError.RESOURCE_EXHAUSTED);
      }
    });
  }

  private boolean reserve(int bytes) {
    receivedBytes += bytes;
    if (receivedBytes <= EXEMPT_BYTES) {
      return true;
    }
    reservedBytes += bytes;
    return totalReservedBytes.addAndGet(bytes) <= Heap.REQUEST_BODY_BYTES;
  }

  private void abort(GrpcError error) {
    if (!closed) {
      closed = true;
      response().reset(error.http2ResetCode);
    }
  }
}
