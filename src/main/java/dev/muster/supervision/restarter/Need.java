package dev.muster.supervision.restarter;

import dev.muster.config.restart.Target;
import dev.muster.config.rollout.ChangeRollout;
import java.util.Comparator;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A process's need for a restart.
 *
 * @param items those whose changes it has put off
 * @param judgesRequests false if the change's author has declined that signal
 * @param rollout the one in which the successor needs a seat, or null
 * @param hold what the change itself must wait for, or null
 */
record Need(
    Target target,
    Set<String> items,
    boolean judgesRequests,
    @Nullable ChangeRollout rollout,
    @Nullable Status hold) {

  /** The most urgent comes first, and then the newest. */
  static final Comparator<Need> ORDER =
      Comparator.comparing((Need each) -> each.target.purpose())
          .thenComparingLong(each -> -each.target.revision());
}
