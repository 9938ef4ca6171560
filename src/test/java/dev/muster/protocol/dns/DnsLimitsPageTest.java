package dev.muster.protocol.dns;

import static dev.muster.LimitsPage.row;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.LimitsPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that the limits in {@code docs/reference/dns.md} match the code. */
class DnsLimitsPageTest {
  private static List<String> rows() {
    return List.of(
        row("response size over TCP", "%,d bytes", DnsLimits.TCP_PAYLOAD_MAX),
        row("TXT record size", "%,d bytes", DnsLimits.TXT_BYTES_MAX),
        row("query size", "%,d bytes", DnsLimits.QUERY_BYTES_MAX),
        row("TCP connections", "%,d", DnsLimits.CONNECTIONS_MAX),
        row("TCP connections per address", "%,d", DnsLimits.CONNECTIONS_PER_ADDRESS_MAX),
        row("TCP idle timeout", "%,d s", DnsLimits.IDLE_SECONDS),
        row("concurrent slow queries", "%,d", DnsLimits.IN_FLIGHT_MAX),
        row("cached instances across all services", "%,d", DnsLimits.CACHED_INSTANCES_MAX),
        row("names scanned for a case-insensitive match", "%,d", DnsLimits.SCAN_MAX));
  }

  @Test
  void docsMatchLimits() throws IOException {
    LimitsPage.assertTable("reference/dns.md", "DNS limit", rows());
    String text = Files.readString(Path.of("docs/reference/dns.md"));
    assertTrue(
        text.contains(LimitsPage.number(DnsLimits.INLINE_INSTANCES_MAX) + " instances"),
        "the threshold of slow queries is documented");
  }
}
