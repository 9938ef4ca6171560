package dev.muster.service.cluster;

import static dev.muster.concurrent.Blocking.awaitUncancellably;
import static java.util.concurrent.CompletableFuture.supplyAsync;

import dev.muster.store.codec.SnapshotCodec;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import jakarta.inject.Singleton;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Computes digests of the whole state, for comparing nodes. The state may be large, so one
 * computation runs at a time and its result is cached until the state changes.
 */
@Singleton
public class Digests {
  private final ReplicatedStore store;
  private @Nullable Digest newest;

  Digests(ReplicatedStore store) {
    this.store = store;
  }

  /** A state and the hexadecimal SHA-256 of its snapshot encoding. */
  public record Digest(State state, String sha256) {}

  /** Returns the digest of the current state or a later one. Blocks. */
  public Digest newest() {
    long appliedMin = store.local().applied();
    synchronized (this) {
      if (newest == null || newest.state().applied() < appliedMin) {
        State state = store.local();
        // Other callers wait for this result, and must not start a second computation.
        byte[] sha256 =
            awaitUncancellably(
                supplyAsync(
                    () -> SnapshotCodec.digest(state), Infrastructure.getDefaultWorkerPool()));
        newest = new Digest(state, HexFormat.of().formatHex(sha256));
      }
      return newest;
    }
  }
}
