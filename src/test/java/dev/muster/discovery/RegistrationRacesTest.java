package dev.muster.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.error.ErrorCode;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Life;
import dev.muster.store.core.Path;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.List;
import org.junit.jupiter.api.Test;

class RegistrationRacesTest extends RegistryFixture {
  @Test
  void twoRegistrationsAtOnceLeaveOneInstanceAndOneSession() {
    store.beforeNextCommand(() -> get(other.register(KEY, REGISTRATION)));
    Registered registered = get(discovery.register(KEY, CHANGED));

    assertTrue(node().data().utf8().contains("10.0.0.2"), "the last one wins");
    assertFalse(registered.created(), "the other one created it");
    assertEquals(List.of(registered.session()), List.copyOf(state().sessions().keySet()));
  }

  @Test
  void registersAnewWhenTheSessionDiesBetweenReadAndWrite() {
    Registered first = get(discovery.register(KEY, REGISTRATION));
    store.lag();
    end(first.session());
    Registered second = get(discovery.register(KEY, REGISTRATION));

    assertTrue(second.created());
    assertNotEquals(first.session(), second.session());
    assertEquals(new Life.Ephemeral(second.session()), node().stat().life());
  }

  @Test
  void aLaggingNodeDoesNotAcknowledgeAHeartbeatOfARemovedInstance() {
    get(discovery.register(KEY, REGISTRATION));
    store.lag();
    get(other.deregister(KEY, null));

    Throwable failure = get(discovery.renew(KEY).handle((renewed, error) -> error));
    assertEquals(
        DiscoveryErrors.unknownInstance(KEY).getMessage(), failure.getCause().getMessage());
  }

  @Test
  void registersAnewWhenTheSessionDiesBeforeAChange() {
    Registered first = get(discovery.register(KEY, REGISTRATION));
    store.beforeNextCommand(() -> end(first.session()));

    assertTrue(get(discovery.register(KEY, CHANGED)).created());
    assertTrue(node().data().utf8().contains("10.0.0.2"));
  }

  @Test
  void triesAgainWhenItsNewSessionDiesBeforeTheNodeIsThere() {
    store.beforeNextCommand(() -> {});
    store.beforeNextCommand(
        () -> state().sessions().keySet().forEach(this::end)); // between the two commands
    Registered registered = get(discovery.register(KEY, REGISTRATION));

    assertEquals(new Life.Ephemeral(registered.session()), node().stat().life());
    assertEquals(1, state().sessions().size());
  }

  @Test
  void aRepeatedRegistrationThatReadOldStateUndoesWhatAnotherChanged() {
    get(discovery.register(KEY, REGISTRATION));
    store.lag();
    get(other.register(KEY, CHANGED));
    get(discovery.register(KEY, REGISTRATION));

    assertTrue(
        node().data().utf8().contains("10.0.0.1"),
        "the lagging node writes the registration that looked unchanged");
  }

  @Test
  void doesNotBringBackANamespaceThatIsDeletedMeanwhile() {
    store.beforeNextCommand(
        () ->
            get(
                local.submit(
                    new Command.Transact(
                        List.of(),
                        List.of(
                            new Change.DeleteSubtree(NamespaceNodes.services("shop")),
                            new Change.Delete(NamespaceNodes.path("shop")))))));

    assertEquals(ErrorCode.UNKNOWN_NAMESPACE, refused(discovery.register(KEY, REGISTRATION)));
    assertNull(state().tree().find(Path.of("/services/shop")));
    assertTrue(state().sessions().isEmpty());
  }

  @Test
  void givesUpWhenOthersAreAlwaysFaster() {
    get(discovery.register(KEY, REGISTRATION));
    for (int i = 0; i < 4 * DiscoveryLimits.ATTEMPTS_MAX; i++) {
      Registration rival =
          REGISTRATION.with(new Presence.Lease(DiscoveryLimits.TTL_MILLIS_MIN + i));
      store.beforeNextCommand(() -> get(other.register(KEY, rival)));
    }

    assertEquals(
        ErrorCode.CONTENTION,
        refused(discovery.register(KEY, REGISTRATION.with(new Presence.Lease(90_000)))));
    assertEquals(1, state().sessions().size(), "none of the attempts leaves a session");
  }
}
