package dev.muster.store.raft.proposals;

import dev.muster.store.core.Command;
import dev.muster.store.replicated.ReplicatedStore.Applied;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A command that waits for its result, or a barrier if the command is null. */
final class PendingProposal {
  final @Nullable Command command;
  final long submittedNanos;
  final CompletableFuture<Applied> result = new CompletableFuture<>();

  /** Whether the proposal has timed out. Guarded by the lock of {@link Proposals}. */
  boolean expired;

  PendingProposal(@Nullable Command command, long submittedNanos) {
    this.command = command;
    this.submittedNanos = submittedNanos;
  }

  boolean isOlderThan(long nowNanos, long timeoutNanos) {
    return nowNanos - submittedNanos > timeoutNanos;
  }
}
