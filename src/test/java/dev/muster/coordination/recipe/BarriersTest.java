package dev.muster.coordination.recipe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.coordination.Place;
import dev.muster.error.ErrorCode;
import org.junit.jupiter.api.Test;

class BarriersTest extends RecipeWorld {
  private final Barriers barriers = new Barriers(steps);
  private final Place release = Barriers.place(NAMESPACE, "release");

  @Test
  void isRaisedAndLifted() {
    assertNull(Barriers.find(state(), release));
    Barriers.Standing raised = get(barriers.raise(release));
    assertTrue(raised.changed());
    assertNotNull(Barriers.find(state(), release));
    long revision = state().revision();
    Barriers.Standing again = get(barriers.raise(release));
    assertFalse(again.changed());
    assertEquals(raised.sinceRevision(), again.sinceRevision());
    assertEquals(revision, state().revision());
    assertTrue(get(barriers.lift(release)).changed());
    assertNull(Barriers.find(state(), release));
    assertFalse(get(barriers.lift(release)).changed());
    assertTrue(get(barriers.raise(release)).sinceRevision() > raised.sinceRevision());
  }

  @Test
  void needsTheNamespace() {
    Place elsewhere = Barriers.place("nowhere", "release");
    refused(ErrorCode.UNKNOWN_NAMESPACE, barriers.raise(elsewhere));
    refused(ErrorCode.UNKNOWN_NAMESPACE, barriers.lift(elsewhere));
  }
}
