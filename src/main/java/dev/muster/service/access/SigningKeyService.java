package dev.muster.service.access;

import dev.muster.access.identity.Identity;
import dev.muster.access.token.Tokens;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.secret.Secrets;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Workers;
import dev.muster.service.config.ItemKey;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.hash.Sha256;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Authenticates clients that sign requests with a shared key.
 *
 * <p>An API token cannot be the key, because only its hash is stored. The key is stored in a secret
 * item instead, and gets the roles of the token whose name is derived from the key's hash. Writing
 * the item therefore grants nothing: only an administrator of tokens can give a key permissions.
 */
@Singleton
public class SigningKeyService {
  private static final int KEYS_MAX = 16;
  private static final int FINGERPRINT_BYTES = 16;

  private final ReplicatedStore store;
  private final Secrets secrets;
  private final Tokens tokens;

  SigningKeyService(ReplicatedStore store, Secrets secrets, Tokens tokens) {
    this.store = store;
    this.secrets = secrets;
    this.tokens = tokens;
  }

  /**
   * Returns the credentials of the key that signed a request, or fails with {@link
   * ErrorCode#INVALID_TOKEN}.
   *
   * @param keys a secret item with one key per line
   * @param matchesSignature checks the request's signature against a key
   */
  public Uni<Supplier<Identity>> authenticate(ItemKey keys, Predicate<byte[]> matchesSignature) {
    return Workers.run(
        true,
        () -> {
          String token =
              read(keys)
                  .lines()
                  .map(String::strip)
                  .filter(line -> !line.isEmpty())
                  .limit(KEYS_MAX)
                  .map(key -> key.getBytes(StandardCharsets.UTF_8))
                  .filter(matchesSignature)
                  .findFirst()
                  .map(SigningKeyService::tokenName)
                  .orElseThrow(() ->
                      new MusterException(
                          ErrorCode.INVALID_TOKEN,
                          "The signature matches no key in the secret '" + keys.name() + "'."));
          return () -> tokens.authenticateByName(token).identity();
        });
  }

  private String read(ItemKey keys) {
    State state = store.local();
    Node item = Configs.find(state, keys.namespace(), keys.name());
    return item == null || !Content.of(item).isEncrypted()
        ? ""
        : secrets.decrypt(state, keys.namespace(), keys.name(), item.data()).utf8();
  }

  private static String tokenName(byte[] key) {
    return "key-" + Sha256.hex(key).substring(0, 2 * FINGERPRINT_BYTES);
  }
}
