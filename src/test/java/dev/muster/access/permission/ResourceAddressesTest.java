package dev.muster.access.permission;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code EndpointPolicyTest} checks that every endpoint's address counts as a resource. */
class ResourceAddressesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "/",
        "/*",
        "/*/prod",
        "/cluster",
        "/name*/prod",
        "/namespaces/*/configs/web*",
        "/namespaces/shop*/co*",
        "/namespaces/prod/consul-sessions",
        "/tree/kafka/brokers"
      })
  void acceptsAddressesThatCoverAResource(String address) {
    assertNull(ResourceAddresses.mismatchReason(Address.parse(address)));
  }

  @ParameterizedTest
  @CsvSource({
    "/namespace/prod, starts with one of /namespaces",
    "/api/v1/namespaces/prod, has no /api/v1",
    "/config/prod, starts with one of",
    "/access/tokens, on /access as a whole",
    "/namespaces/{prod}, A namespace's name must be",
    "/namespaces/prod/config, are checked on configs",
    "/namespaces/prod/history/web.yaml, belong to configs",
    "/namespaces/prod/configs/*.yaml, only at the end",
    "/namespaces/prod/**, only at the end"
  })
  void explainsAddressesThatCoverNothing(String address, String expected) {
    String reason = String.valueOf(ResourceAddresses.mismatchReason(Address.parse(address)));
    assertTrue(reason.contains(expected), reason);
  }
}
