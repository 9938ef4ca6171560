package dev.muster.audit;

/**
 * Resets the audit log's limit on recorded denials, so that tests that share a server do not
 * exhaust it.
 */
public final class DenialBudget {
  private DenialBudget() {}

  public static void reset(AuditLog log) {
    log.endFailureWindow();
  }
}
