package dev.muster.spring.requests.sources;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import dev.muster.client.SourceCounter;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/** Counts Logback's ERROR events. */
final class LogbackErrors extends UnsynchronizedAppenderBase<ILoggingEvent>
    implements LoggedErrors {
  private final LoggerContext loggers;
  private final SourceCounter counter;
  private boolean isDetached;

  private LogbackErrors(LoggerContext loggers, SourceCounter counter) {
    this.loggers = loggers;
    this.counter = counter;
    setContext(loggers);
    setName("muster");
  }

  static Optional<LoggedErrors> ifInUse(SourceCounter counter) {
    return LoggerFactory.getILoggerFactory() instanceof LoggerContext loggers
        ? Optional.of(new LogbackErrors(loggers, counter))
        : Optional.empty();
  }

  @Override
  protected void append(ILoggingEvent event) {
    if (event.getLevel().isGreaterOrEqual(Level.ERROR)) {
      counter.errorLogged(event.getLoggerName());
    }
  }

  @Override
  public synchronized Map<String, Boolean> refresh() {
    start(); // A reload stops all appenders.
    Map<String, Boolean> logsErrors = new HashMap<>();
    for (Logger logger : loggers.getLoggerList()) {
      boolean isRoot = logger.getName().equals(Logger.ROOT_LOGGER_NAME);
      if (isDetached || (logger.isAdditive() && !isRoot)) {
        logger.detachAppender(this);
      } else if (!logger.isAttached(this)) {
        logger.addAppender(this);
      }
      Level level = logger.getLevel();
      if (level != null) {
        logsErrors.put(isRoot ? "" : logger.getName(), Level.ERROR.isGreaterOrEqual(level));
      }
    }
    return logsErrors;
  }

  @Override
  public synchronized void detach() {
    isDetached = true;
    refresh();
  }
}
