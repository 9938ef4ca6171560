package dev.muster.webhook;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.config.WriteResult;
import dev.muster.config.secret.Credentials;
import dev.muster.config.secret.Secrets;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.error.MusterException;
import dev.muster.outbox.WebhookFixture;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.Precondition;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WebhookWriterTest {
  private static final String SECRET = "whsec_" + "c2VjcmV0".repeat(4);

  private final LocalStore store = new WebhookFixture().store;
  private final WebhookWriter writer =
      new WebhookWriter(store, new Credentials(new Secrets(TestMasterKeys.of("a"))));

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

  private void put(String path, String format, @Nullable String secret) {
    var spec = WebhookSpec.parse("http://127.0.0.1:1" + path, format, null, secret);
    if (writer.put("shop", "ci", spec, new Precondition.None()).join()
        instanceof WriteResult.Rejected rejected) {
      throw new CompletionException(rejected.toException());
    }
  }
}
