package dev.muster.protocol.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.Await;
import dev.muster.store.memory.SocketBudget;
import dev.muster.store.raft.tls.TestAuthority;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a gate with one slot on real sockets, event loops and TLS. */
@Timeout(120)
class HandshakeTest {
  private final NioEventLoopGroup acceptor = new NioEventLoopGroup(1);
  private final NioEventLoopGroup loops = new NioEventLoopGroup(2);
  private final AcceptGates gates = new AcceptGates();
  private final List<Socket> clients = new ArrayList<>();
  private final List<Channel> admitted = new CopyOnWriteArrayList<>();

  /** Counts the ClientHellos that have reached a TLS engine. */
  private final AtomicInteger hellos = new AtomicInteger();

  /** Blocks the event loop of the first handshake, which keeps its slot meanwhile. */
  private volatile CompletableFuture<?> firstMayContinue = CompletableFuture.completedFuture(null);

  private SSLContext trusted;
  private int port;

  @BeforeEach
  void listen(@TempDir Path directory) throws Exception {
    var authority = new TestAuthority("authority");
    var files =
        authority.issue(
            directory,
            new TestAuthority.CertificateSpec("localhost", Duration.ofDays(1), "EC", List.of()));
    trusted = authority.trusted();
    var tls =
        SslContextBuilder.forServer(files.certificate().toFile(), files.key().toFile()).build();
    Channel listener =
        new ServerBootstrap()
            .group(acceptor, loops)
            .channel(NioServerSocketChannel.class)
            .handler(new AcceptGate(gates, new SocketBudget(10_000), 1, 1, () -> 0))
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    SslHandler engine = tls.newHandler(channel.alloc());
                    engine.setHandshakeTimeoutMillis(0);
                    channel.pipeline().addLast(new HelloRecorder(), engine);
                    admitted.add(channel);
                  }
                })
            .bind(InetAddress.getLoopbackAddress(), 0)
            .sync()
            .channel();
    port = ((InetSocketAddress) listener.localAddress()).getPort();
  }

  @AfterEach
  void stop() throws IOException {
    firstMayContinue.complete(null);
    List.of(acceptor, loops)
        .forEach(group -> group.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly());
    for (Socket client : clients) {
      client.close();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHandshakeWaitsUntilTheRunningOneHasEnded(boolean isSilentAtFirst) throws Exception {
    // Connections alternate between the event loops, so that of the second client stays free.
    Socket silent = isSilentAtFirst ? connect() : null;
    Await.until("it is admitted", () -> admitted.size() == clients.size());
    occupySlot();
    (isSilentAtFirst ? silent : connect()).getOutputStream().write(hello());
    Await.that("the second waits").during(Duration.ofMillis(300)).until(() -> hellos.get() == 1);
    firstMayContinue.complete(null);
    Await.until("the second has its turn, although the first stalls", () -> hellos.get() == 2);
  }

  @Test
  void silentPeersBlockNobodyAndMaySpeakLater() throws Exception {
    for (int i = 0; i < 50; i++) {
      connect();
    }
    Await.until("all are admitted", () -> admitted.size() == 50);
    shakeHands(connect());
    shakeHands(clients.get(0));
    assertEquals(2, hellos.get());
  }

  @Test
  void aClientThatHasLeftCostsNoKeyExchange() throws Exception {
    occupySlot();
    for (int i = 0; i < 10; i++) {
      try (Socket impatient = connect()) {
        impatient.getOutputStream().write(hello());
      }
    }
    firstMayContinue.complete(null);
    Await.until(
        "they are closed", () -> admitted.stream().filter(each -> !each.isOpen()).count() == 10);
    assertEquals(1, hellos.get());
    shakeHands(connect());
  }

  @Test
  void aProbeSkipsTheQueue() throws Exception {
    occupySlot();
    gates.recordProbe(InetAddress.getLoopbackAddress().getHostAddress());
    shakeHands(connect());
    long passesLeft =
        IntStream.range(0, 10).filter(i -> gates.takeProbePass(admitted.get(0))).count();
    assertEquals(AcceptGates.PASSES_PER_PROBE - 1, passesLeft);
  }

  private void occupySlot() throws IOException {
    firstMayContinue = new CompletableFuture<>();
    connect().getOutputStream().write(hello());
    Await.until("the handshake has begun", () -> hellos.get() == 1);
  }

  private Socket connect() throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(60_000);
    clients.add(socket);
    return socket;
  }

  private byte[] hello() throws IOException {
    var engine = trusted.createSSLEngine();
    engine.setUseClientMode(true);
    var bytes = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    engine.wrap(ByteBuffer.allocate(0), bytes);
    return Arrays.copyOf(bytes.array(), bytes.position());
  }

  private void shakeHands(Socket socket) throws IOException {
    ((SSLSocket) trusted.getSocketFactory().createSocket(socket, "localhost", port, false))
        .startHandshake();
  }

  private final class HelloRecorder extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
      if (hellos.incrementAndGet() == 1) {
        firstMayContinue.join();
      }
      context.pipeline().remove(this);
      context.fireChannelRead(bytes);
    }
  }
}
