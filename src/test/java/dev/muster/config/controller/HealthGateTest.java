package dev.muster.config.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.muster.config.change.ItemWriter;
import dev.muster.config.change.RolloutWriter;
import dev.muster.config.delivery.DeliveryRecorder;
import dev.muster.config.item.Content;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.config.rollout.Rollouts;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.registration.Registration;
import dev.muster.format.selector.Selector;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.Precondition;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

class HealthGateTest {
  private static final Precondition NONE = new Precondition.None();
  private static final long STEP_MILLIS = 60_000;

  private long now = 1_000_000;
  private final LocalStore store = new LocalStore(() -> now, Runnable::run);
  private final DeliveryRecorder deliveries =
      new DeliveryRecorder(
          store,
          "here",
          () -> now,
          (task, delay) -> task.run(),
          () -> {},
          DeliveryRecorder.FailureHandler.NONE);
  private final RolloutProgress progress =
      new RolloutProgress(store, new RegisteredInstances(), () -> now, event -> {});

  @BeforeEach
  void publish() {
    new Namespaces(store).put("n", "", NONE).join();
    new ItemWriter(store)
        .put("n", "x", "text/plain", Bytes.utf8("1"), Publication.ANONYMOUS, NONE)
        .join();
    progress.begin(new LeaderTerm(put(LeaderTerm.PATH, Bytes.EMPTY, TreePMap.empty())));
    putInstance(1, Health.PASSING);
    putInstance(2, Health.PASSING);
  }

  @AfterEach
  void close() {
    store.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"cart-1", "10.0.0.1", "cart@10.0.0.1"})
  void haltsWhenACanaryStaysCritical(String client) {
    startRollout(0, client);
    putInstance(1, Health.CRITICAL);
    assertEquals(RolloutStatus.RUNNING, planAfter(HealthGate.SETTLE_MILLIS - 1_000).status());
    RolloutPlan plan = planAfter(1_000);
    assertEquals(RolloutStatus.HALTED, plan.status());
    assertEquals("1 canary instance(s) of 'cart' turned unhealthy: cart-1", plan.reason());
  }

  @Test
  void ignoresInstancesThatDoNotRunTheCanary() {
    startRollout(0, "cart-1");
    putInstance(2, Health.CRITICAL);
    assertEquals(50, planAfter(STEP_MILLIS).audience().percent());
  }

  @Test
  void ignoresInstancesThatWereAlreadyCritical() {
    putInstance(2, Health.CRITICAL);
    now++;
    startRollout(0, "cart-1", "cart-2");
    assertEquals(50, planAfter(STEP_MILLIS).audience().percent());
  }

  @Test
  void toleratesTheConfiguredFailures() {
    startRollout(1, "cart-1", "cart-2");
    putInstance(2, Health.CRITICAL);
    assertEquals(50, planAfter(STEP_MILLIS).audience().percent());
  }

  @Test
  void holdsTheStepUntilACanaryRecovers() {
    startRollout(0, "cart-1");
    now += STEP_MILLIS;
    putInstance(1, Health.CRITICAL);
    assertEquals(5, planAfter(1_000).audience().percent());
    putInstance(1, Health.PASSING);
    assertEquals(50, planAfter(1_000).audience().percent());
  }

  @Test
  void haltsAtTheNextStepIfNoCanaryRegistered() {
    startRollout(0, "cart-3");
    assertEquals(RolloutStatus.RUNNING, planAfter(STEP_MILLIS - 1).status());
    assertEquals(RolloutStatus.HALTED, planAfter(1).status());
  }

  @Test
  void removingTheGateNeedsNewApprovals() {
    startRollout(0);
    RolloutPlan approved = planAfter(0).withApprovals(2);
    assertEquals(0, approved.withHealthGate("").inheritApprovals(approved).approvals());
    assertFalse(
        approved.withHealthGate("").withStatus(RolloutStatus.PAUSED, "").isPauseOf(approved));
  }

  private void startRollout(int failuresMax, String... canaries) {
    var plan =
        RolloutPlan.of(RolloutSteps.parse("5:1m,50:1h,100"), Selector.all(), failuresMax)
            .withHealthGate("cart");
    new RolloutWriter(store)
        .put(
            "n",
            "x",
            new Content("text/plain", Bytes.utf8("2")),
            plan,
            0,
            Publication.ANONYMOUS,
            NONE)
        .join();
    for (String client : canaries) {
      deliveries
          .recordReport("n", "x", client, Rollouts.find(store.local(), "n", "x").revision(), null)
          .join();
    }
  }

  private RolloutPlan planAfter(long millis) {
    now += millis;
    progress.tick(0);
    return Rollouts.find(store.local(), "n", "x").plan();
  }

  private void putInstance(int number, Health health) {
    put(
        new InstanceKey("n", "cart", "cart-" + number).path(),
        Registration.of("10.0.0." + number, 80).encode(),
        InstanceStatus.none()
            .withComponentHealth(InstanceStatus.HEARTBEAT, health, "", now)
            .writeTo(TreePMap.empty()));
  }

  private long put(Path path, Bytes data, PSortedMap<String, String> attributes) {
    List<Change> changes =
        List.of(
            new Change.Ensure(path.parent(), NodeLifetime.persistent()),
            new Change.Put(path, data, attributes));
    return assertInstanceOf(
            Reply.Done.class, store.submit(new Command.Transact(List.of(), changes)).join())
        .revision();
  }
}
