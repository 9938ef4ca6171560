package dev.muster.coordination.sync;

import dev.muster.coordination.CoordinationLimits;
import dev.muster.coordination.PrimitiveKey;
import dev.muster.store.core.Path;
import dev.muster.store.session.SessionId;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** Identifies a lock, an election or a semaphore. The constructor rejects invalid names. */
public record SyncKey(String namespace, SyncKind kind, String name) implements Comparable<SyncKey> {
  static final String HOLDER = "holder-";
  static final String WAITER = "waiter-";
  static final String LOCK_DELAY = "embargo-"; // The stored prefix of a lock delay marker.
  static final String SETTINGS = "settings";

  private static final int PART_DEPTH = 6;

  private static final Comparator<SyncKey> ORDER =
      Comparator.comparing(SyncKey::namespace)
          .thenComparing(SyncKey::kind)
          .thenComparing(SyncKey::name);

  /** The kinds of child node of a synchronizer. */
  public enum Part {
    HOLDER,
    WAITER,
    LOCK_DELAY,
    SETTINGS
  }

  /** Returns the kind of node at the path, or null if it is not a synchronizer's child. */
  public static @Nullable Part part(Path path) {
    String name = path.name();
    if (path.depth() != PART_DEPTH || containing(path) == null) {
      return null;
    }
    if (name.startsWith(HOLDER)) {
      return Part.HOLDER;
    }
    if (name.startsWith(WAITER)) {
      return Part.WAITER;
    }
    return name.startsWith(LOCK_DELAY) ? Part.LOCK_DELAY : Part.SETTINGS;
  }

  public SyncKey {
    CoordinationLimits.checkName(kind.text(), name);
  }

  /** Returns the key of the synchronizer that contains the path, or null. */
  public static @Nullable SyncKey containing(Path path) {
    PrimitiveKey primitiveKey = PrimitiveKey.containing(path);
    SyncKind kind = primitiveKey == null ? null : SyncKind.of(primitiveKey.collection());
    return primitiveKey == null || kind == null
        ? null
        : new SyncKey(primitiveKey.namespace(), kind, primitiveKey.name());
  }

  public PrimitiveKey primitiveKey() {
    return new PrimitiveKey(namespace, kind.collection(), name);
  }

  public Path path() {
    return primitiveKey().path();
  }

  /** Returns a key with the same namespace and kind. */
  SyncKey sibling(String otherName) {
    return new SyncKey(namespace, kind, otherName);
  }

  /** Returns the path of the node that exists from a session's grant until its release. */
  public Path holderPath(long session) {
    return path().child(HOLDER + SessionId.format(session));
  }

  public Path waiterPath(long session) {
    return path().child(WAITER + SessionId.format(session));
  }

  Path lockDelayPath(long session) {
    return path().child(LOCK_DELAY + SessionId.format(session));
  }

  Path settingsPath() {
    return path().child(SETTINGS);
  }

  @Override
  public int compareTo(SyncKey other) {
    return ORDER.compare(this, other);
  }

  /** Returns text for messages, such as {@code lock 'orders'}. */
  @Override
  public String toString() {
    return kind.text() + " '" + name + "'";
  }
}
