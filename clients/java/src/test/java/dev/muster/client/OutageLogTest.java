package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.MusterException.Outcome;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OutageLogTest {
  private final Logger logger = Logger.getLogger(OutageLog.class.getName());
  private final List<LogRecord> records = new ArrayList<>();
  private final OutageLog log = new OutageLog();

  private final Handler handler =
      new Handler() {
        @Override
        public void publish(LogRecord logged) {
          records.add(logged);
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
      };

  @BeforeEach
  void listen() {
    logger.addHandler(handler);
    logger.setUseParentHandlers(false);
  }

  @AfterEach
  void stop() {
    logger.removeHandler(handler);
    logger.setUseParentHandlers(true);
  }

  private long countAt(Level level) {
    return records.stream().filter(logged -> logged.getLevel().equals(level)).count();
  }

  private void outage(int items) {
    for (int i = 0; i < items; i++) {
      log.onFailure();
      log.warn("item " + i + " cannot be watched");
    }
    for (int i = 0; i < items; i++) {
      log.onRecovery("item " + i);
    }
  }

  @Test
  void logsEachItemOfSmallOutage() {
    outage(3);
    assertEquals(3, countAt(Level.WARNING));
    assertEquals(1, countAt(Level.INFO));
  }

  @Test
  void limitsWarningsOfLargeOutage() {
    outage(1_000);
    assertEquals(OutageLog.WARNINGS_MAX + 1, countAt(Level.WARNING));
    assertEquals(1, countAt(Level.INFO));
    assertTrue(records.get(OutageLog.WARNINGS_MAX).getMessage().contains("DEBUG"));
    outage(2); // A new outage resets the limit.
    assertEquals(OutageLog.WARNINGS_MAX + 3, countAt(Level.WARNING));
  }

  @Test
  void warnsOnceOfEachCauseEvenBeyondTheLimit() {
    List<WatchedResource> watches = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      watches.add(
          new WatchedResource(
              Resource.item("shop", "item" + i),
              null,
              new ManualTimer(),
              Runnable::run,
              log,
              new EmptyCluster(null, "shop", 0)));
    }
    for (int port = 1; port < 5; port++) {
      fail(watches, new IOException("no bytes from port " + port));
      fail(watches, new SSLHandshakeException("Remote host terminated the handshake"));
    }
    assertEquals(OutageLog.WARNINGS_MAX + 2, countAt(Level.WARNING));

    fail(watches, new SSLHandshakeException("PKIX path building failed"));
    fail(watches, new IOException("no bytes from port 5"));
    assertEquals(OutageLog.WARNINGS_MAX + 3, countAt(Level.WARNING));
    assertTrue(records.get(records.size() - 1).getMessage().contains("PKIX"));
  }

  private static void fail(List<WatchedResource> watches, IOException cause) {
    var failure =
        new MusterException(
            MusterException.UNAVAILABLE, 0, cause.toString(), Outcome.NOT_DONE, -1, 0, cause);
    watches.forEach(watch -> watch.markFailed(failure));
  }
}
