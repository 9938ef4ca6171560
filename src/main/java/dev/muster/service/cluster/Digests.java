package dev.muster.service.cluster;

import dev.muster.store.codec.SnapshotCodec;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import jakarta.inject.Singleton;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Computes digests of the whole state, for comparing nodes. The state may be large, so one
 * computation runs at a time and its result is cached until the state changes.
 */
@Singleton
public class Digests {
  private final ReplicatedStore store;
  private final Executor executor = Infrastructure.getDefaultWorkerPool();
  private @Nullable Digest newest;
  private @Nullable CompletableFuture<Digest> next;
  private CompletableFuture<?> running = CompletableFuture.completedFuture(null);

  Digests(ReplicatedStore store) {
    this.store = store;
  }

  /** A state and the hexadecimal SHA-256 of its snapshot encoding. */
  public record Digest(State state, String sha256) {}

  /** Returns the digest of the current state or a later one. */
  public synchronized CompletableFuture<Digest> newest() {
    Digest cached = newest;
    if (cached != null && cached.state() == store.local()) {
      return CompletableFuture.completedFuture(cached);
    }
    CompletableFuture<Digest> waiting = next;
    if (waiting == null) {
      waiting = running.handle((done, error) -> done).thenApplyAsync(before -> compute(), executor);
      next = waiting;
      running = waiting;
    }
    return waiting.copy(); // Cancellation must not affect other callers.
  }

  private Digest compute() {
    State state;
    synchronized (this) {
      next = null; // Later callers may need a newer state.
      state = store.local();
      Digest cached = newest;
      if (cached != null && cached.state() == state) {
        return cached;
      }
    }
    Digest digest = new Digest(state, HexFormat.of().formatHex(SnapshotCodec.digest(state)));
    synchronized (this) {
      newest = digest;
    }
    return digest;
  }
}
