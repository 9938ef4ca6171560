package dev.muster.store.replicated;

import dev.muster.store.core.Command;
import dev.muster.store.core.Reply;

/** Receives the store's events, for metrics. Called on hot paths, so it must not block or throw. */
public interface StoreListener {
  StoreListener NONE = new StoreListener() {};

  /** Reports that a command from this node completed {@code nanos} after it was submitted. */
  default void onReply(Command command, Reply reply, long nanos) {}

  /** Reports that a command or read barrier from this node failed as unavailable. */
  default void onUnavailable(UnavailableException.Outcome outcome) {}

  default void onBatch(int commands, int bytes) {}

  default void onFsync(long nanos) {}
}
