package dev.muster.discovery.registration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.instance.DiscoveryErrors;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.List;
import org.junit.jupiter.api.Test;

class RegistrationRacesTest extends RegistryFixture {
  @Test
  void concurrentRegistrationsLeaveOneInstanceAndSession() {
    store.beforeNextCommand(() -> get(otherNode.register(KEY, REGISTRATION)));
    Registered registered = get(registry.register(KEY, CHANGED));

    assertTrue(node().data().utf8().contains("10.0.0.2"), "the last one wins");
    assertFalse(registered.created(), "the other one created it");
    assertEquals(List.of(registered.session()), List.copyOf(state().sessions().keySet()));
  }

  @Test
  void registersAgainIfSessionEndedUnnoticed() {
    Registered first = get(registry.register(KEY, REGISTRATION));
    store.lag();
    closeSession(first.session());
    Registered second = get(registry.register(KEY, REGISTRATION));

    assertTrue(second.created());
    assertNotEquals(first.session(), second.session());
    assertEquals(new NodeLifetime.Ephemeral(second.session()), node().stat().lifetime());
  }

  @Test
  void aLaggingNodeDoesNotAcknowledgeAHeartbeatOfARemovedInstance() {
    get(registry.register(KEY, REGISTRATION));
    store.lag();
    get(otherNode.deregister(KEY, Requester.ANYONE));

    Throwable failure = get(registry.renew(KEY).handle((renewed, error) -> error));
    assertEquals(
        DiscoveryErrors.unknownInstance(KEY).getMessage(), failure.getCause().getMessage());
  }

  @Test
  void registersAgainIfSessionEndsBeforeUpdate() {
    Registered first = get(registry.register(KEY, REGISTRATION));
    store.beforeNextCommand(() -> closeSession(first.session()));

    assertTrue(get(registry.register(KEY, CHANGED)).created());
    assertTrue(node().data().utf8().contains("10.0.0.2"));
  }

  @Test
  void retriesIfNewSessionEndsBeforeNodeIsCreated() {
    store.beforeNextCommand(() -> {});
    store.beforeNextCommand(
        () -> state().sessions().keySet().forEach(this::closeSession)); // between the two commands
    Registered registered = get(registry.register(KEY, REGISTRATION));

    assertEquals(new NodeLifetime.Ephemeral(registered.session()), node().stat().lifetime());
    assertEquals(1, state().sessions().size());
  }

  @Test
  void repeatedRegistrationOnLaggingNodeOverwritesNewerOne() {
    get(registry.register(KEY, REGISTRATION));
    store.lag();
    get(otherNode.register(KEY, CHANGED));
    get(registry.register(KEY, REGISTRATION));

    assertTrue(
        node().data().utf8().contains("10.0.0.1"),
        "the lagging node writes the registration that looked unchanged");
  }

  @Test
  void doesNotRecreateConcurrentlyDeletedNamespace() {
    store.beforeNextCommand(() ->
        get(
            local.submit(
                new Command.Transact(
                    List.of(),
                    List.of(
                        new Change.DeleteSubtree(NamespaceNodes.services("shop")),
                        new Change.Delete(NamespaceNodes.path("shop")))))));

    assertEquals(ErrorCode.UNKNOWN_NAMESPACE, errorCode(registry.register(KEY, REGISTRATION)));
    assertNull(state().tree().find(Path.of("/services/shop")));
    assertTrue(state().sessions().isEmpty());
  }

  @Test
  void failsWithContentionAfterRepeatedConflicts() {
    get(registry.register(KEY, REGISTRATION));
    for (int i = 0; i < 4 * DiscoveryLimits.ATTEMPTS_MAX; i++) {
      Registration rival =
          REGISTRATION.with(new Presence.Lease(DiscoveryLimits.TTL_MILLIS_MIN + i));
      store.beforeNextCommand(() -> get(otherNode.register(KEY, rival)));
    }

    assertEquals(
        ErrorCode.CONTENTION,
        errorCode(registry.register(KEY, REGISTRATION.with(new Presence.Lease(90_000)))));
    assertEquals(1, state().sessions().size(), "none of the attempts leaves a session");
  }
}
