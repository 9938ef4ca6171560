package dev.muster.config.check;

import static dev.muster.config.check.CheckFixture.content;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.CheckedPlan;
import dev.muster.config.change.HarmRule;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.ItemEdits;
import dev.muster.config.change.ItemVersion.Validation;
import dev.muster.config.change.PastStates;
import dev.muster.config.change.Plan;
import dev.muster.config.change.PlanReaders;
import dev.muster.config.change.Planner;
import dev.muster.config.change.Rollback;
import dev.muster.config.change.RollbackHarms;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.history.Point;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.TransferHarms;
import dev.muster.service.config.impact.ImpactSearch;
import dev.muster.store.core.State;
import java.lang.management.ManagementFactory;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Counts the bytes that one file's change allocates, which follow its work, but not the clock. */
class ImpactCostTest {
  /** All applications start with the same word, which must not make them one family. */
  private static final String APP = "shop-7";

  private static final String ITEM = APP + ".yaml";
  private static final String NEW_ITEM = APP + "-qa.yaml";
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private enum Operation {
    ROLLBACK,
    PROMOTION,
    ADOPTION,
    CREATION,
    DELETION
  }

  @Test
  void oneFileCostsNoMoreAmongTenTimesTheApplications() {
    Map<Operation, Long> few = allocatedBytes(100);
    Map<Operation, Long> many = allocatedBytes(1_000);
    few.forEach((operation, bytes) ->
        assertTrue(many.get(operation) < bytes * 3 / 2, () -> few + " grows to " + many));
  }

  /** Returns the least of several rounds, because the first ones fill caches and load classes. */
  private static Map<Operation, Long> allocatedBytes(int applications) {
    try (var fixture = new CheckFixture()) {
      fixture.put("application.yaml", "host: db");
      List<ClientSpec> clients =
          IntStream.range(0, applications)
              .mapToObj(i -> ClientSpec.of("n", "shop-" + i, List.of()))
              .toList();
      clients.forEach(client -> fixture.put(client.app() + ".yaml", "url: first"));
      fixture.run(clients.toArray(ClientSpec[]::new));
      Map<Operation, Long> least = new EnumMap<>(Operation.class);
      for (int round = 0; round < 4; round++) {
        for (Operation operation : Operation.values()) {
          long point = fixture.store.local().revision();
          fixture.put(ITEM, "url: r" + point);
          // The operation also brings the indexes up to date with this write.
          if (operation == Operation.CREATION) {
            fixture.delete(NEW_ITEM);
          } else if (operation == Operation.DELETION) {
            fixture.put(NEW_ITEM, "url: qa");
          }
          long start = THREADS.getCurrentThreadAllocatedBytes();
          Map<String, Set<String>> readers = run(operation, fixture, point);
          least.merge(operation, THREADS.getCurrentThreadAllocatedBytes() - start, Math::min);
          boolean isEdit = operation != Operation.CREATION && operation != Operation.DELETION;
          assertEquals(Map.of(isEdit ? ITEM : NEW_ITEM, Set.of(APP)), readers);
        }
      }
      return least;
    }
  }

  private static Map<String, Set<String>> run(
      Operation operation, CheckFixture fixture, long point) {
    State state = fixture.store.local();
    return switch (operation) {
      case ROLLBACK ->
          examine(
              fixture,
              new Rollback(state, "n").to(Point.ofRevision(point), APP, true),
              RollbackHarms.toPoint(APP));
      case PROMOTION -> {
        var edit =
            ItemEdits.put(content(ITEM, "url: ${host}"), MetadataChange.NONE, Validation.STRICT);
        yield examine(
            fixture,
            List.of(new ItemChange(ITEM, edit)),
            TransferHarms.withoutSecrets(Bundle.secretsOf(state, "n")));
      }
      case ADOPTION -> PlanReaders.of(state, "n", Set.of(ITEM));
      case CREATION -> {
        var edit =
            ItemEdits.put(content(NEW_ITEM, "url: qa"), MetadataChange.NONE, Validation.STRICT);
        yield examine(fixture, List.of(new ItemChange(NEW_ITEM, edit)), plan -> List.of());
      }
      case DELETION ->
          examine(fixture, List.of(new ItemChange(NEW_ITEM, ItemEdits.DELETE)), plan -> List.of());
    };
  }

  /** Computes the harms, the warnings and the plan, as a request does. */
  private static Map<String, Set<String>> examine(
      CheckFixture fixture, List<ItemChange> changes, HarmRule rule) {
    State state = fixture.store.local();
    var changeSet = new ChangeSet("n", changes, Publication.ANONYMOUS).withRule(rule);
    Plan plan = CheckedPlan.of(new Planner(fixture.secrets).plan(state, changeSet)).plan();
    assertEquals(List.of(), plan.impact().onStopped().failures());
    ShownValues values = plan.impact().values(item -> false);
    assertEquals(Set.of(), LostKeys.of(plan.impact(), values, _ -> false).found());
    assertEquals(Set.of(), plan.isRollback() ? PastStates.mixedBy(plan) : Set.of());
    var search = new ImpactSearch(plan.impact().applications(), values, at -> true);
    assertEquals(1, search.run().applications().size());
    return PlanReaders.of(plan).readers();
  }
}
