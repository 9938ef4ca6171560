package dev.muster.quarkus.internal.counting;

import dev.muster.client.SourceCounter;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jboss.logmanager.ExtHandler;
import org.jboss.logmanager.ExtLogRecord;
import org.jboss.logmanager.Level;
import org.jboss.logmanager.LogContext;
import org.jboss.logmanager.Logger;

/**
 * Counts ERROR events. The handler is on each logger that passes no events to a parent, so it sees
 * every event once.
 */
final class LoggedErrors extends ExtHandler implements SourceCounter.Logging {
  private final LogContext context = LogContext.getLogContext();
  private final SourceCounter counter;
  private boolean isDetached;

  LoggedErrors(SourceCounter counter) {
    this.counter = counter;
    setLevel(Level.ERROR);
  }

  @Override
  protected void doPublish(ExtLogRecord event) {
    counter.errorLogged(event.getLoggerName());
  }

  @Override
  public synchronized Map<String, Boolean> refresh() {
    Map<String, Boolean> logsErrors = new HashMap<>();
    for (String name : loggerNames()) {
      Logger logger = context.getLogger(name);
      boolean needsHandler = !isDetached && (name.isEmpty() || !logger.getUseParentHandlers());
      boolean hasHandler = List.of(logger.getHandlers()).contains(this);
      if (needsHandler && !hasHandler) {
        logger.addHandler(this);
      } else if (hasHandler && !needsHandler) {
        logger.removeHandler(this);
      }
      if (logger.getLevel() != null) {
        logsErrors.put(name, logger.getEffectiveLevel() <= Level.ERROR.intValue());
      }
    }
    return logsErrors;
  }

  /** Adds the ancestors, because a category is listed only while some code holds its logger. */
  private Set<String> loggerNames() {
    Set<String> names = new HashSet<>(Set.of(""));
    for (String listed : Collections.list(context.getLoggerNames())) {
      String name = listed;
      while (names.add(name)) {
        name = name.substring(0, Math.max(0, name.lastIndexOf('.')));
      }
    }
    return names;
  }

  synchronized void detach() {
    isDetached = true;
    refresh();
  }
}
