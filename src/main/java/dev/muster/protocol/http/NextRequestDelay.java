package dev.muster.protocol.http;

import dev.muster.service.watch.LoopTasks;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Holds back the next request of a connection whose long poll has just been answered, until the
 * other polls that the same change has woken are answered too. Otherwise the last clients would get
 * the change only after the next polls of the first ones. Other connections are not held back.
 */
final class NextRequestDelay extends ChannelInboundHandlerAdapter {
  /** More than an ordinary poll. A larger request is passed on at once. */
  static final int HELD_BYTES_MAX = 8 << 10;

  /** A proxy or a client's pool may send a heartbeat on this connection next. */
  static final long HELD_MILLIS_MAX = 500;

  private final List<Object> held = new ArrayList<>(2);
  private int heldBytes;

  private NextRequestDelay() {}

  /** Call it when a response is complete. It does nothing unless woken calls wait for this loop. */
  static void afterResponse(ChannelPipeline pipeline) {
    Executor backlog = LoopTasks.backlog();
    if (backlog != null && pipeline.channel().isActive()) {
      var delay = new NextRequestDelay();
      pipeline.addFirst(delay);
      backlog.execute(() -> delay.release(pipeline));
    }
  }

  private void release(ChannelPipeline pipeline) {
    if (pipeline.context(this) != null) {
      pipeline.remove(this);
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (held.isEmpty()) {
      Runnable release = () -> release(context.pipeline());
      var _ = context.executor().schedule(release, HELD_MILLIS_MAX, TimeUnit.MILLISECONDS);
    }
    held.add(message);
    heldBytes += ((ByteBuf) message).readableBytes();
    if (heldBytes > HELD_BYTES_MAX) {
      release(context.pipeline());
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    release(context.pipeline());
    context.fireChannelInactive();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    if (!held.isEmpty()) {
      held.forEach(context::fireChannelRead);
      context.fireChannelReadComplete();
    }
  }
}
