package dev.muster.config.secret;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Checks that this node has the master keys that the stored secrets need. */
public final class MasterKeyCheck {
  /** Each failure can take as long as the key command's timeout. */
  private static final int FAILURES_MAX = 2;

  private final MasterKeys masters;
  private final Executor workers;
  private @Nullable CompletableFuture<List<String>> latest;

  public MasterKeyCheck(MasterKeys masters, Executor workers) {
    this.masters = masters;
    this.workers = workers;
  }

  /**
   * Returns the ids of keys that are absent, wrong or unreachable. Concurrent callers share one
   * check. It bypasses the cache of data keys, which hides a lost master key until a restart.
   */
  public synchronized CompletableFuture<List<String>> missing(State state) {
    if (latest == null || latest.isDone()) {
      latest = CompletableFuture.supplyAsync(() -> check(state), workers);
    }
    return latest;
  }

  private List<String> check(State state) {
    Node all = state.tree().find(DataKeys.ALL);
    if (all == null) {
      return List.of();
    }
    Map<String, Sample> byMaster = new TreeMap<>();
    for (var namespace : all.children().entrySet()) {
      for (var key : namespace.getValue().children().entrySet()) {
        Path path = DataKeys.of(namespace.getKey()).child(key.getKey());
        String master = DataKeys.master(key.getValue());
        byMaster.putIfAbsent(master, new Sample(master, path, key.getValue().data()));
      }
    }
    return byMaster.values().stream()
        .filter(key -> !unwraps(key))
        .map(Sample::master)
        .limit(FAILURES_MAX)
        .toList();
  }

  private record Sample(String master, Path path, Bytes wrapped) {}

  private boolean unwraps(Sample key) {
    try {
      masters.unwrap(key.master, key.wrapped.array(), DataKeys.context(key.path));
      return true;
    } catch (SecretException e) {
      return false;
    }
  }
}
