package dev.muster.config.controller;

import dev.muster.config.application.process.Processes;
import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.rollout.Rollout;
import dev.muster.store.replicated.ClusterClock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Assesses a canary by the health of the service instances that run it. This protects clients that
 * cannot report a failure.
 */
public final class HealthGate {
  /** How long an instance may be critical without counting as failed, for example as it starts. */
  static final long SETTLE_MILLIS = 10_000;

  private static final Comparator<RegisteredInstance> BY_NAME =
      Comparator.comparing(RegisteredInstance::id).thenComparing(RegisteredInstance::service);

  private HealthGate() {}

  /**
   * The health of a rollout's canary instances.
   *
   * @param healthy how many healthy instances run the canary
   * @param failed the ids of the instances that turned critical during the rollout and stayed so
   * @param isSettling whether an instance has been critical for less than {@link #SETTLE_MILLIS}
   * @param hasNoHealthyCanary whether clients received the canary, but no healthy instance runs it
   */
  public record Assessment(
      int healthy, List<String> failed, boolean isSettling, boolean hasNoHealthyCanary) {}

  /**
   * Assesses the instances of an application that run the canary: those of the clients that have
   * received it, and those at a targeted address.
   */
  static Assessment assess(
      Rollout rollout,
      String application,
      Set<String> clients,
      Processes processes,
      ClusterClock clock) {
    Set<RegisteredInstance> canaries = new TreeSet<>(BY_NAME);
    clients.forEach(client -> canaries.addAll(processes.instancesOf(client, application)));
    processes.instances(application).stream()
        .filter(instance -> rollout.plan().audience().includesAddress(instance.address()))
        .forEach(canaries::add);
    List<String> failed = new ArrayList<>();
    boolean isSettling = false;
    int healthy = 0;
    for (RegisteredInstance instance : canaries) {
      Long since = instance.criticalSinceMillis();
      if (since == null) {
        healthy++;
      } else if (clock.ageMillis(since) < SETTLE_MILLIS) {
        isSettling = true;
      } else if (clock.ageMillis(since)
          <= clock.ageMillis(rollout.content().stat().modifiedMillis())) {
        failed.add(instance.id());
      }
    }
    return new Assessment(healthy, failed, isSettling, !clients.isEmpty() && healthy == 0);
  }
}
