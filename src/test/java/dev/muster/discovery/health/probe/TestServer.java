package dev.muster.discovery.health.probe;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** A loopback server that handles each connection as the test specifies. */
final class TestServer implements AutoCloseable {
  /** Handles a connection, which is closed afterwards. */
  interface Behavior {
    void serve(Socket socket) throws Exception;
  }

  private final ServerSocket socket;
  private final List<Socket> accepted = new CopyOnWriteArrayList<>();

  private TestServer(ServerSocket socket, Behavior behavior) {
    this.socket = socket;
    Thread acceptor = new Thread(() -> accept(behavior), "test-server");
    acceptor.setDaemon(true);
    acceptor.start();
  }

  static TestServer tcp(Behavior behavior) throws IOException {
    return new TestServer(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()), behavior);
  }

  static TestServer tls(KeyStore keys, Behavior behavior)
      throws IOException, GeneralSecurityException {
    KeyManagerFactory managers =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    managers.init(keys, Certificates.PASSWORD);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(managers.getKeyManagers(), null, null);
    return new TestServer(
        context
            .getServerSocketFactory()
            .createServerSocket(0, 50, InetAddress.getLoopbackAddress()),
        behavior);
  }

  /** Reads the request's headers, then writes a response. */
  static Behavior responding(String response) {
    return socket -> {
      readHead(socket);
      write(socket, response);
    };
  }

  static void write(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
    socket.getOutputStream().flush();
  }

  static String readHead(Socket socket) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      int next = socket.getInputStream().read();
      if (next < 0) {
        throw new IOException("closed");
      }
      head.append((char) next);
    }
    return head.toString();
  }

  private void accept(Behavior behavior) {
    while (!socket.isClosed()) {
      try {
        Socket client = socket.accept();
        synchronized (accepted) {
          accepted.add(client);
          accepted.notifyAll();
        }
        Thread server =
            new Thread(() -> {
              try (client) {
                behavior.serve(client);
              } catch (Exception clientGone) {
                // Tests assert on the prober's result instead.
              }
            });
        server.setDaemon(true);
        server.start();
      } catch (IOException closed) {
        return;
      }
    }
  }

  int port() {
    return socket.getLocalPort();
  }

  /**
   * Returns the number of connections so far. A client can be connected before the server accepts
   * it, so this opens one more connection and waits for that one: they are accepted in order.
   */
  int connections() throws IOException, InterruptedException {
    try (Socket last = new Socket(socket.getInetAddress(), port())) {
      synchronized (accepted) {
        int before = indexOf(last);
        while (before < 0) {
          accepted.wait();
          before = indexOf(last);
        }
        accepted.remove(before);
        return before;
      }
    }
  }

  private int indexOf(Socket client) {
    return accepted.stream().map(Socket::getPort).toList().indexOf(client.getLocalPort());
  }

  @Override
  public void close() {
    try {
      socket.close();
      for (Socket each : accepted) {
        each.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
