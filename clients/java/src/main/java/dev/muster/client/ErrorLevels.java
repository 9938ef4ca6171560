package dev.muster.client;

import java.util.HashMap;
import java.util.Map;

/**
 * Tells which loggers suppress ERROR events.
 *
 * @param logsErrors the setting for a logger and those below it, by its name in the header
 */
record ErrorLevels(Map<String, Boolean> logsErrors) {
  private static final String ROOT = SourceCounter.OTHERS;

  /** Keeps only the loggers that differ from their parent. Most applications have none. */
  static ErrorLevels of(Map<String, Boolean> configured) {
    Map<String, Boolean> named = new HashMap<>();
    configured.forEach(
        (name, isOn) -> named.merge(SourceSnapshot.headerName(name), isOn, Boolean::logicalAnd));
    ErrorLevels all = new ErrorLevels(Map.copyOf(named));
    named.keySet().removeIf(name -> all.isOn(name) == all.isParentOn(name));
    return new ErrorLevels(Map.copyOf(named));
  }

  boolean isOn(String logger) {
    Boolean own = logsErrors.get(logger);
    return own != null ? own : isParentOn(logger);
  }

  private boolean isParentOn(String logger) {
    int dot = logger.lastIndexOf('.');
    return logger.equals(ROOT) || isOn(dot < 0 ? ROOT : logger.substring(0, dot));
  }
}
