package dev.muster.store.replicated.peer;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * How one node uses a master key.
 *
 * @param fingerprint equal on all nodes that have the key, whatever its id there. Empty for a key
 *     that data keys need and the node lacks
 * @param wraps whether it is the node's first key, which wraps new data keys
 * @param dataKeys the number of data keys that need it
 * @param generation how many other keys the cluster has used before it, or {@link #NEVER_USED}
 */
public record MasterKeyUse(
    String id, String fingerprint, boolean wraps, int dataKeys, int generation) {
  public static final int NEVER_USED = Integer.MAX_VALUE;

  /** Followed by the id, this is the fingerprint of a key that the key command manages. */
  public static final String COMMAND_PREFIX = "command:";

  public boolean isMissing() {
    return fingerprint.isEmpty();
  }

  void write(DataOutputStream out) throws IOException {
    out.writeUTF(id);
    out.writeUTF(fingerprint);
    out.writeBoolean(wraps);
    out.writeInt(dataKeys);
    out.writeInt(generation);
  }

  static MasterKeyUse read(DataInputStream in) throws IOException {
    return new MasterKeyUse(
        in.readUTF(), in.readUTF(), in.readBoolean(), in.readInt(), in.readInt());
  }
}
