package dev.muster.config.secret;

import dev.muster.error.ErrorCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.State;
import jakarta.inject.Singleton;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;

/**
 * Encrypts the credentials that Muster itself uses, such as a webhook's signing secret, with the
 * namespace's data keys. The result is text for the owner's stored settings. The instance methods
 * may block on the key file or the key command.
 */
@Singleton
public class Credentials {
  private final Secrets secrets;

  public Credentials(Secrets secrets) {
    this.secrets = secrets;
  }

  /**
   * Returns whether a credential that a cluster without a master key stores in plain text must be
   * encrypted. That includes a node that lacks the key of a namespace with a data key: its write
   * then fails, and the client tries another node.
   */
  public boolean encryptsByDefault(State state, String namespace) {
    return !state.tree().children(DataKeys.of(namespace)).isEmpty() || secrets.hasMasterKey();
  }

  /**
   * Returns whether {@link #encrypt} creates a data key, so that only one of several writes that
   * are planned on this state can succeed.
   */
  public static boolean createsDataKey(State state, String namespace) {
    return DataKeys.needsNewKey(state, namespace);
  }

  /**
   * Returns whether a stored text is the encrypted form of a credential, so that a write can keep
   * it. A damaged text is not, and neither is an empty one.
   *
   * @throws SecretException if the master key is unavailable
   */
  public boolean matches(
      State state, String namespace, String owner, String encrypted, String credential) {
    try {
      return decrypt(state, namespace, owner, encrypted).equals(credential);
    } catch (SecretException e) {
      if (e.code() == ErrorCode.DAMAGED_SECRET) {
        return false;
      }
      throw e;
    }
  }

  /**
   * Encrypts a credential.
   *
   * @param owner names the credential within the namespace, as in {@code webhooks/chat/secret}
   * @param guards receives the guards that the write must include
   * @param changes receives the changes that the write must include
   * @throws SecretException if this node has no master key
   */
  public String encrypt(
      State state,
      String namespace,
      String owner,
      String credential,
      List<Guard> guards,
      List<Change> changes) {
    Bytes ciphertext =
        secrets.encrypt(state, namespace, item(owner), Bytes.utf8(credential), guards, changes);
    return Base64.getEncoder().encodeToString(ciphertext.array());
  }

  /**
   * Decrypts a credential, which must never reach a client or a log.
   *
   * @throws SecretException if the master key is unavailable or the text belongs to another owner
   */
  public String decrypt(State state, String namespace, String owner, String encrypted) {
    try {
      Bytes ciphertext = Bytes.wrap(Base64.getDecoder().decode(encrypted));
      return new String(
          secrets.decrypt(state, namespace, item(owner), ciphertext).array(),
          StandardCharsets.UTF_8);
    } catch (SecretException e) {
      throw e.code() == ErrorCode.DAMAGED_SECRET
          ? new SecretException(
              e.code(), "The credential '" + owner + "' failed its integrity check. Set it again.")
          : e;
    }
  }

  /** Like {@link #decrypt}, for an optional credential, which is empty if it is not set. */
  public String decryptIfSet(State state, String namespace, String owner, String encrypted) {
    return encrypted.isEmpty() ? "" : decrypt(state, namespace, owner, encrypted);
  }

  /** No item's name starts with a slash, so a credential cannot be revealed as a secret item. */
  private static String item(String owner) {
    return "/" + owner;
  }
}
