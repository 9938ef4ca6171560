package dev.muster.store.raft.tls;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import javax.net.ssl.SSLException;
import org.jboss.logging.Logger;

/** Logs failed TLS handshakes, at most once a minute. */
final class HandshakeFailureLog {
  private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);
  private static final Logger LOG = Logger.getLogger(HandshakeFailureLog.class);

  private long nextLogNanos = System.nanoTime();
  private int suppressed;

  /** Logs a rejection by either side. Ignores a peer that merely disconnected. */
  synchronized void report(Socket socket, SSLException failure) {
    if (failure.getCause() instanceof IOException) {
      return;
    }
    long now = System.nanoTime();
    if (now - nextLogNanos < 0) {
      suppressed++;
      return;
    }
    LOG.warnf(
        "TLS handshake with %s failed: %s (%d similar messages suppressed)",
        socket.getRemoteSocketAddress(), reason(failure), suppressed);
    nextLogNanos = now + LOG_INTERVAL.toNanos();
    suppressed = 0;
  }

  /** Describes the root cause, whose type and message say what is wrong with a certificate. */
  static String reason(SSLException failure) {
    Throwable cause = failure;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause.getClass().getSimpleName() + ": " + cause.getMessage();
  }
}
