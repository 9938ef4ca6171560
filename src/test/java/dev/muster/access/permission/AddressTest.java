package dev.muster.access.permission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.access.AccessLimits;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.LimitExceededException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AddressTest {
  @ParameterizedTest
  @CsvSource({
    "/,                            /,                             true",
    "/,                            /namespaces/shop,              true",
    "/namespaces/shop,             /namespaces/shop,              true",
    "/namespaces/shop,             /namespaces/shop/configs/a/b,  true",
    "/namespaces/shop,             /namespaces/shopping,          false",
    "/namespaces/shop,             /namespaces,                   false",
    "/namespaces/shop,             /,                             false",
    "/namespaces/team-a-*,         /namespaces/team-a-x/configs,  true",
    "/namespaces/team-a-*,         /namespaces/team-a,            false",
    "/namespaces/*/configs/public, /namespaces/x/configs/public,  true",
    "/namespaces/*/configs/public, /namespaces/x/configs/private, false",
    "/namespaces/*/configs/public, /namespaces/x/y/configs,       false",
  })
  void coversItselfAndDescendants(String granted, String requested, boolean covers) {
    assertEquals(covers, Address.parse(granted).covers(Address.parse(requested)));
  }

  @ParameterizedTest
  @CsvSource({
    "/namespaces/shop/configs, /,                             true",
    "/namespaces/shop/configs, /namespaces,                   true",
    "/namespaces/shop/configs, /namespaces/shop,              true",
    "/namespaces/shop/configs, /namespaces/shop/configs/a,    true",
    "/namespaces/shop/configs, /namespaces/shop/services,     false",
    "/namespaces/shop/configs, /namespaces/other,             false",
    "/namespaces/s*/configs,   /namespaces/shop,              true",
  })
  void overlapsAncestorsAndDescendants(String granted, String requested, boolean overlaps) {
    assertEquals(overlaps, Address.parse(granted).overlaps(Address.parse(requested)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "namespaces/shop", "//", "/a/", "/a//b", "/a\nb", "/a\u0000"})
  void rejectsMalformedAddresses(String text) {
    MusterException error = assertThrows(MusterException.class, () -> Address.parse(text));
    assertEquals(ErrorCode.INVALID_FIELD, error.code());
  }

  @Test
  void limitsLength() {
    String longest = "/" + "a".repeat(AccessLimits.ADDRESS_BYTES_MAX - 1);
    assertEquals(longest, Address.parse(longest).toString());
    assertThrows(LimitExceededException.class, () -> Address.parse(longest + "a"));
    assertTrue(Address.parse("/").segments().isEmpty());
  }
}
