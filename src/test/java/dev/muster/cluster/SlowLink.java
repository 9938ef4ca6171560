package dev.muster.cluster;

import dev.muster.store.core.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * A TCP proxy to each node of a cluster, which delays the data in both directions. While the link
 * is cut, connections stay open and their data waits, as it does when a network drops packets.
 */
final class SlowLink implements AutoCloseable {
  private final long oneWayNanos;
  private final List<ServerSocket> listeners = new ArrayList<>();
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private volatile CountDownLatch healed = new CountDownLatch(0);

  /** Bytes in transit. Empty data is the end of the stream. */
  private record Packet(Bytes data, long dueNanos) {}

  SlowLink(MusterCluster target, Duration roundTrip) throws IOException {
    oneWayNanos = roundTrip.toNanos() / 2;
    for (MusterProcess node : target.nodes()) {
      var listener = new ServerSocket(Ports.free(), 0, InetAddress.getLoopbackAddress());
      listeners.add(listener);
      threads.execute(() -> accept(listener, node.httpPort()));
    }
  }

  /** Returns the URLs of the proxies, separated by commas. */
  String urls() {
    return listeners.stream()
        .map(listener -> "http://127.0.0.1:" + listener.getLocalPort())
        .collect(Collectors.joining(","));
  }

  void cut() {
    healed = new CountDownLatch(1);
  }

  void heal() {
    healed.countDown();
  }

  private void accept(ServerSocket listener, int port) {
    while (!listener.isClosed()) {
      try {
        Socket client = listener.accept();
        sockets.add(client);
        Socket server = new Socket();
        sockets.add(server);
        try {
          server.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
          relay(client, server);
          relay(server, client);
        } catch (IOException nodeIsDown) {
          client.close();
        }
      } catch (IOException closed) {
        return;
      }
    }
  }

  private void relay(Socket from, Socket to) throws IOException {
    to.setTcpNoDelay(true);
    BlockingQueue<Packet> inTransit = new LinkedBlockingQueue<>();
    threads.execute(() -> receive(from, inTransit));
    threads.execute(() -> deliver(inTransit, to));
  }

  private void receive(Socket from, BlockingQueue<Packet> inTransit) {
    byte[] buffer = new byte[16 << 10];
    int length;
    do {
      try {
        length = Math.max(0, from.getInputStream().read(buffer));
      } catch (IOException reset) {
        length = 0;
      }
      inTransit.add(
          new Packet(Bytes.wrap(Arrays.copyOf(buffer, length)), System.nanoTime() + oneWayNanos));
    } while (length > 0);
  }

  private void deliver(BlockingQueue<Packet> inTransit, Socket to) {
    try (to) {
      Packet packet;
      do {
        packet = inTransit.take();
        TimeUnit.NANOSECONDS.sleep(packet.dueNanos - System.nanoTime());
        healed.await();
        to.getOutputStream().write(packet.data.array());
      } while (packet.data.length() > 0);
    } catch (IOException | InterruptedException ended) {
      // Closing the socket tells the other side.
    } finally {
      sockets.remove(to);
    }
  }

  @Override
  public void close() throws IOException {
    for (ServerSocket listener : listeners) {
      listener.close();
    }
    for (Socket socket : sockets) {
      socket.close();
    }
    threads.shutdownNow();
  }
}
