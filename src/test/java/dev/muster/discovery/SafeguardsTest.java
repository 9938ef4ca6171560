package dev.muster.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SafeguardsTest extends LeaseWorld {
  @Test
  void silentInstancesFailAtOnceWithoutProtection() {
    register(Safeguards.NONE, 3);
    lead();
    alive.removeAll(List.of(1L, 2L));
    run(TTL + 2_000);
    assertEquals(List.of(false, false, true), served(3));
  }

  @Test
  void protectionCanBeTurnedOnAlone() {
    register(new Safeguards(false, true), 3);
    lead();
    alive.removeAll(List.of(1L, 2L));
    run(TTL + 2_000);
    assertEquals(List.of(true, true, true), served(3));
  }

  @Test
  void resumedHeartbeatsCountAtOnceWithoutDamping() {
    register(Safeguards.NONE, 1);
    lead();
    for (int i = 0; i < 5; i++) {
      alive.remove(1L);
      run(TTL + 5_000);
      assertEquals(List.of(false), served(1));
      alive.add(1L);
      run(6_000);
      assertEquals(List.of(true), served(1));
    }
  }

  private void register(Safeguards safeguards, int count) {
    register(1, count, "600");
    for (int i = 1; i <= count; i++) {
      Path path = PATH.child("i" + i);
      var attributes = safeguards.in(store.local().tree().find(path).attributes());
      done(new Command.Transact(List.of(), List.of(new Change.SetAttributes(path, attributes))));
    }
  }

  private List<Boolean> served(int count) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(i -> store.local().tree().find(PATH.child("i" + i)))
        .map(node -> InstanceStatus.isServed(node, Health.PASSING))
        .toList();
  }
}
