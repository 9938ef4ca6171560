package dev.muster.gitsource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.discovery.instance.Health;
import dev.muster.gitsource.SourceProgress.Phase;
import dev.muster.gitsource.git.TestRepository;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.store.core.Bytes;
import dev.muster.supervision.controller.CanaryProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A commit is one rollout, which each application's own clients judge. */
class CommitRolloutTest extends CanaryFixture {
  @Test
  void haltsAndIsRetriedAsOne() {
    followWithCanary("", "application.yml", "timeout: 5", "cart.yml", "pool: 1");
    push("application.yml", "other: 1", "cart.yml", "pool: 0\ntimeout: 5");
    assertEquals(Map.of("other", "1", "pool", "0", "timeout", "5"), values("cart", true));
    halt("cart.yml");
    assertEquals(
        "1 process failed to apply the new content. victim (cart.yml): cannot start.",
        rollout().plan().reason());
    advance(2 * STEP_MILLIS);
    assertEquals(Map.of("pool", "1", "timeout", "5"), values("cart", true));

    done(
        rollouts.updatePlan(
            NS, "application.yml", plan -> plan.withStatus(RolloutStatus.RUNNING, ""), NONE));
    advance(0);
    assertEquals("0", values("cart", true).get("pool"));
  }

  @Test
  void aNewApplicationsFirstFileIsPublishedWhileAnotherProcessUsesASecret() {
    follow("cart.yml", "muster.include: till.yml?");
    setDefaultRollout();
    makeSecret("cart.yml");
    startProcess("cart");
    push("pay.yml", "fee: 1");
    assertNoRollout();
    assertEquals("fee: 1", content("pay.yml"));
  }

  @Test
  void aNewItemThatASecretIncludesTakesTheDefaultRollout() {
    follow("cart.yml", "muster.include: pay.yml?");
    setDefaultRollout();
    makeSecret("cart.yml");
    startProcess("cart");
    push("pay.yml", "fee: 1");
    assertEquals(List.of("pay.yml"), rollout().itemNames());
  }

  @ParameterizedTest
  @ValueSource(strings = {"pool: 2", "pool: 1"})
  void aCommitStaysStoppedAfterAWriteHasEndedItsRollout(String fix) {
    followWithCanary("", "cart.yml", "pool: 1", "cart-prod.yml", "size: 1");
    push("cart.yml", "pool: 0", "cart-prod.yml", "size: 2");
    String type = Configs.contentType(Configs.find(store.local(), NS, "cart.yml"));
    done(
        new DirectChanges(store)
            .with(changeSet -> changeSet.withEndsRollouts(true))
            .put(NS, "cart.yml", type, Bytes.utf8(fix), Publication.ANONYMOUS, NONE));

    assertEquals(SourceProgress.Phase.REJECTED, progress().phase());
    poll();
    assertNoRollout();
    assertEquals(SourceProgress.Phase.REJECTED, progress().phase());
    assertEquals(ChangeRequest.Outcome.ABORTED, ChangeRequest.find(store.local(), NS, 1).outcome());
    assertEquals(List.of(fix, "size: 1"), List.of(content("cart.yml"), content("cart-prod.yml")));

    push("cart.yml", "pool: 2");
    promote();
    assertEquals(Map.of("pool", "2", "size", "2"), values("cart", false));
  }

  private void setDefaultRollout() {
    var none = ruleUpdate(ChangeRule.Update.NONE);
    var update =
        new Namespaces.NamespaceUpdate(
            null, none.history(), null, none.quota(), none.rule(), null, canary("").toPlan());
    done(new Namespaces(store).put(NS, update, NONE));
  }

  @Test
  void theFirstFilesOfAnApplicationSkipTheDefaultRollout() {
    setDefaultRollout();
    follow("application.yml", "timeout: 5", "cart.yml", "pool: 1");
    startProcess("cart");
    push("pay.yml", "fee: 1");
    assertNoRollout();
    assertEquals("fee: 1", content("pay.yml"));

    push("cart-prod.yml", "pool: 2");
    assertEquals(List.of("cart-prod.yml"), rollout().itemNames());
  }

  @Test
  void theRequestListsTheCommitsOfAPush() {
    followWithCanary("", "cart.yml", "pool: 1");
    push("cart.yml", "pool: 2");
    assertEquals(List.of(), ChangeRequest.find(store.local(), NS, 1).comments());
    repository.git("branch", "side", "HEAD~1");
    promote();
    repository.git("checkout", "-q", "side");
    String side = repository.commit("Add a fee", "pay.yml", "fee: 1");
    repository.git("checkout", "-q", "main");
    repository.git("merge", "-q", "-m", "Merge the fee", "side");
    String merge = repository.git("rev-parse", "HEAD");
    poll();
    assertEquals(
        "%1$.10s Merge the fee (%2$s)\n%3$.10s Add a fee (%2$s)"
            .formatted(merge, TestRepository.AUTHOR, side),
        ChangeRequest.find(store.local(), NS, 2).comments().get(0).message());
  }

  @Test
  void onlyCanariesGetAdditionsAndDeletions() {
    followWithCanary("", "application.yml", "old: 1", "cart.yml", "pool: 1");
    push("application.yml", null, "cart-prod.yml", "pool: 2");
    assertEquals(Map.of("pool", "2"), values("cart", true));
    assertEquals(Map.of("old", "1", "pool", "1"), values("cart", false));
    promote();
    assertEquals(Map.of("pool", "2"), values("cart", false));
    assertEquals(ChangeRequest.Outcome.UNTRIED, ChangeRequest.find(store.local(), NS, 1).outcome());
  }

  @Test
  void coversAThousandItemsInOneTransactionPerStep() {
    List<String> files = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      files.addAll(List.of("services/app-" + i + ".yml", "size: " + i));
    }
    followWithCanary("", "cart.yml", "pool: 1");
    push(files.toArray(String[]::new));
    assertEquals(1_000, rollout().items().size());
    halt("services/app-7.yml");
    done(
        rollouts.updatePlan(
            NS, "services/app-7.yml", plan -> plan.withStatus(RolloutStatus.RUNNING, ""), NONE));
    promote();
    long revision = ChangeRequest.find(store.local(), NS, 1).publishedRevision();
    assertEquals(1_000, Releases.createdBy(store.local(), NS, revision).size());
    assertNoRollout();
  }

  @Test
  void anotherApplicationsGateDoesNotHaltAHealthyCanary() {
    followWithCanary("cart", "cart.yml", "pool: 1", "pay.yml", "fee: 1");
    register("cart", "10.0.0.1", Health.PASSING);
    register("pay", "10.0.0.2", Health.PASSING);
    push("pay.yml", "fee: 2");
    report("10.0.0.2", "pay.yml", null);
    advance(STEP_MILLIS);
    Await.until("the promotion", () -> "fee: 2".equals(content("pay.yml")));
    assertEquals(
        ChangeRequest.Outcome.PROMOTED, ChangeRequest.find(store.local(), NS, 1).outcome());
  }

  @Test
  void eachApplicationIsJudgedByItsOwnInstances() {
    followWithCanary(
        "cart", "application.yml", "size: 1", "cart.yml", "pool: 1", "pay.yml", "fee: 1");
    register("cart", "10.0.0.1", Health.PASSING);
    register("pay", "10.0.0.2", Health.PASSING);
    push("application.yml", "size: 2");
    report("cart@10.0.0.1", "application.yml", null);
    report("10.0.0.2", "application.yml", null);
    report("stranger", "application.yml", null);
    assertEquals(
        List.of("application [stranger]", "cart [cart@10.0.0.1]", "pay [10.0.0.2]"),
        CanaryProgress.of(store.local(), rollout(), new RegisteredInstances(), this::clock)
            .applications()
            .stream()
            .map(each -> each.name() + " " + each.clients().keySet())
            .toList());
    register("pay", "10.0.0.2", Health.CRITICAL);
    advance(10_000);
    assertEquals(
        "pay: 10.0.0.2 turned unhealthy. Muster withdrew the change from the canaries.",
        rollout().plan().reason());
  }

  @Test
  void aCanaryThatNoClientHasTriedWaits() {
    followWithCanary("", "cart.yml", "pool: 1");
    report("cart-1", "cart.yml", null);
    push("cart.yml", "pool: 2");
    assertWaitsFor("cart");
    assertEquals("pool: 1", content("cart.yml"));
    promote();
    assertEquals(ChangeRequest.Outcome.UNTRIED, ChangeRequest.find(store.local(), NS, 1).outcome());
  }

  @Test
  void oneApplicationsCanaryDoesNotPromoteAnothersFile() {
    followWithCanary("", "cart.yml", "pool: 1");
    register("tea", "10.0.0.2", Health.PASSING);
    push("cart.yml", "pool: 2", "tea.yml", "price: banana");
    report("cart@1", "cart.yml", null);
    assertWaitsFor("tea");
    promote();
    assertEquals(ChangeRequest.Outcome.UNTRIED, ChangeRequest.find(store.local(), NS, 1).outcome());
  }

  @Test
  void oneProfilesCanaryDoesNotPromoteAnothersFile() {
    followWithCanary("", "cart.yml", "pool: 1", "cart-prod.yml", "pool: 2");
    report("cart@prod", "cart-prod.yml", null);
    push("cart.yml", "pool: 3", "cart-prod.yml", "pool: banana");
    report("cart@dev", "cart.yml", null);
    assertWaitsFor("cart");
  }

  @Test
  void aSharedFileWaitsForEachApplicationThatHasReadIt() {
    followWithCanary("", "application.yml", "size: 1", "cart.yml", "a: 1", "tea.yml", "b: 1");
    register("database", "10.0.0.3", Health.PASSING);
    report("tea@1", "application.yml", null);
    push("application.yml", "size: 2");
    report("cart@1", "application.yml", null);
    assertWaitsFor("tea");

    report("tea@1", "application.yml", null);
    advance(STEP_MILLIS);
    Await.until("the promotion", () -> "size: 2".equals(content("application.yml")));
    assertEquals(
        ChangeRequest.Outcome.PROMOTED, ChangeRequest.find(store.local(), NS, 1).outcome());
  }

  private void assertWaitsFor(String name) {
    advance(STEP_MILLIS);
    advance(STEP_MILLIS);
    RolloutPlan plan = rollout().plan();
    assertEquals(10, plan.audience().percent());
    assertTrue(plan.isWaiting() && plan.reason().contains(" of " + name + " "), plan::reason);
  }

  @Test
  void aHaltNamesEachFileThatTheClientSuspects() {
    followWithCanary("", "application.yml", "size: 1", "tea.yml", "price: 1");
    push("application.yml", "size: 2", "tea.yml", "price: banana");
    report("victim", "application.yml", "cannot start");
    halt("tea.yml");
    assertEquals(
        "1 process failed to apply the new content. victim (application.yml or tea.yml): cannot start.",
        rollout().plan().reason());
  }

  @Test
  void driftDoesNotSendARevertThroughTheCanary() {
    followWithCanary("", "cart.yml", "pool: 1");
    push("cart.yml", "pool: 2");
    promote();
    edit("notes.txt", "by hand");
    push("cart.yml", "pool: 1");
    assertEquals("pool: 1", content("cart.yml"));
    assertEquals(Phase.SYNCED, progress().phase());
    assertEquals(Map.of("notes.txt", Fingerprints.Drift.ADDED), progress().drift(store.local()));
  }

  @Test
  void aRevertNeedsNoCanaryButRepeatingTheChangeDoes() {
    followWithCanary("", "cart.yml", "pool: 1");
    push("cart.yml", "pool: 2", "cart-prod.yml", "new: 1");
    promote();
    String revert = push("cart.yml", "pool: 1", "cart-prod.yml", null);
    assertEquals(Map.of("pool", "1"), values("cart", false));
    assertEquals(revert, progress().current().id());
    assertEquals(Phase.SYNCED, progress().phase());
    push("cart.yml", "pool: 2", "cart-prod.yml", "new: 1");
    assertEquals(Phase.ROLLING_OUT, progress().phase());
  }

  @Test
  void aPartialRevertEndsTheRunningCanary() {
    followWithCanary("", "cart.yml", "pool: 1", "pay.yml", "fee: 1");
    push("cart.yml", "pool: 2", "pay.yml", "fee: 2");
    push("cart.yml", "pool: 1");
    assertEquals(List.of("pay.yml"), rollout().itemNames());
  }
}
