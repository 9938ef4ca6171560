package dev.muster.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.check.CheckTerms;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Life;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Refusal;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.session.Sessions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class DiscoveryTest extends RegistryFixture {
  // Leased instances

  @Test
  void registersUnderASessionOfItsOwn() {
    Registered registered = get(discovery.register(KEY, REGISTRATION));

    assertTrue(registered.created());
    Node node = node();
    assertEquals(new Life.Ephemeral(registered.session()), node.stat().life());
    assertEquals(15_000, state().sessions().get(registered.session()).ttlMillis());
    assertEquals(
        "{\"address\":\"10.0.0.1\",\"port\":8080,\"weight\":1,\"tags\":[]," + "\"metadata\":{}}",
        node.data().utf8());
    assertEquals(node.stat().modifiedRevision(), registered.modifiedRevision());
    assertEquals(Life.container(), state().tree().find(KEY.servicePath()).stat().life());
  }

  @Test
  void opensTheSessionAndCreatesTheNodeInOneGo() {
    CompletableFuture<Registered> future = discovery.register(KEY, REGISTRATION);

    assertEquals(
        2, store.submitted().size(), "the second command does not wait for the first's reply");
    get(future);
  }

  @Test
  void changesNothingWhenItIsRepeated() {
    Registered first = get(discovery.register(KEY, REGISTRATION));
    State before = state();
    Registered second = get(discovery.register(KEY, REGISTRATION));

    assertFalse(second.created());
    assertEquals(first.session(), second.session());
    assertEquals(first.modifiedRevision(), second.modifiedRevision());
    assertSame(before.tree(), state().tree());
    assertEquals(before.revision(), state().revision());
    assertEquals(before.revision(), second.revision());
    assertEquals(2, store.submitted().size(), "only the first registration submits commands");
    assertEquals(List.of(first.session()), heartbeats.heard());
  }

  @Test
  void keepsItsSessionWhenOnlyTheContentChanges() {
    Registered first = get(discovery.register(KEY, REGISTRATION));
    long created = node().stat().createdRevision();
    Registered second = get(discovery.register(KEY, CHANGED));

    assertFalse(second.created());
    assertEquals(first.session(), second.session());
    assertEquals(created, node().stat().createdRevision());
    assertTrue(second.modifiedRevision() > first.modifiedRevision());
    assertTrue(node().data().utf8().contains("10.0.0.2"));
    assertEquals(List.of(first.session()), heartbeats.heard());
  }

  @Test
  void replacesTheSessionWhenTheTtlChanges() {
    Registered first = get(discovery.register(KEY, REGISTRATION));
    Registered second = get(discovery.register(KEY, REGISTRATION.with(new Presence.Lease(60_000))));

    assertFalse(second.created());
    assertNotEquals(first.session(), second.session());
    assertEquals(new Life.Ephemeral(second.session()), node().stat().life());
    assertEquals(
        List.of(second.session()),
        List.copyOf(state().sessions().keySet()),
        "only the old session is closed");
  }

  @Test
  void isGoneWithItsSessionAndRegistersAnew() {
    Registered first = get(discovery.register(KEY, REGISTRATION));
    end(first.session());
    assertNull(node());

    Registered second = get(discovery.register(KEY, REGISTRATION));
    assertTrue(second.created());
    assertNotEquals(first.session(), second.session());
    assertNotNull(node());
  }

  @Test
  void refusesAnUnknownNamespace() {
    assertEquals(
        ErrorCode.UNKNOWN_NAMESPACE,
        refused(discovery.register(new InstanceKey("nowhere", "cart", "1"), REGISTRATION)));
    assertTrue(store.submitted().isEmpty());
  }

  @Test
  void registersInANamespaceThatThisNodeHasNotHeardOfYet() {
    store.lag();
    List<Change> changes =
        List.of(
            new Change.Ensure(NamespaceNodes.path("new"), Life.persistent()),
            new Change.Ensure(NamespaceNodes.services("new"), Life.persistent()));
    get(local.submit(new Command.Transact(List.of(), changes)));

    assertTrue(
        get(discovery.register(new InstanceKey("new", "cart", "1"), REGISTRATION)).created());
  }

  @Test
  void saysThatTheDataBudgetIsSpentAndLeavesNoSession() {
    get(local.submit(new Command.SetDataBudget(Limits.DATA_BUDGET_BYTES_MIN)));
    long room = Limits.DATA_BUDGET_BYTES_MIN - state().tree().root().subtreeBytes();
    Bytes ballast =
        Bytes.wrap(new byte[(int) room - Limits.NODE_OVERHEAD_BYTES - "ballast".length()]);
    Change fill = Change.Create.persistent(Path.of("/ballast"), ballast);
    assertTrue(
        get(local.submit(new Command.Transact(List.of(), List.of(fill)))) instanceof Reply.Done);

    RejectedException refused = (RejectedException) failure(discovery.register(KEY, REGISTRATION));
    assertEquals(Refusal.DATA_BUDGET, refused.refused().why());
    assertTrue(state().sessions().isEmpty());
  }

  // Renewal

  @Test
  void renewsALeaseWithoutTheLog() {
    Registered registered = get(discovery.register(KEY, REGISTRATION));
    long applied = state().applied();
    Discovery.Renewed renewed = get(discovery.renew(KEY));

    assertEquals(registered.session(), renewed.session());
    assertEquals(15_000, renewed.ttlMillis());
    assertEquals(List.of(registered.session()), heartbeats.heard());
    assertEquals(applied, state().applied());
  }

  @Test
  void refusesToRenewWhatIsNotRegistered() {
    assertEquals(ErrorCode.UNKNOWN_INSTANCE, refused(discovery.renew(KEY)));
    assertTrue(heartbeats.heard().isEmpty());
  }

  @Test
  void renewsWhatAnotherNodeRegisteredAMomentAgo() {
    store.lag();
    Registered registered = get(other.register(KEY, REGISTRATION));

    assertEquals(registered.session(), get(discovery.renew(KEY)).session());
  }

  @Test
  void refusesToRenewWhatHasNoLease() {
    get(discovery.register(KEY, PERSISTENT));
    assertEquals(ErrorCode.NO_LEASE, refused(discovery.renew(KEY)));
  }

  // Persistent and session-bound instances

  @Test
  void registersWithoutASession() {
    Registered registered = get(discovery.register(KEY, PERSISTENT));
    assertNull(registered.session());
    assertTrue(state().sessions().isEmpty());

    State before = state();
    get(discovery.register(KEY, PERSISTENT));
    assertSame(before.tree(), state().tree());
  }

  @Test
  void becomesPersistentAndLosesItsSession() {
    get(discovery.register(KEY, REGISTRATION));
    get(discovery.register(KEY, PERSISTENT));

    assertEquals(Life.persistent(), node().stat().life());
    assertTrue(state().sessions().isEmpty());
  }

  @Test
  void bindsToASessionAndLeavesItOpen() {
    Sessions.Opened opened = get(sessions.open(5_000, "test"));
    Registration bound = REGISTRATION.with(new Presence.Bound(opened.id(), opened.secret()));
    assertEquals(opened.id(), get(discovery.register(KEY, bound)).session());

    State before = state();
    get(discovery.register(KEY, bound));
    assertSame(before.tree(), state().tree());
    assertEquals(ErrorCode.NO_LEASE, refused(discovery.renew(KEY)));

    get(discovery.deregister(KEY, null));
    assertNull(node());
    assertNotNull(state().sessions().get(opened.id()), "the client's session stays open");
  }

  @Test
  void aLeaseOfItsOwnReplacesABoundSessionWithoutEndingIt() {
    Sessions.Opened opened = get(sessions.open(15_000, "test"));
    get(
        discovery.register(
            KEY, REGISTRATION.with(new Presence.Bound(opened.id(), opened.secret()))));
    Registered own = get(discovery.register(KEY, REGISTRATION));

    assertNotEquals(opened.id(), own.session());
    assertEquals(2, state().sessions().size());
    assertTrue(state().sessions().get(opened.id()).ephemerals().isEmpty());
  }

  @Test
  void bindsToNoSessionWithoutItsSecret() {
    Sessions.Opened opened = get(sessions.open(5_000, "test"));
    MusterException refused =
        (MusterException)
            failure(
                discovery.register(
                    KEY, REGISTRATION.with(new Presence.Bound(opened.id(), "00".repeat(16)))));

    assertEquals(ErrorCode.INVALID_SECRET, refused.code());
    assertNull(node());
  }

  @Test
  void refusesASessionThatEndsBetweenReadAndWrite() {
    Sessions.Opened opened = get(sessions.open(5_000, "test"));
    store.beforeNextCommand(() -> end(opened.id()));
    MusterException refused =
        (MusterException)
            failure(
                discovery.register(
                    KEY, REGISTRATION.with(new Presence.Bound(opened.id(), opened.secret()))));

    assertEquals(ErrorCode.UNKNOWN_SESSION, refused.code());
    assertNull(node());
  }

  // Deregistration

  @Test
  void deregistersAndEndsTheLease() {
    get(discovery.register(KEY, REGISTRATION));
    get(discovery.deregister(KEY, null));

    assertNull(node());
    assertTrue(state().sessions().isEmpty());
    assertEquals(ErrorCode.UNKNOWN_INSTANCE, refused(discovery.deregister(KEY, null)));
  }

  @Test
  void deregistersOnlyTheRevisionDemanded() {
    Registered first = get(discovery.register(KEY, REGISTRATION));
    Registered second = get(discovery.register(KEY, CHANGED));
    MusterException conflict =
        (MusterException) failure(discovery.deregister(KEY, first.modifiedRevision()));

    assertEquals(ErrorCode.REVISION_CONFLICT, conflict.code());
    assertEquals(second.modifiedRevision(), conflict.member("actual"));
    get(discovery.deregister(KEY, second.modifiedRevision()));
    assertNull(node());
  }

  @Test
  void deregistersTheInstanceThatWasReplacedMeanwhile() {
    get(discovery.register(KEY, REGISTRATION));
    store.beforeNextCommand(
        () -> get(other.register(KEY, REGISTRATION.with(new Presence.Lease(60_000)))));
    get(discovery.deregister(KEY, null));

    assertNull(node());
    assertTrue(state().sessions().isEmpty());
  }

  // Active checks

  @Test
  void anInstanceIsCriticalUntilItsChecksHavePassed() throws Exception {
    Discovery checking =
        new Discovery(
            local, sessions, heartbeats, AddressPolicy.of(List.of("10.0.0.0/8")), () -> 5);
    CheckSpec web = CheckSpec.Http.get(CheckTerms.of("web"), "/");
    CheckSpec tcp = new CheckSpec.Tcp(CheckTerms.of("tcp"));
    get(checking.register(KEY, REGISTRATION.with(List.of(web))));
    assertEquals(Health.CRITICAL, InstanceStatus.health(node()));

    Verdicts verdicts = new Verdicts(local, () -> 6);
    long created = node().stat().createdRevision();
    get(
        verdicts.report(
            new Verdicts.Finding(KEY, created, InstanceStatus.CHECK + "web", Health.PASSING, "")));
    assertEquals(Health.PASSING, InstanceStatus.health(node()));

    get(checking.register(KEY, REGISTRATION.with(List.of(web, tcp))));
    assertEquals(created, node().stat().createdRevision());
    assertEquals(Health.CRITICAL, InstanceStatus.health(node()), "the new check has no result");
    get(checking.register(KEY, REGISTRATION.with(List.of(web))));
    assertEquals(Health.PASSING, InstanceStatus.health(node()), "the new check was removed");
  }

  @Test
  void checksOfWhatIsNotAllowedAreRefused() {
    Registration wanted = REGISTRATION.with(List.of(CheckSpec.Http.get(CheckTerms.of("web"), "/")));
    InvalidInstanceException refused =
        assertThrows(InvalidInstanceException.class, () -> discovery.register(KEY, wanted));
    assertEquals("checks", refused.field());
    assertTrue(refused.getMessage().contains(AddressPolicy.SETTING), refused.getMessage());
    assertNull(state().tree().find(KEY.path()));
  }
}
