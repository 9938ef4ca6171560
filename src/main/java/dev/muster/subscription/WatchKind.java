package dev.muster.subscription;

import java.util.Locale;

/** How a client watches. */
public enum WatchKind {
  /** The client repeats a request. The revision in each request confirms that the client has it. */
  POLL,
  /** The server pushes changes. The client confirms them in a separate request, if at all. */
  STREAM;

  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
