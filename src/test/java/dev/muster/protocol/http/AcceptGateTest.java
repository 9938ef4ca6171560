package dev.muster.protocol.http;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.memory.SocketBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.FixedLengthFrameDecoder;
import io.netty.handler.ssl.SslHandler;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AcceptGateTest {
  private final AcceptGates gates = new AcceptGates();
  private long nowNanos;

  /** Starts one connection at a time, and has file descriptors for six. */
  private final EmbeddedChannel listener =
      new EmbeddedChannel(new AcceptGate(gates, new SocketBudget(8), 1, 1, () -> nowNanos));

  private List<EmbeddedChannel> accept(int count) {
    List<EmbeddedChannel> accepted = Stream.generate(EmbeddedChannel::new).limit(count).toList();
    accepted.forEach(listener::writeInbound);
    return accepted;
  }

  /** Lets the event loop of the started connection take a turn, and returns that connection. */
  private EmbeddedChannel serveNext() {
    EmbeddedChannel started = listener.readInbound();
    assertNull(listener.readInbound(), "only one connection may be starting");
    for (int round = 0; round < 4; round++) {
      started.runPendingTasks();
    }
    listener.runPendingTasks();
    return started;
  }

  private static List<Boolean> areOpen(List<EmbeddedChannel> connections) {
    return connections.stream().map(EmbeddedChannel::isOpen).toList();
  }

  @Test
  void aShortQueueIsServedInOrder() {
    accept(3).forEach(connection -> assertSame(connection, serveNext()));
  }

  @Test
  void aBacklogIsServedFromBothEndsWhileCallersKeepComing() {
    List<EmbeddedChannel> burst = accept(4);
    nowNanos += AcceptGate.PLAIN_BACKLOG_NANOS;
    for (EmbeddedChannel oldest : burst.subList(0, 3)) {
      EmbeddedChannel newest = accept(1).get(0);
      assertSame(oldest, serveNext());
      assertSame(newest, serveNext());
      var unused = newest.close();
    }
  }

  @Test
  void aSecondOfWaitingIsNoOverloadWithoutTls() {
    List<Duration> reports = new ArrayList<>();
    gates.onBacklog(reports::add);
    List<EmbeddedChannel> burst = accept(4);
    nowNanos += TimeUnit.SECONDS.toNanos(1);
    burst.forEach(connection -> assertSame(connection, serveNext()));
    assertEquals(List.of(), reports);
  }

  @Test
  void aConnectionThatWaitedTooLongIsClosedUnread() {
    List<EmbeddedChannel> burst = accept(2);
    nowNanos += AcceptGate.WAIT_NANOS_MAX;
    serveNext();
    assertEquals(List.of(true, false), areOpen(burst));
    assertNull(listener.readInbound());
  }

  @Test
  void theOldestWaitingConnectionYieldsItsFileDescriptor() {
    List<EmbeddedChannel> burst = accept(7);
    assertEquals(List.of(true, false, true, true, true, true, true), areOpen(burst));
    var unused = serveNext().close();
    accept(1);
    assertTrue(burst.get(2).isOpen(), "the closed connection has made room");
  }

  @Test
  void aBacklogLeavesFileDescriptorsToOtherListeners() {
    var sockets = new SocketBudget(1_000);
    var busy = new EmbeddedChannel(new AcceptGate(gates, sockets, 1, 1, () -> nowNanos));
    var readiness = new EmbeddedChannel(new AcceptGate(gates, sockets, 1, 1, () -> nowNanos));
    Stream.generate(EmbeddedChannel::new).limit(1_000).forEach(busy::writeInbound);

    var probe = new EmbeddedChannel();
    readiness.writeInbound(probe);

    assertSame(probe, readiness.readInbound());
  }

  @ParameterizedTest
  @CsvSource({"900, 2", "2000, 6", "30000, 10"})
  void theSlotsGrowWithTheLongestWait(long waitMillis, int started) {
    var busy =
        new EmbeddedChannel(new AcceptGate(gates, new SocketBudget(100), 2, 10, () -> nowNanos));
    Stream.generate(EmbeddedChannel::new).limit(20).forEach(busy::writeInbound);

    nowNanos += TimeUnit.MILLISECONDS.toNanos(waitMillis);
    busy.writeInbound(new EmbeddedChannel());

    assertEquals(started, busy.inboundMessages().size());
  }

  @Test
  void closingTheListenerClosesTheWaitingConnections() {
    List<EmbeddedChannel> burst = accept(2);
    var unused = listener.close();
    assertEquals(List.of(true, false), areOpen(burst));
  }

  @Test
  void onlyALastingQueueIsReportedAsABacklog() throws Exception {
    List<Duration> reports = new ArrayList<>();
    gates.onBacklog(reports::add);
    nowNanos += AcceptGate.WAIT_NANOS_MAX;
    acceptWithTls();
    accept(4);
    serveNext();
    assertEquals(List.of(), reports);
    nowNanos += AcceptGate.BACKLOG_NANOS;
    serveNext();
    serveNext();
    nowNanos += TimeUnit.SECONDS.toNanos(3);
    accept(1);
    assertEquals(List.of(Duration.ofMillis(500), Duration.ofMillis(3_500)), reports);
  }

  @Test
  void inATlsBacklogOnlyPeersThatStillWaitGetASlotAndLoseNoByte() throws Exception {
    acceptWithTls();
    var loops = new NioEventLoopGroup(1);
    var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (var server = ServerSocketChannel.open().bind(loopback);
        var patient = SocketChannel.open()) {
      Channel closed = acceptFromDepartedPeer(server, -1);
      patient.connect(server.getLocalAddress());
      byte[] sent = new byte[ReadAhead.BYTES_MAX + 100];
      new Random(1).nextBytes(sent);
      patient.write(ByteBuffer.wrap(sent));
      Channel waiting = new NioSocketChannel(server.accept());
      Channel reset = acceptFromDepartedPeer(server, 0);
      listener.writeInbound(closed, waiting, reset);
      nowNanos += AcceptGate.BACKLOG_NANOS;

      serveNext();

      assertSame(waiting, listener.readInbound());
      assertFalse(closed.isOpen() || reset.isOpen());
      var received = new CompletableFuture<byte[]>();
      waiting
          .pipeline()
          .addLast(
              new FixedLengthFrameDecoder(sent.length),
              new SimpleChannelInboundHandler<ByteBuf>() {
                @Override
                protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
                  received.complete(ByteBufUtil.getBytes(bytes));
                }
              });
      loops.register(waiting);
      assertArrayEquals(sent, received.get(30, TimeUnit.SECONDS));
    } finally {
      loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
  }

  /** Returns a connection whose end has arrived. A linger of 0 resets it. */
  private static Channel acceptFromDepartedPeer(ServerSocketChannel server, int lingerSeconds)
      throws IOException {
    SocketChannel accepted;
    try (var peer = SocketChannel.open(server.getLocalAddress())) {
      accepted = server.accept();
      peer.setOption(StandardSocketOptions.SO_LINGER, lingerSeconds);
    }
    try (var selector = Selector.open()) {
      accepted.configureBlocking(false).register(selector, SelectionKey.OP_READ);
      assertEquals(1, selector.select(30_000));
    }
    return new NioSocketChannel(accepted);
  }

  private void acceptWithTls() throws Exception {
    SSLEngine engine = SSLContext.getDefault().createSSLEngine();
    engine.setUseClientMode(false);
    accept(1).get(0).pipeline().addLast(new SslHandler(engine));
  }

  @Test
  void connectionsWaitUntilAPauseHasEndedEvenInAFailure() {
    Vertx vertx = Vertx.vertx();
    try {
      List<Duration> reports = new ArrayList<>();
      gates.onBacklog(reports::add);
      List<EmbeddedChannel> held = new ArrayList<>();
      Runnable failingReload =
          () -> {
            held.addAll(accept(1));
            nowNanos += AcceptGate.PLAIN_BACKLOG_NANOS;
            listener.advanceTimeBy(1, TimeUnit.SECONDS);
            listener.runPendingTasks();
            assertNull(listener.readInbound());
            throw new IllegalStateException();
          };
      assertThrows(IllegalStateException.class, () -> gates.whilePaused(vertx, failingReload));
      listener.advanceTimeBy(1, TimeUnit.SECONDS);
      listener.runPendingTasks();
      assertSame(held.get(0), serveNext());
      assertEquals(List.of(), reports, "a pause is no overload");
    } finally {
      vertx.close();
    }
  }
}
