package dev.muster.protocol.dns;

import dev.muster.service.discovery.PublicCatalog;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.datagram.DatagramPacket;
import io.vertx.core.datagram.DatagramSocket;
import io.vertx.core.datagram.DatagramSocketOptions;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import java.net.BindException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;

/**
 * Serves DNS over UDP and TCP on the same address and port, with limits on connections, queries in
 * flight and response size.
 */
public final class DnsServer implements AutoCloseable {
  /** Attempts to find a random port that is free for both UDP and TCP. */
  private static final int BIND_ATTEMPTS_MAX = 20;

  private final DnsSettings settings;
  private final QueryHandler handler;
  private final Connections connections = new Connections();
  private final Vertx vertx;
  private final int idleSeconds;
  private DatagramSocket udp;
  private NetServer tcp;

  /** Creates a server. {@code random} is thread-safe and uniform in [0, 1). */
  public DnsServer(
      Vertx vertx,
      PublicCatalog catalog,
      DnsSettings settings,
      DoubleSupplier random,
      DnsListener listener) {
    this(vertx, catalog, settings, random, listener, DnsLimits.IDLE_SECONDS);
  }

  DnsServer(
      Vertx vertx,
      PublicCatalog catalog,
      DnsSettings settings,
      DoubleSupplier random,
      DnsListener listener,
      int idleSeconds) {
    this.vertx = vertx;
    this.idleSeconds = idleSeconds;
    this.settings = settings;
    this.handler = new QueryHandler(vertx, catalog, new Responder(settings, random), listener);
    this.udp = createUdpSocket();
    this.tcp = createTcpServer();
  }

  /** Starts serving, and yields the port. Fails with {@link BindException} if it is in use. */
  public Future<Integer> listen() {
    handler.catchUp();
    return listen(BIND_ATTEMPTS_MAX);
  }

  private Future<Integer> listen(int attempts) {
    return udp.listen(settings.port(), settings.address())
        .compose(bound -> {
          int port = bound.localAddress().port();
          return tcp.listen(port, settings.address())
              .map(port)
              .recover(failure -> {
                if (settings.port() != 0 || attempts == 1 || !(failure instanceof BindException)) {
                  return Future.failedFuture(failure);
                }
                DatagramSocket previousUdp = udp;
                udp = createUdpSocket();
                tcp = createTcpServer();
                return previousUdp.close().compose(closed -> listen(attempts - 1));
              });
        });
  }

  private DatagramSocket createUdpSocket() {
    DatagramSocket socket =
        vertx.createDatagramSocket(
            new DatagramSocketOptions().setIpV6(settings.address().indexOf(':') >= 0));
    return socket.handler(packet -> onPacket(socket, packet)).exceptionHandler(failure -> {});
  }

  private void onPacket(DatagramSocket socket, DatagramPacket packet) {
    handler.respond(
        packet.data().getBytes(),
        true,
        // A failed send is ignored, like any lost datagram.
        response ->
            socket.send(
                Buffer.buffer(response),
                packet.sender().port(),
                packet.sender().host(),
                sent -> {}));
  }

  private NetServer createTcpServer() {
    return vertx
        .createNetServer(
            new NetServerOptions().setIdleTimeout(idleSeconds).setIdleTimeoutUnit(TimeUnit.SECONDS))
        .connectHandler(this::onConnect)
        .exceptionHandler(failure -> {});
  }

  private void onConnect(NetSocket socket) {
    String address = socket.remoteAddress().hostAddress();
    if (!connections.tryAdd(address)) {
      socket.close();
      return;
    }
    socket.closeHandler(closed -> connections.remove(address));
    TcpQueries.read(socket, handler);
  }

  @Override
  public void close() {
    handler.close();
    udp.close();
    tcp.close();
  }

  /** Counts TCP connections, in total and per address. */
  private static final class Connections {
    private final Map<String, Integer> byAddress = new HashMap<>();
    private int total;

    synchronized boolean tryAdd(String address) {
      int addressCount = byAddress.getOrDefault(address, 0);
      if (total >= DnsLimits.CONNECTIONS_MAX
          || addressCount >= DnsLimits.CONNECTIONS_PER_ADDRESS_MAX) {
        return false;
      }
      total++;
      byAddress.put(address, addressCount + 1);
      return true;
    }

    synchronized void remove(String address) {
      total--;
      byAddress.compute(address, (key, count) -> count == null || count <= 1 ? null : count - 1);
    }
  }
}
