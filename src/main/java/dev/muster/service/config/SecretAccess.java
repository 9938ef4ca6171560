package dev.muster.service.config;

import dev.muster.access.permission.Verb;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Content;
import dev.muster.config.secret.Secrets;
import dev.muster.service.Call;
import dev.muster.store.core.Bytes;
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
    call.markDecrypted(key.namespace(), key.name(), stored.data());
    return stored.withData(decrypt(state, key, stored), false);
  }

  /** Compares stored content with a value. A secret equals nothing unless the caller may see it. */
  public boolean hasValue(Call call, State state, ItemKey key, Content stored, Bytes value) {
    return stored.isEncrypted()
        ? tryReveal(call, key) && decrypt(state, key, stored).equals(value)
        : stored.data().equals(value);
  }

  private Bytes decrypt(State state, ItemKey key, Content stored) {
    return secrets.decrypt(state, key.namespace(), key.name(), stored.data());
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
    call.markSecretRevealed(key.namespace(), key.name());
  }

  /**
   * Returns whether the caller may see the secret. If so, marks it as revealed for the audit log.
   */
  public static boolean tryReveal(Call call, ItemKey key) {
    boolean allowed = call.isAllowed(Verb.REVEAL, key.address());
    if (allowed) {
      call.markSecretRevealed(key.namespace(), key.name());
    }
    return allowed;
  }
}
