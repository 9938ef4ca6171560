package dev.muster.coordination.sync;

import dev.muster.coordination.CoordinationLimits;
import dev.muster.coordination.Place;
import dev.muster.store.core.Path;
import dev.muster.store.session.SessionId;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** Which synchronizer. */
public record SyncKey(String namespace, Kind kind, String name) implements Comparable<SyncKey> {
  static final String HOLDER = "holder-";
  static final String WAITER = "waiter-";
  static final String EMBARGO = "embargo-";
  static final String SETTINGS = "settings";

  private static final int PART_DEPTH = 6;

  private static final Comparator<SyncKey> ORDER =
      Comparator.comparing(SyncKey::namespace)
          .thenComparing(SyncKey::kind)
          .thenComparing(SyncKey::name);

  /** What a node in a synchronizer's is. */
  public enum Part {
    HOLDER,
    WAITER,
    EMBARGO,
    SETTINGS
  }

  /** What the node at a path is; absent if it is in no synchronizer. */
  public static @Nullable Part part(Path path) {
    String name = path.name();
    if (path.depth() != PART_DEPTH || at(path) == null) {
      return null;
    }
    if (name.startsWith(HOLDER)) {
      return Part.HOLDER;
    }
    if (name.startsWith(WAITER)) {
      return Part.WAITER;
    }
    return name.startsWith(EMBARGO) ? Part.EMBARGO : Part.SETTINGS;
  }

  /**
   * @throws dev.muster.error.MusterException if the name is none
   */
  public SyncKey {
    CoordinationLimits.checkName(kind.text(), name);
  }

  /** The synchronizer that a path is at or in; absent if it is in none. */
  public static @Nullable SyncKey at(Path path) {
    Place place = Place.at(path);
    Kind kind = place == null ? null : Kind.of(place.collection());
    return place == null || kind == null
        ? null
        : new SyncKey(place.namespace(), kind, place.name());
  }

  public Place place() {
    return new Place(namespace, kind.collection(), name);
  }

  public Path path() {
    return place().path();
  }

  /** Another one of the kind, in the same namespace. */
  SyncKey sibling(String otherName) {
    return new SyncKey(namespace, kind, otherName);
  }

  /** Where a session that holds it is: there as long as it does, created when it got it. */
  public Path holder(long session) {
    return path().child(HOLDER + SessionId.format(session));
  }

  /** Where a session that waits for it is. */
  public Path waiter(long session) {
    return path().child(WAITER + SessionId.format(session));
  }

  /** What stays of a holder that dies without having released. */
  Path embargo(long session) {
    return path().child(EMBARGO + SessionId.format(session));
  }

  Path settings() {
    return path().child(SETTINGS);
  }

  @Override
  public int compareTo(SyncKey other) {
    return ORDER.compare(this, other);
  }

  /** {@code lock 'orders'}. */
  @Override
  public String toString() {
    return kind.text() + " '" + name + "'";
  }
}
