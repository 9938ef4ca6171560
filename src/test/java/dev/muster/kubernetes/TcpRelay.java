package dev.muster.kubernetes;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Forwards connections to a port on loopback, so that a test can keep one client away from it. */
final class TcpRelay implements AutoCloseable {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final ServerSocket listener = new ServerSocket(0, 0, LOOPBACK);
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private volatile boolean refuses;

  TcpRelay(int targetPort) throws IOException {
    threads.submit(() -> {
      while (true) {
        Socket client = listener.accept();
        threads.submit(() -> forward(client, targetPort));
      }
    });
  }

  int port() {
    return listener.getLocalPort();
  }

  /** Sets whether new connections are closed at once. */
  void refuse(boolean value) {
    refuses = value;
  }

  private long forward(Socket client, int targetPort) throws IOException {
    try (client;
        Socket server = refuses ? null : new Socket(LOOPBACK, targetPort)) {
      if (server == null) {
        return 0;
      }
      threads.submit(() -> copy(client, server));
      return copy(server, client);
    }
  }

  private static long copy(Socket from, Socket to) throws IOException {
    try (to) {
      to.setTcpNoDelay(true);
      return from.getInputStream().transferTo(to.getOutputStream());
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    threads.shutdownNow();
  }
}
