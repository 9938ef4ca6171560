package dev.muster.audit;

/** Keeps tests that share a server from using up each other's allowance of audited denials. */
public final class DenialBudget {
  private DenialBudget() {}

  public static void reset(AuditLog log) {
    log.endFailureWindow();
  }
}
