package dev.muster.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Feature;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.ClusterMembership.Role;
import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.UnavailableException;
import dev.muster.store.replicated.WhenFull;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UpgradeTest {
  private static final Path RECORDS = Path.of("/muster/records");
  private static final Bytes OLD = Bytes.utf8("old");
  private static final int COUNT = 2 * MigrationRunner.BATCH_TRANSACTIONS + 1;
  private static final Set<Feature> ALL = EnumSet.allOf(Feature.class);
  private static final Set<Feature> FIRST = Set.of(Feature.BASELINE);

  private LocalStore log;
  private UpgradeGate gate;
  private Set<Feature> otherMember = ALL;
  private IntConsumer beforeCommand = number -> {};
  private int commands;
  private int searches;

  /** Appends "+" to each record that starts in the old form, so a repetition would show. */
  private Stream<Command.Transact> rewrite(State state) {
    searches++;
    return state.tree().children(RECORDS).entrySet().stream()
        .filter(record -> !record.getValue().data().utf8().endsWith("+"))
        .map(record -> {
          Path path = RECORDS.child(record.getKey());
          Bytes data = Bytes.utf8(record.getValue().data().utf8() + "+");
          return new Command.Transact(
              List.of(Guard.asRead(path, record.getValue())),
              List.of(new Change.SetData(path, data)));
        });
  }

  @Test
  void olderDataIsServedOnlyOnceItIsMigrated() {
    open(FIRST);
    CompletableFuture<State> read = gate.linearizable();
    beforeCommand =
        number -> {
          assertFalse(gate.hasState() || gate.status().ready() || read.isDone());
          assertUnavailable(gate.submit(put("written", OLD)));
        };
    upgrade(this::rewrite).run(claim()).join();

    assertMigrated(read.join());
    assertEquals(ALL, log.local().settings().features());
    assertTrue(gate.hasState() && gate.status().ready());
    assertInstanceOf(Reply.Done.class, gate.submit(put("written", OLD)).join());
  }

  @Test
  void aReadDoesNotWaitForEver() {
    open(FIRST);
    assertUnavailable(new UpgradeGate(log, Duration.ZERO).linearizable());
  }

  @Test
  void theNextLeaderContinuesWhereverTheFirstHasStopped() {
    open(FIRST);
    upgrade(this::rewrite).run(claim()).join();
    int needed = commands;
    for (int i = 0; i < needed; i++) {
      int crashAt = i;
      open(FIRST);
      beforeCommand =
          number -> {
            if (number == crashAt) {
              throw new UnavailableException(UnavailableException.Outcome.UNKNOWN, "crashed");
            }
          };
      assertUnavailable(upgrade(this::rewrite).run(claim()));
      assertFalse(gate.hasState());

      upgrade(this::rewrite).run(claim()).join();
      assertMigrated(log.local());
      assertEquals(ALL, log.local().settings().features());
    }
  }

  @Test
  void aDeposedLeaderChangesNothing() {
    open(FIRST);
    LeaderTerm deposed = claim();
    claim();
    assertTrue(upgrade(this::rewrite).run(deposed).isCompletedExceptionally());
    assertEquals(COUNT, rewrite(log.local()).count());
    assertFalse(gate.hasState());
  }

  @Test
  void aMemberThatIsDownHoldsBackOnlyTheNewestFeature() {
    open(FIRST);
    otherMember = Feature.RELEASED;
    upgrade(this::rewrite).run(claim()).join();
    assertEquals(Feature.RELEASED, log.local().settings().features());
    assertMigrated(log.local());
    assertTrue(gate.hasState());
  }

  @Test
  void aRollingUpgradeKeepsServingAndMigratesAgainAtItsEnd() {
    open(Feature.RELEASED);
    otherMember = Feature.RELEASED;
    beforeCommand = number -> assertTrue(gate.hasState() && gate.status().ready());
    Upgrade upgrade = upgrade(this::rewrite);
    LeaderTerm term = claim();
    upgrade.run(term).join();
    upgrade.begin(term);
    assertMigrated(log.local());

    log.submitFromOtherNode(put("0", OLD));
    searches = 0;
    upgrade.tick(0);
    assertEquals(0, searches);
    assertEquals(Feature.RELEASED, log.local().settings().features());

    otherMember = ALL;
    upgrade.tick(250);
    assertMigrated(log.local());
    assertEquals(ALL, log.local().settings().features());

    searches = 0;
    upgrade.tick(500);
    upgrade(this::rewrite).run(claim()).join();
    assertEquals(0, searches);
  }

  @Test
  void aConcurrentWriteIsMigratedInsteadOfLost() {
    open(Feature.RELEASED);
    beforeCommand =
        number -> {
          if (number == 0) {
            log.submitFromOtherNode(put("0", Bytes.utf8("edited")));
          }
        };
    upgrade(this::rewrite).run(claim()).join();
    assertEquals("edited+", log.local().tree().find(RECORDS.child("0")).data().utf8());
  }

  @Test
  void aFullClusterIsMigrated() {
    open(FIRST);
    LeaderTerm term = claim();
    log.submitFromOtherNode(put("large", Bytes.utf8("+".repeat(1_000_000))));
    log.submitFromOtherNode(put("larger", Bytes.utf8("+".repeat(1_000_000))));
    log.submitFromOtherNode(new Command.SetDataBudget(Limits.DATA_BUDGET_BYTES_MIN));
    upgrade(this::rewrite).run(term).join();
    assertEquals(0, rewrite(log.local()).count());
    assertTrue(gate.hasState());
  }

  @Test
  void aStepThatNeverEndsLeavesTheWayBackOpen() {
    open(Feature.RELEASED);
    assertTrue(upgrade(state -> Stream.of(put("0", OLD))).run(claim()).isCompletedExceptionally());
    assertEquals(Feature.RELEASED, log.local().settings().features());
  }

  private void open(Set<Feature> features) {
    log = new LocalStore(() -> 1_000, Runnable::run, LocalStore.emptyWith(features));
    gate = new UpgradeGate(log, Duration.ofMinutes(1));
    commands = 0;
    log.submitFromOtherNode(
        new Command.Transact(
            List.of(), List.of(new Change.Ensure(RECORDS, NodeLifetime.persistent()))));
    for (int i = 0; i < COUNT; i++) {
      log.submitFromOtherNode(put(Integer.toString(i), OLD));
    }
  }

  private Upgrade upgrade(Migration step) {
    var leader =
        new ForwardingStore(log) {
          @Override
          public CompletableFuture<Applied> propose(Command command, WhenFull whenFull) {
            beforeCommand.accept(commands++);
            return super.propose(command, whenFull);
          }

          @Override
          public ClusterStatus status() {
            var other = new ClusterStatus.Member("n2", null, Role.VOTER, true, null, otherMember);
            return new ClusterStatus("n1", "n1", 1, 0, 0, 0, 0, true, List.of(other));
          }
        };
    return new Upgrade(leader, _ -> List.of(step), Runnable::run);
  }

  private LeaderTerm claim() {
    Change claim = new Change.Put(LeaderTerm.PATH, Bytes.EMPTY, Change.attributes(Map.of()));
    log.submitFromOtherNode(new Command.Transact(List.of(), List.of(claim)));
    return new LeaderTerm(log.local().revision());
  }

  private static Command.Transact put(String name, Bytes data) {
    return new Command.Transact(
        List.of(), List.of(new Change.Put(RECORDS.child(name), data, Change.attributes(Map.of()))));
  }

  private static void assertMigrated(State state) {
    var records = state.tree().children(RECORDS).values();
    assertEquals(COUNT, records.size());
    records.forEach(record -> assertEquals("old+", record.data().utf8()));
  }

  private static void assertUnavailable(CompletableFuture<?> result) {
    assertInstanceOf(
        UnavailableException.class,
        assertThrows(CompletionException.class, result::join).getCause());
  }
}
