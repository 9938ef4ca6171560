package dev.muster.service.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class SharedBuildsTest {
  private final Queue<Runnable> workers = new ArrayDeque<>();
  private final List<String> built = new ArrayList<>();
  private int revision = 1;
  private final SharedBuilds<Integer> builds = new SharedBuilds<>(() -> revision);

  @Test
  void equalKeysOccupyOneWorker() {
    List.of("a", "a", "b", "a").forEach(key -> request(key, () -> {}));
    assertEquals(2, workers.size());
    workers.remove().run();
    assertEquals(List.of("a@1", "a@1", "a@1"), built);
  }

  @Test
  void aRoundSeesOneStateAndTheNextRoundSeesTheNewest() {
    request("a", () -> request("a", () -> {}));
    request("a", () -> revision++);
    request("a", () -> revision++);
    workers.remove().run();
    assertEquals(List.of("a@1", "a@1", "a@1"), built, "the next round waits for the other keys");
    workers.remove().run();

    assertEquals(List.of("a@1", "a@1", "a@1", "a@3"), built);
    assertEquals(0, workers.size());

    request("a", () -> {});
    assertEquals(1, workers.size());
  }

  @Test
  void aFailureAffectsOnlyItsRequest() {
    request(
        "a",
        () -> {
          throw new StackOverflowError("failed");
        });
    request("a", () -> {});
    workers.remove().run();
    assertEquals(List.of("failed", "a@1"), built);
  }

  private void request(String key, Runnable duringBuild) {
    builds
        .run(
            key,
            workers::add,
            state -> {
              duringBuild.run();
              return key + "@" + state;
            })
        .subscribe()
        .with(built::add, failure -> built.add(failure.getMessage()));
  }
}
