package dev.muster.discovery.registration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.Registrant;
import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.discovery.health.check.CheckSettings;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.check.TestChecks;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.session.Sessions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InstanceRegistryTest extends RegistryFixture {
  // Leased instances

  @Test
  void registersWithOwnLease() {
    Registered registered = get(registry.register(KEY, REGISTRATION));

    assertTrue(registered.created());
    Node node = node();
    assertEquals(new NodeLifetime.Ephemeral(registered.session()), node.stat().lifetime());
    assertEquals(15_000, state().sessions().get(registered.session()).ttlMillis());
    assertEquals(
        "{\"address\":\"10.0.0.1\",\"port\":8080,\"weight\":1,\"tags\":[]," + "\"metadata\":{}}",
        node.data().utf8());
    assertEquals(node.stat().modifiedRevision(), registered.modifiedRevision());
    assertEquals(
        NodeLifetime.container(), state().tree().find(KEY.servicePath()).stat().lifetime());
  }

  @Test
  void submitsSessionAndNodeTogether() {
    CompletableFuture<Registered> future = registry.register(KEY, REGISTRATION);

    assertEquals(
        2, store.submitted().size(), "the second command does not wait for the first's reply");
    get(future);
  }

  @ParameterizedTest
  @CsvSource({"muster-java/0.5.0, 65, 1", "muster-java/0.5.0, 2, 0", "curl/8.5.0, 65, 0"})
  void onlyALateRepetitionByMustersClientIsARestart(String library, int seconds, int restarts) {
    Registration registration =
        REGISTRATION.by(new Registrant("rest", "10.0.0.1", library, "cart-1"));
    Registered first = get(registry.register(KEY, registration));
    long nowMillis = node().stat().modifiedMillis() + seconds * 1_000L;
    var later =
        new InstanceRegistry(store, sessions, heartbeats, AddressPolicy.NONE, () -> nowMillis);

    assertEquals(first.session(), get(later.register(KEY, registration)).session());
    assertEquals(restarts, Registrant.restarts(node()));
  }

  @Test
  void repeatedRegistrationWritesNothing() {
    Registered first = get(registry.register(KEY, REGISTRATION));
    State before = state();
    Registered second = get(registry.register(KEY, REGISTRATION));

    assertFalse(second.created());
    assertEquals(first.session(), second.session());
    assertEquals(first.modifiedRevision(), second.modifiedRevision());
    assertSame(before.tree(), state().tree());
    assertEquals(before.revision(), state().revision());
    assertEquals(before.revision(), second.revision());
    assertEquals(2, store.submitted().size(), "only the first registration submits commands");
    assertEquals(List.of(first.session()), heartbeats.renewed());
  }

  @Test
  void keepsItsSessionWhenOnlyTheContentChanges() {
    Registered first = get(registry.register(KEY, REGISTRATION));
    long created = node().stat().createdRevision();
    Registered second = get(registry.register(KEY, CHANGED));

    assertFalse(second.created());
    assertEquals(first.session(), second.session());
    assertEquals(created, node().stat().createdRevision());
    assertTrue(second.modifiedRevision() > first.modifiedRevision());
    assertTrue(node().data().utf8().contains("10.0.0.2"));
    assertEquals(List.of(first.session()), heartbeats.renewed());
  }

  @Test
  void replacesTheSessionWhenTheTtlChanges() {
    Registered first = get(registry.register(KEY, REGISTRATION));
    Registered second = get(registry.register(KEY, REGISTRATION.with(new Presence.Lease(60_000))));

    assertFalse(second.created());
    assertNotEquals(first.session(), second.session());
    assertEquals(new NodeLifetime.Ephemeral(second.session()), node().stat().lifetime());
    assertEquals(
        List.of(second.session()),
        List.copyOf(state().sessions().keySet()),
        "only the old session is closed");
  }

  @Test
  void registersAgainAfterSessionEnds() {
    Registered first = get(registry.register(KEY, REGISTRATION));
    closeSession(first.session());
    assertNull(node());

    Registered second = get(registry.register(KEY, REGISTRATION));
    assertTrue(second.created());
    assertNotEquals(first.session(), second.session());
    assertNotNull(node());
  }

  @Test
  void rejectsUnknownNamespace() {
    assertEquals(
        ErrorCode.UNKNOWN_NAMESPACE,
        errorCode(registry.register(new InstanceKey("nowhere", "cart", "1"), REGISTRATION)));
    assertTrue(store.submitted().isEmpty());
  }

  @Test
  void registersInNewNamespaceOnLaggingNode() {
    store.lag();
    List<Change> changes =
        List.of(
            new Change.Ensure(NamespaceNodes.path("new"), NodeLifetime.persistent()),
            new Change.Ensure(NamespaceNodes.services("new"), NodeLifetime.persistent()));
    get(local.submit(new Command.Transact(List.of(), changes)));

    assertTrue(get(registry.register(new InstanceKey("new", "cart", "1"), REGISTRATION)).created());
  }

  @Test
  void rejectsOverDataBudgetWithoutLeakingSession() {
    get(local.submit(new Command.SetDataBudget(Limits.DATA_BUDGET_BYTES_MIN)));
    long freeBytes = Limits.DATA_BUDGET_BYTES_MIN - state().tree().root().subtreeBytes();
    Bytes ballast =
        Bytes.wrap(new byte[(int) freeBytes - Limits.NODE_OVERHEAD_BYTES - "ballast".length()]);
    Change fill = Change.Create.persistent(Path.of("/ballast"), ballast);
    assertTrue(
        get(local.submit(new Command.Transact(List.of(), List.of(fill)))) instanceof Reply.Done);

    RejectedException rejected = (RejectedException) failure(registry.register(KEY, REGISTRATION));
    assertEquals(RejectionReason.DATA_BUDGET, rejected.rejection().reason());
    assertTrue(state().sessions().isEmpty());
  }

  // Renewal

  @Test
  void renewsALeaseWithoutTheLog() {
    Registered registered = get(registry.register(KEY, REGISTRATION));
    long applied = state().applied();
    InstanceRegistry.Renewed renewed = get(registry.renew(KEY));

    assertEquals(registered.session(), renewed.session().id());
    assertEquals(15_000, renewed.session().ttlMillis());
    assertEquals(List.of(registered.session()), heartbeats.renewed());
    assertEquals(applied, state().applied());
  }

  @Test
  void rejectsRenewalOfUnknownInstance() {
    assertEquals(ErrorCode.UNKNOWN_INSTANCE, errorCode(registry.renew(KEY)));
    assertTrue(heartbeats.renewed().isEmpty());
  }

  @Test
  void renewsNewInstanceOnLaggingNode() {
    store.lag();
    Registered registered = get(otherNode.register(KEY, REGISTRATION));

    assertEquals(registered.session(), get(registry.renew(KEY)).session().id());
  }

  @Test
  void rejectsRenewalOfPersistentInstance() {
    get(registry.register(KEY, PERSISTENT));
    assertEquals(ErrorCode.NO_LEASE, errorCode(registry.renew(KEY)));
  }

  // Persistent and session-bound instances

  @Test
  void registersWithoutASession() {
    Registered registered = get(registry.register(KEY, PERSISTENT));
    assertNull(registered.session());
    assertTrue(state().sessions().isEmpty());

    State before = state();
    get(registry.register(KEY, PERSISTENT));
    assertSame(before.tree(), state().tree());
  }

  @Test
  void becomesPersistentAndLosesItsSession() {
    get(registry.register(KEY, REGISTRATION));
    get(registry.register(KEY, PERSISTENT));

    assertEquals(NodeLifetime.persistent(), node().stat().lifetime());
    assertTrue(state().sessions().isEmpty());
  }

  @Test
  void bindsToASessionAndLeavesItOpen() {
    Sessions.Opened opened = get(sessions.open(5_000, "test"));
    Registration bound = REGISTRATION.with(new Presence.Bound(opened.id(), opened.secret()));
    assertEquals(opened.id(), get(registry.register(KEY, bound)).session());

    State before = state();
    get(registry.register(KEY, bound));
    assertSame(before.tree(), state().tree());
    assertEquals(ErrorCode.NO_LEASE, errorCode(registry.renew(KEY)));

    get(registry.deregister(KEY, Requester.ANYONE));
    assertNull(node());
    assertNotNull(state().sessions().get(opened.id()), "the client's session stays open");
  }

  @Test
  void switchingToLeaseKeepsClientSessionOpen() {
    Sessions.Opened opened = get(sessions.open(15_000, "test"));
    get(
        registry.register(
            KEY, REGISTRATION.with(new Presence.Bound(opened.id(), opened.secret()))));
    Registered own = get(registry.register(KEY, REGISTRATION));

    assertNotEquals(opened.id(), own.session());
    assertEquals(2, state().sessions().size());
    assertTrue(state().sessions().get(opened.id()).ephemerals().isEmpty());
  }

  @Test
  void rejectsWrongSessionSecret() {
    Sessions.Opened opened = get(sessions.open(5_000, "test"));
    MusterException rejected =
        (MusterException)
            failure(
                registry.register(
                    KEY, REGISTRATION.with(new Presence.Bound(opened.id(), "00".repeat(16)))));

    assertEquals(ErrorCode.INVALID_SECRET, rejected.code());
    assertNull(node());
  }

  @Test
  void rejectsSessionThatEndsBeforeCommit() {
    Sessions.Opened opened = get(sessions.open(5_000, "test"));
    store.beforeNextCommand(() -> closeSession(opened.id()));
    MusterException rejected =
        (MusterException)
            failure(
                registry.register(
                    KEY, REGISTRATION.with(new Presence.Bound(opened.id(), opened.secret()))));

    assertEquals(ErrorCode.UNKNOWN_SESSION, rejected.code());
    assertNull(node());
  }

  // Deregistration

  @Test
  void deregistersAndEndsTheLease() {
    get(registry.register(KEY, REGISTRATION));
    get(registry.deregister(KEY, Requester.ANYONE));

    assertNull(node());
    assertTrue(state().sessions().isEmpty());
    assertEquals(ErrorCode.UNKNOWN_INSTANCE, errorCode(registry.deregister(KEY, Requester.ANYONE)));
  }

  @Test
  void deregistersOnlyExpectedRevision() {
    Registered first = get(registry.register(KEY, REGISTRATION));
    Registered second = get(registry.register(KEY, CHANGED));
    MusterException conflict =
        (MusterException)
            failure(registry.deregister(KEY, Requester.ANYONE.expecting(first.modifiedRevision())));

    assertEquals(ErrorCode.REVISION_CONFLICT, conflict.code());
    assertEquals(second.modifiedRevision(), conflict.member("actual"));
    get(registry.deregister(KEY, Requester.ANYONE.expecting(second.modifiedRevision())));
    assertNull(node());
  }

  @Test
  void deregistersTheInstanceThatWasReplacedMeanwhile() {
    get(registry.register(KEY, REGISTRATION));
    store.beforeNextCommand(
        () -> get(otherNode.register(KEY, REGISTRATION.with(new Presence.Lease(60_000)))));
    get(registry.deregister(KEY, Requester.ANYONE));

    assertNull(node());
    assertTrue(state().sessions().isEmpty());
  }

  // Active checks

  @Test
  void instanceIsCriticalUntilChecksPass() throws Exception {
    InstanceRegistry checking =
        new InstanceRegistry(
            local, sessions, heartbeats, AddressPolicy.of(List.of("10.0.0.0/8")), () -> 5);
    CheckSpec web = TestChecks.httpGet(CheckSettings.of("web"), "/");
    CheckSpec tcp = new CheckSpec.Tcp(CheckSettings.of("tcp"));
    get(checking.register(KEY, REGISTRATION.with(List.of(web))));
    assertEquals(Health.CRITICAL, InstanceStatus.health(node()));

    InstanceStatusWriter statusWriter = new InstanceStatusWriter(local, () -> 6);
    long created = node().stat().createdRevision();
    get(
        statusWriter.report(
            new InstanceStatusWriter.HealthResult(
                KEY, created, InstanceStatus.CHECK + "web", Health.PASSING, "")));
    assertEquals(Health.PASSING, InstanceStatus.health(node()));

    get(checking.register(KEY, REGISTRATION.with(List.of(web, tcp))));
    assertEquals(created, node().stat().createdRevision());
    assertEquals(Health.CRITICAL, InstanceStatus.health(node()), "the new check has no result");
    get(checking.register(KEY, REGISTRATION.with(List.of(web))));
    assertEquals(Health.PASSING, InstanceStatus.health(node()), "the new check was removed");
  }

  @Test
  void rejectsChecksOfDisallowedAddress() {
    Registration registration =
        REGISTRATION.with(List.of(TestChecks.httpGet(CheckSettings.of("web"), "/")));
    InvalidInstanceException rejected =
        assertThrows(InvalidInstanceException.class, () -> registry.register(KEY, registration));
    assertEquals("checks", rejected.field());
    assertTrue(rejected.getMessage().contains(AddressPolicy.SETTING), rejected.getMessage());
    assertNull(state().tree().find(KEY.path()));
  }
}
