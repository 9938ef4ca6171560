package dev.muster.config.delivery;

import dev.muster.config.delivery.Deliveries.DeliveryRecord;
import dev.muster.config.rollout.Rollout;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The changed keys of a rollout that have no effect on its canaries, without those of secrets.
 *
 * @param build the keys that some canary applies only with a new build
 * @param unread the keys that some canary has not read so far
 */
public record CanaryKeys(List<String> build, List<UnreadKey> unread) {
  private static final int KEYS_MAX = 100;

  /** Combines the reports on the items of a rollout. */
  public static CanaryKeys of(State state, String namespace, List<Rollout> parts) {
    List<String> build = new ArrayList<>();
    List<UnreadKey> unread = new ArrayList<>();
    for (Rollout part : parts) {
      List<UnusedKeys> reports =
          Deliveries.of(state, namespace, part.item(), part.revision()).stream()
              .map(DeliveryRecord::keys)
              .distinct()
              .map(new KeyDisclosure(state, namespace, part.item())::filter)
              .toList();
      reports.forEach(keys -> build.addAll(keys.build()));
      reports.forEach(keys -> unread.addAll(keys.unread()));
    }
    return new CanaryKeys(
        build.stream().distinct().sorted().limit(KEYS_MAX).toList(),
        unread.stream()
            .distinct()
            .sorted(Comparator.comparing(UnreadKey::key))
            .limit(KEYS_MAX)
            .toList());
  }
}
