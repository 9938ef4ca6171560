package dev.muster.config.secret;

import dev.muster.error.ErrorCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.State;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Seals contents before they are written, and opens them. What is kept is a byte for the format,
 * the number of the data key, and the content with its length in front, filled up so that its
 * length does not tell what it is, encrypted for its item alone. So the log, snapshots, backups and
 * whoever reads nodes have nothing but that.
 */
public final class Secrets {
  /** Of a content that is secret. */
  public static final int BYTES_MAX = 256 << 10;

  /** Lengths are rounded up to a multiple of this. */
  private static final int FILLED_TO_BYTES = 256;

  private static final byte FORMAT = 1;
  private static final int HEAD_BYTES = 1 + Integer.BYTES;

  private final DataKeys keys;

  public Secrets(MasterKeys masters) {
    this.keys = new DataKeys(masters);
  }

  /**
   * Seals the content of an item.
   *
   * @param guards gets what must be so when it is written
   * @param changes gets what must be written with it
   * @throws SecretException if this node has no key
   */
  public Bytes seal(
      State state,
      String namespace,
      String item,
      Bytes clear,
      List<Guard> guards,
      List<Change> changes) {
    Limits.atMost("secret.bytes", clear.length(), BYTES_MAX, "bytes");
    DataKeys.DataKey key = keys.current(state, namespace, changes);
    guards.addAll(key.guards());
    changes.addAll(key.changes());
    int length = Integer.BYTES + clear.length();
    int filled = (length + FILLED_TO_BYTES - 1) / FILLED_TO_BYTES * FILLED_TO_BYTES;
    byte[] content = ByteBuffer.allocate(filled).putInt(clear.length()).put(clear.array()).array();
    byte[] sealed = Aes.seal(key.key().array(), content, context(namespace, item, key.number()));
    return Bytes.wrap(
        ByteBuffer.allocate(HEAD_BYTES + sealed.length)
            .put(FORMAT)
            .putInt(key.number())
            .put(sealed)
            .array());
  }

  /**
   * That what is sealed can be opened where it is written again as it is.
   *
   * @throws SecretException if it cannot: its key is gone
   */
  public Guard openable(State state, String namespace, String item, Bytes sealed) {
    int number = sealed.length() < HEAD_BYTES ? 0 : ByteBuffer.wrap(sealed.array()).getInt(1);
    Guard unchanged = DataKeys.unchanged(state, namespace, number);
    if (unchanged == null) {
      throw damaged(item);
    }
    return unchanged;
  }

  /**
   * The content that was sealed for an item. Whoever calls this has seen to it that the one who
   * asks may know it.
   *
   * @throws SecretException if this node has no key, or this was not sealed for that item
   */
  public Bytes open(State state, String namespace, String item, Bytes sealed) {
    if (sealed.length() < HEAD_BYTES || sealed.array()[0] != FORMAT) {
      throw damaged(item);
    }
    ByteBuffer all = ByteBuffer.wrap(sealed.array());
    int number = all.getInt(1);
    Bytes key = keys.find(state, namespace, number);
    if (key == null) {
      throw damaged(item);
    }
    byte[] rest = new byte[sealed.length() - HEAD_BYTES];
    all.position(HEAD_BYTES).get(rest);
    byte[] content = Aes.open(key.array(), rest, context(namespace, item, number));
    if (content == null) {
      throw damaged(item);
    }
    return Bytes.copyOf(content, Integer.BYTES, ByteBuffer.wrap(content).getInt());
  }

  /** None can be put in the place of another. */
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
