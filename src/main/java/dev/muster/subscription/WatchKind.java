package dev.muster.subscription;

import java.util.Locale;

/** How a client watches. */
public enum WatchKind {
  /** The client repeats a request. The revision that it sends with each one is a confirmation. */
  POLL,
  /** The server pushes changes. The client confirms them in a separate request, if at all. */
  STREAM;

  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
