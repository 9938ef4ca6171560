package dev.muster.service;

import dev.muster.config.harm.Harm;
import dev.muster.store.core.State;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a caller asks of the change that it writes.
 *
 * @param skipsCanary whether the caller declines the canary, even a required one
 * @param endsRollouts whether the write may abort a rollout of its items
 * @param allowed the harms that the change may do. Store only those of {@link #allowedIn}
 */
public record WriteOptions(
    boolean skipsBake, boolean skipsCanary, boolean endsRollouts, Set<Harm> allowed) {
  public static final WriteOptions NONE = allowing(Set.of());

  public static WriteOptions allowing(Set<Harm> harms) {
    return new WriteOptions(false, false, false, harms);
  }

  public WriteOptions withoutCanary() {
    return new WriteOptions(skipsBake, true, endsRollouts, allowed);
  }

  /** Returns the allowed harms, apart from those that a member does not know yet. */
  public Set<Harm> allowedIn(State state) {
    return allowed.isEmpty()
        ? allowed
        : allowed.stream().filter(harm -> harm.isKnownIn(state)).collect(Collectors.toSet());
  }
}
