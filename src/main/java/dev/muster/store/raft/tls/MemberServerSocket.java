package dev.muster.store.raft.tls;

import dev.muster.concurrent.Threads;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/**
 * Returns only connections that have completed the TLS handshake. JGroups accepts and reads each
 * new connection on one thread, which a silent client could otherwise block.
 */
final class MemberServerSocket extends ServerSocket {
  /** Generous, because the machine may be overloaded. */
  private static final int HANDSHAKE_SECONDS_MAX = 5;

  /** Each handshake uses a thread. */
  private static final int HANDSHAKES_MAX = 64;

  /** Large enough for members to connect during a flood of other connections. */
  private static final int BACKLOG = 1_024;

  private static final Logger LOG = Logger.getLogger(MemberServerSocket.class);

  private final ReloadingCredentials credentials;
  private final HandshakeFailureLog failureLog;
  private final BlockingQueue<Socket> authenticated = new LinkedBlockingQueue<>();

  /** The connections that have not authenticated yet, oldest first. */
  private final Queue<MemberSocket> handshaking = new ConcurrentLinkedQueue<>();

  private final ExecutorService threads = Threads.cachedPool("muster-handshake");

  MemberServerSocket(ReloadingCredentials credentials, HandshakeFailureLog failureLog)
      throws IOException {
    this.credentials = credentials;
    this.failureLog = failureLog;
  }

  @Override
  public void bind(SocketAddress address, int backlog) throws IOException {
    super.bind(address, Math.max(backlog, BACKLOG));
    threads.execute(this::listen);
  }

  private void listen() {
    while (!isClosed()) {
      MemberSocket socket = new MemberSocket(credentials, failureLog);
      try {
        implAccept(socket);
        startHandshake(socket);
      } catch (IOException | RejectedExecutionException | OutOfMemoryError e) {
        // OutOfMemoryError means that no thread could be started. Keep accepting regardless.
        close(socket);
        if (!isClosed()) {
          LOG.warnf("A connection could not be accepted: %s", e);
          pause();
        }
      }
    }
  }

  private void startHandshake(MemberSocket socket) {
    handshaking.add(socket);
    if (handshaking.size() > HANDSHAKES_MAX) {
      // Members authenticate quickly, so the oldest connection is unlikely to be one.
      MemberSocket oldest = handshaking.poll();
      if (oldest != null) {
        close(oldest);
      }
    }
    var _ =
        CompletableFuture.runAsync(() -> handshake(socket), threads)
            .orTimeout(HANDSHAKE_SECONDS_MAX, TimeUnit.SECONDS)
            .whenComplete((done, failure) -> {
              handshaking.remove(socket);
              if (failure != null) {
                close(socket);
              }
            });
  }

  private void handshake(MemberSocket socket) {
    try {
      socket.authenticate();
      authenticated.add(socket);
    } catch (IOException e) {
      close(socket);
    }
  }

  /** Backs off, in case the process is out of file descriptors or threads. */
  private static void pause() {
    try {
      Thread.sleep(100);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void close(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      LOG.debugf(e, "Failed to close %s", socket);
    }
  }

  @Override
  public Socket accept() throws IOException {
    try {
      while (!isClosed()) {
        Socket member = authenticated.poll(1, TimeUnit.SECONDS);
        if (member != null) {
          return member;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    throw new SocketException("closed");
  }

  @Override
  public void close() throws IOException {
    super.close();
    threads.shutdownNow();
    handshaking.forEach(MemberServerSocket::close);
    authenticated.forEach(MemberServerSocket::close);
    try {
      // The port stays bound until the listening thread has returned from accept.
      var _ = threads.awaitTermination(HANDSHAKE_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
