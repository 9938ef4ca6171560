package dev.muster.door.zookeeper;

import org.junit.jupiter.params.provider.ValueSource;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Whatever a client does, it cannot tell the door from ZooKeeper. Some seeds by default; many with
 * {@code ./mvnw test -Dtest=DifferentialTest -Dmuster.differential.seeds=10000}, from another one
 * on with {@code -Dmuster.differential.from=4711}; and {@code
 * -Dmuster.differential.address=host:port} judges a server that runs already.
 */
class DifferentialTest {
  private static final int STEPS = 60;

  private static final Set<Generator.Group> GROUPS = EnumSet.allOf(Generator.Group.class);

  private static Contestant zookeeper;
  private static Contestant judged;

  /** Who is held against ZooKeeper. */
  private static Contestant judged() throws Exception {
    String running = System.getProperty("muster.differential.address");
    return running == null ? new LocalDoor() : Contestant.at(running);
  }

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    zookeeper = RealZooKeeper.start(folder);
    judged = judged();
  }

  @AfterAll
  static void stop() {
    if (judged != null) judged.close();
    if (zookeeper != null) zookeeper.close();
  }

  static LongStream seeds() {
    long from = Long.getLong("muster.differential.from", 1);
    long count = Long.getLong("muster.differential.seeds", 15);
    return LongStream.concat(
        LongStream.range(from, from + count), LongStream.of(System.nanoTime()));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void answersAsZooKeeperDoes(long seed) {
    new Comparison(zookeeper, judged)
        .of(new Generator(seed, GROUPS).steps(STEPS))
        .ifPresent(difference -> fail("seed " + seed + "\n" + difference));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/config", "/services", "/history"})
  void matchesUnderPathsThatMusterAlsoUses(String parent) throws IOException {
    for (Contestant server : List.of(zookeeper, judged)) {
      try (ClientSession session = new ClientSession(server.address(), parent)) {
        session.connect();
        for (String path : List.of("/", RawRequest.QUOTA + "/")) {
          RawRequest create = RawRequest.create(path, null, AccessLists.OPEN, 0, false);
          int error = session.exchange(List.of(create)).get(0).header().getErr();
          assertTrue(error == ErrorCode.OK || error == ErrorCode.NODE_EXISTS, "error " + error);
        }
        session.exchange(List.of(RawRequest.closeSession()));
      }
    }
    Comparison comparison = new Comparison(zookeeper, judged, parent);
    for (long seed = 1; seed <= Long.getLong("muster.differential.seeds", 8); seed++) {
      assertEquals(Optional.empty(), comparison.of(new Generator(seed, GROUPS).steps(STEPS)));
    }
  }

  @Test
  void greetsAsZooKeeperDoes() throws IOException {
    assertEquals(Greetings.heardFrom(zookeeper), Greetings.heardFrom(judged));
  }

  /** A ZooKeeper that refuses nodes with a time to live is another one. */
  @Test
  void aDifferentServerIsNoticed(@TempDir Path folder) throws IOException {
    try (Contestant other = RealZooKeeper.start(folder, "extendedTypesEnabled=false")) {
      Comparison comparison = new Comparison(zookeeper, other);
      Comparison.Difference difference =
          LongStream.range(1, 10)
              .mapToObj(seed -> comparison.of(new Generator(seed, GROUPS).steps(STEPS)))
              .flatMap(Optional::stream)
              .findFirst()
              .orElseThrow();
      assertEquals(1, difference.steps().size(), difference::toString);
      assertTrue(difference.actual().contains("UNIMPLEMENTED"), difference::toString);
    }
  }

  /** Seeds that never meet an error would prove nothing about it. */
  @Test
  void seedsMeetWhatTheyAreFor() {
    Set<String> unmet =
        Stream.of(
                Code.NONODE,
                Code.NODEEXISTS,
                Code.NOTEMPTY,
                Code.BADVERSION,
                Code.NOCHILDRENFOREPHEMERALS,
                Code.BADARGUMENTS,
                Code.NOAUTH,
                Code.INVALIDACL,
                Code.AUTHFAILED,
                Code.QUOTAEXCEEDED,
                Code.NOWATCHER,
                Code.MARSHALLINGERROR,
                Code.RUNTIMEINCONSISTENCY,
                Code.UNIMPLEMENTED,
                EventType.NodeCreated,
                EventType.NodeDeleted,
                EventType.NodeDataChanged,
                EventType.NodeChildrenChanged)
            .map(Object::toString)
            .collect(Collectors.toCollection(TreeSet::new));
    for (long seed = 1; seed < 100 && !unmet.isEmpty(); seed++) {
      List<Step> steps = new Generator(seed, GROUPS).steps(STEPS);
      String heard = String.join("\n", Run.of(steps, zookeeper, "/met-" + seed + "/top"));
      unmet.removeIf(heard::contains);
    }
    assertEquals(Set.of(), unmet);
  }
}
