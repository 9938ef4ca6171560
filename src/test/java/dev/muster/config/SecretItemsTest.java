package dev.muster.config;

import static dev.muster.format.parse.Documents.NO_LINE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.ItemWriter;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRequests;
import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.Audience.Recipient;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.config.rollout.RolloutWriter;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.schema.SchemaWriter;
import dev.muster.config.schema.Schemas;
import dev.muster.config.secret.DataKeys;
import dev.muster.config.secret.Keys;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.SecretException;
import dev.muster.config.secret.Secrets;
import dev.muster.config.transfer.Bundle;
import dev.muster.error.ErrorCode;
import dev.muster.format.selector.Selector;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.Precondition;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that no operation stores a secret in plain text. */
class SecretItemsTest {
  private static final Precondition.None ANY = new Precondition.None();
  private static final String PASSWORD = "hunter2-hunter2";

  private long clockMillis = TimeUnit.DAYS.toMillis(1_000);
  private final LocalStore store = new LocalStore(() -> clockMillis, Runnable::run);
  private final Secrets secrets = new Secrets(Keys.of("a"));
  private final ItemWriter configs = new ItemWriter(store, secrets);
  private final RolloutWriter rollouts = new RolloutWriter(store, secrets);

  @BeforeEach
  void begin() {
    new Namespaces(store).put("n", "", ANY).join();
  }

  @AfterEach
  void close() {
    assertFalse(
        holds(store.local().tree().root(), PASSWORD), "a node holds the secret in plain text");
    store.close();
  }

  private static boolean holds(Node node, String text) {
    return new String(node.data().array(), StandardCharsets.ISO_8859_1).contains(text)
        || node.attributes().toString().contains(text)
        || node.children().values().stream().anyMatch(child -> holds(child, text));
  }

  private static MetadataChange secret(Boolean secret) {
    return new MetadataChange(null, null, null, secret);
  }

  private Outcome.Written put(ItemWriter by, String item, String text, MetadataChange metadata) {
    Content content = new Content("application/yaml", Bytes.utf8(text));
    Outcome outcome = by.put("n", item, content, metadata, Publication.ANONYMOUS, ANY).join();
    return assertInstanceOf(Outcome.Written.class, outcome, outcome::toString);
  }

  private void putSecret(String item, String text) {
    put(configs, item, text, secret(true));
  }

  private String told(String item) {
    return told(item, Content.of(Configs.find(store.local(), "n", item)));
  }

  private String told(String item, Content kept) {
    assertTrue(kept.isSealed());
    return secrets.open(store.local(), "n", item, kept.data()).utf8();
  }

  /** Otherwise the canary's ciphertext would be served as plain content. */
  @Test
  void aRolloutThatWasAskedForASecretIsNotBegunOnceItIsNone() {
    putSecret("db.yaml", "password: " + PASSWORD);
    ChangeRequests requests = new ChangeRequests(store, secrets);
    RolloutPlan plan = RolloutPlan.of(RolloutSteps.parse("5:10m,100"), Selector.all(), 0);
    Content next = new Content("application/yaml", Bytes.utf8("password: " + PASSWORD + "!"));
    List<ChangeRequests.Proposal> wishes =
        List.of(new ChangeRequests.Proposal("db.yaml", next, MetadataChange.NONE, null, plan));
    long number =
        assertInstanceOf(
                Outcome.Requested.class,
                requests.create("n", wishes, "ann", Publication.ANONYMOUS).join())
            .number();
    put(configs.revealing(), "db.yaml", "password: none", secret(false));
    ChangeRequests.Actor ann = new ChangeRequests.Actor("ann", any -> {});
    assertInstanceOf(Outcome.Requested.class, requests.rebase("n", number, ann).join());
    Outcome refused = requests.publish("n", number, ann, null).join();
    assertEquals(
        ErrorCode.INAPPLICABLE_CHANGE,
        assertInstanceOf(Outcome.Refused.class, refused).code(),
        refused::toString);
  }

  @Test
  void staysSecretUntilSaidOtherwise() {
    putSecret("db.yaml", "password: " + PASSWORD);
    assertEquals("password: " + PASSWORD, told("db.yaml"));
    put(configs, "db.yaml", "password: " + PASSWORD + "!", MetadataChange.NONE);
    assertEquals("password: " + PASSWORD + "!", told("db.yaml"));
    configs
        .describe(
            "n",
            "db.yaml",
            new ItemMetadata("ann", "", new TreeMap<>()),
            Publication.ANONYMOUS,
            ANY)
        .join();
    assertEquals("password: " + PASSWORD + "!", told("db.yaml"));
    assertThrows(
        CompletionException.class,
        () -> put(configs, "db.yaml", "password: none", secret(false)),
        "clearing the secret flag requires the reveal permission");
    put(configs.revealing(), "db.yaml", "password: none", secret(false));
    assertFalse(Content.of(Configs.find(store.local(), "n", "db.yaml")).isSealed());
    assertTrue(Releases.find(store.local(), "n", "db.yaml", 1).held().isSealed());
  }

  @Test
  void isSecretAgainAfterItWasDeleted() {
    putSecret("db.yaml", "password: old");
    configs.delete("n", "db.yaml", Publication.ANONYMOUS, ANY).join();
    put(configs, "db.yaml", "password: " + PASSWORD, MetadataChange.NONE);
    assertEquals("password: " + PASSWORD, told("db.yaml"));
  }

  @Test
  void isRolledBackAndRestoredAsItWas() {
    put(configs, "db.yaml", "password: changeme", MetadataChange.NONE);
    putSecret("db.yaml", "password: " + PASSWORD);
    configs.rollback("n", "db.yaml", 1, Publication.ANONYMOUS, ANY).join();
    assertEquals("password: changeme", told("db.yaml"), "a plain release is restored as a secret");
    configs.delete("n", "db.yaml", Publication.ANONYMOUS, ANY).join();
    configs.rollback("n", "db.yaml", 2, Publication.ANONYMOUS, ANY).join();
    assertEquals("password: " + PASSWORD, told("db.yaml"));
  }

  @Test
  void isRolledOutAndPromoted() {
    putSecret("db.yaml", "password: old");
    Audience some = new Audience(0, Selector.parse(""), new TreeSet<>(List.of("c1")), List.of());
    Content next = new Content("application/yaml", Bytes.utf8("password: " + PASSWORD));
    RolloutPlan plan = RolloutPlan.of(some, RolloutSteps.NONE, 0);
    rollouts.put("n", "db.yaml", next, plan, 0, Publication.ANONYMOUS, ANY).join();
    Node item = Configs.find(store.local(), "n", "db.yaml");
    Recipient asker = new Recipient("c1", "", Map.of());
    Node shown = Rollouts.select(store.local(), "n", "db.yaml", item, asker);
    assertEquals("password: " + PASSWORD, told("db.yaml", Content.of(shown)));
    rollouts.promote("n", "db.yaml", Publication.ANONYMOUS, ANY).join();
    assertEquals("password: " + PASSWORD, told("db.yaml"));
  }

  @Test
  void partsAreChangedByWhoMayReveal() {
    putSecret("db.yaml", "user: ann\npassword: old\n");
    CompletionException withheld =
        assertThrows(
            CompletionException.class,
            () ->
                configs
                    .setProperty(
                        "n", "db.yaml", "password", "x", NO_LINE, Publication.ANONYMOUS, ANY)
                    .join());
    assertEquals(
        ErrorCode.NOT_ALLOWED, assertInstanceOf(SecretException.class, withheld.getCause()).code());
    configs
        .revealing()
        .setProperty("n", "db.yaml", "password", PASSWORD, NO_LINE, Publication.ANONYMOUS, ANY)
        .join();
    assertEquals("user: ann\npassword: " + PASSWORD + "\n", told("db.yaml"));
  }

  @Test
  void whoMayNotRevealCannotGuess() {
    putSecret("db.yaml", "password: " + PASSWORD);
    Outcome.Effect guessed =
        put(configs, "db.yaml", "password: " + PASSWORD, MetadataChange.NONE).effect();
    Outcome.Effect wrong = put(configs, "db.yaml", "password: x", MetadataChange.NONE).effect();
    assertEquals(wrong, guessed);
    put(configs, "db.yaml", "password: " + PASSWORD, MetadataChange.NONE);
    assertEquals(
        Outcome.Effect.UNCHANGED,
        put(configs.revealing(), "db.yaml", "password: " + PASSWORD, MetadataChange.NONE).effect());

    // A schema that only the right guess satisfies must not disclose the secret either.
    Bytes schema = Bytes.utf8("{\"properties\":{\"password\":{\"const\":\"guess\"}}}");
    Outcome outcome =
        new SchemaWriter(store).put("n", "db.yaml", Schemas.Scope.ITEM, schema, false, ANY).join();
    assertInstanceOf(Outcome.Written.class, outcome, outcome::toString);
    assertInstanceOf(
        Outcome.Written.class,
        configs.rollback("n", "db.yaml", 1, Publication.ANONYMOUS, ANY).join());
  }

  @Test
  void nothingTellsHowLongItIsOrWhetherItIsTheSame() {
    putSecret("a", "x");
    putSecret("b", PASSWORD);
    Node one = Configs.find(store.local(), "n", "a");
    Node other = Configs.find(store.local(), "n", "b");
    assertEquals(one.data().length(), other.data().length());
    Bytes before = one.data();
    putSecret("a", "x");
    assertNotEquals(before, Configs.find(store.local(), "n", "a").data());
  }

  @Test
  void isOfItsItemAlone() {
    putSecret("a", PASSWORD);
    putSecret("b", "other");
    Node stolen = Configs.find(store.local(), "n", "a");
    store
        .submit(
            new Command.Transact(
                List.of(),
                List.of(
                    new Change.Put(Configs.path("n", "b"), stolen.data(), stolen.attributes()))))
        .join();
    SecretException damaged = assertThrows(SecretException.class, () -> told("b"));
    assertEquals(ErrorCode.DAMAGED_SECRET, damaged.code());
    byte[] spoilt = stolen.data().array().clone();
    for (int at = 0; at < spoilt.length; at++) {
      spoilt[at] ^= 1;
      Content content = new Content("text/plain", Bytes.copyOf(spoilt, 0, spoilt.length), true);
      assertThrows(SecretException.class, () -> told("a", content), "byte " + at);
      spoilt[at] ^= 1;
    }
  }

  /** The master key may be in a remote service, and the caller may be on an event loop. */
  @Test
  void aWorkerWaitsForTheMasterKey() {
    putSecret("db.yaml", "password: " + PASSWORD);
    configs.delete("n", "db.yaml", Publication.ANONYMOUS, ANY).join();
    Thread asking = Thread.currentThread();
    MasterKeys keys = Keys.of("a");
    MasterKeys far =
        new MasterKeys() {
          @Override
          public String current() {
            return keys.current();
          }

          @Override
          public byte[] wrap(String id, byte[] dataKey, byte[] context) {
            return keys.wrap(id, dataKey, context);
          }

          @Override
          public byte[] unwrap(String id, byte[] wrapped, byte[] context) {
            assertNotEquals(asking, Thread.currentThread());
            return keys.unwrap(id, wrapped, context);
          }
        };
    ItemWriter again = new ItemWriter(store, new Secrets(far));
    put(again, "db.yaml", "password: " + PASSWORD, secret(null)); // The deleted item was secret.
  }

  @Test
  void needsAKey() {
    ItemWriter without = new ItemWriter(store, new Secrets(MasterKeys.NONE));
    CompletionException refused =
        assertThrows(
            CompletionException.class, () -> put(without, "db.yaml", "x: 1", secret(true)));
    assertTrue(
        refused.getCause().getMessage().contains("muster.secrets.key-file"), refused::toString);
    assertNull(Configs.find(store.local(), "n", "db.yaml"));
    putSecret("db.yaml", "password: " + PASSWORD);
    Secrets other = new Secrets(Keys.of("b"));
    Bytes kept = Configs.find(store.local(), "n", "db.yaml").data();
    SecretException missing =
        assertThrows(SecretException.class, () -> other.open(store.local(), "n", "db.yaml", kept));
    assertTrue(missing.getMessage().contains("'a'"), missing::toString);
  }

  @Test
  void dataKeysAreRenewedAndGoWithTheNamespace() {
    putSecret("a", PASSWORD);
    clockMillis += TimeUnit.DAYS.toMillis(91);
    store.linearizable().join();
    put(configs, "tick", "x: 1", MetadataChange.NONE);
    putSecret("b", PASSWORD);
    State state = store.local();
    assertEquals(2, state.tree().find(DataKeys.of("n")).children().size());
    assertEquals(PASSWORD, told("a"));
    assertEquals(PASSWORD, told("b"));
    new Namespaces(store).delete("n", true, ANY).join();
    assertNull(store.local().tree().find(DataKeys.of("n")));
  }

  @Test
  void whoMakesTheFirstDataKeyTooLateTakesTheOther() {
    store.holdBack();
    List<Guard> guards = new ArrayList<>();
    List<Change> changes = new ArrayList<>();
    secrets.seal(store.local(), "n", "b", Bytes.utf8("x"), guards, changes);
    store.submitElsewhere(new Command.Transact(guards, changes));
    Content content = new Content("text/plain", Bytes.utf8(PASSWORD));
    CompletableFuture<Outcome> put =
        configs.put("n", "a", content, secret(true), Publication.ANONYMOUS, ANY);
    store.catchUp();
    assertInstanceOf(Outcome.Written.class, put.join());
    assertEquals(PASSWORD, told("a"));
    assertEquals(1, store.local().tree().find(DataKeys.of("n")).children().size());
  }

  @Test
  void archivesLeaveThemOut() {
    putSecret("a", PASSWORD);
    put(configs, "b", "x: 1", MetadataChange.NONE);
    Bundle bundle = Bundle.of(store.local(), "n", "");
    assertEquals(List.of("b"), List.copyOf(bundle.items().keySet()));
    assertEquals(List.of(new Bundle.Skipped("a", "is a secret")), bundle.skipped());
  }
}
