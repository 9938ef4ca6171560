package dev.muster.discovery.health.check;

import dev.muster.discovery.Health;

/**
 * Derives a check's health from consecutive probe results. The health reaches warning or critical
 * after enough results that are at least as bad, and leaves that level after enough better ones.
 * Not thread-safe.
 *
 * <p>For example, with a healthy threshold of 2 and an unhealthy threshold of 3, {@code c c c}
 * turns a passing check critical. After that, {@code w w} makes it warning, and {@code p w p p}
 * passing.
 */
final class Streak {
  /** Tracks whether the health is at least as bad as one level, warning or critical. */
  private static final class Degree {
    private final Health degree;
    private boolean reached;

    /** The number of consecutive results that contradict {@code reached}. */
    private int against;

    Degree(Health degree, boolean reached) {
      this.degree = degree;
      this.reached = reached;
    }

    void observe(Health found, CheckTerms terms) {
      boolean isReached = found.compareTo(degree) >= 0;
      against = isReached == reached ? 0 : against + 1;
      if (against >= (reached ? terms.healthyThreshold() : terms.unhealthyThreshold())) {
        reached = !reached;
        against = 0;
      }
    }
  }

  private final CheckTerms terms;
  private final Degree warning;
  private final Degree critical;

  /** Starts from the health before the first probe. */
  Streak(CheckTerms terms, Health verdict) {
    this.terms = terms;
    this.warning = new Degree(Health.WARNING, verdict != Health.PASSING);
    this.critical = new Degree(Health.CRITICAL, verdict == Health.CRITICAL);
  }

  /** Records a result and returns the resulting health. */
  Health observe(Health found) {
    warning.observe(found, terms);
    critical.observe(found, terms);
    return verdict();
  }

  Health verdict() {
    if (critical.reached) {
      return Health.CRITICAL;
    }
    return warning.reached ? Health.WARNING : Health.PASSING;
  }
}
