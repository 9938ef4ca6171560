package dev.muster.subscription;

import java.util.Locale;

/** How a client watches. */
public enum WatchKind {
  /** The client repeats a request. The revision in each request confirms that the client has it. */
  POLL,
  /** The server pushes changes. The client confirms them in a separate request, if at all. */
  STREAM,
  /** The client sends requests that do not wait for a change. */
  READ;

  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
