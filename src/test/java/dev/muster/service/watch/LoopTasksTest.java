package dev.muster.service.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LoopTasksTest {
  private final Deque<Runnable> loop = new ArrayDeque<>();
  private final Deque<Runnable> afterIo = new ArrayDeque<>();
  private long nowNanos;
  private final LoopTasks tasks = new LoopTasks(loop::add, afterIo::add, () -> nowNanos);
  private final List<Integer> done = new ArrayList<>();

  @Test
  void runsInOrderAndYieldsToIoBetweenBatches() {
    List<Integer> all = IntStream.range(0, 60).boxed().toList();
    for (int each : all) {
      tasks.execute(() -> {
        done.add(each);
        nowNanos += 1_000_000;
      });
    }
    loop.remove().run();
    assertEquals(0, loop.size());
    assertEquals(4, done.size());
    afterIo.remove().run();
    assertEquals(8, done.size());
    nowNanos += 100_000_000;
    afterIo.remove().run();
    assertEquals(58, done.size(), "slow I/O lengthens the next batch");
    afterIo.remove().run();
    assertEquals(all, done);
    assertEquals(0, loop.size() + afterIo.size());
  }

  @Test
  void continuesAfterATaskFails() {
    tasks.execute(() -> {
      throw new IllegalStateException();
    });
    tasks.execute(() -> done.add(1));
    assertThrows(IllegalStateException.class, loop.remove()::run);
    loop.remove().run();
    assertEquals(List.of(1), done);
  }
}
