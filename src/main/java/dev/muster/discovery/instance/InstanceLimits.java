package dev.muster.discovery.instance;

import static dev.muster.discovery.DiscoveryLimits.NAME_LENGTH_MAX;

import dev.muster.store.core.Limits;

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

  /** Checks a registration against these limits. */
  public void check(InstanceKey key, Instance instance) {
    checkName(key.service());
    checkName(key.id());
    TextRules.checkMetadataSize(instance.metadata(), metadataEntries, metadataBytes);
  }

  private void checkName(String name) {
    Limits.requireAtMost("instance.name", name.length(), nameLength, "characters");
  }
}
