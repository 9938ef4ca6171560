package dev.muster.spring.requests.sources;

import dev.muster.client.SourceCounter;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.config.Configuration;
import org.apache.logging.log4j.core.config.LoggerConfig;
import org.apache.logging.log4j.core.config.Property;

/** Counts Log4j 2's ERROR and FATAL events. */
final class Log4jErrors extends AbstractAppender implements LoggedErrors {
  private final LoggerContext loggers;
  private final SourceCounter counter;
  private boolean isDetached;

  /** Log4j tells appenders apart by name, and several applications may share its loggers. */
  Log4jErrors(LoggerContext loggers, SourceCounter counter) {
    super("muster-" + UUID.randomUUID(), null, null, true, Property.EMPTY_ARRAY);
    this.loggers = loggers;
    this.counter = counter;
    start();
  }

  static Optional<LoggedErrors> ifInUse(SourceCounter counter) {
    return LogManager.getContext(false) instanceof LoggerContext loggers
        ? Optional.of(new Log4jErrors(loggers, counter))
        : Optional.empty();
  }

  @Override
  public void append(LogEvent event) {
    counter.errorLogged(event.getLoggerName());
  }

  @Override
  public synchronized Map<String, Boolean> refresh() {
    Configuration configuration = loggers.getConfiguration();
    Map<String, LoggerConfig> configured = new HashMap<>(configuration.getLoggers());
    configured.put("", configuration.getRootLogger());
    Map<String, Boolean> logsErrors = new HashMap<>();
    configured.forEach((name, logger) -> {
      if (isDetached || (logger.isAdditive() && !name.isEmpty())) {
        logger.removeAppender(getName());
      } else if (!logger.getAppenders().containsKey(getName())) {
        logger.addAppender(this, Level.ERROR, null);
      }
      logsErrors.put(name, Level.ERROR.isMoreSpecificThan(logger.getLevel()));
    });
    return logsErrors;
  }

  @Override
  public synchronized void detach() {
    isDetached = true;
    refresh();
  }
}
