package dev.muster.protocol.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.TimeUnit;

/**
 * Holds a connection's slot of the {@link AcceptGate} until its TLS handshake has ended, or without
 * TLS until its first bytes were read.
 *
 * <p>The ClientHello is held back for one more round of reads. That round finds the end of the
 * stream if the client has given up, which saves the key exchange. A silent peer returns its slot
 * at once, and needs another when it speaks.
 *
 * <p>Runs on the connection's event loop, as the first handler.
 */
final class Handshake extends ChannelInboundHandlerAdapter {
  /**
   * A peer that takes longer than this and a round of reads to respond continues without a slot.
   * Otherwise distant peers would keep the slots while the node has nothing to do.
   */
  static final long PEER_MILLIS_MAX = 5;

  /** More than any ClientHello. The TLS engine gets such input at once, and rejects it. */
  private static final int HELD_BYTES_MAX = 16 << 10;

  /** The slots of a gate. A handshake has one when it is created. */
  interface Slots {
    /** Runs the action, on any thread, once the caller has a slot again. */
    void acquire(Runnable then);

    void release();
  }

  private final Channel connection;
  private final Slots slots;

  /** On the heap, so that it needs no release. Dropped once it was passed on. */
  private ByteBuf hello = Unpooled.buffer(0);

  private boolean hasSlot = true;

  Handshake(Channel connection, Slots slots) {
    this.connection = connection;
    this.slots = slots;
    var _ = connection.closeFuture().addListener(closed -> release());
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    afterReads(() -> afterReads(() -> useSlot(context)));
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (context.pipeline().get(SslHandler.class) == null) {
      context.pipeline().remove(this);
      context.fireChannelRead(message);
      return;
    }
    if (!hasSlot && !hello.isReadable()) {
      slots.acquire(() ->
          afterReads(() -> {
            hasSlot = true;
            useSlot(context);
          }));
    }
    hello.writeBytes((ByteBuf) message);
    ReferenceCountUtil.release(message);
    if (hello.readableBytes() > HELD_BYTES_MAX) {
      passOnHello(context);
    }
  }

  private void useSlot(ChannelHandlerContext context) {
    SslHandler tls = context.pipeline().get(SslHandler.class);
    if (tls == null || !connection.isActive() || !hello.isReadable()) {
      release();
      return;
    }
    passOnHello(context);
    var timeout =
        context
            .executor()
            .schedule(() -> afterReads(this::release), PEER_MILLIS_MAX, TimeUnit.MILLISECONDS);
    var _ =
        tls.handshakeFuture()
            .addListener(ended -> {
              timeout.cancel(false);
              release();
            });
  }

  private void passOnHello(ChannelHandlerContext context) {
    context.pipeline().remove(this).fireChannelRead(hello).fireChannelReadComplete();
    hello = Unpooled.EMPTY_BUFFER;
  }

  private void release() {
    if (hasSlot) {
      hasSlot = false;
      slots.release();
    }
  }

  /**
   * Runs an action after the event loop's next round of reads. The loop collects the due timers
   * before it runs its tasks, so only a timer that one of its own tasks sets is sure to wait.
   */
  private void afterReads(Runnable action) {
    EventLoop loop = connection.eventLoop();
    loop.execute(() -> {
      var _ = loop.schedule(action, 0, TimeUnit.NANOSECONDS);
    });
  }
}
