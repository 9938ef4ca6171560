package dev.muster.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.JsonRecords;
import dev.muster.config.change.ConfigEvents;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.restart.Permit;
import dev.muster.config.restart.RestartRecord;
import dev.muster.config.restart.Restarts;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.RolloutCondition;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.config.rollout.Rollouts;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.LocalStore;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/** Tests the migrations of rollouts and restarts, with the words and JSON of earlier releases. */
class SupervisionStepsTest {
  private static final String NS = "shop";
  private static final String ITEM = "cart.yml";
  private static final Path PLAN = Rollouts.path(NS, ITEM);
  private static final Path RECORD = ChangeRecord.path(NS).child("c0000000000");
  private static final Path BAKE = Bake.path(NS).child("7");
  private static final Cohort CART = new Cohort("cart", "prod", "");

  private static final String FAILURE =
      "cart: cart-1 failed 41 of 44 requests with the change, and 0 of 310 without it.";
  private static final String OVERRIDE =
      " If that is intended, run: muster rollout resume cart.yml --requests ignore";
  private static final String UNHEALTHY =
      "cart (prod): cart-1 was unhealthy both times that it had this change, and healthy without it.";
  private static final String PASS =
      "Muster watched 3 process(es) with the change for 60 s. The verdict rests on their health and %s requests. "
          + FAILURE;

  private static final String RESTART =
      """
      {"application":"cart","profiles":"prod",
       "progress":{"stage":"RUNNING","account":"Muster is restarting a, b.","evidence":"RESTARTING,a%2C+b","left":2,"revisions":[7]},
       "permit":{"holders":[{"client":"cart-1","run":"a1","name":"a"},{"client":"cart-2","run":"b2","name":"b"}],
         "target":{"purpose":"PUBLICATION","revision":7,"revisions":[7],"millis":1000},
         "ground":"WELL","revision":9,"millis":2000,"wellBefore":20,"needsInstance":true},
       "past":{"revision":7,"untilMillis":1000,"baselines":{}},"misses":[5],"confirmedRevision":3,"excusedMillis":500}\
      """;

  private final LocalStore store = new LocalStore();

  @AfterEach
  void close() {
    store.close();
  }

  private void put(Path path, String data, Map<String, String> attributes) {
    var changes =
        List.<Change>of(
            new Change.Ensure(path.parent(), NodeLifetime.persistent()),
            new Change.Put(path, Bytes.utf8(data), TreePMap.from(attributes)));
    assertInstanceOf(
        Reply.Done.class, store.submit(new Command.Transact(List.of(), changes)).join());
  }

  private Node node(Path path) {
    return store.local().tree().find(path);
  }

  private static PSortedMap<String, String> plan(String pace, String why) {
    return TreePMap.from(
        Map.of(
            "percent", "10",
            "where", "",
            "clients", "",
            "addresses", "",
            "steps", "10:1m,100",
            "failures", "0",
            "pace", pace,
            "why", why));
  }

  private void putRollout(Map<String, String> plan) {
    put(PLAN, "", plan);
    put(PLAN.child("content"), "a: 1", Map.of("content-type", "application/yaml"));
  }

  private Rollout rollout() {
    return Rollouts.find(store.local(), NS, ITEM);
  }

  /** Returns the migrated plan, and asserts that only its reason and conditions have changed. */
  private RolloutPlan migrate(Map<String, String> plan) {
    putRollout(plan);
    Rollout before = rollout();
    SupervisionSteps.run(store);
    RolloutPlan after = rollout().plan();
    assertEquals(before.revision(), rollout().revision());
    assertEquals(before.seed(), rollout().seed());
    assertEquals(before.plan(), after.withStatus(after.status(), before.plan().why(), Set.of()));
    return after;
  }

  private void putRecord(String end, String reason) {
    put(
        RECORD,
        """
        {"origin":{"kind":"DIRECT"},"request":0,"items":["cart.yml"],
         "canary":{"end":"%s","revision":5,"reason":"%s","suspects":["cart.yml"],"failed":[]}}\
        """
            .formatted(end, reason),
        Map.of());
  }

  private Reason recordedReason() {
    var canary = JsonRecords.decode(node(RECORD).data(), Recorded.class).canary();
    assertEquals(5, canary.revision());
    return canary.why();
  }

  private record Recorded(ChangeRecord.Canary canary) {}

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "1 client(s)   | cart-1                       | cart-1",
        "2 process(es) | cart-1 (cart.yml or app.yml) | cart-1",
        "1 process(es) | 10.0.0.1:80 (4 items)        | 10.0.0.1:80"
      })
  void aClientsMessageStaysOutOfEvents(String count, String source, String client) {
    String failure = count + " failed to apply the new content.";
    String text = failure + " " + source + ": Bad password (db): hunter2." + OVERRIDE;

    RolloutPlan plan = migrate(plan("HALTED", text));

    assertEquals(text, plan.reason());
    assertEquals(
        Set.of(new RolloutCondition(RolloutCondition.Type.REJECTED_BY, client)), plan.conditions());
    assertEquals(failure, plan.why().without(ReasonKind.CLIENT_MESSAGE).text());
    assertFalse(ConfigEvents.halted(NS, ITEM, plan).toString().contains("hunter2"));
  }

  @Test
  void onlyReadersOfTheServiceSeeTheOutputOfItsCheck() {
    String text = UNHEALTHY + " Its check said: Bad password hunter2";
    putRecord("ABORTED", text);

    RolloutPlan plan = migrate(plan("HALTED", text));

    Reason expected =
        Reason.of(UNHEALTHY).and(ReasonKind.CHECK_OUTPUT.of("cart", "Bad password hunter2"));
    assertEquals(expected, plan.why());
    assertEquals(expected, recordedReason());
    assertFalse(node(PLAN).attributes().get("why").contains("hunter2"));
  }

  @Test
  void aHaltKeepsItsOverrideUntilTheRolloutEnds() {
    putRecord("ABORTED", FAILURE + OVERRIDE);

    RolloutPlan plan = migrate(plan("HALTED", FAILURE + OVERRIDE));

    assertEquals(Set.of(RolloutCondition.MAY_BE_INTENDED), plan.conditions());
    assertEquals(Reason.of(FAILURE).and(ReasonKind.IGNORE_REQUESTS.command(NS, ITEM)), plan.why());
    assertEquals(Reason.of(FAILURE), recordedReason());
  }

  @Test
  void theTotalOfAllApplicationsCanBeHidden() {
    putRecord("PROMOTED", PASS.formatted(12345));
    put(BAKE, "", Map.of("outcome", "PASSED", "verdict", PASS.formatted(12345)));

    SupervisionSteps.run(store);

    Reason expected = Reason.of(PASS.formatted("their")).and(ReasonKind.REQUEST_TOTAL.of(12345));
    assertEquals(expected, recordedReason());
    assertEquals(expected, Reason.read(node(BAKE).attributes(), "verdict"));
  }

  @Test
  void aFailedBakeTimeDoesNotBecomeRecent() {
    put(BAKE, "", Map.of("outcome", "FAILED", "verdict", UNHEALTHY + " Its check said: Down"));
    assertEquals(List.of(), SupervisionSteps.pending(store));
  }

  @Test
  void aRolloutThatWasPausedForLackOfClientsStaysPaused() {
    String lack = "No client of 'cart' has tried the canary.";

    RolloutPlan plan =
        migrate(
            plan("PAUSED", lack + " Resume the rollout once one has, or promote it untried.")
                .plus("percent", "99"));

    assertEquals(RolloutStatus.PAUSED, plan.status());
    assertTrue(plan.reason().startsWith(lack + " Resume the rollout. "), plan.reason());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "RUNNING |                              | BLOCKED=",
        "RUNNING | AWAITS_TURNOVER,cart         | BLOCKED=",
        "RUNNING | EARLIER_STEP                 | QUEUED=",
        "RUNNING | PROCESSES_BUSY,cart          | QUEUED=",
        "RUNNING | CANNOT_OVERTAKE,app.yml,cart | BLOCKED= CANNOT_OVERTAKE=app.yml",
        "RUNNING | RESTART_WITHOUT,cart-1       | BLOCKED= START_WITHOUT=",
        "RUNNING | MUSTER_RESTARTS,cart-1       | BLOCKED= START_WITHOUT=",
        "HALTED  | IGNORE_REQUESTS,cart.yml     | MAY_BE_INTENDED=",
        "HALTED  | CLIENT_MESSAGE,c1,c1,No.     | REJECTED_BY=c1",
        "PAUSED  |                              | ''"
      })
  void aReasonGetsItsConditions(String pace, String evidence, String conditions) {
    var stored = plan(pace, "Some words.");

    RolloutPlan plan = migrate(evidence == null ? stored : stored.plus("why-evidence", evidence));

    assertEquals(conditions, node(PLAN).attributes().get("conditions"));
    assertEquals(pace.equals("RUNNING"), plan.isWaiting());
  }

  @Test
  void eachHolderGetsItsOwnPermit() {
    put(restarts().recordPath(CART), RESTART, Map.of());
    RestartRecord before = restarts().find(CART);

    SupervisionSteps.run(store);

    RestartRecord after = restarts().find(CART);
    assertEquals(
        List.of(
            new Permit("cart-1", "a1", "a", 9, 2000, true, false),
            new Permit("cart-2", "b2", "b", 9, 2000, true, false)),
        after.permits());
    assertEquals(20, after.update().size());
    assertEquals(7, after.target().revision());
    assertEquals(before.with(before.progress(), after.update(), before.past()), after);
  }

  private Restarts restarts() {
    return new Restarts(store.local(), NS);
  }

  @Test
  void aRecordThatWasHeldForAnUpgradeIsReadable() {
    String json =
        """
        {"application":"cart","profiles":"prod",
         "progress":{"stage":"WAITING","hold":"UPGRADE","inconclusive":false,"account":"Muster restarts nothing.",
           "evidence":"AWAITS_UPGRADE","left":3,"updated":0,"available":0,"revisions":[7],"millis":1000},
         "update":null,"past":null,"confirmedRevision":0,"permit":null,"misses":[],"excusedMillis":0,"acceptedRevision":0}\
        """;
    put(restarts().recordPath(CART), json, Map.of());

    assertNull(restarts().find(CART).progress().hold());
    assertEquals("Muster restarts nothing.", restarts().find(CART).progress().reason().text());
    assertEquals(List.of(), SupervisionSteps.pending(store));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "Paused after 500 requests failed.", FAILURE})
  void anOperatorsMessageIsLeftAlone(String message) {
    RolloutPlan plan = RolloutPlan.of(plan("RUNNING", ""));
    putRollout(plan.withStatus(RolloutStatus.PAUSED, message).addTo(TreePMap.empty()));
    putRecord("ABORTED", message);
    assertEquals(List.of(), SupervisionSteps.pending(store));
  }

  @Test
  void statementsAreLeftAlone() {
    Reason why =
        ReasonKind.REJECTED.of("1 process(es)").and(ReasonKind.CLIENT_MESSAGE.of("a", "a", "No."));
    RolloutPlan plan = RolloutPlan.of(plan("RUNNING", ""));
    putRollout(plan.withStatus(RolloutStatus.HALTED, why, Set.of()).addTo(TreePMap.empty()));
    assertEquals(List.of(), SupervisionSteps.pending(store));
  }

  @Test
  void aRecordThatHasChangedSinceIsNotOverwritten() {
    putRollout(plan("HALTED", FAILURE + OVERRIDE));
    put(restarts().recordPath(CART), RESTART, Map.of());
    List<Command.Transact> planned = SupervisionSteps.pending(store);
    put(PLAN, "", plan("RUNNING", ""));
    put(restarts().recordPath(CART), RESTART, Map.of());

    assertEquals(3, planned.size());
    planned.forEach(each -> assertInstanceOf(Reply.Rejected.class, store.submit(each).join()));
  }
}
