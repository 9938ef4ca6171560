package dev.muster.coordination;

import dev.muster.store.replicated.write.OptimisticWriter;
import java.util.concurrent.CompletableFuture;

/** Stores the newest {@link SessionEpoch} of each session. */
public final class SessionEpochs {
  private final OptimisticWriter writer;

  public SessionEpochs(OptimisticWriter writer) {
    this.writer = writer;
  }

  /** Stores an epoch if it is the session's newest, and returns whether it did. */
  public CompletableFuture<Boolean> advance(SessionEpoch epoch) {
    return epoch.advance(writer);
  }
}
