package dev.muster.client.internal.transport;

import dev.muster.client.internal.concurrent.Threads;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * An HTTP proxy on the loopback interface that leads every {@code CONNECT} to one fixed address.
 *
 * <p>The JDK's HTTP client connects only to the first address of a name. An IP address in the URL
 * would also become the {@code Host} header, for which a reverse proxy passes the request and its
 * token to its default site. Through a tunnel, the URL keeps the name, and TLS stays end to end.
 *
 * <p>Any local process can connect to the port, so the tunnel relays only for a connection that
 * presents this process's key. Few others may wait at a time, and not for long.
 */
final class Tunnel implements Closeable {
  private static final int CONNECTIONS_MAX = 1_024;
  private static final int UNKNOWN_MAX = 64;
  private static final int HEAD_BYTES_MAX = 8_192;
  private static final String KEY = "Tunnel " + UUID.randomUUID();
  private static final int END_OF_HEAD = 0x0d0a0d0a;

  private final ServerSocket listener;
  private final InetSocketAddress target;
  private final int connectTimeoutMillis;
  private final Set<Socket> clients = ConcurrentHashMap.newKeySet();

  /** The connections that have not yet presented the key, oldest first. */
  private final Queue<Socket> unknown = new ConcurrentLinkedQueue<>();

  Tunnel(InetSocketAddress target, int connectTimeoutMillis) throws IOException {
    this.listener = new ServerSocket(0, CONNECTIONS_MAX, InetAddress.getLoopbackAddress());
    this.target = target;
    this.connectTimeoutMillis = connectTimeoutMillis;
    start(listener, this::accept);
  }

  /** Adds the key to a request. The JDK sends that header only with its {@code CONNECT}. */
  static void authorize(HttpRequest.Builder request) {
    request.setHeader("Proxy-Authorization", KEY);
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
        unknown.add(client);
        // The client's own connections identify themselves at once, so the oldest one is idle.
        Socket oldest = unknown.size() > UNKNOWN_MAX ? unknown.poll() : null;
        if (oldest != null) {
          closeQuietly(oldest);
        }
        start(client, () -> relay(client));
      } else {
        client.close();
      }
    }
  }

  private void relay(Socket client) throws IOException {
    try {
      client.setSoTimeout(connectTimeoutMillis);
      if (!readHead(client.getInputStream()).contains(KEY)) {
        return;
      }
      client.setSoTimeout(0);
    } finally {
      unknown.remove(client);
    }
    // The JDK's HTTP client ignores a SOCKS proxy, which a plain socket would use.
    try (Socket server = new Socket(Proxy.NO_PROXY)) {
      server.connect(target, connectTimeoutMillis);
      client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      start(client, () -> copy(server, client));
      copy(client, server);
    }
  }

  private static String readHead(InputStream in) throws IOException {
    StringBuilder head = new StringBuilder();
    int lastFourBytes = 0;
    while (lastFourBytes != END_OF_HEAD) {
      int next = in.read();
      if (next < 0 || head.length() == HEAD_BYTES_MAX) {
        throw new EOFException();
      }
      head.append((char) next);
      lastFourBytes = (lastFourBytes << 8) | next;
    }
    return head.toString();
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
