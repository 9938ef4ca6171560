package dev.muster.audit;

import java.util.Comparator;

/** The position of a record among those of all nodes, ordered by time. */
public record AuditPosition(long atMillis, String node, long number)
    implements Comparable<AuditPosition> {
  private static final Comparator<AuditPosition> ORDER =
      Comparator.comparingLong(AuditPosition::atMillis)
          .thenComparing(AuditPosition::node)
          .thenComparingLong(AuditPosition::number);

  @Override
  public int compareTo(AuditPosition other) {
    return ORDER.compare(this, other);
  }
}
