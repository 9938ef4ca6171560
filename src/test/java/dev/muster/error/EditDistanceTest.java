package dev.muster.error;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EditDistanceTest {
  @ParameterizedTest
  @CsvSource({
    "crat, cart, true",
    "catr, cart, true",
    "carts, cart, true",
    "crt, cart, true",
    "cary, cart, true",
    "Cart, cart, true",
    "wbe, web, true",
    "order_api, order-api, true",
    "api, app, false",
    "db, web, false",
    "chat, cart, false",
    "worker2, worker1, false",
    "cart2, cart, false",
    "cart-api, cart, false"
  })
  void aTypoIsOneSlipOfTheKeyboard(String typed, String known, boolean expected) {
    assertEquals(expected, EditDistance.isTypo(typed, known));
  }
}
