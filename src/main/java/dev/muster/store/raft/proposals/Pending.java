package dev.muster.store.raft.proposals;

import dev.muster.store.core.Command;
import dev.muster.store.replicated.ReplicatedStore.Applied;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A command that waits for its result, or a barrier if the command is null. */
final class Pending {
  final @Nullable Command command;
  final long submittedNanos;
  final CompletableFuture<Applied> outcome = new CompletableFuture<>();

  /** Whether the caller was already failed. Guarded by the lock of {@link Proposals}. */
  boolean givenUp;

  Pending(@Nullable Command command, long submittedNanos) {
    this.command = command;
    this.submittedNanos = submittedNanos;
  }

  boolean waitsLonger(long nowNanos, long timeoutNanos) {
    return nowNanos - submittedNanos > timeoutNanos;
  }
}
