package dev.muster.format.selector;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AddressRangeTest {
  @ParameterizedTest
  @CsvSource({
    "10.0.0.0/9, 10.127.255.255, true",
    "10.0.0.0/9, 10.128.0.0, false",
    "10.0.0.0/8, ::ffff:10.0.0.1, true",
    "10.0.0.0/8, ::10.0.0.1, false",
    "0.0.0.0/0, ::1, false",
    "::/0, 10.0.0.1, false",
    "fc00::/7, fdff::1, true",
    "fc00::/7, fe00::, false",
  })
  void containsTheAddressesWithItsPrefix(String range, String address, boolean contains)
      throws UnknownHostException {
    assertEquals(contains, AddressRange.parse(range).contains(AddressRange.parseLiteral(address)));
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.1, 10.0.0.1/32",
    "0.0.0.0/0, 0.0.0.0/0",
    "::/0, 0:0:0:0:0:0:0:0/0",
    "2001:DB8::/32, 2001:db8:0:0:0:0:0:0/32",
  })
  void readsItsStoredForm(String text, String stored) {
    assertEquals(stored, AddressRange.parse(text).toString());
    assertEquals(AddressRange.parse(text), AddressRange.parse(stored));
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost", "10.0.0.1/8", "10.0.0.0/33", "::ffff:10.0.0.0/8", "::1%1"})
  void rejectsWhatIsNotARange(String text) {
    assertThrows(IllegalArgumentException.class, () -> AddressRange.parse(text));
  }

  /** A failed lookup would add the resolver's reason to the message. */
  @Test
  void doesNotLookUpAnAddressThatIsOutOfRange() {
    var failure =
        assertThrows(UnknownHostException.class, () -> AddressRange.parseLiteral("256.0.0.1"));
    assertEquals("256.0.0.1", failure.getMessage());
  }
}
