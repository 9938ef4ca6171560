package dev.muster.protocol.http;

import dev.muster.error.ErrorCode;
import dev.muster.store.memory.MemoryAccount;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Limits the memory that the requests of one HTTP/1 connection occupy until their response. Vert.x
 * itself queues pipelined requests without a limit. A request that does not fit gets a 503 in
 * pipeline order, and the connection closes. {@link BodyBudget} accounts for large bodies.
 */
final class RequestAdmission extends ChannelDuplexHandler {
  /** Covers an ordinary request, such as a heartbeat, which is therefore never rejected. */
  private static final long EXEMPT_BYTES = 4 << 10;

  private static final long REQUEST_BYTES = 1 << 10;
  private static final long HEADER_BYTES = 140;
  private static final long NEVER_FITS_BYTES = Runtime.getRuntime().maxMemory();

  /** Vert.x buffers this much of a body that no handler reads yet. */
  private static final long READ_AHEAD_BYTES = 128 << 10;

  /** The worst-case heap bytes per header byte, reached with the shortest possible headers. */
  private static final long HEAD_EXPANSION_MAX = 40;

  /** Vert.x walks its whole queue for each pipelined request, which blocks the event loop. */
  private static final int PIPELINED_MAX = 4_096;

  /** Delays the close, so that a client that is still sending can read the response. */
  private static final long LINGER_MILLIS = 200;

  private final ConnectionAdmission.Admission connection;
  private final MemoryAccount account;

  /** The estimated heap bytes of each request that has no complete response yet. */
  private final Deque<Long> costs = new ArrayDeque<>(1);

  private long requestBytes;

  /** The longest line so far. It stays charged, because the decoder's line buffer never shrinks. */
  private long longestLine;

  private boolean isRejected;
  private boolean isReadingBody;
  private boolean isLastResponse;

  RequestAdmission(ConnectionAdmission.Admission connection, MemoryAccount account) {
    this.connection = connection;
    this.account = account;
  }

  /** Accounts for a request head that has only partly arrived. Returns whether it fits. */
  boolean admitPartialHead(long bytes) {
    return tryResize(bytes * HEAD_EXPANSION_MAX);
  }

  private boolean tryResize(long moreBytes) {
    return account.tryResize(
        Math.max(0, requestBytes + moreBytes + 2 * longestLine - EXEMPT_BYTES));
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (isRejected) {
      ReferenceCountUtil.release(message);
      return;
    }
    if (message instanceof HttpRequest request) {
      connection.requestArrived();
      long cost = costs.size() < PIPELINED_MAX ? estimateBytes(request) : NEVER_FITS_BYTES;
      if (!tryResize(cost)) {
        isRejected = true;
        context.fireChannelRead(StrictRequestDecoder.placeholder(request, ErrorCode.UNAVAILABLE));
        context.fireChannelRead(LastHttpContent.EMPTY_LAST_CONTENT);
        return;
      }
      costs.add(cost);
      requestBytes += cost;
    }
    isReadingBody = !(message instanceof LastHttpContent);
    context.fireChannelRead(message);
  }

  private long estimateBytes(HttpRequest request) {
    long bytes = REQUEST_BYTES + 3L * request.uri().length();
    longestLine = Math.max(longestLine, request.uri().length());
    Iterator<Map.Entry<CharSequence, CharSequence>> headers =
        request.headers().iteratorCharSequence();
    while (headers.hasNext()) {
      Map.Entry<CharSequence, CharSequence> header = headers.next();
      int length = header.getKey().length() + header.getValue().length();
      longestLine = Math.max(longestLine, length);
      bytes += HEADER_BYTES + length;
    }
    long body =
        HttpUtil.isTransferEncodingChunked(request)
            ? BodyBudget.EXEMPT_BYTES
            : HttpUtil.getContentLength(request, 0L);
    return bytes + Math.min(body, READ_AHEAD_BYTES);
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    boolean isLast = message instanceof LastHttpContent;
    if (message instanceof HttpResponse response) {
      if (response.status().codeClass() == HttpStatusClass.INFORMATIONAL) {
        isLast = false;
      } else if (connection.isReserve() || !AcceptGates.INSTANCE.allowsKeepAlive()) {
        isLastResponse = true;
        response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
      }
    }
    ChannelPromise written = promise;
    if (isLast && !costs.isEmpty()) {
      requestBytes -= costs.remove();
      tryResize(0);
      NextRequestDelay.afterResponse(context.pipeline());
    }
    if (isLast && isLastResponse) {
      written = promise.unvoid().addListener(sent -> closeAfterResponse(context));
    }
    var _ = context.write(message, written);
  }

  private void closeAfterResponse(ChannelHandlerContext context) {
    isRejected = true;
    Runnable close =
        () -> {
          var _ = context.close();
        };
    long delayMillis = isReadingBody ? LINGER_MILLIS : 0;
    var _ = context.executor().schedule(close, delayMillis, TimeUnit.MILLISECONDS);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    account.close();
  }
}
