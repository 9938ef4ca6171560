package dev.muster.store.raft.tls;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import javax.net.ssl.SSLException;
import org.jboss.logging.Logger;

/** Logs failed TLS handshakes, at most once a minute. */
final class Refusals {
  private static final Duration TELL_EVERY = Duration.ofMinutes(1);
  private static final Logger LOG = Logger.getLogger(Refusals.class);

  private long quietUntilNanos = System.nanoTime();
  private int untold;

  /** Logs a rejection by either side. Ignores a peer that merely disconnected. */
  synchronized void add(Socket socket, SSLException why) {
    if (why.getCause() instanceof IOException) {
      return;
    }
    long now = System.nanoTime();
    if (now - quietUntilNanos < 0) {
      untold++;
      return;
    }
    LOG.warnf(
        "TLS handshake with %s failed: %s (%d similar messages suppressed)",
        socket.getRemoteSocketAddress(), reason(why), untold);
    quietUntilNanos = now + TELL_EVERY.toNanos();
    untold = 0;
  }

  /** Describes the root cause, whose type and message say what is wrong with a certificate. */
  static String reason(SSLException refused) {
    Throwable cause = refused;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause.getClass().getSimpleName() + ": " + cause.getMessage();
  }
}
