package dev.muster.service.config;

import dev.muster.service.WriteOptions;
import dev.muster.store.replicated.write.Precondition;

/** The item that a write publishes to all clients at once, and the terms of that write. */
public record DirectWrite(ItemKey key, Precondition precondition, WriteOptions options) {
  /** Creates a write through a protocol that has no options. */
  public DirectWrite(ItemKey key, Precondition precondition) {
    this(key, precondition, WriteOptions.NONE);
  }
}
