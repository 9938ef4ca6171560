package dev.muster.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.audit.Act;
import dev.muster.audit.AuditTrail;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Node;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.Precondition;
import dev.muster.store.replicated.Steps;
import dev.muster.store.replicated.Turns;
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
  private static final Act ACT = new Act("test", "access", "jane", "", "", Map.of());
  private static final Precondition ANY = new Precondition.None();
  private static final long DAY = 24L * 60 * 60 * 1_000;

  private final LocalStore store = new LocalStore();
  private final Steps steps = new Steps(store, new Turns());
  private long now = 1_000_000;
  private final Tokens tokens = new Tokens(store, steps, () -> now);
  private final Roles roles = new Roles(steps);
  private final Authority authority = new Authority();

  @AfterEach
  void close() {
    store.close();
  }

  private static <T> T get(CompletableFuture<T> future) {
    try {
      return future.get(20, TimeUnit.SECONDS);
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw new AssertionError(failed);
    } catch (Exception failed) {
      throw new AssertionError(failed);
    }
  }

  private String create(String name, @Nullable Long seconds, String... of) {
    return get(tokens.create(new Tokens.Wish(name, List.of(of), seconds), ACT)).text();
  }

  private static void refused(ErrorCode reason, Runnable what) {
    assertEquals(reason, assertThrows(MusterException.class, what::run).code());
  }

  @Test
  void isKnownByWhatWasToldOnce() {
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
  void itsSecretIsNowhere() {
    Tokens.Created created = get(tokens.create(new Tokens.Wish("ci", List.of(), null), ACT));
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
    assertEquals(ACT, AuditTrail.newest(store.local(), "", 1).get(0).act());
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
  void othersAreNobodys(String text) {
    create("ci", null);
    refused(ErrorCode.INVALID_TOKEN, () -> tokens.authenticate(text));
  }

  @Test
  void endsWhenDeletedOrExpired() {
    String deleted = create("deleted", null);
    String expiring = create("expiring", 60L);
    get(tokens.delete("deleted", ACT));
    refused(ErrorCode.INVALID_TOKEN, () -> tokens.authenticate(deleted));
    refused(ErrorCode.UNKNOWN_TOKEN, () -> get(tokens.delete("deleted", ACT)));

    now += 59_999;
    assertEquals("expiring", tokens.authenticate(expiring).name());
    now += 1;
    refused(ErrorCode.INVALID_TOKEN, () -> tokens.authenticate(expiring));

    create("next", null);
    assertNotNull(Tokens.find(store.local(), "expiring"), "an expired token stays listed");
    now += 31 * DAY;
    create("last", null);
    refused(ErrorCode.UNKNOWN_TOKEN, () -> Tokens.find(store.local(), "expiring"));
    assertEquals(List.of("last", "next"), List.copyOf(Tokens.nodes(store.local()).keySet()));
  }

  @Test
  void itsUseIsNotedOnceAnHour() {
    String text = create("ci", null);
    tokens.authenticate(text);
    awaitUse(now);
    long revision = store.local().revision();
    now += AccessLimits.LAST_USED_MILLIS - 1;
    tokens.authenticate(text);
    create("other", null); // Commits after any pending write of the last use.
    assertEquals(revision + 1, store.local().revision());
    now += 1;
    tokens.authenticate(text);
    awaitUse(now);
  }

  private void awaitUse(long millis) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    while (!Long.valueOf(millis).equals(Tokens.find(store.local(), "ci").lastUsedMillis())) {
      assertTrue(System.nanoTime() < deadline, "the last use is recorded");
      Thread.onSpinWait();
    }
  }

  @Test
  void theFirstOneIsTheClustersOnly() {
    List<String> kept = new ArrayList<>();
    String first = tokens.draw("admin");
    String late = tokens.draw("admin");
    assertTrue(get(tokens.createFirst(first, () -> kept.add(first))));
    assertFalse(get(tokens.createFirst(late, () -> kept.add(late))));
    assertFalse(get(tokens.createFirst(first, () -> kept.add(first))));
    assertEquals(List.of(first), kept);
    assertEquals(List.of("admin"), tokens.authenticate(first).roles());
    refused(ErrorCode.INVALID_TOKEN, () -> tokens.authenticate(late));

    get(tokens.delete("admin", ACT));
    assertFalse(
        get(tokens.createFirst(first, () -> kept.add(first))), "a deleted token is not recreated");
  }

  @Test
  void namesAndRolesAreChecked() {
    create("ci", null);
    refused(ErrorCode.ALREADY_EXISTS, () -> create("ci", null));
    refused(ErrorCode.UNKNOWN_ROLE, () -> create("x", null, "reader", "none"));
    refused(ErrorCode.INVALID_NAME, () -> create("a/b", null));
    refused(ErrorCode.INVALID_NAME, () -> create("", null));
  }

  private static Role role(String name, Verb verb, String on) {
    return new Role(name, "", List.of(new Grant(EnumSet.of(verb), Address.parse(on))));
  }

  @Test
  void aRoleHoldsForThoseWhoHaveItAsSoonAsItChanges() {
    get(roles.put(role("web", Verb.READ, "/namespaces/shop"), ANY, ACT));
    Identity who = tokens.authenticate(create("web-1", null, "web")).identity();
    Address shop = Address.parse("/namespaces/shop/configs/web");
    assertTrue(authority.may(store.local(), who, Verb.READ, shop));
    assertFalse(authority.may(store.local(), who, Verb.PUBLISH, shop));
    assertEquals(
        new Authority.Decision(true, "Role 'web' grants read on /namespaces/shop."),
        authority.explain(store.local(), who, Verb.READ, shop));
    assertEquals(
        "None of the assigned roles (web) grants publish on /namespaces/shop/configs/web.",
        authority.explain(store.local(), who, Verb.PUBLISH, shop).why());

    assertFalse(get(roles.put(role("web", Verb.PUBLISH, "/namespaces/shop"), ANY, ACT)).created());
    assertFalse(authority.may(store.local(), who, Verb.READ, shop));
    assertTrue(authority.may(store.local(), who, Verb.PUBLISH, shop));
  }

  @Test
  void aRoleThatSomebodyHasStays() {
    get(roles.put(role("web", Verb.READ, "/"), ANY, ACT));
    create("web-1", null, "web");
    refused(ErrorCode.ROLE_IN_USE, () -> get(roles.delete("web", ANY, ACT)));
    get(tokens.delete("web-1", ACT));
    get(roles.delete("web", ANY, ACT));
    refused(ErrorCode.UNKNOWN_ROLE, () -> get(roles.delete("web", ANY, ACT)));
    refused(ErrorCode.BUILT_IN_ROLE, () -> get(roles.delete("admin", ANY, ACT)));
    refused(
        ErrorCode.BUILT_IN_ROLE, () -> get(roles.put(role("reader", Verb.ADMIN, "/"), ANY, ACT)));
  }

  @Test
  void rolesAreKeptAsTheyAre() {
    Role role =
        new Role(
            "deploy",
            "the pipeline",
            List.of(
                new Grant(EnumSet.of(Verb.READ, Verb.PUBLISH), Address.parse("/namespaces/a b/c")),
                new Grant(EnumSet.allOf(Verb.class), Address.ALL)));
    get(roles.put(role, ANY, ACT));
    assertEquals(role, Roles.get(store.local(), "deploy"));
    assertEquals(List.of(Role.ADMIN, Role.READER, role), Roles.all(store.local()));
    Role nothing = new Role("nothing", "", List.of());
    get(roles.put(nothing, ANY, ACT));
    assertEquals(nothing, Roles.get(store.local(), "nothing"));
  }
}
