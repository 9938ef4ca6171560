package dev.muster.access.user;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.access.AccessLimits;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SignInThrottleTest {
  private long now = 1_000_000;
  private final SignInThrottle throttle = new SignInThrottle(2, () -> now);

  private long assertThrottled(String key) {
    return assertThrows(TooManySignInsException.class, () -> throttle.begin(key)).waitMillis();
  }

  @Test
  void eachFailureDoublesTheWait() {
    throttle.begin("jane");
    throttle.begin("jane");
    List<Long> waits = new ArrayList<>();
    for (int i = 0; i < 11; i++) {
      long wait = assertThrottled("jane");
      assertEquals(wait, assertThrottled("jane"), "a throttled attempt does not count");
      waits.add(wait / 1_000);
      now += wait;
      throttle.begin("jane");
    }
    assertEquals(List.of(1L, 2L, 4L, 8L, 16L, 32L, 64L, 128L, 256L, 300L, 300L), waits);
    throttle.begin("joe");
    now += AccessLimits.FAILURE_RETENTION_MILLIS;
    throttle.begin("jane");
    throttle.begin("jane");
  }

  @Test
  void successfulAttemptsDoNotCount() {
    for (int i = 0; i < 10; i++) {
      throttle.begin("jane");
      throttle.refund("jane");
    }
    throttle.begin("jane");
    throttle.begin("jane");
    assertThrottled("jane");
  }

  @Test
  void evictsOldestEntryWhenFull() {
    throttle.begin("first");
    throttle.begin("first");
    for (int i = 0; i < AccessLimits.THROTTLE_ENTRIES_MAX - 1; i++) {
      throttle.begin("user-" + i);
    }
    assertThrottled("first");
    throttle.begin("one more");
    throttle.begin("first");
  }
}
