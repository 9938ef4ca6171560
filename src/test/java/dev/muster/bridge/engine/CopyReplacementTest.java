package dev.muster.bridge.engine;

import static dev.muster.discovery.instance.Health.CRITICAL;
import static dev.muster.discovery.instance.Health.PASSING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.health.check.CheckSettings;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.registration.InstanceEdits;
import dev.muster.discovery.registration.Presence;
import dev.muster.discovery.registration.Registration;
import dev.muster.discovery.registration.Requester;
import dev.muster.error.ErrorCode;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that no state lists a copy beside the instance that has registered in its place. */
class CopyReplacementTest extends BridgeFixture {
  @BeforeEach
  void createBridge() {
    put(DEFAULTS);
    remote.register("cart", "old", A, PASSING);
  }

  private void assertOnlyOriginals(String... names) {
    assertEquals(Set.of(names), instances(NS).keySet());
    assertEquals(List.of(), copyNames());
  }

  @ParameterizedTest
  @ValueSource(strings = {"old", "renamed"})
  void registrationReplacesTheCopyWithoutInheritingItsStatus(String id) {
    remote.register("cart", "old", A, CRITICAL);
    pass();
    changeStatus(key("old"), status -> status.withDraining(1L));
    var persistent = new Registration(A, new Presence.Persistent());
    assertTrue(registry.register(key(id), persistent).join().created());
    assertOnlyOriginals("cart/" + id);
    assertEquals(InstanceStatus.none(), InstanceStatus.of(node(key(id))));
    pass();
    assertOnlyOriginals("cart/" + id);
  }

  @ParameterizedTest
  @EnumSource
  void movedInstanceKeepsItsHealthUntilItsFirstCheck(Health health) {
    remote.register("cart", "old", A, health);
    remote.register("cart", "other", B, PASSING);
    pass();
    var check =
        new CheckSettings("c", CheckSettings.of("c").port(), 30_000, 1_000, 1, 1, CRITICAL, false);
    List<CheckSpec> checks = List.of(new CheckSpec.Tcp(check));
    var moved = new Registration(A, checks, new Presence.Persistent());
    registry.register(key("moved"), moved).join();
    registry.register(key("moved"), moved).join();
    assertEquals(health, InstanceStatus.health(node(key("moved"))));
    assertTrue(InstanceStatus.of(node(key("moved"))).isUnchecked("check:c"));

    // This process takes the id of a passing copy, but is another one.
    var fresh = new Registration(Instance.of("10.0.0.3", 1), checks, new Presence.Persistent());
    registry.register(key("other"), fresh).join();
    assertEquals(CRITICAL, InstanceStatus.health(node(key("other"))));
  }

  @Test
  void changeOfAddressReplacesTheCopy() {
    register(key("new"), B);
    pass();
    register(key("new"), A);
    assertOnlyOriginals("cart/new");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void registrationSeesACopyThatIsCommittedJustBeforeIt(boolean serviceExists) {
    if (serviceExists) {
      register(key("other"), B);
    }
    clientStore.beforeNextCommand(this::pass);
    register(key("new"), A);
    assertEquals(List.of(), copyNames());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void bridgeSeesARegistrationThatIsCommittedJustBeforeItsCopy(boolean serviceExists) {
    if (serviceExists) {
      register(key("other"), B);
    }
    leaderStore.beforeNextCommand(() -> register(key("new"), A));
    pass();
    assertEquals(List.of(), copyNames());
  }

  @Test
  void neitherDeletesAnInstanceThatHasJustTakenTheCopysId() {
    pass();
    clientStore.beforeNextCommand(() -> register(key("old"), B));
    register(key("new"), A);
    assertOnlyOriginals("cart/new", "cart/old");

    remote.register("cart", "third", Instance.of("h", 1), PASSING);
    pass();
    remote.deregister("cart", "third");
    leaderStore.beforeNextCommand(() -> register(key("third"), B));
    pass();
    assertOnlyOriginals("cart/new", "cart/old", "cart/third");
  }

  @Test
  void clientsCannotRenewEditOrDeregisterACopy() {
    pass();
    assertEquals(ErrorCode.UNKNOWN_INSTANCE, errorCode(registry.renew(key("old"))));
    assertEquals(
        ErrorCode.UNKNOWN_INSTANCE, errorCode(registry.deregister(key("old"), Requester.ANYONE)));
    assertEquals(
        ErrorCode.UNKNOWN_INSTANCE,
        errorCode(InstanceEdits.edit(store, key("old"), copy -> copy.withWeight(5))));
    assertEquals(List.of("cart/old"), copyNames());
  }
}
