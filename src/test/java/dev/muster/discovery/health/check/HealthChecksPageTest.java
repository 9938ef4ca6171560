package dev.muster.discovery.health.check;

import static dev.muster.LimitsPage.row;

import dev.muster.LimitsPage;
import dev.muster.outbound.AllowList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks {@code docs/reference/limits.md} against the constants in the code. */
class HealthChecksPageTest {
  private static List<String> rows() {
    return List.of(
        row("Checks per instance", "%,d", CheckLimits.CHECKS_MAX),
        row("Check id", "%,d characters", CheckLimits.ID_LENGTH_MAX),
        row(
            "Interval",
            "%,d to %,d s",
            CheckLimits.INTERVAL_MILLIS_MIN / 1_000,
            CheckLimits.INTERVAL_MILLIS_MAX / 1_000),
        row(
            "Timeout",
            "%,d to %,d ms",
            CheckLimits.TIMEOUT_MILLIS_MIN,
            CheckLimits.TIMEOUT_MILLIS_MAX),
        row("Thresholds", "1 to %,d", CheckLimits.THRESHOLD_MAX),
        row("Path", "%,d KiB", CheckLimits.PATH_BYTES_MAX >> 10),
        row("Request body", "%,d KiB", CheckLimits.REQUEST_BODY_BYTES_MAX >> 10),
        row(
            "Headers",
            "%,d, names of %,d characters, values of %,d KiB",
            CheckLimits.HEADERS_MAX,
            CheckLimits.HEADER_NAME_LENGTH_MAX,
            CheckLimits.HEADER_VALUE_BYTES_MAX >> 10),
        row("Expected statuses", "%,d ranges", CheckLimits.STATUS_RANGES_MAX),
        row(
            "Expected body text",
            "%,d bytes, within the first %,d KiB",
            CheckLimits.BODY_CONTAINS_BYTES_MAX,
            CheckLimits.BODY_BYTES_MAX >> 10),
        row("CA certificates", "%,d KiB", CheckLimits.CA_BYTES_MAX >> 10),
        row("gRPC service name", "%,d bytes", CheckLimits.GRPC_SERVICE_BYTES_MAX),
        row("Probe output", "%,d bytes", CheckLimits.OUTPUT_BYTES_MAX),
        row(
            "Concurrent probes per node",
            "%,d, and [more if it has room](discovery.md#hanging-checks)",
            CheckLimits.PROBES_IN_FLIGHT_MIN),
        row("Concurrent confirmations per node", "%,d", CheckLimits.CONFIRMATIONS_IN_FLIGHT_MAX),
        row("Allowed ranges", "%,d", AllowList.RANGES_MAX),
        row("Addresses per host name", "%,d", AllowList.RESOLVED_ADDRESSES_MAX));
  }

  @Test
  void documentsLimits() {
    LimitsPage.assertTable("reference/limits.md", "Health checks", rows());
  }
}
