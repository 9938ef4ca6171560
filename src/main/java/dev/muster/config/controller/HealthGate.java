package dev.muster.config.controller;

import dev.muster.config.rollout.Rollout;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Assesses a canary by the health of the service instances that run it. This protects clients that
 * cannot report a failure.
 */
public final class HealthGate {
  /** How long an instance may be critical without counting as failed, for example as it starts. */
  static final long SETTLE_MILLIS = 10_000;

  private HealthGate() {}

  /** A registered instance. {@code criticalSinceMillis} is null unless its health is critical. */
  public record InstanceHealth(String id, String address, @Nullable Long criticalSinceMillis) {}

  @FunctionalInterface
  public interface Registry {
    List<InstanceHealth> instances(State state, String namespace, String service);
  }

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

  /** Returns the ids and addresses that a client's name may refer to. */
  static Stream<String> names(String client) {
    return Stream.of(client, client.substring(client.lastIndexOf('@') + 1));
  }

  static Set<String> names(List<InstanceHealth> instances) {
    return instances.stream()
        .flatMap(each -> Stream.of(each.id, each.address))
        .collect(Collectors.toSet());
  }

  /**
   * Assesses the instances that run the canary: those at a targeted address, and those whose id or
   * address is the name of a client that received it, or the part of that name after an {@code @}.
   */
  static Assessment assess(
      Rollout rollout, Set<String> clients, List<InstanceHealth> instances, ClusterClock clock) {
    Set<String> names = clients.stream().flatMap(HealthGate::names).collect(Collectors.toSet());
    List<String> failed = new ArrayList<>();
    boolean isSettling = false;
    int healthy = 0;
    for (InstanceHealth instance : instances) {
      if (!names.contains(instance.id())
          && !names.contains(instance.address())
          && !rollout.plan().audience().includesAddress(instance.address())) {
        continue;
      }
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
