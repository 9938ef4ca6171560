package dev.muster.spring.requests.sources;

import dev.muster.client.SourceCounter;
import java.util.Optional;
import org.springframework.util.ClassUtils;

/**
 * An appender that counts ERROR events. It is on each logger that passes no events to a parent, so
 * it sees every event once.
 */
interface LoggedErrors extends SourceCounter.Logging {
  /** Removes the appender for good, since the loggers can outlive the application. */
  void detach();

  /** Returns an appender for the framework that writes the log, if that is Logback or Log4j 2. */
  static Optional<LoggedErrors> find(SourceCounter counter) {
    ClassLoader loader = LoggedErrors.class.getClassLoader();
    Optional<LoggedErrors> logback =
        ClassUtils.isPresent("ch.qos.logback.classic.LoggerContext", loader)
            ? LogbackErrors.ifInUse(counter)
            : Optional.empty();
    return logback.isEmpty()
            && ClassUtils.isPresent("org.apache.logging.log4j.core.LoggerContext", loader)
        ? Log4jErrors.ifInUse(counter)
        : logback;
  }
}
