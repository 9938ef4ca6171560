package dev.muster.spring.requests.sources;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.muster.client.CountedSources;
import dev.muster.client.SourceCounter;
import java.io.StringWriter;
import java.util.List;
import java.util.stream.Stream;
import org.apache.logging.log4j.core.appender.WriterAppender;
import org.apache.logging.log4j.core.config.builder.api.ConfigurationBuilderFactory;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Logs the same events with each framework, before and after a reload of its configuration. */
class LoggedErrorsTest {
  private static final List<String> WRITTEN = List.of("warning", "error", "warning", "error");
  private final SourceCounter counter = CountedSources.newCounter();

  @Test
  void logback() {
    var loggers = (LoggerContext) LoggerFactory.getILoggerFactory();
    var written = new ListAppender<ILoggingEvent>();
    LoggedErrors errors = LoggedErrors.find(counter).orElseThrow();
    counter.start(errors);
    for (int reload = 0; reload < 2; reload++) {
      loggers.stop();
      loggers.reset();
      written.start();
      loggers.getLogger("ROOT").addAppender(written);
      loggers.getLogger("audit").setAdditive(false);
      loggers.getLogger("kafka").setLevel(Level.OFF);
      errors.refresh();
      errors.refresh();
      loggers.getLogger("shop.Job").warn("warning");
      Stream.of("shop.Job", "audit.Trail", "kafka.Consumer")
          .forEach(name -> loggers.getLogger(name).error("error"));
    }
    assertEquals(WRITTEN, written.list.stream().map(ILoggingEvent::getMessage).toList());
    assertCountedUntilDetached(errors, () -> loggers.getLogger("shop.Job").error("late"));
  }

  @Test
  void log4j() {
    try (var loggers = new org.apache.logging.log4j.core.LoggerContext("test")) {
      var written = new StringWriter();
      LoggedErrors errors = new Log4jErrors(loggers, counter);
      counter.start(errors);
      for (int reload = 0; reload < 2; reload++) {
        var builder = ConfigurationBuilderFactory.newConfigurationBuilder();
        builder.add(builder.newRootLogger("INFO"));
        builder.add(builder.newLogger("audit", "ERROR").addAttribute("additivity", false));
        builder.add(builder.newLogger("kafka", "FATAL"));
        loggers.setConfiguration(builder.build());
        var appender = WriterAppender.createAppender(null, null, written, "written", false, true);
        appender.start();
        loggers.getRootLogger().addAppender(appender);
        errors.refresh();
        errors.refresh();
        loggers.getLogger("shop.Job").warn("warning");
        Stream.of("shop.Job", "audit.Trail", "kafka.Consumer")
            .forEach(name -> loggers.getLogger(name).error("error"));
      }
      assertEquals(WRITTEN, written.toString().lines().toList());
      assertCountedUntilDetached(errors, () -> loggers.getLogger("shop.Job").error("late"));
    }
  }

  private void assertCountedUntilDetached(LoggedErrors errors, Runnable logError) {
    errors.detach();
    errors.refresh();
    logError.run();
    assertEquals(
        List.of("log:*=0", "log:audit.Trail=2", "log:shop.Job=2", "off:kafka=1"),
        CountedSources.of(counter));
  }
}
