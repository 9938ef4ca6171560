package dev.muster.service;

import dev.muster.config.harm.Harm;
import java.util.Set;

/**
 * What a caller asks of the change that it writes. The audit event records it.
 *
 * @param author the one that the caller declares, which may be empty
 * @param skipsCanary whether the caller declines the canary, even a required one
 * @param endsRollouts whether the write may abort a rollout of its item
 * @param allowed the harms that the change may do
 */
public record WriteOptions(
    String author,
    String message,
    boolean skipsBake,
    boolean skipsCanary,
    boolean endsRollouts,
    Set<Harm> allowed) {
  static final WriteOptions NONE = new WriteOptions("", "", false, false, false, Set.of());

  public WriteOptions attributedTo(String name, String reason) {
    return new WriteOptions(name, reason, skipsBake, skipsCanary, endsRollouts, allowed);
  }

  public WriteOptions withoutBake() {
    return new WriteOptions(author, message, true, skipsCanary, endsRollouts, allowed);
  }

  public WriteOptions withoutCanary() {
    return new WriteOptions(author, message, skipsBake, true, endsRollouts, allowed);
  }

  public WriteOptions endingRollouts() {
    return new WriteOptions(author, message, skipsBake, true, true, allowed);
  }

  WriteOptions allowing(Set<Harm> more) {
    return new WriteOptions(
        author, message, skipsBake, skipsCanary, endsRollouts, Harm.union(allowed, more));
  }
}
