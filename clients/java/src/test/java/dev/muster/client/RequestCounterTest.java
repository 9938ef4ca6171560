package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RequestCounterTest {
  private final AtomicLong clock = new AtomicLong(-1_000);
  private final RequestCounter counter = new RequestCounter(clock::get);

  private void assertCounts(long... expected) {
    assertArrayEquals(expected, counter.counts());
  }

  @Test
  void classifiesStatuses() {
    IntStream.of(101, 200, 399, 400, 404, 499, 500, 503)
        .forEach(status -> counter.start().finish(status));
    assertCounts(8, 2, 3, 0, 0, 0, 0, 0, 0);
  }

  @Test
  void aHangingRequestIsSlowWhileItHangsAndCountsOnce() {
    var request = counter.start();
    assertCounts(0, 0, 0, 0, 0, 0, 0, 0, 0);
    clock.addAndGet(250);
    assertCounts(1, 0, 0, 1, 1, 0, 0, 0, 0);
    clock.addAndGet(3_000);
    request.finish(504);
    clock.addAndGet(60_000);
    request.finish(404);
    assertCounts(1, 1, 0, 1, 1, 1, 1, 1, 0);
  }

  @Test
  void aStreamIsNotSlow() {
    var request = counter.start();
    clock.addAndGet(20);
    request.responseStarted();
    clock.addAndGet(60_000);
    request.responseStarted();
    request.finish(200);
    assertCounts(1, 0, 0, 1, 0, 0, 0, 0, 0);
  }

  @Test
  void anAbandonedRequestCountsOnlyIfSlow() {
    counter.start().abandon();
    var request = counter.start();
    clock.addAndGet(300);
    request.abandon();
    assertCounts(1, 0, 0, 1, 1, 1, 0, 0, 0);
  }

  @Test
  void forgetsTheOldestOfTooManyOpenRequests() {
    IntStream.range(0, RequestCounter.OPEN_PER_STRIPE_MAX + 5).forEach(i -> counter.start());
    clock.addAndGet(20);
    assertEquals(RequestCounter.OPEN_PER_STRIPE_MAX, counter.counts()[0]);
  }

  @Test
  void concurrentCountsAreExactAndNeverDecrease() {
    var racing = new RequestCounter(() -> clock.addAndGet(10));
    Runnable serve = () -> IntStream.range(0, 20_000).forEach(i -> racing.start().finish(500));
    List<Thread> threads = Stream.generate(() -> new Thread(serve)).limit(4).toList();
    threads.forEach(Thread::start);
    long[] before = racing.counts();
    while (threads.stream().anyMatch(Thread::isAlive)) {
      long[] now = racing.counts();
      for (int i = 0; i < now.length; i++) {
        assertTrue(before[i] <= now[i] && now[i] <= now[0]);
      }
      before = now;
    }
    assertEquals(80_000, racing.counts()[0]);
    assertEquals(80_000, racing.counts()[1]);
  }
}
