package dev.muster.cli.api;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Remembers whether a command has sent a write, and to which namespace. Thread-safe. */
public final class RequestTrail {
  private boolean hasWrite;
  private @Nullable String written;
  private @Nullable String read;

  synchronized void add(ApiRequest request) {
    String namespace = request.namespace();
    hasWrite |= !request.isRead();
    if (namespace != null && request.isRead()) {
      read = namespace;
    } else if (namespace != null) {
      written = namespace;
    }
  }

  public synchronized boolean hasWrite() {
    return hasWrite;
  }

  /** Returns the namespace of the last write, or of the last read if there was no write. */
  public synchronized Optional<String> namespace() {
    return Optional.ofNullable(hasWrite ? written : read);
  }
}
