package dev.muster.service.config;

import dev.muster.access.permission.Verb;
import dev.muster.config.history.Past;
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

  /**
   * Requires the reveal permission for a release in the past of a secret, which may not be
   * encrypted yet. It is also needed on the name that the item had, so that a rename gives nobody
   * an earlier password.
   */
  public static void guardPast(Call call, State state, ItemKey key, Past.Entry entry) {
    if (entry.release().itemContent().isEncrypted()
        || Past.isSecret(state, key.namespace(), entry.name(), entry.revision())) {
      requireReveal(call, key);
      call.require(Verb.REVEAL, new ItemKey(key.namespace(), entry.name()).address());
    }
  }

  /** Returns the plaintext of a release, as {@link #guardPast} allows. Call it on a worker. */
  public Content read(Call call, State state, ItemKey key, Past.Entry entry) {
    guardPast(call, state, key, entry);
    var stored = new ItemKey(key.namespace(), entry.name());
    return decryptIfSecret(call, state, stored, entry.release().itemContent());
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
