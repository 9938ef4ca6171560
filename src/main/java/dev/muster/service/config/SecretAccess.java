package dev.muster.service.config;

import dev.muster.access.permission.Verb;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Content;
import dev.muster.config.secret.Secrets;
import dev.muster.service.Call;
import dev.muster.store.core.State;
import jakarta.inject.Singleton;

/** Decrypts secret items for callers that have the reveal permission. */
@Singleton
public class SecretAccess {
  private final Secrets secrets;

  public SecretAccess(Secrets secrets) {
    this.secrets = secrets;
  }

  /** Returns the plaintext of stored content. Decryption may block, so call it on a worker. */
  public Content decryptIfSecret(Call call, State state, ItemKey key, Content stored) {
    if (!stored.isEncrypted()) {
      return stored;
    }
    requireReveal(call, key);
    return stored.withData(
        secrets.decrypt(state, key.namespace(), key.name(), stored.data()), false);
  }

  /** Requires the reveal permission for the past of a secret, which may not be encrypted yet. */
  public static void guardPast(Call call, State state, ItemKey key) {
    if (Releases.wasSecret(state, key.namespace(), key.name())) {
      requireReveal(call, key);
    }
  }

  /** Requires the reveal permission, which even a "not modified" response for a secret needs. */
  public static void requireReveal(Call call, ItemKey key) {
    call.require(Verb.REVEAL, key.address());
    call.markSecretRevealed();
  }

  /**
   * Returns whether the caller may see the secret. If so, marks it as revealed for the audit log.
   */
  public static boolean tryReveal(Call call, ItemKey key) {
    boolean allowed = call.isAllowed(Verb.REVEAL, key.address());
    if (allowed) {
      call.markSecretRevealed();
    }
    return allowed;
  }
}
