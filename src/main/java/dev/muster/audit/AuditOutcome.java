package dev.muster.audit;

import java.util.Locale;

/** The outcome of an audited action. The names are stored and must not change. */
public enum AuditOutcome {
  DONE,
  /** The caller was not authenticated or not authorized. Nothing changed. */
  REFUSED,
  /** The action failed for another reason. Nothing changed. */
  FAILED,
  /** The request timed out, and may or may not have been applied. */
  UNKNOWN;

  /** Returns the name used in the API and the log files. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
