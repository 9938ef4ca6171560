package dev.muster.boot;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.smallrye.config.SmallRyeConfigBuilder;
import org.junit.jupiter.api.Test;

class DnsConfigTest {
  @Test
  void enablingDnsPublishesNoMetadata() {
    DnsConfig dns =
        new SmallRyeConfigBuilder()
            .addDiscoveredConverters()
            .withMapping(DnsConfig.class)
            .withDefaultValue("muster.dns.enabled", "true")
            .build()
            .getConfigMapping(DnsConfig.class);
    assertFalse(dns.txtRecords());
  }
}
