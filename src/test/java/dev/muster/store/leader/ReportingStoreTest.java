package dev.muster.store.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Path;
import dev.muster.store.leader.ReportingStore.Reason;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.ReplicatedStore;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReportingStoreTest {
  private final LocalStore store = new LocalStore(() -> 1, Runnable::run);
  private long nanos;
  private final ReportingStore reporting = new ReportingStore(store, () -> nanos);
  private final Logger logger = Logger.getLogger(ReportingStore.class.getName());
  private final List<String> warnings = new ArrayList<>();
  private final Handler handler =
      new Handler() {
        @Override
        public void publish(LogRecord entry) {
          if (entry.getLevel().intValue() >= Level.WARNING.intValue()) {
            warnings.add(
                new SimpleFormatter().formatMessage(entry)
                    + Arrays.toString(entry.getParameters()));
          }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
      };

  @BeforeEach
  void listen() {
    logger.addHandler(handler);
    store.submit(new Command.SetDataBudget(Limits.DATA_BUDGET_BYTES_MIN)).join();
  }

  @AfterEach
  void close() {
    logger.removeHandler(handler);
    store.close();
  }

  private void create(String path, int bytes) {
    Change create = Change.Create.persistent(Path.of(path), Bytes.wrap(new byte[bytes]));
    reporting.submit(new Command.Transact(List.of(), List.of(create))).join();
  }

  @Test
  void countsEveryRejectionAndLogsOnceAMinute() {
    create("/large", 1 << 20);
    create("/large", 1 << 20);
    assertEquals(1, warnings.size());
    assertTrue(warnings.get(0).contains("/large"), warnings::toString);
    nanos += TimeUnit.MINUTES.toNanos(1);
    create("/large", 1 << 20);
    assertEquals(2, warnings.size());
    assertEquals(3, reporting.rejections(Reason.CAPACITY));
  }

  @Test
  void countsConflictsWithoutAWarning() {
    create("/a", 0);
    create("/a", 0);
    assertEquals(1, reporting.rejections(Reason.CONFLICT));
    assertEquals(List.of(), warnings);
  }

  @Test
  void reportsCommandsThatNeverEnterTheLog() {
    assertThrows(LimitExceededException.class, () -> create("/huge", 2 << 20));
    assertEquals(1, reporting.rejections(Reason.LIMIT));
    assertEquals(1, warnings.size());
  }

  /** A default method that is not forwarded would silently bypass the Raft implementation. */
  @Test
  void forwardsEveryMethod() {
    assertEquals(
        List.of("submit", "submit"), // Both call propose.
        Arrays.stream(ForwardingStore.class.getMethods())
            .filter(method -> method.getDeclaringClass() == ReplicatedStore.class)
            .map(Method::getName)
            .toList());
  }
}
