package dev.muster.protocol.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.nio.AbstractNioChannel.NioUnsafe;
import java.io.IOException;
import java.nio.channels.SocketChannel;

/**
 * Reads from a connection that has no event loop yet, to find out whether its peer has closed it.
 * As the connection's first handler, it then passes on what it has read.
 */
final class ReadAhead extends ChannelInboundHandlerAdapter {
  /** Enough for a ClientHello with a post-quantum key share. The event loop reads any rest. */
  static final int BYTES_MAX = 4 << 10;

  /** On the heap, so that it needs no release. */
  private final ByteBuf received = Unpooled.wrappedBuffer(new byte[BYTES_MAX]).clear();

  /** Returns whether the peer is known to have closed or reset the connection. Does not block. */
  boolean findsEnd(Channel connection) {
    if (!(connection.unsafe() instanceof NioUnsafe nio
        && nio.ch() instanceof SocketChannel socket)) {
      return false;
    }
    try {
      int count;
      do {
        count = received.writeBytes(socket, received.writableBytes());
      } while (count > 0);
      return count < 0;
    } catch (IOException reset) {
      return true;
    }
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    context.fireChannelActive();
    if (received.isReadable()) {
      context.fireChannelRead(received).fireChannelReadComplete();
    }
    context.pipeline().remove(this);
  }
}
