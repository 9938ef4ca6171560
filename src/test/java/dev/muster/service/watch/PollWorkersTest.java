package dev.muster.service.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.store.core.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PollWorkersTest {
  private final Queue<Runnable> threads = new ArrayDeque<>();
  private final PollWorkers workers = new PollWorkers(threads::add);
  private final List<Integer> results = new ArrayList<>();

  @Test
  void thousandsOfPollsTakeAFewThreadsAndAllRun() {
    IntStream.range(0, 2_000).forEach(number -> evaluate("/shop", number));
    assertEquals(PollWorkers.THREADS_PER_QUEUE, threads.size());

    while (!threads.isEmpty()) {
      threads.remove().run();
    }
    assertEquals(IntStream.range(0, 2_000).boxed().toList(), results.stream().sorted().toList());
  }

  @Test
  void anotherPathDoesNotWaitForThem() {
    IntStream.range(0, 2_000).forEach(number -> evaluate("/shop", number));
    threads.clear(); // They hang.

    evaluate("/bank", -1);
    threads.remove().run();
    assertEquals(List.of(-1), results);
  }

  private void evaluate(String path, int result) {
    workers.of(WatchPoint.node(Path.of(path))).execute(() -> results.add(result));
  }
}
