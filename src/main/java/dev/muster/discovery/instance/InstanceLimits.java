package dev.muster.discovery.instance;

import static dev.muster.discovery.DiscoveryLimits.NAME_LENGTH_MAX;
import static dev.muster.discovery.DiscoveryLimits.PORT_MAX;
import static dev.muster.discovery.DiscoveryLimits.PORT_MIN;

import dev.muster.discovery.InvalidInstanceException;
import dev.muster.store.core.Feature;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.Limits;
import dev.muster.store.core.State;

/**
 * The configurable limits of a registration. They apply to writes only, so lowering one never makes
 * a stored instance unreadable.
 *
 * @param nameLength the length of a service name or an instance id
 * @param metadataBytes the total size of all keys and values
 */
public record InstanceLimits(int nameLength, int metadataEntries, int metadataBytes) {
  public static final int METADATA_ENTRIES_DEFAULT = 1_024;
  public static final int METADATA_BYTES_DEFAULT = 64 << 10;

  public static final InstanceLimits DEFAULT =
      new InstanceLimits(NAME_LENGTH_MAX, METADATA_ENTRIES_DEFAULT, METADATA_BYTES_DEFAULT);

  /** The longest name that members without {@link Feature#EXTENDED_CATALOG} can read. */
  public static final int BASELINE_NAME_LENGTH = 255;

  /** Checks a registration against these limits, and that every member can read it. */
  public void check(InstanceKey key, Instance instance, State state) {
    checkName(key.service(), nameLength);
    checkName(key.id(), nameLength);
    TextRules.checkMetadataSize(instance.metadata(), metadataEntries, metadataBytes);
    requireReadableByAllMembers(key, instance, state);
  }

  /** Fails if the cluster may have a member that could not read the instance. */
  public static void requireReadableByAllMembers(InstanceKey key, Instance instance, State state) {
    requireBaseline(
        state,
        () -> {
          checkName(key.service(), BASELINE_NAME_LENGTH);
          checkName(key.id(), BASELINE_NAME_LENGTH);
          Limits.requireBetween("instance.port", instance.port(), PORT_MIN, PORT_MAX, "");
          TextRules.checkServiceMetadata(instance.metadata());
        });
  }

  /** Fails if the cluster may have a member that could not read the service's name. */
  public static void requireReadableByAllMembers(String service, State state) {
    requireBaseline(state, () -> checkName(service, BASELINE_NAME_LENGTH));
  }

  private static void requireBaseline(State state, Runnable baselineCheck) {
    if (state.settings().has(Feature.EXTENDED_CATALOG)) {
      return;
    }
    try {
      baselineCheck.run();
    } catch (LimitExceededException | InvalidInstanceException e) {
      throw new InvalidInstanceException(
          "instance", "needs all members of the cluster to be upgraded. " + e.getMessage());
    }
  }

  private static void checkName(String name, int lengthMax) {
    Limits.requireAtMost("instance.name", name.length(), lengthMax, "characters");
  }
}
