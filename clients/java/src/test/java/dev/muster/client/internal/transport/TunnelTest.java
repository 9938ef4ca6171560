package dev.muster.client.internal.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Connects to a tunnel as another local process would. */
class TunnelTest {
  private final ServerSocket target = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
  private final List<AutoCloseable> opened = new ArrayList<>(List.of(target));

  TunnelTest() throws IOException {}

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  @Test
  void closesTheOldestOfManyIdleConnections() throws IOException {
    Tunnel tunnel = open(600_000);
    List<Socket> idle = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      idle.add(connect(tunnel));
    }
    for (Socket oldest : idle.subList(0, 100 - 64)) {
      assertEquals(-1, oldest.getInputStream().read());
    }
  }

  @Test
  void closesAnIdleConnectionAfterTheConnectTimeout() throws IOException {
    assertEquals(-1, connect(open(50)).getInputStream().read());
  }

  @Test
  void relaysNothingWithoutTheKey() throws IOException {
    Socket stranger = connect(open(600_000));
    stranger.getOutputStream().write("CONNECT node:443 HTTP/1.1\r\n\r\n".getBytes(US_ASCII));
    assertEquals(-1, stranger.getInputStream().read());
  }

  private Tunnel open(int timeoutMillis) throws IOException {
    Tunnel tunnel = new Tunnel((InetSocketAddress) target.getLocalSocketAddress(), timeoutMillis);
    opened.add(tunnel);
    return tunnel;
  }

  private Socket connect(Tunnel tunnel) throws IOException {
    Socket socket = new Socket(Proxy.NO_PROXY);
    opened.add(socket);
    socket.connect(tunnel.address());
    socket.setSoTimeout(20_000);
    return socket;
  }
}
