package dev.muster.config.change;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.WriteResult;
import dev.muster.config.change.request.ChangeRequests;
import dev.muster.config.change.request.Proposal;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.Audience.Recipient;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.schema.Schemas;
import dev.muster.config.secret.DataKeys;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.SecretException;
import dev.muster.config.secret.Secrets;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.config.transfer.Bundle;
import dev.muster.error.ErrorCode;
import dev.muster.format.edit.DocumentChoice;
import dev.muster.format.selector.Selector;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.supervision.controller.CanaryProgress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
  private final Secrets secrets = new Secrets(TestMasterKeys.of("a"));
  private final DirectChanges configs = new DirectChanges(store, secrets);
  private final RolloutWriter rollouts = new RolloutWriter(store, secrets);

  @BeforeEach
  void createNamespace() {
    new Namespaces(store).put("n", "", ANY).join();
  }

  @AfterEach
  void close() {
    assertFalse(
        containsText(store.local().tree().root(), PASSWORD),
        "a node holds the secret in plain text");
    store.close();
  }

  private static boolean containsText(Node node, String text) {
    return new String(node.data().array(), StandardCharsets.ISO_8859_1).contains(text)
        || node.attributes().toString().contains(text)
        || node.children().values().stream().anyMatch(child -> containsText(child, text));
  }

  private static MetadataChange secret(Boolean secret) {
    return new MetadataChange(null, null, null, secret);
  }

  private WriteResult.Written put(
      DirectChanges writer, String item, String text, MetadataChange metadata) {
    Content content = new Content("application/yaml", Bytes.utf8(text));
    WriteResult result =
        writer.put("n", item, content, metadata, Publication.ANONYMOUS, ANY).join();
    return assertInstanceOf(WriteResult.Written.class, result, result::toString);
  }

  private void putSecret(String item, String text) {
    put(configs, item, text, secret(true));
  }

  private String decrypt(String item) {
    return decrypt(item, Content.of(Configs.find(store.local(), "n", item)));
  }

  private String decrypt(String item, Content stored) {
    assertTrue(stored.isEncrypted());
    return secrets.decrypt(store.local(), "n", item, stored.data()).utf8();
  }

  /** Otherwise the canary's ciphertext would be served as plain content. */
  @Test
  void aRequestedRolloutStaysSecretAfterTheItemBecamePlain() {
    putSecret("db.yaml", "password: none");
    ChangeRequests requests = new ChangeRequests(store, secrets);
    RolloutPlan plan = RolloutPlan.of(RolloutSteps.parse("5:10m,100"), Selector.all(), 0);
    Content next = new Content("application/yaml", Bytes.utf8("password: " + PASSWORD + "!"));
    List<Proposal> proposals =
        List.of(new Proposal("db.yaml", next, MetadataChange.NONE, null, plan));
    long number =
        assertInstanceOf(
                WriteResult.RequestUpdated.class,
                requests.create("n", proposals, "ann", Publication.ANONYMOUS).join())
            .number();
    put(configs.withRevealPermission(), "db.yaml", "password: none", secret(false));
    ChangeRequests.Actor ann = new ChangeRequests.Actor("ann", any -> {});
    assertInstanceOf(WriteResult.RequestUpdated.class, requests.rebase("n", number, ann).join());
    assertInstanceOf(
        WriteResult.RequestUpdated.class, requests.publish("n", number, ann, null).join());
    assertTrue(Content.of(Rollouts.find(store.local(), "n", "db.yaml").content()).isEncrypted());
    new RolloutWriter(store, secrets)
        .promote(
            "n",
            "db.yaml",
            Publication.ANONYMOUS,
            new Precondition.None(),
            (state, rollout) -> true)
        .join();
    assertEquals("password: " + PASSWORD + "!", decrypt("db.yaml"));
  }

  @Test
  void staysSecretUntilFlagIsCleared() {
    putSecret("db.yaml", "password: " + PASSWORD);
    assertEquals("password: " + PASSWORD, decrypt("db.yaml"));
    put(configs, "db.yaml", "password: " + PASSWORD + "!", MetadataChange.NONE);
    assertEquals("password: " + PASSWORD + "!", decrypt("db.yaml"));
    configs
        .setMetadata(
            "n", "db.yaml", new MetadataChange("ann", null, null, null), Publication.ANONYMOUS, ANY)
        .join();
    assertEquals("password: " + PASSWORD + "!", decrypt("db.yaml"));
    assertThrows(
        CompletionException.class,
        () -> put(configs, "db.yaml", "password: none", secret(false)),
        "clearing the secret flag requires the reveal permission");
    put(configs.withRevealPermission(), "db.yaml", "password: none", secret(false));
    assertFalse(Content.of(Configs.find(store.local(), "n", "db.yaml")).isEncrypted());
    assertTrue(Releases.find(store.local(), "n", "db.yaml", 1).itemContent().isEncrypted());
  }

  @Test
  void recreatedItemStaysSecret() {
    putSecret("db.yaml", "password: old");
    configs.delete("n", "db.yaml", Publication.ANONYMOUS, ANY).join();
    put(configs, "db.yaml", "password: " + PASSWORD, MetadataChange.NONE);
    assertEquals("password: " + PASSWORD, decrypt("db.yaml"));
  }

  @Test
  void rollbackAndRestoreKeepItemSecret() {
    put(configs, "db.yaml", "password: changeme", MetadataChange.NONE);
    putSecret("db.yaml", "password: " + PASSWORD);
    configs.rollback("n", "db.yaml", 1, Publication.ANONYMOUS, ANY).join();
    assertEquals(
        "password: changeme", decrypt("db.yaml"), "a plain release is restored as a secret");
    configs.delete("n", "db.yaml", Publication.ANONYMOUS, ANY).join();
    configs.rollback("n", "db.yaml", 2, Publication.ANONYMOUS, ANY).join();
    assertEquals("password: " + PASSWORD, decrypt("db.yaml"));
  }

  @Test
  void encryptsCanaryAndPromotesIt() {
    putSecret("db.yaml", "password: old");
    Audience audience =
        new Audience(0, Selector.parse(""), new TreeSet<>(List.of("c1")), List.of());
    Content next = new Content("application/yaml", Bytes.utf8("password: " + PASSWORD));
    RolloutPlan plan = RolloutPlan.of(audience, RolloutSteps.NONE, 0);
    rollouts.put("n", "db.yaml", next, plan, 0, Publication.ANONYMOUS, ANY).join();
    Node item = Configs.find(store.local(), "n", "db.yaml");
    Recipient recipient = new Recipient("c1", "", Map.of());
    Node selected = Rollouts.select(store.local(), "n", "db.yaml", item, recipient);
    assertEquals("password: " + PASSWORD, decrypt("db.yaml", Content.of(selected)));
    rollouts
        .promote(
            "n",
            "db.yaml",
            Publication.ANONYMOUS,
            ANY,
            CanaryProgress.trialCheck(new RegisteredInstances()))
        .join();
    assertEquals("password: " + PASSWORD, decrypt("db.yaml"));
  }

  @Test
  void partialEditRequiresRevealPermission() {
    putSecret("db.yaml", "user: ann\npassword: old\n");
    CompletionException denied =
        assertThrows(
            CompletionException.class,
            () ->
                configs
                    .setProperty(
                        "n",
                        "db.yaml",
                        "password",
                        "x",
                        DocumentChoice.ANY,
                        Publication.ANONYMOUS,
                        ANY)
                    .join());
    assertEquals(
        ErrorCode.NOT_ALLOWED, assertInstanceOf(SecretException.class, denied.getCause()).code());
    configs
        .withRevealPermission()
        .setProperty(
            "n", "db.yaml", "password", PASSWORD, DocumentChoice.ANY, Publication.ANONYMOUS, ANY)
        .join();
    assertEquals("user: ann\npassword: " + PASSWORD + "\n", decrypt("db.yaml"));
  }

  @Test
  void resultDoesNotConfirmAGuessWithoutRevealPermission() {
    putSecret("db.yaml", "password: " + PASSWORD);
    WriteResult.Effect guessed =
        put(configs, "db.yaml", "password: " + PASSWORD, MetadataChange.NONE).effect();
    WriteResult.Effect wrong = put(configs, "db.yaml", "password: x", MetadataChange.NONE).effect();
    assertEquals(wrong, guessed);
    put(configs, "db.yaml", "password: " + PASSWORD, MetadataChange.NONE);
    assertEquals(
        WriteResult.Effect.UNCHANGED,
        put(configs.withRevealPermission(), "db.yaml", "password: " + PASSWORD, MetadataChange.NONE)
            .effect());

    // A schema that only the right guess satisfies must not disclose the secret either.
    Bytes schema = Bytes.utf8("{\"properties\":{\"password\":{\"const\":\"guess\"}}}");
    WriteResult result =
        new SchemaWriter(store).put("n", "db.yaml", Schemas.Scope.ITEM, schema, false, ANY).join();
    assertInstanceOf(WriteResult.Written.class, result, result::toString);
    assertInstanceOf(
        WriteResult.Written.class,
        configs.rollback("n", "db.yaml", 1, Publication.ANONYMOUS, ANY).join());
  }

  @Test
  void ciphertextHidesLengthAndEquality() {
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
  void rejectsCopiedOrCorruptedCiphertext() {
    putSecret("a", PASSWORD);
    putSecret("b", "other");
    Node copied = Configs.find(store.local(), "n", "a");
    store
        .submit(
            new Command.Transact(
                List.of(),
                List.of(
                    new Change.Put(Configs.path("n", "b"), copied.data(), copied.attributes()))))
        .join();
    SecretException damaged = assertThrows(SecretException.class, () -> decrypt("b"));
    assertEquals(ErrorCode.DAMAGED_SECRET, damaged.code());
    byte[] corrupted = copied.data().array().clone();
    for (int at = 0; at < corrupted.length; at++) {
      corrupted[at] ^= 1;
      Content content =
          new Content("text/plain", Bytes.copyOf(corrupted, 0, corrupted.length), true);
      assertThrows(SecretException.class, () -> decrypt("a", content), "byte " + at);
      corrupted[at] ^= 1;
    }
  }

  /** The master key may be in a remote service, and the caller may be on an event loop. */
  @Test
  void unwrapsDataKeyOnWorkerThread() {
    putSecret("db.yaml", "password: " + PASSWORD);
    configs.delete("n", "db.yaml", Publication.ANONYMOUS, ANY).join();
    Thread callerThread = Thread.currentThread();
    MasterKeys keys = TestMasterKeys.of("a");
    MasterKeys remoteKeys =
        new MasterKeys() {
          @Override
          public String currentId() {
            return keys.currentId();
          }

          @Override
          public byte[] wrap(String id, byte[] dataKey, byte[] context) {
            return keys.wrap(id, dataKey, context);
          }

          @Override
          public byte[] unwrap(String id, byte[] wrapped, byte[] context) {
            assertNotEquals(callerThread, Thread.currentThread());
            return keys.unwrap(id, wrapped, context);
          }
        };
    DirectChanges remoteWriter = new DirectChanges(store, new Secrets(remoteKeys));
    put(
        remoteWriter,
        "db.yaml",
        "password: " + PASSWORD,
        secret(null)); // The deleted item was secret.
  }

  @Test
  void requiresMasterKey() {
    DirectChanges writerWithoutKey = new DirectChanges(store, new Secrets(MasterKeys.NONE));
    CompletionException rejected =
        assertThrows(
            CompletionException.class,
            () -> put(writerWithoutKey, "db.yaml", "x: 1", secret(true)));
    assertTrue(
        rejected.getCause().getMessage().contains("muster.secrets.key-file"), rejected::toString);
    assertNull(Configs.find(store.local(), "n", "db.yaml"));
    putSecret("db.yaml", "password: " + PASSWORD);
    Secrets other = new Secrets(TestMasterKeys.of("b"));
    Bytes stored = Configs.find(store.local(), "n", "db.yaml").data();
    SecretException missing =
        assertThrows(
            SecretException.class, () -> other.decrypt(store.local(), "n", "db.yaml", stored));
    assertTrue(missing.getMessage().contains("'a'"), missing::toString);
  }

  @Test
  void rotatesDataKeysAndDeletesThemWithNamespace() {
    putSecret("a", PASSWORD);
    clockMillis += TimeUnit.DAYS.toMillis(91);
    store.linearizable().join();
    put(configs, "tick", "x: 1", MetadataChange.NONE);
    putSecret("b", PASSWORD);
    State state = store.local();
    assertEquals(2, state.tree().find(DataKeys.of("n")).children().size());
    assertEquals(PASSWORD, decrypt("a"));
    assertEquals(PASSWORD, decrypt("b"));
    new Namespaces(store).delete("n", true, ANY).join();
    assertNull(store.local().tree().find(DataKeys.of("n")));
  }

  @Test
  void reusesConcurrentlyCreatedDataKey() {
    store.holdBack();
    List<Guard> guards = new ArrayList<>();
    List<Change> changes = new ArrayList<>();
    secrets.encrypt(store.local(), "n", "b", Bytes.utf8("x"), guards, changes);
    store.submitFromOtherNode(new Command.Transact(guards, changes));
    Content content = new Content("text/plain", Bytes.utf8(PASSWORD));
    CompletableFuture<WriteResult> put =
        configs.put("n", "a", content, secret(true), Publication.ANONYMOUS, ANY);
    store.catchUp();
    assertInstanceOf(WriteResult.Written.class, put.join());
    assertEquals(PASSWORD, decrypt("a"));
    assertEquals(1, store.local().tree().find(DataKeys.of("n")).children().size());
  }

  @Test
  void exportSkipsSecrets() {
    putSecret("a", PASSWORD);
    put(configs, "b", "x: 1", MetadataChange.NONE);
    Bundle bundle = Bundle.of(store.local(), "n", "");
    assertEquals(List.of("b"), List.copyOf(bundle.items().keySet()));
    assertEquals(List.of(new Bundle.SkippedFile("a", "is a secret")), bundle.skipped());
  }
}
