package dev.muster.config.application.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.application.ApplicationIndex;
import dev.muster.config.application.ObservedRead;
import dev.muster.config.application.process.ProcessRecord.Identity;
import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.config.change.RolloutWriter;
import dev.muster.config.delivery.Deliveries;
import dev.muster.config.delivery.DeliveryQuota;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.item.Content;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.RolloutNotes;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.config.rollout.Rollouts;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.format.selector.Selector;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.supervision.controller.RolloutProgress;
import dev.muster.supervision.run.RejectionMonitor;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pcollections.TreePMap;

class ProcessesTest extends ProcessFixture {
  private static final InstanceKey CART = new InstanceKey("n", "cart", "c1");
  private static final Instance AT_FIRST_HOST = Instance.of("10.0.0.1", 80);
  private static final String ITEM = "cart.yml";

  private long revision;

  @BeforeEach
  void publishItem() {
    revision = publish("n", ITEM, "pool: 1");
  }

  /** Another instance of the service, and one of another service, must not be chosen. */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "starter,                    cart@c1,         cart, 10.9.9.9, OWN,        ,",
    "Quarkus extension of 0.3.0, host-7-5f,       cart, 10.9.9.9, OWN,        host-7-5f,",
    "Java client behind NAT,     host-7-5f,       '',   10.9.9.9, OWN,        , host-7-5f",
    "Java client of 0.3.0,       host-7-5f,       cart, 10.0.0.1, OWN,        ,",
    "muster sync,                sync-1a2b,       cart, 10.0.0.1, OWN,        ,",
    "Spring Cloud Config,        cart@10.0.0.1,   cart, 10.0.0.1, READS_ONCE, ,",
    "Apollo behind a proxy,      cart@10.0.0.1,   cart, 10.0.0.2, FOREIGN,    ,",
    "Nacos,                      10.0.0.1,        '',   10.0.0.1, FOREIGN,    ,",
    "Consul,                     consul@10.0.0.1, '',   10.0.0.1, FOREIGN,    ,"
  })
  void joinsAClientWithItsInstance(
      String description,
      String client,
      String application,
      String address,
      Kind kind,
      String inMetadata,
      String inHeader) {
    Instance instance =
        inMetadata == null
            ? AT_FIRST_HOST
            : AT_FIRST_HOST.withMetadata("muster.client", inMetadata);
    register(CART, instance, Health.PASSING, inHeader);
    register(new InstanceKey("n", "cart", "c2"), Instance.of("10.0.0.2", 80), Health.PASSING, null);
    register(new InstanceKey("n", "till", "t1"), AT_FIRST_HOST, Health.PASSING, null);
    read(client, application, address, kind, ITEM);
    assertEquals(List.of(client + " cart [c1]"), rows(), description);
  }

  @ParameterizedTest
  @CsvSource({
    "cart, cart [c1]",
    "config/cart/data, cart [c1]",
    "'config/cart,prod/data', cart [c1]",
    "cart-prod.yml, cart [c1]",
    "cart+prod, cart [c1]",
    "gift-card.yml, gift-card [g1]",
    "carts.yml, null []",
    "my-cart.yml, null []",
    "cart/gift-card, null []"
  })
  void theItemsNameChoosesAmongTheServicesAtAnAddress(String item, String expected) {
    register(CART, AT_FIRST_HOST, Health.PASSING, null);
    register(new InstanceKey("n", "gift-card", "g1"), AT_FIRST_HOST, Health.PASSING, null);
    publish("n", item, "pool: 1");
    read("10.0.0.1", "", "10.0.0.1", Kind.FOREIGN, item);
    assertEquals(List.of("10.0.0.1 " + expected), rows());
  }

  @Test
  void anAddressThatTwoOwnClientsShareProvesNothing() {
    register(CART, AT_FIRST_HOST, Health.PASSING, null);
    read("a", "cart", "10.0.0.1", Kind.OWN, ITEM);
    read("b", "cart", "10.0.0.1", Kind.OWN, ITEM);
    assertEquals(List.of("a cart []", "b cart []"), rows());
  }

  @Test
  void twoApplicationsThatStartTogetherOnOneHostKeepTheirOwnFiles() {
    var pay = new InstanceKey("n", "pay", "pay-1");
    for (String item : List.of("cart.yml", "pay.yml")) {
      publish("n", item, "a: 1");
      read("10.0.0.1", "", "10.0.0.1", Kind.FOREIGN, item);
    }
    watching.add(new Watcher("n", "10.0.0.1"));
    Supplier<Set<String>> readers =
        () -> ApplicationIndex.of(store.local(), "n").readers("pay.yml");
    register(CART, AT_FIRST_HOST, Health.PASSING, null);
    reapAfter(1_000);

    register(pay, AT_FIRST_HOST, Health.PASSING, null);
    reapAfter(1_000);
    assertEquals(Set.of("pay"), readers.get());
    assertEquals(Set.of("cart"), ApplicationIndex.of(store.local(), "n").readers("cart.yml"));

    submit(new Change.Delete(pay.path()));
    electLeader();
    reapAfter(1_000);
    assertEquals(Set.of("pay"), readers.get(), "While pay restarts");
  }

  @Test
  void aMarkOfAContestedNameOutlastsTheOwnersRequestsForAnHour() {
    read("a", "cart", "10.0.0.1", Kind.OWN, ITEM);
    var identity = processes().ofClient("a").get(0).identity();
    ProcessMark.CONTENDER.add(store, "n", "a", "laptop");
    read("a", "cart", "10.0.0.1", Kind.OWN, ITEM);
    assertEquals("laptop", ProcessMark.CONTENDER.find(store.local(), "n", identity));
    now += 3_600_000;
    read("a", "cart", "10.0.0.1", Kind.OWN, ITEM);
    assertNull(ProcessMark.CONTENDER.find(store.local(), "n", identity));
  }

  @Test
  void aRepeatedReadWritesNothing() {
    read("a", "cart", "10.0.0.1", Kind.OWN, ITEM);
    long before = store.local().revision();
    read("a", "cart", "10.0.0.2", Kind.OWN, ITEM);
    reapAfter(1_000);
    assertEquals(before, store.local().revision());
  }

  @Test
  void aSilentProcessEndsAndIsThenForgotten() {
    read("gone", "cart", "10.0.0.1", Kind.OWN, ITEM);
    read("runs", "cart", "10.0.0.2", Kind.OWN, ITEM);
    watching.add(new Watcher("n", "runs"));
    reapAfter(0);
    reapAfter(ProcessLimits.OWN_SILENCE_MILLIS - 1);
    assertFalse(isEnded("gone"));
    reapAfter(1);
    assertTrue(isEnded("gone"));
    reapAfter(ProcessLimits.ENDED_RETENTION_MILLIS);
    assertEquals(List.of("runs cart []"), rows());
  }

  @Test
  void aDeclaredEndOutlastsTheLastContactButNotALaterRead() {
    read("job", "cart", "10.0.0.1", Kind.OWN, ITEM);
    watching.add(new Watcher("n", "job"));
    ProcessMark.END.add(store, "n", "job", ProcessMark.DECLARED);
    reapAfter(0);
    assertTrue(isEnded("job"));

    read("job", "cart", "10.0.0.1", Kind.OWN, ITEM);
    reapAfter(ProcessLimits.OWN_SILENCE_MILLIS);
    assertFalse(isEnded("job"));
  }

  @Test
  void aNamesakeInAnotherNamespaceDoesNotHideTheEndOfAProcess() {
    new Namespaces(store).put("other", "", NONE).join();
    read("a", "cart", "10.0.0.1", Kind.OWN, ITEM);
    reapAfter(0);

    watching.add(new Watcher("other", "a"));
    recorder.markHeard("other", new Identity("a", "cart", "10.0.0.2", "rest", Kind.OWN));
    reapAfter(ProcessLimits.OWN_SILENCE_MILLIS);

    assertTrue(isEnded("a"));
  }

  @Test
  void neitherANewLeaderNorASilentNodeEndsAProcessEarly() {
    read("a", "cart", "10.0.0.1", Kind.OWN, ITEM);
    reapAfter(0);
    now += ProcessLimits.SILENCE_MILLIS;
    electLeader();
    allNodesRespond = false;
    reapAfter(0);
    reapAfter(ProcessLimits.SILENCE_MILLIS - 1);
    assertFalse(isEnded("a"));
  }

  @Test
  void aProcessGetsItsFullSilenceAfterANodeHasNotResponded() {
    read("a", "cart", "10.0.0.1", Kind.OWN, ITEM);
    reapAfter(0);
    allNodesRespond = false;
    reapAfter(2 * ProcessLimits.OWN_SILENCE_MILLIS);

    allNodesRespond = true;
    reapAfter(ProcessLimits.OWN_SILENCE_MILLIS - 1);
    assertFalse(isEnded("a"));
    reapAfter(1);
    assertTrue(isEnded("a"));
  }

  @Test
  void aLostInstanceEndsNoProcessWhileANodeDoesNotRespond() {
    register(CART, AT_FIRST_HOST, Health.PASSING, "a");
    read("a", "cart", "10.0.0.1", Kind.OWN, ITEM);
    reapAfter(0);
    reapAfter(2 * ProcessLimits.SILENCE_MILLIS);

    allNodesRespond = false;
    submit(new Change.Delete(CART.path()));
    reapAfter(ProcessLimits.SILENCE_MILLIS - 1);
    assertFalse(isEnded("a"));
    reapAfter(1);
    assertTrue(isEnded("a"));
  }

  @Test
  void onlyCompleteCollectionsProveAProcesssSilence() {
    read("a", "cart", "10.0.0.1", Kind.OWN, ITEM);
    ClientProcess process = processes().ofClient("a").getFirst();
    reapAfter(0);
    allNodesRespond = false;
    reapFor(Contacts.SILENCE_MILLIS);
    assertTrue(contacts.isMissed("n", process));
    assertFalse(contacts.isDisconnected("n", process));

    allNodesRespond = true;
    reapFor(Contacts.SILENCE_MILLIS - ProcessReaper.ROUND_MILLIS);
    assertFalse(contacts.areComplete());
    reapFor(ProcessReaper.ROUND_MILLIS);
    assertTrue(contacts.isMissed("n", process) && contacts.areComplete());
  }

  private void reapFor(long millis) {
    for (long left = millis; left > 0; left -= ProcessReaper.ROUND_MILLIS) {
      reapAfter(ProcessReaper.ROUND_MILLIS);
    }
  }

  @Test
  void aRoundVisitsOnlyTheApplicationThatHasChanged() {
    for (int i = 0; i < 100; i++) {
      register(
          new InstanceKey("n", "app" + i, "i"),
          Instance.of("10.1.0." + i, 80),
          Health.PASSING,
          "c" + i);
      read("c" + i, "app" + i, "10.1.0." + i, Kind.OWN, ITEM);
    }
    reapAfter(0);

    long before = ProcessIndex.visitCount();
    publish("n", ITEM, "pool: 2");
    reapFor(ProcessLimits.SILENCE_MILLIS);
    assertEquals(before, ProcessIndex.visitCount());

    submit(new Change.Delete(new InstanceKey("n", "app7", "i").path()));
    reapAfter(0);
    assertTrue(ProcessIndex.visitCount() - before < 10);
    assertEquals(
        List.of("c7"),
        processes().all().stream()
            .filter(ClientProcess::isEnded)
            .map(ClientProcess::client)
            .toList());
  }

  @Test
  void theReadsOfAnUnchangedProcessAreRenewed() {
    register(CART, AT_FIRST_HOST, Health.PASSING, "a");
    read("a", "cart", "10.0.0.1", Kind.OWN, ITEM);
    reapAfter(0);

    reapAfter(ProcessLimits.READ_RENEWAL_MILLIS);

    var reads = store.local().tree().children(ObservedRead.path("n").child("cart"));
    assertEquals(now, reads.firstEntry().getValue().stat().modifiedMillis());
  }

  @Test
  void theRecordsOfAnUnknownClientStayWhileANodeDoesNotRespond() {
    limitCapacity();
    startPodsUntil(() -> DeliveryQuota.isShort(store.local(), store.capacityBytes()), null);
    allNodesRespond = false;

    reapAfter(ProcessLimits.OWN_SILENCE_MILLIS);
    reapAfter(ProcessLimits.SILENCE_MILLIS - 1);
    assertTrue(DeliveryQuota.isShort(store.local(), store.capacityBytes()));
    reapAfter(1);
    assertFalse(DeliveryQuota.isShort(store.local(), store.capacityBytes()));
  }

  @Test
  void aDeletedNamespaceLeavesNoRecord() {
    read("a", "cart", "10.0.0.1", Kind.OWN, ITEM);
    deliveries.recordReport("n", ITEM, "a", revision, null).join();
    submit(RolloutNotes.ofUntried("n", List.of("cart")).toArray(Change[]::new));
    put(Bake.path("n").child("7"), Bytes.EMPTY, TreePMap.empty());

    new Namespaces(store).delete("n", true, NONE).join();
    deliveries.recordSent("n", ITEM, "b", 0, revision);
    recorder.record(
        "n", new Identity("b", "cart", "", "rest", Kind.OWN), Reading.ofItem(ITEM, revision), true);
    recorder.flush().join();

    var internal = store.local().tree().children(NamespaceNodes.ALL.parent());
    assertEquals(
        List.of(),
        internal.keySet().stream().filter(name -> internal.get(name).child("n") != null).toList());
  }

  @Test
  void aClientThatReadsOnceRunsAsLongAsItsInstance() {
    register(CART, AT_FIRST_HOST, Health.PASSING, null);
    read("cart@10.0.0.1", "cart", "10.0.0.1", Kind.READS_ONCE, ITEM);
    reapAfter(0);
    reapAfter(2 * ProcessLimits.UNOBSERVED_MILLIS);
    assertFalse(isEnded("cart@10.0.0.1"));
    submit(new Change.Delete(CART.path()));
    reapAfter(0);
    assertTrue(isEnded("cart@10.0.0.1"));
  }

  @Test
  void readsAreLimitedAndGoWithTheNamespace() {
    var identity = new Identity("a", "cart", "10.0.0.1", "spring", Kind.READS_ONCE);
    for (int i = 0; i < ProcessLimits.READS_PER_APPLICATION_MAX + 10; i++) {
      var client = ClientSpec.of("n", "cart", List.of("p" + i));
      recorder.record("n", identity, Reading.ofEffective(client, new TreeMap<>()), true);
      recorder.flush().join();
    }
    assertEquals(
        ProcessLimits.READS_PER_APPLICATION_MAX,
        store.local().tree().children(ObservedRead.path("n").child("cart")).size());

    new Namespaces(store).delete("n", true, NONE).join();
    assertNull(store.local().tree().find(ObservedRead.path("n")));
    assertNull(store.local().tree().find(NamespaceNodes.processes("n")));
  }

  @Test
  void aRejectionIsReportedOnceAndOutlivesItsProcessUntilAnotherAppliesTheValue() {
    read("a", "cart", "10.0.0.1", Kind.OWN, ITEM);
    deliveries.recordReport("n", ITEM, "a", revision, "no pool").join();
    assertEquals(1, reportRejections());
    electLeader();
    long reported = store.local().revision();
    assertEquals(1, reportRejections());
    assertEquals(reported, store.local().revision());

    reapAfter(0);
    reapAfter(ProcessLimits.OWN_SILENCE_MILLIS);
    assertTrue(isEnded("a"));
    assertEquals(1, reportRejections());

    read("b", "cart", "10.0.0.2", Kind.OWN, ITEM);
    deliveries.recordReport("n", ITEM, "b", revision, null).join();
    assertEquals(0, reportRejections());
  }

  @Test
  void theRecordsOfEndedProcessesMakeRoomForRunningOnes() {
    limitCapacity();
    read("runs", "cart", "10.0.0.1", Kind.OWN, ITEM);
    watching.add(new Watcher("n", "runs"));
    deliveries.recordReport("n", ITEM, "runs", revision, null).join();
    startPodsUntil(() -> DeliveryQuota.isShort(store.local(), store.capacityBytes()), null);

    reapAfter(ProcessLimits.OWN_SILENCE_MILLIS);
    assertEquals(
        List.of("runs"),
        Deliveries.recipients(store.local(), "n", ITEM).stream()
            .map(Deliveries.Recipient::client)
            .toList());
  }

  @Test
  void anUnhealthyCanaryIsNoticedAlthoughAnotherNamespacesPodsHaveFilledTheQuota() {
    limitCapacity();
    var instance = new InstanceKey("other", "till", "t1");
    long canary = startCanaryInAnotherNamespace();
    register(instance, AT_FIRST_HOST, Health.PASSING, "host-7-5f");
    for (int i = 0; i < 3_100; i++) {
      deliveries.recordReport("n", ITEM, "cart@pod-" + i, revision, "no pool").join();
    }
    assertTrue(Deliveries.recipients(store.local(), "n", ITEM).size() < 3_100, "the quota is full");

    deliveries.recordReport("other", "till.yml", "host-7-5f", canary, null).join();
    register(instance, AT_FIRST_HOST, Health.CRITICAL, "host-7-5f");
    RolloutPlan plan = planAfter(60_000);
    assertTrue(plan.isWaiting());
    assertEquals(
        "till: t1 turned unhealthy. Muster withdrew the change from the canaries.", plan.reason());
  }

  /** Neither the instance's id nor its address is in the extension's default client name. */
  @Test
  void theHealthyCanaryOfAQuarkusApplicationAdvances() {
    long canary = startCanaryInAnotherNamespace();
    Instance instance = AT_FIRST_HOST.withMetadata("muster.client", "host-7-5f");
    register(new InstanceKey("other", "till", "t1"), instance, Health.PASSING, null);
    deliveries.recordReport("other", "till.yml", "host-7-5f", canary, null).join();
    assertEquals(75, planAfter(60_000).audience().percent());
  }

  @Test
  void aRolloutWaitsIfItsCanariesCannotBeRecorded() {
    limitCapacity();
    long canary = startCanaryInAnotherNamespace();
    for (int i = 0; !DeliveryQuota.dropsCanaries(store.local(), store.capacityBytes()); i++) {
      assertTrue(i < 10_000, "the quota fills up");
      deliveries.recordReport("other", "till.yml", "till@pod-" + i, canary, null).join();
    }
    assertTrue(planAfter(60_000).reason().startsWith("The storage quota for delivery records"));
  }

  private void limitCapacity() {
    submit(new Change.SetDataBudget(2 << 20));
  }

  private void startPodsUntil(BooleanSupplier condition, String failure) {
    for (int i = 0; !condition.getAsBoolean(); i++) {
      assertTrue(i < 10_000, "the quota fills up");
      deliveries.recordReport("n", ITEM, "cart@pod-" + i, revision, failure).join();
    }
  }

  private long startCanaryInAnotherNamespace() {
    new Namespaces(store).put("other", "", NONE).join();
    long published = publish("other", "till.yml", "pool: 1");
    recorder.record(
        "other",
        new Identity("host-7-5f", "", "", "rest", Kind.OWN),
        Reading.ofItem("till.yml", published),
        true);
    recorder.flush().join();
    var plan =
        RolloutPlan.of(RolloutSteps.parse("50:1m,75:1h,100"), Selector.all(), 0)
            .withAudience(
                new Audience(50, Selector.all(), new TreeSet<>(Set.of("host-7-5f")), List.of()));
    var content = new Content("application/yaml", Bytes.utf8("pool: 0"));
    new RolloutWriter(store)
        .put("other", "till.yml", content, plan, 0, Publication.ANONYMOUS, NONE)
        .join();
    return Rollouts.find(store.local(), "other", "till.yml").revision();
  }

  private RolloutPlan planAfter(long millis) {
    now += millis;
    var progress = new RolloutProgress(store, DECODER, () -> now, event -> {});
    progress.begin(term);
    progress.tick(millis);
    var rollout = Rollouts.find(store.local(), "other", "till.yml");
    assertNotNull(rollout, "the canary was not published");
    return rollout.plan();
  }

  private long reportRejections() {
    var monitor =
        new JobRunner(
            store, Runnable::run, leadership -> new RejectionMonitor(leadership, DECODER));
    monitor.begin(term);
    monitor.tick(0);
    return RejectionMonitor.count(store.local());
  }

  private boolean isEnded(String client) {
    return processes().ofClient(client).get(0).isEnded();
  }

  private List<String> rows() {
    return processes().all().stream()
        .map(process ->
            "%s %s %s"
                .formatted(
                    process.client(),
                    process.application(),
                    process.instances().stream().map(RegisteredInstance::id).toList()))
        .toList();
  }
}
