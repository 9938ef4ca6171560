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
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.ssl.SslHandler;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;

/** An HTTP/1.1 connection of a simulated process, with at most one request in flight. */
final class FleetConnection extends SimpleChannelInboundHandler<FullHttpResponse> {
  /** A response with its decompressed body. */
  record Response(int status, HttpHeaders headers, String text) {
    boolean isRetryable() {
      return status == 429 || status >= 500;
    }

    boolean isCutOff() {
      return headers.contains("Muster-Cut-Off");
    }

    boolean closesConnection() {
      return headers.contains("Connection", "close", true);
    }

    long number(String header) {
      return Long.parseLong(headers.get(header, "0").replace("\"", "").replace("-gzip", ""));
    }
  }

  /** The keep-alive time of the HTTP client in recent JDKs. */
  private static final long IDLE_MILLIS_MAX = 30_000;

  private final Fleet fleet;
  private final ChannelFuture connected;
  private final CompletableFuture<Boolean> ready = new CompletableFuture<>();
  private final Consumer<FleetConnection> onIdle;
  private CompletableFuture<Response> waiting = CompletableFuture.completedFuture(null);
  private Future<?> idleTimeout = waiting;
  private boolean isHeartbeat;
  private long receivedBytes;
  private boolean isWritten;

  /** Connects. The timeout applies to TCP and to the TLS handshake. */
  FleetConnection(
      SimulatedProcess process, URI server, int timeoutMillis, Consumer<FleetConnection> onIdle) {
    this.fleet = process.fleet;
    this.onIdle = onIdle;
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
                    channel.closeFuture().addListener(closed -> fleet.freeSockets++);
                    if (--fleet.freeSockets < 0) {
                      fleet.count("out of file descriptors");
                      channel.close();
                      return;
                    }
                    channel.pipeline().addLast(new ByteCounter());
                    if (fleet.tls != null) {
                      // The name keeps a process from resuming the sessions of others.
                      SslHandler tls =
                          fleet.tls.newHandler(channel.alloc(), process.name, server.getPort());
                      tls.setHandshakeTimeoutMillis(timeoutMillis);
                      tls.handshakeFuture().addListener(done -> ready.complete(done.isSuccess()));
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
            .connect(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), server.getPort()),
                new InetSocketAddress(process.address, 0));
    connected.addListener(done -> {
      fleet.count(done.isSuccess() ? "connections" : "refused");
      process.connections += done.isSuccess() ? 1 : 0;
      if (fleet.tls == null || !done.isSuccess()) {
        ready.complete(done.isSuccess());
      }
    });
    connected.channel().closeFuture().addListener(closed -> onClosed());
  }

  void close() {
    connected.channel().close();
  }

  boolean isOpen() {
    return connected.channel().isOpen();
  }

  /** Returns whether a request has left and has no response yet. */
  boolean isWaiting() {
    return !waiting.isDone() && isWritten;
  }

  /**
   * Sends a request. The target is a method and a path, and each header ends with CRLF. Cancelling
   * the future closes the connection.
   */
  CompletableFuture<Response> send(String target, String headers, String body, long timeoutMillis) {
    CompletableFuture<Response> result = send(target, headers, body, () -> true);
    Future<?> timeout =
        fleet.after(
            timeoutMillis, () -> result.completeExceptionally(new HttpTimeoutException(target)));
    result.whenComplete((response, failure) -> timeout.cancel(false));
    return result;
  }

  /** Sends a request without a timeout, if {@code maySend} agrees once the connection is ready. */
  CompletableFuture<Response> send(
      String target, String headers, String body, BooleanSupplier maySend) {
    String request =
        target
            + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: "
            + body.length()
            + "\r\n"
            + headers
            + "\r\n"
            + body;
    CompletableFuture<Response> result = new CompletableFuture<>();
    idleTimeout.cancel(false);
    waiting = result;
    isHeartbeat = SimulatedProcess.isHeartbeat(target);
    isWritten = false;
    receivedBytes = 0;
    Channel channel = connected.channel();
    result.whenComplete((response, failure) -> {
      if (failure != null) {
        String outcome = failure instanceof HttpTimeoutException ? "timed out " : "failed ";
        fleet.count(
            (result.isCancelled() ? "abandoned " : outcome)
                + target.substring(0, target.indexOf(' ')));
        channel.close();
      }
    });
    ready.thenAccept(isReady -> {
      isWritten = isReady && channel.isActive() && maySend.getAsBoolean();
      if (isWritten) {
        channel.writeAndFlush(ByteBufUtil.writeAscii(channel.alloc(), request));
      } else {
        onClosed();
      }
    });
    return result;
  }

  private void onClosed() {
    if (!fleet.loop.isShuttingDown()) {
      waiting.completeExceptionally(isWritten ? new IOException("closed") : new ConnectException());
    }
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
    Response received =
        new Response(
            response.status().code(),
            response.headers(),
            new String(body, StandardCharsets.ISO_8859_1));
    fleet.receivedBytes += isHeartbeat ? 0 : receivedBytes;
    if (received.isRetryable()) {
      fleet.count("status " + received.status());
    }
    if (received.closesConnection()) {
      fleet.loop.execute(context::close);
    } else {
      idleTimeout = fleet.after(IDLE_MILLIS_MAX, context::close);
      onIdle.accept(this);
    }
    waiting.complete(received);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (!(cause instanceof IOException || cause instanceof CodecException)) {
      fleet.failure = cause;
    }
    context.close();
  }

  private final class ByteCounter extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
      receivedBytes += ((ByteBuf) bytes).readableBytes();
      context.fireChannelRead(bytes);
    }
  }
}
