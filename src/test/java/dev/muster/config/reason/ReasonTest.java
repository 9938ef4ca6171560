package dev.muster.config.reason;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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

  @Test
  void theTextsOfTheLastReleaseAreUnderstood() {
    String failure =
        "cart: cart-1 failed 41 of 44 requests with the change, and 0 of 310 without it.";
    Reason halt =
        Reason.decode(
            failure + " If that is intended, run: muster rollout resume cart.yml --requests ignore",
            null);
    assertTrue(halt.has(ReasonKind.IGNORE_REQUESTS));
    assertFalse(halt.has(ReasonKind.REQUEST_TOTAL));
    assertEquals(failure, halt.without(ReasonKind.IGNORE_REQUESTS).text());
    assertEquals(
        "It rests on their requests.",
        Reason.of("It rests on 310 requests.").without(ReasonKind.REQUEST_TOTAL).text());
  }
}
