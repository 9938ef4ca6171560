package dev.muster.supervision.controller.evidence;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class StartsAndExitsTest {
  private final StartsAndExits events = new StartsAndExits();

  @Test
  void aCrashLoopNeedsAStartBetweenTwoExitsAndEndsAfterALongPause() {
    events.exitedWithChange();
    events.advance(1_000);
    events.exitedWithChange();
    assertFalse(events.isCrashLoop());

    events.advance(1_000);
    events.started(true);
    events.exitedWithChange();
    assertTrue(events.isCrashLoop());

    events.advance(TrialTimes.BACKOFF_MILLIS_MAX - 1);
    events.exitedWithChange();
    assertTrue(events.isCrashLoop());

    events.advance(TrialTimes.BACKOFF_MILLIS_MAX);
    events.exitedWithChange();
    assertFalse(events.isCrashLoop());
  }

  @Test
  void aReplacementCountsAlthoughTheFailureIsSeenLater() {
    events.advance(10_000);
    events.started(false);
    events.advance(5_000);
    events.failedToStartWithChange(5_000, false);
    assertTrue(events.hasStartedWithoutChange());

    events.failedToStartWithChange(1_000, true);
    assertTrue(events.hasStartedWithoutChange(), "an expected failure needs no new control");
    events.failedToStartWithChange(1_000, false);
    assertFalse(events.hasStartedWithoutChange());
  }

  @Test
  void theOrderWithinARoundCounts() {
    events.failedToStartWithChange(0, false);
    events.started(true);
    assertFalse(events.hasFailedToStartWithChange());
    assertTrue(events.hasStartedWithChange());

    events.failedToStartWithChange(0, false);
    events.changeWithdrawn();
    assertTrue(events.hasFailedToStartWithChange());
    assertFalse(events.hasStartedWithChange());
  }

  @Test
  void aFailedStartWithoutTheChangeCountsUntilAStartOrForALimitedTime() {
    events.failedToStartWithoutChange();
    events.started(false);
    assertFalse(events.failsToStartWithoutChange());

    events.failedToStartWithoutChange();
    events.advance(TrialTimes.START_MILLIS_MAX);
    assertTrue(events.failsToStartWithoutChange());
    events.advance(1);
    assertFalse(events.failsToStartWithoutChange());
  }

  @Test
  void noSuccessorIsAwaitedAfterScalingDown() {
    events.exitedForRestart();
    events.advance(999);
    assertEquals(1_000, events.successorAwaitedMillis());

    events.exitedWithoutChange();
    assertEquals(0, events.successorAwaitedMillis());
  }
}
