package dev.muster.config.secret;

import dev.muster.config.label.SharedLabel;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.State;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Encrypts and decrypts secret items, so that the log, snapshots, backups and the tree hold only
 * ciphertext.
 *
 * <p>The stored form is a format byte, the data key's number and the AES-GCM ciphertext. The
 * plaintext is the content's length, the content, and padding that hides the exact length. The
 * ciphertext is bound to its item.
 */
public final class Secrets {
  /** The maximum size of a secret's content. */
  public static final int BYTES_MAX = 256 << 10;

  /** The plaintext is padded to a multiple of this. */
  private static final int PADDING_BYTES = 256;

  private static final byte FORMAT = 1;

  /** As {@link #FORMAT}, but the key and the item belong to the owner of a {@link SharedLabel}. */
  private static final byte LABEL_FORMAT = 2;

  private static final int HEADER_BYTES = 1 + Integer.BYTES;

  private final DataKeys keys;

  public Secrets(MasterKeys masterKeys) {
    this.keys = new DataKeys(masterKeys);
  }

  boolean hasMasterKey() {
    return keys.hasMasterKey();
  }

  /**
   * Encrypts an item's content.
   *
   * @param guards receives the guards that the write must include
   * @param changes receives the changes that the write must include, such as creating a data key
   * @throws SecretException if the master key is unavailable
   */
  public Bytes encrypt(
      State state,
      String namespace,
      String item,
      Bytes plaintext,
      List<Guard> guards,
      List<Change> changes) {
    Limits.requireAtMost("secret.bytes", plaintext.length(), BYTES_MAX, "bytes");
    return encryptAnySize(state, namespace, item, plaintext, guards, changes);
  }

  /** Returns whether a node can hold the ciphertext of this many bytes. */
  public static boolean fitsInNode(int plaintextBytes) {
    return HEADER_BYTES + Aes.OVERHEAD_BYTES + paddedLength(plaintextBytes)
        <= Limits.NODE_DATA_BYTES_MAX;
  }

  private static int paddedLength(int plaintextBytes) {
    int length = Integer.BYTES + plaintextBytes;
    return (length + PADDING_BYTES - 1) / PADDING_BYTES * PADDING_BYTES;
  }

  /** Like {@link #encrypt}, for content that was stored before its item became a secret. */
  public Bytes encryptAnySize(
      State state,
      String namespace,
      String item,
      Bytes plaintext,
      List<Guard> guards,
      List<Change> changes) {

    DataKeys.DataKey key = keys.current(state, namespace, changes);
    guards.addAll(key.guards());
    changes.addAll(key.changes());
    byte[] content =
        ByteBuffer.allocate(paddedLength(plaintext.length()))
            .putInt(plaintext.length())
            .put(plaintext.array())
            .array();
    byte[] ciphertext =
        Aes.encrypt(key.key().array(), content, context(namespace, item, key.number()));
    return Bytes.wrap(
        ByteBuffer.allocate(HEADER_BYTES + ciphertext.length)
            .put(FORMAT)
            .putInt(key.number())
            .put(ciphertext)
            .array());
  }

  /** Like {@link #encrypt}, for an item that any label of the namespace can then decrypt. */
  public Bytes encryptForLabels(
      State state,
      String owner,
      String item,
      Bytes plaintext,
      List<Guard> guards,
      List<Change> changes) {
    byte[] ciphertext = encrypt(state, owner, item, plaintext, guards, changes).array().clone();
    ciphertext[0] = LABEL_FORMAT;
    return Bytes.wrap(ciphertext);
  }

  /**
   * Returns a guard that an existing ciphertext is still decryptable when it is written again.
   *
   * @throws SecretException if its data key no longer exists
   */
  public Guard decryptableGuard(State state, String namespace, String item, Bytes ciphertext) {
    int number =
        ciphertext.length() < HEADER_BYTES ? 0 : ByteBuffer.wrap(ciphertext.array()).getInt(1);
    Guard unchanged = DataKeys.unchangedGuard(state, namespace, number);
    if (unchanged == null) {
      throw damaged(item);
    }
    return unchanged;
  }

  /**
   * Decrypts an item's content. The caller must have checked the reveal permission.
   *
   * @throws SecretException if the master key is unavailable, or the ciphertext is corrupt or
   *     belongs to another item
   */
  public Bytes decrypt(State state, String namespace, String item, Bytes ciphertext) {
    byte format = ciphertext.length() < HEADER_BYTES ? 0 : ciphertext.array()[0];
    if (format != FORMAT && format != LABEL_FORMAT) {
      throw damaged(item);
    }
    SharedLabel label = format == LABEL_FORMAT ? SharedLabel.find(state, namespace) : null;
    String owner = label == null ? namespace : label.owner();
    ByteBuffer buffer = ByteBuffer.wrap(ciphertext.array());
    int number = buffer.getInt(1);
    Bytes key = keys.find(state, owner, number);
    if (key == null) {
      throw damaged(item);
    }
    byte[] body = new byte[ciphertext.length() - HEADER_BYTES];
    buffer.position(HEADER_BYTES).get(body);
    byte[] content = Aes.decrypt(key.array(), body, context(owner, item, number));
    if (content == null) {
      throw damaged(item);
    }
    return Bytes.copyOf(content, Integer.BYTES, ByteBuffer.wrap(content).getInt());
  }

  /**
   * Returns the associated data that binds a ciphertext to its item, so that secrets cannot be
   * swapped.
   */
  private static byte[] context(String namespace, String item, int key) {
    return Bytes.utf8("secret " + key + ' ' + namespace + '/' + item).array();
  }

  private static SecretException damaged(String item) {
    return new SecretException(
        ErrorCode.DAMAGED_SECRET,
        "Secret '"
            + item
            + "' failed its integrity check. Publish it again or roll back to an earlier release.");
  }
}
