package dev.muster.coordination.sync;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The kinds of synchronizer. */
public enum SyncKind {
  /** A writer takes all permits, and a reader takes one. */
  LOCK(Claim.ALL),
  /** The leader holds the only permit. */
  ELECTION(1),
  /** The settings define the number of permits. */
  SEMAPHORE(0);

  private final int capacity;
  private final String text = name().toLowerCase(Locale.ROOT);

  SyncKind(int capacity) {
    this.capacity = capacity;
  }

  /** Returns the fixed number of permits. Not meaningful for a semaphore. */
  int capacity() {
    return capacity;
  }

  /** Returns the name in the API, such as {@code lock}. */
  public String text() {
    return text;
  }

  /** Returns the path segment, such as {@code locks}. */
  public String collection() {
    return text + "s";
  }

  /** Returns the kind with this path segment, or null. */
  public static @Nullable SyncKind of(String collection) {
    for (SyncKind kind : values()) {
      if (kind.collection().equals(collection)) {
        return kind;
      }
    }
    return null;
  }
}
