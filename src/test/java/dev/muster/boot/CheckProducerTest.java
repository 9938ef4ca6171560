package dev.muster.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.health.check.AddressPolicy;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which addresses may be probed by default. No connections are made. */
class CheckProducerTest {
  private static final String LOOPBACK = "quarkus.http.host=127.0.0.1 ";

  private static AddressPolicy policy(String settings) {
    TestConfig config = TestConfig.of(settings);
    return new CheckProducer()
        .policy(
            config.muster(),
            config.all(),
            Exposure.authenticationMode(config.all(), config.muster()));
  }

  @Test
  void developmentServerAllowsOnlyLocalAddresses() throws Exception {
    AddressPolicy policy = policy(LOOPBACK);
    assertTrue(policy.allowed().allows(InetAddress.getLoopbackAddress()));
    NetworkInterface.networkInterfaces()
        .flatMap(NetworkInterface::inetAddresses)
        .filter(InetAddress::isSiteLocalAddress)
        .forEach(own -> assertTrue(policy.allowed().allows(own), own::toString));
    InetAddress other = InetAddress.getByName("203.0.113.7");
    assertFalse(policy.allowed().allows(other));
    assertEquals(
        InetAddress.getLoopbackAddress(),
        policy.allowed().selectAddress(List.of(other, InetAddress.getLoopbackAddress())));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "quarkus.http.host=0.0.0.0 muster.insecure.plain-http=true",
        LOOPBACK + "muster.insecure.no-tokens=true",
        LOOPBACK + "muster.access.tokens-on-loopback=true",
        LOOPBACK + "muster.access.trusted-proxies=127.0.0.1",
        LOOPBACK + "muster.cluster.members=a@127.0.0.1:1,b@127.0.0.1:2",
        LOOPBACK + "muster.checks.allow="
      })
  void otherServersAllowNoAddresses(String settings) {
    assertTrue(policy(settings).isDisabled());
  }

  @Test
  void settingReplacesDefault() {
    assertFalse(
        policy(LOOPBACK + "muster.checks.allow=127.0.0.9")
            .allowed()
            .allows(InetAddress.getLoopbackAddress()));
  }
}
