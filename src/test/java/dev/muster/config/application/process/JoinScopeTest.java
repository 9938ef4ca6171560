package dev.muster.config.application.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.access.AccessNodes;
import dev.muster.config.ProcessNodes;
import dev.muster.config.application.process.ProcessRecord.Identity;
import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.discovery.Registrant;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pcollections.TreePMap;

/** Compares updated joins with a join of everything, over seeded histories with colliding names. */
class JoinScopeTest extends ProcessFixture {
  private static final int FIRST_SEEDS = 6;
  private static final List<String> SERVICES =
      List.of("cart", "CART", "till", "desk", "gate", "mail");

  /** Every write to the access rules changes at random which instances are trusted. */
  private static final RegisteredInstance.Decoder FICKLE =
      new RegisteredInstance.Decoder() {
        @Override
        public List<RegisteredInstance> instances(String service, Node node) {
          return DECODER.instances(service, node);
        }

        @Override
        public BiPredicate<Identity, RegisteredInstance> trust(State state, String namespace) {
          return (process, instance) ->
              Objects.hash(process.client(), instance.service(), trustRevision(state)) % 3 != 0;
        }

        @Override
        public long trustRevision(State state) {
          return DECODER.trustRevision(state);
        }
      };

  private final List<Path> paths = new ArrayList<>();
  private SplittableRandom random;

  static IntStream firstSeeds() {
    return IntStream.range(0, FIRST_SEEDS);
  }

  static IntStream otherSeeds() {
    return IntStream.range(FIRST_SEEDS, 20);
  }

  @ParameterizedTest
  @MethodSource("otherSeeds")
  @Tag("extended")
  void anUpdateEqualsAFullJoinForTheOtherSeeds(int seed) {
    anUpdateEqualsAFullJoin(seed);
  }

  @ParameterizedTest
  @MethodSource("firstSeeds")
  void anUpdateEqualsAFullJoin(int seed) {
    random = new SplittableRandom(seed);
    List<State> states = new ArrayList<>();
    for (int step = 0; step < 300; step++) {
      change(4 + seed);
      states.add(store.local());
      // A worker may ask for an older state after a newer one.
      assertEqualsFullJoin(random.nextInt(8) == 0 ? any(states) : store.local());
    }
  }

  @Test
  void aLongChainOfLinksIsJoinedWhole() {
    for (int i = 0; i < 20; i++) {
      register(
          new InstanceKey("n", "s" + i, "a"), Instance.of("10.0.0.1", 80), Health.PASSING, "c" + i);
      record(new Identity("c" + i, "s" + (i + 1), "10.0.0.2", "rest", Kind.OWN), "cart.yml", false);
      assertEqualsFullJoin(store.local());
    }
  }

  private static void assertEqualsFullJoin(State state) {
    var catalog = new ServiceCatalog(state.tree().children(NamespaceNodes.services("n")), FICKLE);
    List<ClientProcess> expected =
        new InstanceJoin(
                ProcessIndex.EMPTY.at(state, "n").all(),
                catalog,
                List.copyOf(catalog.services()),
                FICKLE.trust(state, "n"))
            .join();
    Processes fresh =
        new Processes(Processes.EMPTY, ProcessIndex.EMPTY.at(state, "n"), state, "n", FICKLE);

    Processes actual = Processes.of(state, "n", FICKLE);

    assertEquals(expected, actual.all());
    expected.forEach(each -> assertEquals(fresh.isAmbiguous(each), actual.isAmbiguous(each)));
    for (String name : SERVICES) {
      assertEquals(
          expected.stream().filter(each -> name.equals(each.application())).toList(),
          actual.ofApplication(name));
      assertEquals(
          expected.stream()
              .filter(each ->
                  name.equals(each.identity().application())
                      || each.items().anyMatch((name + ".yml")::equals))
              .toList(),
          actual.concernedBy(Set.of(name + ".yml"), Set.of(name)));
      assertEquals(fresh.unjoined(name), actual.unjoined(name));
    }
  }

  /** Keeps the namespace small, because in a crowded one everything is linked. */
  private void change(int nodesMax) {
    if (paths.size() > nodesMax) {
      Path path = any(paths);
      paths.removeIf(path::equals);
      submit(new Change.Delete(path));
    } else if (random.nextInt(10) == 0) {
      put(AccessNodes.USERS, Bytes.EMPTY, TreePMap.empty());
    } else if (random.nextBoolean()) {
      String application = random.nextInt(3) == 0 ? "" : any(SERVICES);
      record(
          new Identity(client(), application, address(), "rest", any(List.of(Kind.values()))),
          any(SERVICES) + ".yml",
          random.nextInt(5) == 0);
    } else {
      Path path = new InstanceKey("n", any(SERVICES), id()).path();
      var registrant =
          new Registrant("rest", address(), null, random.nextBoolean() ? client() : null);
      put(
          path,
          StoredInstance.encode(Instance.of(address(), 80), null, List.of(), null),
          registrant.writeTo(TreePMap.empty()));
      paths.add(path);
    }
  }

  private void record(Identity identity, String item, boolean isEnded) {
    Reading reading = Reading.ofItem(item, 1);
    Path path = ProcessRecord.path("n", identity);
    put(
        path,
        new ProcessRecord(identity, Map.of(reading.key(), reading), false).encode(),
        isEnded ? TreePMap.singleton(ProcessNodes.ENDED, "true") : TreePMap.empty());
    paths.add(path);
  }

  private String client() {
    return (random.nextInt(3) == 0 ? any(SERVICES) + "@" : "")
        + (random.nextBoolean() ? id() : address());
  }

  private String id() {
    return "pod" + random.nextInt(4);
  }

  private String address() {
    return "10.0.0." + random.nextInt(1, 6);
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
