package dev.muster.client;

import dev.muster.client.internal.Log;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/**
 * Logs watch failures and recoveries, with a limit so that one outage does not produce a warning
 * for every watched item. Thread-safe.
 */
final class OutageLog {
  /** Warnings per outage. An outage lasts until every watch has recovered. */
  static final int WARNINGS_MAX = 10;

  private static final Logger LOG = new Log(OutageLog.class);

  private final FailureCauses causes = new FailureCauses();
  private int failing;
  private int warnings;

  /** Records that a watch has started failing. */
  synchronized void onFailure() {
    failing++;
  }

  /** Records that a failing watch has recovered or been closed. */
  synchronized void onRecovery(String path) {
    LOG.log(Level.DEBUG, "Resumed or stopped watching " + path);
    failing--;
    if (failing == 0) {
      LOG.log(Level.INFO, "No watch is failing any more; the last was " + path);
      warnings = 0;
      causes.clear();
    }
  }

  /** Warns of a failure. The limit does not hide one whose cause is new in this outage. */
  synchronized void warn(String message, MusterException failure) {
    if (causes.add(failure) && warnings >= WARNINGS_MAX) {
      LOG.log(Level.WARNING, message);
    } else {
      warn(message);
    }
  }

  synchronized void warn(String message) {
    warnings++;
    LOG.log(warnings <= WARNINGS_MAX ? Level.WARNING : Level.DEBUG, message);
    if (warnings == WARNINGS_MAX) {
      LOG.log(Level.WARNING, "Further watch failures with the same causes are logged at DEBUG");
    }
  }
}
