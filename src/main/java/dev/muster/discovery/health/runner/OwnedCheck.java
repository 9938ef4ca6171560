package dev.muster.discovery.health.runner;

import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.probe.Prober;
import dev.muster.discovery.instance.Health;
import org.jspecify.annotations.Nullable;

/** A check that is assigned to this node. Confined to the runner's thread. */
final class OwnedCheck {
  final CheckedInstance instance;
  final CheckSpec spec;
  final Prober.Target target;
  final long hash;

  /** Orders checks that are due at the same time. */
  final long sequence;

  long dueMillis;

  HealthThresholds thresholds;

  /** When the results became better than the stored health, or negative if they are not better. */
  long betterSinceMillis = -1;

  /** The last probe's result, or null before the first. */
  @Nullable Health lastResult;

  /** The last probe's output, or empty before the first. */
  String output = "";

  /** Since when no node has had a result, or null if the last probe had one. */
  @Nullable Long noResultSinceMillis;

  /** Why no node can run the check, once that has lasted. Otherwise null. */
  @Nullable String obstacle;

  /** Whether the check has moved to another node or its instance was removed. */
  boolean released;

  /** Whether a write is in flight. */
  boolean reporting;

  /** How long this node's last probe took. */
  long elapsedMillis;

  /** The request for other nodes' results that is in flight, if any. */
  Confirmations.@Nullable Confirmation confirmation;

  /** When another node last confirmed a failure, or null if a better result has followed. */
  @Nullable Long confirmedMillis;

  /** The number of consecutive probes after which another node had a better result. */
  int disputes;

  OwnedCheck(
      CheckedInstance instance,
      CheckSpec spec,
      Prober.Target target,
      long hash,
      long sequence,
      long dueMillis) {
    this.instance = instance;
    this.spec = spec;
    this.target = target;
    this.hash = hash;
    this.sequence = sequence;
    this.thresholds = new HealthThresholds(spec.settings(), spec.settings().initial());
    this.dueMillis = dueMillis;
  }

  boolean isCritical() {
    return thresholds.health() == Health.CRITICAL;
  }

  /** Discards the results so far and starts from the given health. */
  void reset(Health health) {
    thresholds = new HealthThresholds(spec.settings(), health);
    noResultSinceMillis = null;
  }
}
