package dev.muster.bridge.follow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.access.permission.Grant;
import dev.muster.access.role.Administrators;
import dev.muster.access.role.Authorizer;
import dev.muster.access.role.Role;
import dev.muster.access.role.Roles;
import dev.muster.access.token.Tokens;
import dev.muster.audit.AuditedOperation;
import dev.muster.config.namespace.Namespaces;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Change;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.StandbyNodes;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.store.replicated.write.WriteQueues;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows roles and tokens from the namespace {@code shop} into {@code copy}. */
class StandbyAccessTest {
  private static final AuditedOperation EVENT =
      new AuditedOperation("test", "", "", "", "", Map.of());
  private static final List<String> READS_COPY = List.of("read /namespaces/copy/configs");

  private final Standby east = Standby.create("a", "shop", -3_600_000);
  private final Standby west = Standby.create("b", "copy", 0);
  private String token;

  @BeforeEach
  void createToken() {
    putRole(east, "app", "read /namespaces/shop/configs");
    token = createToken(east, "cart", "app");
  }

  @AfterEach
  void closeStores() {
    east.store.close();
    west.store.close();
  }

  @Test
  void followsTokensAndTheirRevocation() {
    west.follow(east, true, true);
    assertEquals(READS_COPY, grants(west, token));
    assertEquals(List.of(), west.gaps());
    long revision = west.store.local().revision();
    west.poll();
    assertEquals(revision, west.store.local().revision());

    tokens(east).delete("cart", new Precondition.None(), EVENT).join();
    String renewed = createToken(east, "cart", "app");
    west.poll();
    assertInvalid(west, token);
    assertEquals(READS_COPY, grants(west, renewed));
    tokens(east).delete("cart", new Precondition.None(), EVENT).join();
    west.poll();
    assertInvalid(west, renewed);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void needsTheConsentOfBothClusters(boolean primaryConsents) {
    east.consents = primaryConsents;
    west.follow(east, true, !primaryConsents);
    assertInvalid(west, token);
    assertEquals("access", west.gaps().get(0));
  }

  @ParameterizedTest
  @ValueSource(strings = {"primary", "standby", "bridge", "namespace"})
  void withdrawsTokensWhoseRevocationWouldNotArrive(String ended) {
    west.follow(east, true, true);
    switch (ended) {
      case "primary" -> {
        east.consents = false;
        west.poll();
      }
      case "standby" -> west.follow(east, true, false);
      case "bridge" -> west.bridges.delete(west.key, true).join();
      default -> {
        Follower.write(
            west.store, List.of(new Change.DeleteSubtree(NamespaceNodes.bridges("copy"))));
        RegionFixture.done(new Namespaces(west.store).delete("copy", true, RegionFixture.NONE));
      }
    }
    west.upkeep();
    assertInvalid(west, token);
    assertEquals(Role.BUILT_IN, Roles.all(west.store.local()));
  }

  @Test
  void grantsNothingOutsideTheNamespace() {
    putRole(
        east, "app", "read /namespaces/sh*/configs", "publish /namespaces/copy", "read /cluster");
    putRole(east, "everywhere", "register /");
    String wide = createToken(east, "wide", "everywhere");
    String root = createToken(east, "root", "admin", "app");
    String reader = createToken(east, "monitor", "reader");
    west.follow(east, true, true);
    assertEquals(READS_COPY, grants(west, token));
    assertEquals(List.of("register /namespaces/copy"), grants(west, wide));
    assertInvalid(west, root);
    assertInvalid(west, reader);
    assertEquals(
        List.of(
            "access role app",
            "access role everywhere",
            "access token monitor",
            "access token root"),
        west.gaps());
  }

  @Test
  void takesOverNoName() {
    putRole(east, "ops", "read /namespaces/shop");
    String theirs = createToken(east, "ci", "app");
    String operator = createToken(east, "operator", "ops");
    putRole(west, "ops", "admin /cluster");
    String own = createToken(west, "ci", "ops");
    west.follow(east, true, true);
    assertEquals(
        List.of("access role ops", "access token ci", "access token operator"), west.gaps());
    assertEquals(List.of("admin /cluster"), grants(west, own));
    assertInvalid(west, theirs);
    assertInvalid(west, operator);
  }

  @Test
  void aFollowedRoleChangesOnlyAfterTheCutOver() {
    putRole(east, "unused", "read /namespaces/shop");
    west.follow(east, true, true);
    assertProtected(() -> putRole(west, "app", "read /namespaces/copy/configs/cart.yaml"));
    assertProtected(() ->
        new Roles(writer(west), Administrators.EVERY_CALLER)
            .delete("unused", RegionFixture.NONE, EVENT)
            .join());
    assertEquals(READS_COPY, grants(west, token));
    putRole(west, "app", READS_COPY.get(0));
    putRole(west, "own", "read /cluster");

    west.promote();
    putRole(west, "app", "register /namespaces/copy");
    assertEquals(List.of("register /namespaces/copy"), grants(west, token));
  }

  private static void assertProtected(Executable write) {
    Throwable cause = assertThrows(CompletionException.class, write).getCause();
    assertEquals(ErrorCode.PROTECTED_PATH, assertInstanceOf(MusterException.class, cause).code());
  }

  @Test
  void aTokenThatIsRevokedInTheStandbyStaysRevoked() {
    west.follow(east, true, true);
    tokens(west).delete("cart", new Precondition.None(), EVENT).join();
    for (String other : List.of("till", "desk")) {
      String added = createToken(east, other, "app");
      west.poll();
      assertEquals(READS_COPY, grants(west, added));
      assertInvalid(west, token);
      assertEquals(List.of("access token cart"), west.gaps());
    }

    tokens(east).delete("cart", new Precondition.None(), EVENT).join();
    String renewed = createToken(east, "cart", "app");
    west.poll();
    assertEquals(READS_COPY, grants(west, renewed));
    assertEquals(List.of(), west.gaps());
  }

  @Test
  void aRevocationInTheStandbyReachesTheOldPrimary() {
    west.follow(east, true, true);
    tokens(west).delete("cart", new Precondition.None(), EVENT).join();
    west.poll();
    west.promote();
    west.upkeep();
    east.follow(west, true, true);
    assertInvalid(east, token);
  }

  @Test
  void aStoredEditOfAFollowedRoleCostsNoTokenAndWidensNone() {
    west.follow(east, true, true);
    assertTrue(StandbyNodes.isStandby(west.store.local(), "copy"));
    var edited = new Role("app", "", List.of(Grant.parseLine("admin /")));
    Follower.write(west.store, Roles.changesToStore(edited));
    west.poll();
    assertEquals(READS_COPY, grants(west, token));
    assertEquals(List.of(), west.gaps());
    west.promote();
    assertFalse(StandbyNodes.isStandby(west.store.local(), "copy"));
  }

  @Test
  void aTokenKeepsTheRolesOfTwoNamespaces() {
    new Namespaces(east.store).ensure("bank").join();
    new Namespaces(west.store).ensure("bank").join();
    putRole(east, "bank", "read /namespaces/bank");
    String both = createToken(east, "both", "app", "bank");
    var bank = new Standby(west.store, west.secrets, "bank");
    west.follow(east, true, true);
    bank.follow(new Standby(east.store, east.secrets, "bank"), true, true);
    west.poll();
    assertEquals(List.of(READS_COPY.get(0), "read /namespaces/bank"), grants(west, both));
    tokens(east).delete("both", new Precondition.None(), EVENT).join();
    west.poll();
    bank.poll();
    assertInvalid(west, both);
  }

  @Test
  void aRevocationAfterThePromotionReachesTheOldPrimary() {
    String kept = createToken(east, "kept", "app");
    west.follow(east, true, true);
    west.promote();
    west.upkeep();
    assertEquals(READS_COPY, grants(west, token));
    tokens(west).delete("cart", new Precondition.None(), EVENT).join();
    String added = createToken(west, "added", "app");

    east.follow(west, true, true);
    assertEquals(List.of(), east.gaps());
    assertInvalid(east, token);
    assertEquals(grants(east, kept), grants(east, added));

    east.bridges.delete(east.key, true).join();
    east.upkeep();
    assertEquals(List.of("read /namespaces/shop/configs"), grants(east, kept));
    assertInvalid(east, added);
  }

  @Test
  void editsOfRolesAfterThePromotionReachTheOldPrimary() {
    putRole(east, "unused", "read /namespaces/shop");
    failOver(east, west);
    putRole(west, "app", "register /namespaces/copy/services");
    new Roles(writer(west), Administrators.EVERY_CALLER)
        .delete("unused", RegionFixture.NONE, EVENT)
        .join();
    String added = createToken(west, "added", "app");

    failOver(west, east);
    assertEquals(List.of("register /namespaces/shop/services"), grants(east, added));
    assertEquals(grants(east, added), grants(east, token));
    assertEquals(Role.BUILT_IN.size() + 1, Roles.all(east.store.local()).size());

    putRole(east, "app", "read /namespaces/shop/configs");
    west.follow(east, true, true);
    assertEquals(List.of(), west.gaps());
    assertEquals(READS_COPY, grants(west, added));
  }

  @Test
  void aRoleThatBothRegionsHaveEditedIsAGapAndCostsNoToken() {
    failOver(east, west);
    putRole(east, "app", "publish /namespaces/shop/configs");
    putRole(west, "app", "register /namespaces/copy/services");
    String added = createToken(west, "added", "app");

    east.follow(west, true, true);
    assertEquals(List.of("access role app", "access token added"), east.gaps());
    assertEquals(List.of("publish /namespaces/shop/configs"), grants(east, token));
    east.promote();
    west.follow(east, true, true);
    assertEquals(List.of("register /namespaces/copy/services"), grants(west, added));
  }

  @Test
  void aRoleThatHasBecomeTheNewPrimarysOwnStaysInTheOldOne() {
    failOver(east, west);
    putRole(west, "app", "admin /access");
    east.follow(west, true, true);
    assertEquals(List.of("read /namespaces/shop/configs"), grants(east, token));
  }

  private static void failOver(Standby from, Standby to) {
    to.follow(from, true, true);
    assertEquals(List.of(), to.gaps());
    to.promote();
    to.upkeep();
  }

  private static OptimisticWriter writer(Standby region) {
    return new OptimisticWriter(region.store, new WriteQueues());
  }

  private static Tokens tokens(Standby region) {
    return new Tokens(
        region.store, writer(region), region.store.clock(), Administrators.EVERY_CALLER);
  }

  private static void putRole(Standby region, String name, String... grants) {
    var role = new Role(name, "", Stream.of(grants).map(Grant::parseLine).toList());
    new Roles(writer(region), Administrators.EVERY_CALLER)
        .put(role, RegionFixture.NONE, EVENT)
        .join();
  }

  private static String createToken(Standby region, String name, String... roles) {
    return tokens(region).create(new Tokens.Spec(name, List.of(roles), null), EVENT).join().text();
  }

  private static List<String> grants(Standby region, String text) {
    return new Authorizer()
            .permissions(region.store.local(), tokens(region).authenticate(text).identity())
            .grants()
            .stream()
            .map(Grant::toLine)
            .toList();
  }

  private static void assertInvalid(Standby region, String text) {
    var error = assertThrows(MusterException.class, () -> tokens(region).authenticate(text));
    assertEquals(ErrorCode.INVALID_TOKEN, error.code());
  }
}
