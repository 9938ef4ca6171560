package dev.muster.discovery;

import static dev.muster.LimitsPage.number;
import static dev.muster.LimitsPage.row;

import dev.muster.LimitsPage;
import dev.muster.config.namespace.Namespaces;
import dev.muster.discovery.health.FlapDamping;
import dev.muster.discovery.history.HistoryLimits;
import dev.muster.discovery.instance.InstanceLimits;
import dev.muster.format.selector.Selector;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Checks {@code docs/reference/limits.md} against the constants in the code. */
class DiscoveryLimitsPageTest {
  private static List<String> rows() {
    return List.of(
        row("Service name, instance id", characters(DiscoveryLimits.NAME_LENGTH_MAX)),
        row("Address", characters(DiscoveryLimits.ADDRESS_LENGTH_MAX)),
        row("Named ports", number(DiscoveryLimits.PORTS_MAX)),
        row("Zone, region", characters(DiscoveryLimits.LOCALITY_LENGTH_MAX)),
        row("Version", bytes(DiscoveryLimits.VERSION_BYTES_MAX)),
        row("Weight", "0 to " + number(DiscoveryLimits.WEIGHT_MAX)),
        row(
            "Tags",
            number(DiscoveryLimits.TAGS_MAX) + " of " + bytes(DiscoveryLimits.TAG_BYTES_MAX)),
        row(
            "Instance metadata",
            number(InstanceLimits.METADATA_ENTRIES_DEFAULT)
                + " entries, "
                + bytes(InstanceLimits.METADATA_BYTES_DEFAULT)),
        row(
            "Service metadata",
            number(DiscoveryLimits.METADATA_MAX)
                + " entries, "
                + bytes(DiscoveryLimits.METADATA_BYTES_MAX)
                + "; a key "
                + bytes(DiscoveryLimits.METADATA_KEY_BYTES_MAX)
                + ", a value "
                + bytes(DiscoveryLimits.METADATA_VALUE_BYTES_MAX)),
        row(
            "TTL",
            seconds(DiscoveryLimits.TTL_MILLIS_MIN)
                + " to "
                + seconds(DiscoveryLimits.TTL_MILLIS_MAX)
                + " s"),
        row("Grace period", "0 to " + seconds(DiscoveryLimits.GRACE_MILLIS_MAX) + " s"),
        row("Heartbeat or check output (truncated)", bytes(DiscoveryLimits.OUTPUT_BYTES_MAX)),
        row(
            "Health history per instance",
            number(DiscoveryLimits.HISTORY_MAX)
                + " changes, with reasons of "
                + bytes(DiscoveryLimits.REASON_BYTES_MAX)),
        row("Reason in instance lists", bytes(DiscoveryLimits.REASON_BYTES_MAX)),
        row(
            "Flap damping",
            number(FlapDamping.CHANGES_MIN)
                + " changes within "
                + seconds(FlapDamping.WINDOW_MILLIS)
                + " s; held back for "
                + seconds(FlapDamping.HOLD_MILLIS_MIN)
                + " to "
                + seconds(FlapDamping.HOLD_MILLIS_MAX)
                + " s"),
        row("Service owner", bytes(DiscoveryLimits.OWNER_BYTES_MAX)),
        row("Service description", bytes(DiscoveryLimits.DESCRIPTION_BYTES_MAX)),
        row(
            "History per service",
            "%d entries, %d samples and %s, for %d days; an entry names %s of ids and addresses"
                .formatted(
                    HistoryLimits.ENTRIES_MAX,
                    HistoryLimits.SAMPLES_MAX,
                    bytes(HistoryLimits.SERVICE_BYTES_MAX),
                    TimeUnit.MILLISECONDS.toDays(HistoryLimits.RETENTION_MILLIS),
                    characters(HistoryLimits.LISTED_CHARS_MAX))),
        row(
            "All services' histories",
            "%s, and at most 1/%d of the data limit; each gets an equal share of at least %s"
                .formatted(
                    bytes(HistoryLimits.TOTAL_BYTES_MAX),
                    HistoryLimits.CAPACITY_DIVISOR,
                    bytes(HistoryLimits.SERVICE_BYTES_MIN))),
        row("Weight rules per service", number(DiscoveryLimits.WEIGHT_RULES_MAX) + " selectors"),
        row(
            "Service protection",
            seconds(DiscoveryLimits.PROTECTION_MILLIS_MIN)
                + " to "
                + seconds(DiscoveryLimits.PROTECTION_MILLIS_MAX)
                + " s; needs "
                + number(DiscoveryLimits.PROTECTED_INSTANCES_MIN)
                + " instances"),
        row(
            "Zone protection",
            "more than "
                + number(Math.round(100 * DiscoveryLimits.ZONE_THRESHOLD))
                + "% lost; needs "
                + number(DiscoveryLimits.ZONE_INSTANCES_MIN)
                + " instances of "
                + number(DiscoveryLimits.ZONE_SERVICES_MIN)
                + " services; "
                + seconds(DiscoveryLimits.ZONE_PROTECTION_MILLIS)
                + " s at most"),
        row(
            "Selector",
            characters(Selector.LENGTH_MAX)
                + ", "
                + number(Selector.REQUIREMENTS_MAX)
                + " terms, "
                + number(Selector.VALUES_MAX)
                + " values per term"),
        row("Instances per bulk request", number(DiscoveryLimits.BULK_MAX)),
        row("Services per namespace", number(DiscoveryLimits.SERVICES_MAX)),
        row(
            "Instances per namespace",
            number(NamespaceNodes.INSTANCES_MAX_DEFAULT)
                + ", configurable up to "
                + number(Namespaces.INSTANCE_QUOTA_MAX)),
        row("Host maintenance reason", bytes(DiscoveryLimits.MAINTENANCE_BYTES_MAX)));
  }

  @Test
  void documentsLimits() {
    LimitsPage.assertTable("reference/limits.md", "Services", rows());
  }

  private static String characters(long value) {
    return number(value) + " characters";
  }

  private static String bytes(long value) {
    return number(value) + " bytes";
  }

  private static String seconds(long millis) {
    return number(millis / 1_000);
  }
}
