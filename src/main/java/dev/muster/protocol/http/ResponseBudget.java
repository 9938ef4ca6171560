package dev.muster.protocol.http;

import dev.muster.service.Errors;
import dev.muster.store.memory.ClientMemory;
import dev.muster.store.memory.Heap;
import dev.muster.store.replicated.UnavailableException;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the HTTP/1 output that clients have not read yet. It occupies direct memory, and the event
 * loops stall when that runs out.
 *
 * <p>Beyond the budget, a large response is replaced by a 503. A stream, or a client that has not
 * read its earlier responses, is disconnected.
 */
final class ResponseBudget extends ChannelOutboundHandlerAdapter {
  /** Smaller responses are never rejected, as long as their client keeps reading. */
  private static final int EXEMPT_BYTES = 16 << 10;

  /** The estimated size of a response's headers and write queue entries. */
  private static final int OVERHEAD_BYTES = 512;

  private static final AtomicLong TOTAL_UNSENT_BYTES = new AtomicLong();

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    long length = message instanceof HttpContent part ? part.content().readableBytes() : 0;
    boolean isClientReading = context.channel().isWritable();
    if (isClientReading && length <= EXEMPT_BYTES) {
      var _ = context.write(message, promise);
    } else if (TOTAL_UNSENT_BYTES.get()
        < Heap.UNSENT_BYTES) { // Checked before adding, so any one response fits.
      long bytes = length + OVERHEAD_BYTES;
      TOTAL_UNSENT_BYTES.addAndGet(bytes);
      var _ =
          context.write(
              message, promise.unvoid().addListener(sent -> TOTAL_UNSENT_BYTES.addAndGet(-bytes)));
    } else {
      Heap.CLIENTS.countRejection(ClientMemory.Use.RESPONSES);
      ReferenceCountUtil.release(message);
      if (isClientReading && message instanceof FullHttpResponse) {
        var _ = context.write(unavailable(), promise);
      } else {
        promise.tryFailure(overloaded());
        var _ = context.close();
      }
    }
  }

  private static UnavailableException overloaded() {
    return new UnavailableException(
        UnavailableException.Outcome.UNKNOWN,
        "This node is sending too many large responses. Try again.");
  }

  private static FullHttpResponse unavailable() {
    String problem = EventStream.json(ProblemDetails.json(Errors.of(overloaded())));
    var response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.SERVICE_UNAVAILABLE,
            Unpooled.copiedBuffer(problem, StandardCharsets.UTF_8));
    response
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, "application/problem+json")
        .setInt(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes())
        .setInt(HttpHeaderNames.RETRY_AFTER, 1);
    return response;
  }
}
