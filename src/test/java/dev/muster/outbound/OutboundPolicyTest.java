package dev.muster.outbound;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses only IP addresses, so it makes no DNS query and opens no socket. */
class OutboundPolicyTest {
  private final OutboundPolicy policy = OutboundPolicy.of("127.0.0.1/32");

  @Test
  void resolvesAllowedAddress() throws Exception {
    policy.checkHost("url", "127.0.0.1");
    assertEquals("127.0.0.1", policy.resolve("127.0.0.1").getHostAddress());
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.2", "[::1]", "[::ffff:127.0.0.2]", "2130706434"})
  void rejectsOtherAddressInAnyNotation(String host) {
    var error = assertThrows(MusterException.class, () -> policy.checkHost("url", host));
    assertEquals(ErrorCode.INVALID_FIELD, error.code());
    assertEquals("url", error.member("field"));
    assertTrue(error.detail().contains(OutboundPolicy.SETTING), error.detail());
    assertThrows(AddressRejectedException.class, () -> policy.resolve(host));
  }

  @Test
  void emptyListRejectsNamesWithoutResolvingThem() {
    var error =
        assertThrows(
            MusterException.class, () -> OutboundPolicy.of().checkHost("url", "localhost"));
    assertTrue(error.detail().contains("MUSTER_OUTBOUND_ALLOW"), error.detail());
  }

  @Test
  void namesTheAddressAndTheSettingOnce() {
    assertEquals(
        "Field 'url' is invalid: 127.0.0.2 is not allowed by muster.outbound.allow.",
        assertThrows(MusterException.class, () -> policy.checkHost("url", "127.0.0.2")).detail());
  }
}
