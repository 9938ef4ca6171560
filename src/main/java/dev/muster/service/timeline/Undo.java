package dev.muster.service.timeline;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.Verb;
import dev.muster.config.review.ChangeRule;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Permission;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How to take back an entry whose effect still stands. Each kind has the revisions at which it was
 * found to stand, and these are the conditions of its writes.
 */
public sealed interface Undo {
  /** Rolls back the releases of the entry's revision. */
  record RollBackChange() implements Undo {}

  record AbortRollout(String item) implements Undo {}

  /**
   * Gives a service earlier settings.
   *
   * @param settings null if it had none
   * @param revision that of the present settings, or 0 if there are none
   */
  record RestoreSettings(String service, @Nullable ServiceSettings settings, long revision)
      implements Undo {}

  /** Has the revision of each instance, by id. */
  record CancelDrains(String service, Map<String, Long> instances) implements Undo {}

  /** Has the revision of each maintenance, by host. */
  record EndMaintenance(Map<String, Long> hosts) implements Undo {}

  /** Has the revision of the namespace's present settings. */
  record RestoreRules(ChangeRule rule, long revision) implements Undo {}

  /** Returns whether the caller has the permission that the same write needs without an undo. */
  default boolean isAllowed(Call call, String namespace) {
    Permission needed = permission(namespace);
    return needed.orBelow()
        ? call.isAllowedWithin(Verb.PUBLISH, needed.resource())
        : call.isAllowed(needed.verb(), needed.resource());
  }

  default Permission permission(String namespace) {
    return switch (this) {
      case RollBackChange _, AbortRollout _ ->
          new Permission(Verb.PUBLISH, Addresses.configs(namespace), true);
      case RestoreSettings undo ->
          new Permission(Action.SERVICE_PUT.verb(), Addresses.service(namespace, undo.service));
      case CancelDrains undo ->
          new Permission(Action.DRAIN_DELETE.verb(), Addresses.service(namespace, undo.service));
      case EndMaintenance _ ->
          new Permission(Action.MAINTENANCE_DELETE.verb(), Address.of("hosts"));
      case RestoreRules _ ->
          new Permission(Action.NAMESPACE_PUT.verb(), Addresses.namespace(namespace));
    };
  }
}
