package dev.muster.quarkus.internal.counting;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.client.CountedSources;
import dev.muster.client.SourceCounter;
import java.util.List;
import java.util.logging.LogRecord;
import java.util.stream.Stream;
import org.jboss.logmanager.Level;
import org.jboss.logmanager.Logger;
import org.jboss.logmanager.handlers.QueueHandler;
import org.junit.jupiter.api.Test;

class LoggedErrorsTest {
  @Test
  void countsEachErrorOnceAcrossAReloadAndChangesNoLine() {
    SourceCounter counter = CountedSources.newCounter();
    LoggedErrors errors = new LoggedErrors(counter);
    Logger audit = Logger.getLogger("audit");
    Logger kafka = Logger.getLogger("audit.kafka");
    QueueHandler written = new QueueHandler();
    audit.setUseParentHandlers(false);
    kafka.setLevel(Level.FATAL);
    counter.start(errors);
    for (int reload = 0; reload < 2; reload++) {
      audit.clearHandlers();
      audit.addHandler(written);
      errors.refresh();
      errors.refresh();
      audit.warning("warning");
      audit.severe("error");
      kafka.severe("suppressed");
    }
    errors.detach();
    assertEquals(
        List.of("log:*=0", "log:audit=2", "off:audit.kafka=1"), CountedSources.of(counter));
    assertEquals(List.of(written), List.of(audit.getHandlers()));
    assertEquals(Level.FATAL, kafka.getLevel());
    assertEquals(
        List.of("warning", "error", "warning", "error"),
        Stream.of(written.getQueue()).map(LogRecord::getMessage).toList());
  }
}
