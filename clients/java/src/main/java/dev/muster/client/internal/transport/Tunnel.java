package dev.muster.client.internal.transport;

import dev.muster.client.internal.concurrent.Threads;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An HTTP proxy on the loopback interface that leads every {@code CONNECT} to one fixed address.
 *
 * <p>The JDK's HTTP client connects only to the first address of a name. An IP address in the URL
 * would also become the {@code Host} header, for which a reverse proxy passes the request and its
 * token to its default site. Through a tunnel, the URL keeps the name, and TLS stays end to end.
 */
final class Tunnel implements Closeable {
  private static final int CONNECTIONS_MAX = 1_024;
  private static final int END_OF_HEAD = 0x0d0a0d0a;

  private final ServerSocket listener;
  private final InetSocketAddress target;
  private final int connectTimeoutMillis;
  private final Set<Socket> clients = ConcurrentHashMap.newKeySet();

  Tunnel(InetSocketAddress target, int connectTimeoutMillis) throws IOException {
    this.listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    this.target = target;
    this.connectTimeoutMillis = connectTimeoutMillis;
    start(listener, this::accept);
  }

  InetSocketAddress address() {
    return new InetSocketAddress(listener.getInetAddress(), listener.getLocalPort());
  }

  boolean isOpen() {
    return !listener.isClosed();
  }

  @Override
  public void close() {
    closeQuietly(listener);
    clients.forEach(Tunnel::closeQuietly);
  }

  private void accept() throws IOException {
    while (isOpen()) {
      Socket client = listener.accept();
      clients.removeIf(Socket::isClosed);
      if (clients.size() < CONNECTIONS_MAX) {
        clients.add(client);
        start(client, () -> relay(client));
      } else {
        client.close();
      }
    }
  }

  private void relay(Socket client) throws IOException {
    skipHead(client.getInputStream());
    try (Socket server = new Socket()) {
      server.connect(target, connectTimeoutMillis);
      client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      start(client, () -> copy(server, client));
      copy(client, server);
    }
  }

  private static void skipHead(InputStream in) throws IOException {
    int lastFourBytes = 0;
    while (lastFourBytes != END_OF_HEAD) {
      int next = in.read();
      if (next < 0) {
        throw new EOFException();
      }
      lastFourBytes = (lastFourBytes << 8) | next;
    }
  }

  private static void copy(Socket from, Socket to) throws IOException {
    to.setTcpNoDelay(true);
    from.getInputStream().transferTo(to.getOutputStream());
  }

  private interface Task {
    void run() throws IOException;
  }

  /** Runs a task on a thread of its own, and then closes the socket. */
  private static void start(Closeable socket, Task task) {
    Runnable closing =
        () -> {
          try (socket) {
            task.run();
          } catch (IOException e) {
            // The HTTP client sees the closed socket, and fails its request.
          }
        };
    Threads.named("muster-client-tunnel").newThread(closing).start();
  }

  private static void closeQuietly(Closeable socket) {
    try {
      socket.close();
    } catch (IOException e) {
      // The socket is unusable either way.
    }
  }
}
