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
  private final LoopTasks tasks = new LoopTasks(loop::add, afterIo::add);
  private final List<Integer> done = new ArrayList<>();

  @Test
  void runsInOrderAndYieldsToIoBetweenBatches() {
    List<Integer> all = IntStream.rangeClosed(0, LoopTasks.BATCH_TASKS_MAX).boxed().toList();
    all.forEach(i -> tasks.execute(() -> done.add(i)));
    loop.remove().run();
    assertEquals(0, loop.size());
    assertEquals(LoopTasks.BATCH_TASKS_MAX, done.size());
    afterIo.remove().run();
    assertEquals(all, done);
    assertEquals(0, loop.size() + afterIo.size());
  }

  @Test
  void continuesAfterATaskFails() {
    tasks.execute(
        () -> {
          throw new IllegalStateException();
        });
    tasks.execute(() -> done.add(1));
    assertThrows(IllegalStateException.class, loop.remove()::run);
    loop.remove().run();
    assertEquals(List.of(1), done);
  }
}
