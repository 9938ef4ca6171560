package dev.muster.discovery;

import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.PlainText;
import dev.muster.store.namespace.NamespaceNodes;

/** The fixed limits of services and instances. {@code InstanceLimits} has the configurable ones. */
public final class DiscoveryLimits {
  public static final int NAME_LENGTH_MAX = 1_024;
  public static final int ADDRESS_LENGTH_MAX = 253;
  public static final int PORT_MIN = 1;
  public static final int PORT_MAX = 65_535;
  public static final int PORTS_MAX = 16;
  public static final int WEIGHT_MAX = 10_000;
  public static final int WEIGHT_DEFAULT = 1;
  public static final int LOCALITY_LENGTH_MAX = 63;
  public static final int VERSION_BYTES_MAX = 128;

  /** The reason for a host's maintenance. */
  public static final int MAINTENANCE_BYTES_MAX = 128;

  /** Registrations, renewals and deregistrations in one request. */
  public static final int BULK_MAX = 500;

  /** Services per namespace, counting those with settings and those with instances. */
  public static final int SERVICES_MAX = 50_000;

  public static final int OWNER_BYTES_MAX = 256;
  public static final int DESCRIPTION_BYTES_MAX = 1_024;
  public static final int WEIGHT_RULES_MAX = 16;
  public static final double PROTECTION_THRESHOLD_DEFAULT = 0.5;
  public static final long PROTECTION_MILLIS_MIN = 10_000;
  public static final long PROTECTION_MILLIS_MAX = 24L * 60 * 60 * 1_000;
  public static final long PROTECTION_MILLIS_DEFAULT = 60L * 60 * 1_000;
  public static final int TAGS_MAX = 64;
  public static final int TAG_BYTES_MAX = 128;

  /** The most that an operator can allow. Such an instance still fits in a tree node. */
  public static final int INSTANCE_METADATA_MAX = 8_192;

  public static final int INSTANCE_METADATA_BYTES_MAX = 256 << 10;

  // The metadata of a service.
  public static final int METADATA_MAX = 64;
  public static final int METADATA_KEY_BYTES_MAX = 128;
  public static final int METADATA_VALUE_BYTES_MAX = 1_024;
  public static final int METADATA_BYTES_MAX = 8 << 10;

  public static final long TTL_MILLIS_MIN = Limits.SESSION_TTL_MILLIS_MIN;
  public static final long TTL_MILLIS_MAX = Limits.SESSION_TTL_MILLIS_MAX;
  public static final long TTL_MILLIS_DEFAULT = 15_000;
  public static final long GRACE_MILLIS_MAX = 24L * 60 * 60 * 1_000;

  /** Fewer silent instances are taken for crashes, and not for a network fault. */
  public static final int PROTECTED_INSTANCES_MIN = 3;

  /** A zone is protected when more than this fraction of its serving instances expire together. */
  public static final double ZONE_THRESHOLD = 0.8;

  /** A zone with fewer serving instances is never protected. */
  public static final int ZONE_INSTANCES_MIN = 5;

  /** The failure of a single service does not count as the failure of its zone. */
  public static final int ZONE_SERVICES_MIN = 2;

  /**
   * The maximum duration of a zone's protection. It is short, because other zones can take the
   * traffic.
   */
  public static final long ZONE_PROTECTION_MILLIS = 15L * 60 * 1_000;

  /** The stored output of a heartbeat or check, in UTF-8. Longer output is truncated. */
  public static final int OUTPUT_BYTES_MAX = 200;

  /** The number of most recent health changes that are stored per instance. */
  public static final int HISTORY_MAX = 10;

  /** The reason in a health change or an instance list, in UTF-8. A longer one is truncated. */
  public static final int REASON_BYTES_MAX = 100;

  /**
   * The maximum attempts of an optimistic write. Each conflict means that another write succeeded.
   */
  public static final int ATTEMPTS_MAX = 8;

  /**
   * Service names and instance ids, including those that Eureka, Dubbo and Nacos generate. None of
   * the characters needs escaping in JSON.
   */
  public static final String NAME_PATTERN = "^[A-Za-z0-9][A-Za-z0-9._:@#$-]{0,1023}$";

  private DiscoveryLimits() {}

  /** Returns whether the text is a valid service name or instance id. */
  public static boolean isName(String text) {
    return PlainText.isName(text, "._:@#$-", NAME_LENGTH_MAX);
  }

  /**
   * Checks that a namespace can have another service. Concurrent writes may exceed the limit
   * slightly.
   *
   * @param services the parent node of the namespace's services
   * @throws dev.muster.store.core.LimitExceededException if the limit is reached
   */
  public static void checkServiceLimit(Node services) {
    Limits.requireAtMost(
        "namespace.services", services.children().size() + 1, SERVICES_MAX, "services");
  }

  /**
   * Returns a service name or instance id, or throws {@link InvalidInstanceException} if it is
   * invalid.
   */
  public static String checkName(String field, String name) {
    if (!isName(name)) {
      throw new InvalidInstanceException(
          field,
          "must be 1 to "
              + NAME_LENGTH_MAX
              + " characters from A-Z a-z 0-9 . _ - : @ # $ and start with a letter or digit");
    }
    return name;
  }

  /** Checks the syntax of a namespace name, which allows less punctuation than a service name. */
  public static String checkNamespace(String name) {
    if (!NamespaceNodes.isName(name)) {
      throw new InvalidInstanceException(
          "namespace",
          "must be 1 to 128 characters from A-Z a-z 0-9 . _ - and start with a letter or digit");
    }
    return name;
  }
}
