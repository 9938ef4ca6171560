package dev.muster.webhook;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.WriteResult;
import dev.muster.config.secret.Credentials;
import dev.muster.config.secret.Encryptor;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.error.MusterException;
import dev.muster.outbox.Delivery;
import dev.muster.outbox.Webhook;
import dev.muster.outbox.WebhookFixture;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.Precondition;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WebhookWriterTest {
  private static final String SECRET = "whsec_" + "c2VjcmV0".repeat(4);

  private static final MasterKeys KEYS = TestMasterKeys.of("a");

  private final WebhookFixture fixture = new WebhookFixture();
  private final LocalStore store = fixture.store;
  private final Credentials credentials = new Credentials(new Secrets(KEYS));
  private final WebhookUrls urls = new WebhookUrls(credentials);
  private WebhookWriter writer = new WebhookWriter(store, credentials);

  @AfterEach
  void closeStore() {
    store.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"standard", "slack"})
  void anotherUrlNeedsTheSecretAgain(String format) {
    put("/a", format, SECRET);
    put("/a", format, null);
    var failure = assertThrows(CompletionException.class, () -> put("/b", format, null));
    assertEquals("secret", ((MusterException) failure.getCause()).member("field"));
    put("/b", format, SECRET);
    put("/c", format, "");
    put("/d", format, null);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/hooks/hunter2", "?token=hunter2"})
  void encryptsAUrlAndKeepsItWhenItIsSavedAgain(String path) {
    put(path, "standard", null);
    Webhook stored = webhook();
    assertFalse(stored.toString().contains("hunter2"));
    assertEquals("http://127.0.0.1:1" + path, urls.visible(store.local(), stored));
    put(path, "standard", null);
    assertEquals(stored, webhook());
    put(path, "slack", null);
    assertNull(urls.visible(store.local(), webhook()));
  }

  @Test
  void encryptsAUrlOnceTheClusterHasAKeyWithoutResumingTheWebhook() {
    writer = new WebhookWriter(store, new Credentials(new Secrets(MasterKeys.NONE)));
    put("/hunter2", "standard", null);
    assertTrue(webhook().toString().contains("hunter2"));
    writer.test("shop", "ci", "ann").join();
    var gone = new Delivery.Attempt(0, Delivery.Attempt.GONE, "gone", 0, webhook().savedRevision());
    Delivery failed = fixture.deliveries("ci").get(0).after(gone, Delivery.Status.PENDING);
    fixture.commit(fixture.outbox("ci").record(failed));

    assertTrue(new Encryptor(store, KEYS, List.of(urls)).catchUp());
    assertFalse(webhook().toString().contains("hunter2"));
    assertEquals("http://127.0.0.1:1/hunter2", urls.visible(store.local(), webhook()));
    assertTrue(fixture.outbox("ci").isDisabled());

    writer = new WebhookWriter(store, credentials);
    put("/hunter2", "standard", null);
    assertFalse(fixture.outbox("ci").isDisabled());
  }

  private Webhook webhook() {
    return WebhookWriter.require(store.local(), "shop", "ci");
  }

  private void put(String path, String format, @Nullable String secret) {
    var spec = WebhookSpec.parse("http://127.0.0.1:1" + path, format, null, secret);
    if (writer.put("shop", "ci", spec, new Precondition.None()).join()
        instanceof WriteResult.Rejected rejected) {
      throw new CompletionException(rejected.toException());
    }
  }
}
