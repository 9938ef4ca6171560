package dev.muster.compat.zookeeper.read;

import org.jspecify.annotations.Nullable;

/** A watch notification. All its recipients share one instance, and so one encoding. */
public final class WatchEvent {
  static final int CREATED = 1;
  static final int DELETED = 2;
  static final int DATA_CHANGED = 3;
  static final int CHILDREN_CHANGED = 4;

  private final int type;
  private final String path;
  private final long zxid;
  private byte @Nullable [] encoded;

  /** Encodes an event. The zxid is -1 for a change that the client missed while disconnected. */
  public interface Encoder {
    byte[] encode(int type, String path, long zxid);
  }

  WatchEvent(int type, String path, long zxid) {
    this.type = type;
    this.path = path;
    this.zxid = zxid;
  }

  public byte[] encodeOnce(Encoder encoder) {
    if (encoded == null) {
      encoded = encoder.encode(type, path, zxid);
    }
    return encoded;
  }
}
