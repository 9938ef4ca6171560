package dev.muster.config;

import static dev.muster.LimitsPage.row;

import dev.muster.LimitsPage;
import dev.muster.config.item.Publication;
import dev.muster.format.FormatLimits;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks {@code docs/reference/limits.md} against the constants in the code. */
class ConfigLimitsPageTest {
  private static List<String> rows() {
    return List.of(
        row("Content type", "%,d bytes", ConfigLimits.CONTENT_TYPE_BYTES_MAX),
        row("Owner", "%,d bytes", ConfigLimits.OWNER_BYTES_MAX),
        row("Description", "%,d bytes", ConfigLimits.DESCRIPTION_BYTES_MAX),
        row(
            "Labels",
            "%,d, %,d KiB in total",
            ConfigLimits.LABELS_MAX,
            ConfigLimits.LABELS_BYTES_MAX >> 10),
        row("Label name", "%,d characters", ConfigLimits.LABEL_NAME_CHARS_MAX),
        row("Label value", "%,d characters", ConfigLimits.LABEL_VALUE_CHARS_MAX),
        row("Change author", "%,d bytes", Publication.AUTHOR_BYTES_MAX),
        row("Change message", "%,d bytes", Publication.MESSAGE_BYTES_MAX),
        row("Property key", "%,d characters", ConfigLimits.PROPERTY_KEY_CHARS_MAX),
        row("Property value", "%,d KiB", ConfigLimits.PROPERTY_VALUE_BYTES_MAX >> 10),
        row(
            "Parsed content, with aliases expanded",
            "%,d values, %,d levels deep, %,d MiB of characters",
            FormatLimits.VALUES_MAX,
            FormatLimits.DEPTH_MAX,
            FormatLimits.VALUE_CHARS_MAX >> 20),
        row("Schema size", "%,d KiB", ConfigLimits.SCHEMA_BYTES_MAX >> 10),
        row("Schemas per namespace", "%,d", ConfigLimits.SCHEMAS_MAX),
        row(
            "Items validated against a new schema",
            "%,d, %,d MiB, %,d s",
            ConfigLimits.SCHEMA_ITEMS_MAX,
            ConfigLimits.SCHEMA_ITEMS_BYTES_MAX >> 20,
            ConfigLimits.SCHEMA_ITEMS_MILLIS_MAX / 1_000),
        row(
            "Required approvals, freezes per namespace",
            "%,d, %,d",
            ConfigLimits.APPROVALS_MAX,
            ConfigLimits.FREEZES_MAX),
        row("Open change requests per namespace", "%,d", ConfigLimits.REQUESTS_OPEN_MAX),
        row("Items of a folder that is renamed or deleted", "%,d", ConfigLimits.FOLDER_ITEMS_MAX),
        row("Both names of a rename", "%,d bytes", ConfigLimits.RENAME_NAMES_BYTES_MAX),
        row(
            "Change request size",
            "%,d items, %,d MiB of contents",
            ConfigLimits.REQUEST_ITEMS_MAX,
            ConfigLimits.REQUEST_BYTES_MAX >> 20),
        row(
            "Releases per item",
            "%,d, %,d MiB",
            ConfigLimits.RETAINED_RELEASES_MAX,
            ConfigLimits.RELEASES_BYTES_MAX >> 20),
        row("History retention in days", "%,d", ConfigLimits.HISTORY_DAYS_MAX),
        row(
            "Rollout steps",
            "%,d, of %,d s to %,d days",
            ConfigLimits.ROLLOUT_STEPS_MAX,
            ConfigLimits.ROLLOUT_WAIT_MILLIS_MIN / 1_000,
            ConfigLimits.ROLLOUT_WAIT_MILLIS_MAX / 86_400_000),
        row(
            "Canaries that the steps of one rollout select",
            "%,d",
            ConfigLimits.ROLLOUT_CANARIES_MAX),
        row("Bake time", "%,d h", ConfigLimits.ROLLOUT_BAKE_MILLIS_MAX / 3_600_000),
        row(
            "URL and query of a metric check",
            "%,d characters, %,d KiB",
            ConfigLimits.ROLLOUT_METRIC_URL_CHARS_MAX,
            ConfigLimits.ROLLOUT_METRIC_QUERY_BYTES_MAX >> 10),
        row(
            "Client list and address list of a rollout",
            "%,d KiB each",
            ConfigLimits.ROLLOUT_NAMES_BYTES_MAX >> 10),
        row(
            "Delivery records per item",
            "%,d revisions per client, %,d MiB per node, for %,d h; all items share 1/%,d of"
                + " the data budget",
            ConfigLimits.DELIVERIES_PER_CLIENT_MAX,
            ConfigLimits.DELIVERIES_BYTES_MAX >> 20,
            ConfigLimits.DELIVERY_RETENTION_MILLIS / 3_600_000,
            ConfigLimits.DELIVERY_BUDGET_DIVISOR),
        row("Items scanned per page", "%,d", ConfigLimits.PAGE_SCAN_MAX),
        row(
            "Items per namespace",
            "%,d; [can be lowered](configuration.md#namespace-quotas)",
            ConfigLimits.ITEMS_MAX));
  }

  @Test
  void documentsLimits() {
    LimitsPage.assertTable("reference/limits.md", "Configuration", rows());
  }
}
