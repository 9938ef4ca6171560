package dev.muster.bridge.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.muster.bridge.engine.BridgeStatus.Phase;
import dev.muster.discovery.catalog.Nodes;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.OriginMark;
import dev.muster.discovery.registration.Requester;
import dev.muster.store.core.Node;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs random registrations, failures and failovers, with few ids and addresses so that they
 * collide. {@link MemoryRegistry} checks that the bridge changes none of its originals.
 */
class RandomHistoriesTest extends BridgeFixture {
  private Random random;

  static LongStream seeds() {
    long first = Long.getLong("muster.seed", 1);
    return LongStream.range(first, first + 25);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void bothSidesConvergeAndMusterNeverListsAProcessTwice(long seed) {
    random = new Random(seed);
    put(DEFAULTS);
    for (int round = 0; round < 12; round++) {
      for (int step = 0; step < 15; step++) {
        step();
        assertNoCopyBesideALiveOriginal();
      }
      remote.down = false;
      passes(4);
      assertConverged();
    }
    bridges.delete(BRIDGE, false).join();
    passes(2);
    assertEquals(List.of(), copyNames());
    assertEquals(List.of(), remote.copyNames());
  }

  private void step() {
    var key = new InstanceKey(NS, "s" + random.nextInt(2), "i" + random.nextInt(4));
    Instance instance =
        Instance.of("10.0.0." + (1 + random.nextInt(5)), 80)
            .withMetadata("v", "v" + random.nextInt(2));
    boolean isRegistered = Copies.findOriginal(store.local(), key) != null;
    switch (random.nextInt(12)) {
      case 0, 1 -> register(key, instance);
      case 2, 3 -> remote.register(key.service(), key.id(), instance, Health.PASSING);
      case 4 -> remote.register(key.service(), key.id(), instance, Health.CRITICAL);
      case 5 -> remote.deregister(key.service(), key.id());
      case 6 -> {
        if (isRegistered) {
          registry.deregister(key, Requester.ANYONE).join();
        }
      }
      case 7 -> {
        if (isRegistered) {
          changeStatus(key, BridgeFixture::expireLease);
        }
      }
      case 8 -> remote.down = random.nextBoolean();
      case 9 -> elect();
      case 10 -> {
        leaderStore.beforeNextCommand(() -> register(key, instance));
        pass();
        elect(); // Its claim runs the registration if the pass has written nothing.
      }
      default -> pass();
    }
  }

  private Stream<Map.Entry<String, Node>> local(boolean copies) {
    return instances(NS).entrySet().stream()
        .filter(each -> Copies.isCopy(each.getValue()) == copies);
  }

  private static String process(Map.Entry<String, Node> each) {
    String service = each.getKey().substring(0, each.getKey().indexOf('/'));
    return service + " " + OriginMark.endpoint(StoredInstance.of(each.getValue()).instance());
  }

  private static Set<String> serving(Stream<Map.Entry<String, Node>> instances) {
    return instances
        .filter(each -> Nodes.getsTraffic(each.getValue()))
        .map(RandomHistoriesTest::process)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private Set<String> servingRemotely(boolean copies) {
    return remote.instances.values().stream()
        .filter(each -> each.health() != Health.CRITICAL)
        .filter(each -> (OriginMark.of(each.instance()) != null) == copies)
        .map(each -> each.service() + " " + OriginMark.endpoint(each.instance()))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private void assertNoCopyBesideALiveOriginal() {
    Set<String> originals = serving(local(false));
    local(true).forEach(copy -> assertFalse(originals.contains(process(copy)), copy.getKey()));
  }

  /** Each side has a serving copy of exactly the processes that serve only on the other side. */
  private void assertConverged() {
    Set<String> onlyHere = serving(local(false));
    onlyHere.removeAll(servingRemotely(false));
    assertEquals(onlyHere, servingRemotely(true));
    Set<String> onlyThere = servingRemotely(false);
    onlyThere.removeAll(serving(local(false)));
    assertEquals(onlyThere, serving(local(true)));
    assertEquals(Phase.SYNCED, phase());
    assertEquals(copyNames().size(), bridge().status().imported());
    assertEquals(remote.copyNames().size(), bridge().status().exported());

    List<Object> before = List.of(store.local().revision(), remote.writes);
    elapsedMillis += BridgeSync.REPLAN_MILLIS;
    pass();
    assertEquals(before, List.of(store.local().revision(), remote.writes), "a fixed point");
  }
}
