package dev.muster.webhook.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.muster.config.WriteResult;
import dev.muster.config.change.ItemWriter;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.Publication;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.config.rollout.Rollouts;
import dev.muster.format.selector.Selector;
import dev.muster.outbox.Delivery;
import dev.muster.outbox.Outbox;
import dev.muster.outbox.WebhookFixture;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Feature;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.write.Precondition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class NotifyingStoreTest {
  private static final Publication ANN = new Publication("ann", "more");

  private final WebhookFixture fixture = new WebhookFixture();
  private final NotifyingStore store = new NotifyingStore(fixture.store);

  private WriteResult.Written publish(String content) {
    return (WriteResult.Written)
        new ItemWriter(store)
            .put("shop", "web/a", "text/plain", Bytes.utf8(content), ANN, new Precondition.None())
            .join();
  }

  private Reply submit(List<Change> changes, Guard... guards) {
    return store.submit(new Command.Transact(List.of(guards), changes)).join();
  }

  private List<Change> deletion() {
    List<Change> changes = new ArrayList<>();
    Releases.addDeletion(store.local(), Configs.path("shop", "old"), ANN, changes);
    return changes;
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
    fixture.putWebhook("a");
    List<Change> changes = deletion();
    Path release = Releases.path("shop", "new").child("r");
    changes.add(new Change.Ensure(release.parent(), NodeLifetime.persistent()));
    var attributes = Change.attributes(Map.of("action", "published"));
    changes.add(
        new Change.Create(release, Bytes.EMPTY, attributes, NodeLifetime.persistent(), true));
    assertInstanceOf(Reply.Done.class, submit(changes));
    assertEquals(List.of("Changed old (deleted), new (by ann): more"), summaries());
  }

  @Test
  void rejectedWriteHasNoEvent() {
    fixture.putWebhook("a");
    assertInstanceOf(Reply.Rejected.class, submit(deletion(), new Guard.Exists(Path.of("/no"))));
    assertEquals(List.of(), summaries());
  }

  @Test
  void eventFollowsAWriteOfTheMaximumSize() {
    fixture.putWebhook("a");
    List<Change> changes = deletion();
    Bytes largest = Bytes.wrap(new byte[Limits.NODE_DATA_BYTES_MAX]);
    changes.add(Change.Create.persistent(Path.of("/a"), largest));
    changes.add(Change.Create.persistent(Path.of("/b"), largest));
    int rest = Limits.TRANSACTION_BYTES_MAX - 2 * Limits.NODE_DATA_BYTES_MAX - 100;
    changes.add(Change.Create.persistent(Path.of("/c"), Bytes.wrap(new byte[rest])));
    Reply.Done done = assertInstanceOf(Reply.Done.class, submit(changes));
    assertEquals(done.revision() + 1, fixture.outbox("a").next().revision());
    assertEquals(List.of("Deleted old (by ann): more"), summaries());
  }

  @Test
  void eventFollowsAWriteThatFillsTheDataBudget() {
    store.submit(new Command.EnableFeature(Feature.BUDGET_RESERVE)).join();
    fixture.commit(List.of(Change.Create.persistent(Path.of("/a"), Bytes.wrap(new byte[1 << 20]))));
    publish("1");
    long before = store.local().tree().root().subtreeBytes();
    publish("2");
    long growth = store.local().tree().root().subtreeBytes() - before;
    fixture.putWebhook("a");
    fixture.commit(
        List.of(new Change.SetDataBudget(store.local().tree().root().subtreeBytes() + growth)));
    long revision = publish("3").revision();
    assertEquals(revision + 1, fixture.outbox("a").next().revision());
  }

  @Test
  void reportsAHaltOnceAndWithoutTheClientsError() {
    fixture.putWebhook("a");
    RolloutPlan plan = RolloutPlan.of(RolloutSteps.parse("10:1m,100"), Selector.all(), 0);
    List<Change> start = new ArrayList<>();
    Rollouts.add("shop", "web/a", new Content("text/plain", Bytes.EMPTY), 0, plan, ANN, start);
    submit(start);
    String reason = "1 client(s) failed to apply the new content. pod-1: bad password 'hunter2'";
    List<Change> halt =
        List.of(
            new Change.SetAttributes(
                Rollouts.path("shop", "web/a"),
                plan.withStatus(RolloutStatus.HALTED, reason).addTo(TreePMap.empty())));
    submit(halt);
    submit(halt);
    assertEquals(
        List.of("The rollout of web/a halted at 10%: 1 client(s) failed to apply the new content."),
        summaries());
    assertEquals(
        """
        {"item":"web/a","percent":10,"reason":"1 client(s) failed to apply the new content."}""",
        fixture.outbox("a").next().data().utf8());
  }
}
