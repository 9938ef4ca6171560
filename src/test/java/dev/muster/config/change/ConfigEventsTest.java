package dev.muster.config.change;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.muster.config.WriteResult;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.config.write.PlanWriter;
import dev.muster.error.ErrorCode;
import dev.muster.format.selector.Selector;
import dev.muster.outbox.Delivery;
import dev.muster.outbox.Outbox;
import dev.muster.outbox.WebhookFixture;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Path;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.Precondition;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Checks that a write and its webhook event commit together or not at all. */
class ConfigEventsTest {
  private static final Publication ANN = new Publication("ann", "more");

  private final WebhookFixture fixture = new WebhookFixture();
  private final LocalStore store = fixture.store;

  private WriteResult.Written publish(String content) {
    return (WriteResult.Written)
        new DirectChanges(store)
            .put("shop", "web/a", "text/plain", Bytes.utf8(content), ANN, new Precondition.None())
            .join();
  }

  private WriteResult publish(ItemChange... changes) {
    var changeSet = new ChangeSet("shop", List.of(changes), ANN);
    var planner = new Planner(new Secrets(MasterKeys.NONE));
    return PlanWriter.run(store, state -> CheckedPlan.of(planner.plan(state, changeSet)).toWrite())
        .join();
  }

  private static ItemChange put(String item, int bytes) {
    Content content = new Content("image/png", Bytes.wrap(new byte[bytes]));
    return new ItemChange(
        item, ItemEdits.put(content, MetadataChange.NONE, ItemVersion.Validation.SCHEMAS));
  }

  private long size() {
    return store.local().tree().root().subtreeBytes();
  }

  private List<String> summaries() {
    return fixture.deliveries("a").stream().map(Delivery::summary).toList();
  }

  @Test
  void writesNothingWithoutASubscriber() {
    publish("1");
    fixture.putWebhook("a", "review.*");
    publish("2");
    assertNull(store.local().tree().find(Outbox.ALL));
  }

  @Test
  void queuesTheEventInTheRevisionOfItsWrite() {
    fixture.putWebhook("a");
    WriteResult.Written written = publish("content");
    publish("content"); // Changes nothing.
    assertEquals(Configs.find(store.local(), "shop", "web/a").stat(), written.stat());
    assertEquals(List.of("Published web/a (by ann): more"), summaries());
    assertEquals(written.revision(), fixture.outbox("a").next().revision());
  }

  @Test
  void marksDeletedItemsAmongOtherChanges() {
    publish(put("old", 1));
    fixture.putWebhook("a");

    publish(new ItemChange("old", ItemEdits.DELETE), put("new", 1));

    assertEquals(List.of("Changed new, old (deleted) (by ann): more"), summaries());
  }

  @Test
  void eventsCommitWithAWriteThatOnlyFitsOneEntryWithoutThem() {
    IntStream.range(0, 10).forEach(i -> fixture.putWebhook("hook" + i));
    ItemChange largest = put("x".repeat(2_000), Limits.NODE_DATA_BYTES_MAX);

    var published = (WriteResult.Published) publish(largest, put("y".repeat(2_000), 12_000));

    for (int i = 0; i < 10; i++) {
      assertEquals(published.revision(), fixture.outbox("hook" + i).next().revision());
    }
  }

  @Test
  void writeFailsIfOnlyItsEventExceedsTheDataBudget() {
    publish(put("large", 600_000), put("a", 1));
    long before = size();
    publish(put("a", 2));
    long growth = size() - before;
    fixture.putWebhook("a");
    fixture.commit(List.of(new Change.SetDataBudget(size() + growth + 10)));

    var rejected = assertInstanceOf(WriteResult.Rejected.class, publish(put("a", 3)));

    assertEquals(ErrorCode.DATA_BUDGET_EXCEEDED, rejected.code());
    assertEquals(2, Configs.find(store.local(), "shop", "a").data().length());
    assertEquals(List.of(), summaries());
  }

  @Test
  void deletionAndItsEventUseTheWholeReserve() {
    publish(put("large", 600_000), put("a", 1));
    fixture.putWebhook("a");
    fixture.commit(List.of(new Change.SetDataBudget(size())));
    // Uses up the half of the reserve that applications' updates get.
    Change filler =
        Change.Create.persistent(Path.of("/muster/access"), Bytes.wrap(new byte[900_000]));
    fixture.commit(List.of(filler));

    publish(new ItemChange("a", ItemEdits.DELETE));

    assertEquals(List.of("Deleted a (by ann): more"), summaries());
  }

  @Test
  void reportsAHaltOnceAndWithoutTheClientsError() {
    publish("old");
    fixture.putWebhook("a");
    RolloutPlan plan = RolloutPlan.of(RolloutSteps.parse("10:1m,100"), Selector.all(), 0);
    var rollouts = new RolloutWriter(store);
    var any = new Precondition.None();
    rollouts
        .put("shop", "web/a", new Content("text/plain", Bytes.utf8("new")), plan, 0, ANN, any)
        .join();
    var reason =
        ReasonKind.REJECTED
            .of("1 process(es)")
            .and(ReasonKind.CLIENT_MESSAGE.of("pod-1", "pod-1", "bad password 'hunter2'"));
    for (int i = 0; i < 2; i++) {
      rollouts
          .updatePlan(
              "shop",
              "web/a",
              before -> plan.withStatus(RolloutStatus.HALTED, reason, Set.of()),
              any)
          .join();
    }
    assertEquals(
        List.of(
            "The rollout of web/a halted at 10%: 1 process(es) failed to apply the new content."),
        summaries());
    assertEquals(
        """
        {"item":"web/a","percent":10,"reason":"1 process(es) failed to apply the new content."}\
        """,
        fixture.outbox("a").next().data().utf8());
  }

  @Test
  void aWriteThatEndsAHaltedRolloutReportsTheAbort() {
    publish("old");
    RolloutPlan halted =
        RolloutPlan.of(RolloutSteps.parse("10:1m,100"), Selector.all(), 0)
            .withStatus(RolloutStatus.HALTED, "");
    var canary = new Content("text/plain", Bytes.utf8("new"));
    new RolloutWriter(store)
        .put("shop", "web/a", canary, halted, 0, ANN, new Precondition.None())
        .join();
    fixture.putWebhook("a", "rollout.aborted");
    publish("fixed");
    assertEquals(List.of("Aborted the rollout of web/a (by ann): more"), summaries());
  }
}
