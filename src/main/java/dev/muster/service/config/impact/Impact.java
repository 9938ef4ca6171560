package dev.muster.service.config.impact;

import dev.muster.config.check.ValueChange;
import dev.muster.discovery.instance.Health;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The applications whose effective configuration a plan changes.
 *
 * @param truncated whether a limit or a missing permission left an application out
 */
public record Impact(List<ApplicationChange> applications, boolean truncated) {
  public static final Impact NONE = new Impact(List.of(), false);

  /**
   * The change that an application sees with any of some profiles.
   *
   * @param labels the client labels that lead to this change; empty for all other clients
   * @param keys the first of {@code keyCount} keys
   * @param withheld the unchanged secrets that may override these keys, or null if there are none
   * @param instances the first of {@code instanceCount} instances of the service with this name
   * @param mayRestart whether a process that may see the change has opted in to restarts
   * @param downDuringRestart true if no other process would serve meanwhile, and otherwise null
   */
  public record ApplicationChange(
      String name,
      List<String> profiles,
      Map<String, String> labels,
      int keyCount,
      List<ValueChange> keys,
      List<String> secrets,
      @Nullable List<String> withheld,
      @Nullable String problem,
      int instanceCount,
      List<AffectedInstance> instances,
      boolean mayRestart,
      @Nullable Boolean downDuringRestart) {}

  public record AffectedInstance(String id, String address, int port, Health health) {}
}
