package dev.muster.config.reason;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pcollections.TreePMap;

class ReasonTest {
  @ParameterizedTest
  @EnumSource
  void everyKindIsStoredWithItsValues(ReasonKind kind) {
    Reason reason = ReasonKind.ABOUT.of("cart").and(kind.of("a, b %s ü", "", 3, 4, 5, 6, 7));
    assertEquals(reason, Reason.read(reason.addTo(TreePMap.empty(), "why"), "why"));
  }

  @Test
  void aKindOfALaterReleaseLeavesTheText() {
    assertEquals("cart: It melted.", Reason.decode("cart: It melted.", "ABOUT,cart MELTED").text());
  }

  @Test
  void onlyReadersOfTheServiceSeeTheOutputOfItsCheck() {
    Reason failure = ReasonKind.UNHEALTHY.of("cart-1");
    Reason quoted = failure.and(ReasonKind.CHECK_OUTPUT.of("cart", "bad password hunter2"));
    assertEquals(failure.text(), quoted.addTo(TreePMap.empty(), "why").get("why"));
    assertEquals(failure.text(), quoted.text(each -> !each.values().contains("cart")));
    assertTrue(quoted.text(any -> true).endsWith("\"bad password hunter2\"."));
  }
}
