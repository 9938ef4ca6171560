package dev.muster.access.token;

import static org.hamcrest.Matchers.equalTo;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.access.AccessLimits;
import dev.muster.access.identity.Identity;
import dev.muster.access.permission.Address;
import dev.muster.access.permission.Grant;
import dev.muster.access.permission.Verb;
import dev.muster.access.role.Administrators;
import dev.muster.access.role.Authorizer;
import dev.muster.access.role.Role;
import dev.muster.access.role.Roles;
import dev.muster.audit.AuditEvents;
import dev.muster.audit.AuditedOperation;
import dev.muster.cluster.Await;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Node;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.store.replicated.write.WriteQueues;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokensTest {
  private static final AuditedOperation EVENT =
      new AuditedOperation("test", "access", "jane", "", "", Map.of());
  private static final Precondition ANY = new Precondition.None();
  private static final long DAY = 24L * 60 * 60 * 1_000;

  private final LocalStore store = new LocalStore();
  private final OptimisticWriter writer = new OptimisticWriter(store, new WriteQueues());
  private long now = 1_000_000;
  private final Tokens tokens = new Tokens(store, writer, () -> now, Administrators.EVERY_CALLER);
  private final Roles roles = new Roles(writer, Administrators.EVERY_CALLER);
  private final Authorizer authorizer = new Authorizer();

  @AfterEach
  void close() {
    store.close();
  }

  private static <T> T get(CompletableFuture<T> future) {
    try {
      return future.get(20, TimeUnit.SECONDS);
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw new AssertionError(failure);
    } catch (Exception failure) {
      throw new AssertionError(failure);
    }
  }

  private String create(String name, @Nullable Long seconds, String... roleNames) {
    return get(tokens.create(new Tokens.Spec(name, List.of(roleNames), seconds), EVENT)).text();
  }

  private static void assertRejected(ErrorCode code, Runnable action) {
    assertEquals(code, assertThrows(MusterException.class, action::run).code());
  }

  @Test
  void authenticatesWithReturnedSecret() {
    String text = create("ci", null, "reader");

    Token token = tokens.authenticate(text);
    assertEquals("ci", token.name());
    assertEquals(List.of("reader"), token.roles());
    assertEquals("jane", token.createdBy());
    assertNull(token.expiresMillis());
    assertEquals(new Identity(Identity.Kind.TOKEN, "ci", List.of("reader")), token.identity());
    assertNotEquals(text, create("ci-2", null, "reader"));
  }

  @Test
  void neverStoresOrLogsSecret() {
    Tokens.Created created = get(tokens.create(new Tokens.Spec("ci", List.of(), null), EVENT));
    String random = created.text().substring("muster_ci_".length());
    assertEquals(40, random.length());
    assertFalse(created.toString().contains(random));
    List<Node> nodes = new ArrayList<>(List.of(store.local().tree().root()));
    for (int i = 0; i < nodes.size(); i++) {
      Node node = nodes.get(i);
      assertFalse(node.attributes().toString().contains(random));
      assertFalse(node.data().utf8().contains(random));
      nodes.addAll(node.children().values());
    }
    assertTrue(nodes.size() > 5);
    assertEquals(EVENT, AuditEvents.newest(store.local(), "", 1).get(0).operation());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "muster_",
        "muster_ci_",
        "muster_ci_0000000000000000000000000000000000000000",
        "muster_other_0000000000000000000000000000000000000000",
        "muster_../roles_0000000000000000000000000000000000000000",
        "muster__0000000000000000000000000000000000000000",
        "0000000000000000000000000000000000000000"
      })
  void rejectsUnknownAndMalformedTokens(String text) {
    create("ci", null);
    assertRejected(ErrorCode.INVALID_TOKEN, () -> tokens.authenticate(text));
  }

  @Test
  void rejectsDeletedAndExpiredTokens() {
    String deleted = create("deleted", null);
    String expiring = create("expiring", 60L);
    get(tokens.delete("deleted", new Precondition.None(), EVENT));
    assertRejected(ErrorCode.INVALID_TOKEN, () -> tokens.authenticate(deleted));
    assertRejected(
        ErrorCode.UNKNOWN_TOKEN,
        () -> get(tokens.delete("deleted", new Precondition.None(), EVENT)));

    now += 59_999;
    assertEquals("expiring", tokens.authenticate(expiring).name());
    now += 1;
    assertRejected(ErrorCode.INVALID_TOKEN, () -> tokens.authenticate(expiring));

    create("next", null);
    assertNotNull(Tokens.get(store.local(), "expiring"), "an expired token stays listed");
    now += 31 * DAY;
    create("last", null);
    assertRejected(ErrorCode.UNKNOWN_TOKEN, () -> Tokens.get(store.local(), "expiring"));
    assertEquals(List.of("last", "next"), List.copyOf(Tokens.nodes(store.local()).keySet()));
  }

  @Test
  void recordsLastUseOnceAnHour() {
    String text = create("ci", null);
    tokens.authenticate(text);
    awaitUse(now);
    long revision = store.local().revision();
    now += AccessLimits.LAST_USED_PRECISION_MILLIS - 1;
    tokens.authenticate(text);
    create("other", null); // Commits after any pending write of the last use.
    assertEquals(revision + 1, store.local().revision());
    now += 1;
    tokens.authenticate(text);
    awaitUse(now);
  }

  private void awaitUse(long millis) {
    Await.that("the last use is recorded")
        .until(() -> Tokens.get(store.local(), "ci").lastUsedMillis(), equalTo(millis));
  }

  @Test
  void createsInitialTokenOnlyOnce() {
    List<String> saved = new ArrayList<>();
    String first = tokens.generateSecret("admin");
    String late = tokens.generateSecret("admin");
    assertTrue(get(tokens.createFirst(first, () -> saved.add(first))));
    assertFalse(get(tokens.createFirst(late, () -> saved.add(late))));
    assertFalse(get(tokens.createFirst(first, () -> saved.add(first))));
    assertEquals(List.of(first), saved);
    assertEquals(List.of("admin"), tokens.authenticate(first).roles());
    assertRejected(ErrorCode.INVALID_TOKEN, () -> tokens.authenticate(late));

    get(tokens.delete("admin", new Precondition.None(), EVENT));
    assertFalse(
        get(tokens.createFirst(first, () -> saved.add(first))), "a deleted token is not recreated");
  }

  @Test
  void namesAndRolesAreChecked() {
    create("ci", null);
    assertRejected(ErrorCode.ALREADY_EXISTS, () -> create("ci", null));
    assertRejected(ErrorCode.UNKNOWN_ROLE, () -> create("x", null, "reader", "none"));
    assertRejected(ErrorCode.INVALID_NAME, () -> create("a/b", null));
    assertRejected(ErrorCode.INVALID_NAME, () -> create("", null));
  }

  private static Role role(String name, Verb verb, String on) {
    return new Role(name, "", List.of(new Grant(EnumSet.of(verb), Address.parse(on))));
  }

  @Test
  void appliesRoleChangesImmediately() {
    get(roles.put(role("web", Verb.READ, "/namespaces/shop"), ANY, EVENT));
    Identity identity = tokens.authenticate(create("web-1", null, "web")).identity();
    Address shop = Address.parse("/namespaces/shop/configs/web");
    assertTrue(authorizer.isAllowed(store.local(), identity, Verb.READ, shop));
    assertFalse(authorizer.isAllowed(store.local(), identity, Verb.PUBLISH, shop));
    assertEquals(
        new Authorizer.Decision(true, "Role 'web' grants read on /namespaces/shop."),
        authorizer.explain(store.local(), identity, Verb.READ, shop));
    assertEquals(
        "None of the assigned roles (web) grants publish on /namespaces/shop/configs/web.",
        authorizer.explain(store.local(), identity, Verb.PUBLISH, shop).reason());

    assertFalse(
        get(roles.put(role("web", Verb.PUBLISH, "/namespaces/shop"), ANY, EVENT)).created());
    assertFalse(authorizer.isAllowed(store.local(), identity, Verb.READ, shop));
    assertTrue(authorizer.isAllowed(store.local(), identity, Verb.PUBLISH, shop));
  }

  @Test
  void rejectsDeletingAssignedOrBuiltInRole() {
    get(roles.put(role("web", Verb.READ, "/"), ANY, EVENT));
    create("web-1", null, "web");
    assertRejected(ErrorCode.ROLE_IN_USE, () -> get(roles.delete("web", ANY, EVENT)));
    get(tokens.delete("web-1", new Precondition.None(), EVENT));
    get(roles.delete("web", ANY, EVENT));
    assertRejected(ErrorCode.UNKNOWN_ROLE, () -> get(roles.delete("web", ANY, EVENT)));
    assertRejected(ErrorCode.BUILT_IN_ROLE, () -> get(roles.delete("admin", ANY, EVENT)));
    assertRejected(
        ErrorCode.BUILT_IN_ROLE, () -> get(roles.put(role("reader", Verb.ADMIN, "/"), ANY, EVENT)));
  }

  @Test
  void storesRolesUnchanged() {
    Role role =
        new Role(
            "deploy",
            "the pipeline",
            List.of(
                new Grant(EnumSet.of(Verb.READ, Verb.PUBLISH), Address.parse("/namespaces/a b/c")),
                new Grant(EnumSet.allOf(Verb.class), Address.ALL)));
    get(roles.put(role, ANY, EVENT));
    assertEquals(role, Roles.get(store.local(), "deploy"));
    assertEquals(List.of(Role.ADMIN, Role.READER, role), Roles.all(store.local()));
    Role nothing = new Role("nothing", "", List.of());
    get(roles.put(nothing, ANY, EVENT));
    assertEquals(nothing, Roles.get(store.local(), "nothing"));
  }
}
