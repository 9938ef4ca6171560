package dev.muster.protocol.nacos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.smallrye.mutiny.subscription.Cancellable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class PushPacerTest {
  private final Queue<Runnable> pauses = new ArrayDeque<>();
  private final PushPacer pacer = new PushPacer(pauses::add);
  private final List<String> written = new ArrayList<>();

  private Cancellable push(String name, int bytes) {
    return pacer.turn(bytes).subscribe().with(turn -> written.add(name));
  }

  @Test
  void pausesAfterEachBurstButNotForSmallPushes() {
    for (String name : List.of("a", "b", "c", "d", "e")) {
      push(name, PushPacer.BURST_BYTES / 2);
    }
    push("small", PushPacer.IMMEDIATE_BYTES_MAX);
    assertEquals(List.of("a", "b", "small"), written);

    pauses.remove().run();
    assertEquals(List.of("a", "b", "small", "c", "d"), written);
    pauses.remove().run();
    assertEquals(List.of("a", "b", "small", "c", "d", "e"), written);
    assertEquals(0, pauses.size());
  }

  @Test
  void skipsACancelledPush() {
    push("a", 3 * PushPacer.BURST_BYTES);
    push("unsubscribed", PushPacer.BURST_BYTES).cancel();
    push("b", PushPacer.BURST_BYTES);
    while (!pauses.isEmpty()) {
      pauses.remove().run();
    }
    assertEquals(List.of("a", "b"), written);
  }
}
