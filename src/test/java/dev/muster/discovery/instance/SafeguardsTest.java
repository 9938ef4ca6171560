package dev.muster.discovery.instance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.discovery.catalog.Nodes;
import dev.muster.discovery.protection.LeaseFixture;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SafeguardsTest extends LeaseFixture {
  @Test
  void expiredInstancesFailImmediatelyWithoutProtection() {
    register(new Safeguards(false, false), 4);
    electLeader();
    heartbeatingSessions.removeAll(List.of(1L, 2L, 3L));
    advance(TTL + 2_000);
    assertEquals(List.of(false, false, false, true), receivesTraffic(4));
  }

  @Test
  void protectionCanBeTurnedOnAlone() {
    register(new Safeguards(false, true), 4);
    electLeader();
    heartbeatingSessions.removeAll(List.of(1L, 2L, 3L));
    advance(TTL + 2_000);
    assertEquals(List.of(true, true, true, true), receivesTraffic(4));
  }

  @Test
  void recoversImmediatelyWithoutDamping() {
    register(new Safeguards(false, false), 2);
    electLeader();
    for (int i = 0; i < 5; i++) {
      heartbeatingSessions.remove(1L);
      advance(TTL + 5_000);
      assertEquals(List.of(false), receivesTraffic(1));
      heartbeatingSessions.add(1L);
      advance(6_000);
      assertEquals(List.of(true), receivesTraffic(1));
    }
  }

  private void register(Safeguards safeguards, int count) {
    register(1, count, "600");
    for (int i = 1; i <= count; i++) {
      Path path = PATH.child("i" + i);
      var attributes = safeguards.writeTo(store.local().tree().find(path).attributes());
      commit(new Command.Transact(List.of(), List.of(new Change.SetAttributes(path, attributes))));
    }
  }

  private List<Boolean> receivesTraffic(int count) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(i -> store.local().tree().find(PATH.child("i" + i)))
        .map(node -> Nodes.getsTraffic(node))
        .toList();
  }
}
