package dev.muster.bench;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.CodecException;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.ssl.SslHandler;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/** An HTTP/1.1 connection of a simulated process, with at most one request in flight. */
final class FleetConnection extends SimpleChannelInboundHandler<FullHttpResponse> {
  /** A response with its decompressed body. */
  record Response(int status, HttpHeaders headers, String text) {
    static final Response FAILED = new Response(0, EmptyHttpHeaders.INSTANCE, "");

    long number(String header) {
      return Long.parseLong(headers.get(header, "0").replace("\"", "").replace("-gzip", ""));
    }
  }

  private final Fleet fleet;
  private final ChannelFuture connected;
  private @Nullable Consumer<Response> waiting;
  private @Nullable Future<?> timeout;
  private long receivedBytes;
  private boolean isWritten;

  /** Connects. The timeout covers the TLS handshake, as in the JDK's HTTP client. */
  FleetConnection(Fleet fleet, SimulatedProcess process, int timeoutMillis) {
    this.fleet = fleet;
    fleet.count("connections");
    connected =
        new Bootstrap()
            .group(fleet.loop)
            .channel(NioSocketChannel.class)
            .disableResolver()
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, timeoutMillis)
            .option(ChannelOption.SO_LINGER, 0) // Leaves no port in TIME_WAIT.
            .handler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    channel.pipeline().addLast(new ByteCounter());
                    if (fleet.tls != null) {
                      // The name keeps a process from resuming the sessions of others.
                      SslHandler tls =
                          fleet.tls.newHandler(
                              channel.alloc(), process.name, fleet.server.getPort());
                      tls.setHandshakeTimeoutMillis(timeoutMillis);
                      channel.pipeline().addLast(tls);
                    }
                    channel
                        .pipeline()
                        .addLast(
                            new HttpResponseDecoder(4_096, 8_192, 1 << 20),
                            new HttpObjectAggregator(1 << 20),
                            FleetConnection.this);
                  }
                })
            .connect(fleet.server, new InetSocketAddress(process.address, 0));
    connected.channel().closeFuture().addListener(closed -> complete(Response.FAILED));
  }

  boolean isOpen() {
    return connected.channel().isOpen();
  }

  /** Returns whether a request has left and has no response yet. */
  boolean isWaiting() {
    return waiting != null && isWritten;
  }

  /** Returns the bytes that have arrived since the last request, including those of TLS. */
  long receivedBytes() {
    return receivedBytes;
  }

  void send(String request, long timeoutMillis, Consumer<Response> then) {
    waiting = then;
    isWritten = false;
    receivedBytes = 0;
    Channel channel = connected.channel();
    timeout = fleet.after(timeoutMillis, channel::close);
    connected.addListener(
        done ->
            channel
                .writeAndFlush(ByteBufUtil.writeAscii(channel.alloc(), request))
                .addListener(
                    written -> {
                      isWritten = written.isSuccess();
                      if (!isWritten) {
                        channel.close();
                        complete(Response.FAILED);
                      }
                    }));
  }

  /** Closes the connection without reporting a failure. */
  void abort() {
    waiting = null;
    connected.channel().close();
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response)
      throws IOException {
    byte[] body = ByteBufUtil.getBytes(response.content());
    if (body.length > 0 && response.headers().contains(HttpHeaderNames.CONTENT_ENCODING)) {
      int size = response.content().getIntLE(body.length - Integer.BYTES);
      try (var gzip = new GZIPInputStream(new ByteArrayInputStream(body), body.length)) {
        body = new byte[size];
        gzip.readNBytes(body, 0, size);
      }
    }
    complete(
        new Response(
            response.status().code(),
            response.headers(),
            new String(body, StandardCharsets.ISO_8859_1)));
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (!(cause instanceof IOException || cause instanceof CodecException)) {
      fleet.failure = cause;
    }
    context.close();
  }

  private void complete(Response response) {
    Consumer<Response> then = waiting;
    waiting = null;
    if (timeout != null) {
      timeout.cancel(false);
    }
    if (then != null) {
      then.accept(response);
    }
  }

  private final class ByteCounter extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
      receivedBytes += ((ByteBuf) bytes).readableBytes();
      context.fireChannelRead(bytes);
    }
  }
}
