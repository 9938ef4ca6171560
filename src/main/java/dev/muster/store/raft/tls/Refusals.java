package dev.muster.store.raft.tls;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import javax.net.ssl.SSLException;
import org.jboss.logging.Logger;

/** Tells of connections that were no members'. Who knocks again and again does not fill the log. */
final class Refusals {
  private static final Duration TELL_EVERY = Duration.ofMinutes(1);
  private static final Logger LOG = Logger.getLogger(Refusals.class);

  private long quietUntilNanos = System.nanoTime();
  private int untold;

  /** One side refused the other. That somebody hung up needs no word. */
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

  /** What is wrong with a certificate is told by the innermost exception, and by its name. */
  static String reason(SSLException refused) {
    Throwable cause = refused;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause.getClass().getSimpleName() + ": " + cause.getMessage();
  }
}
