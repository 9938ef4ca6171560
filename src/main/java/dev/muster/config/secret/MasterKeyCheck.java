package dev.muster.config.secret;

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
  /**
   * The check stops after this many failures, since each can take the key command's full timeout.
   */
  private static final int FAILURES_MAX = 2;

  private final MasterKeys masterKeys;
  private final Executor workers;
  private @Nullable CompletableFuture<List<String>> latest;

  public MasterKeyCheck(MasterKeys masterKeys, Executor workers) {
    this.masterKeys = masterKeys;
    this.workers = workers;
  }

  /**
   * Returns the ids of keys that are absent, wrong or unreachable. Concurrent callers share one
   * check. It bypasses the cache of data keys, which hides a lost master key until a restart.
   */
  public synchronized CompletableFuture<List<String>> findUnusableKeys(State state) {
    if (latest == null || latest.isDone()) {
      latest = CompletableFuture.supplyAsync(() -> check(state), workers);
    }
    return latest;
  }

  private List<String> check(State state) {
    // One data key per master key is enough.
    Map<String, Map.Entry<Path, Node>> samples = new TreeMap<>();
    for (Map.Entry<Path, Node> key : DataKeys.findAll(state).entrySet()) {
      samples.putIfAbsent(DataKeys.masterKeyId(key.getValue()), key);
    }
    return samples.values().stream()
        .filter(key -> !unwraps(key.getKey(), key.getValue()))
        .map(key -> DataKeys.masterKeyId(key.getValue()))
        .limit(FAILURES_MAX)
        .toList();
  }

  private boolean unwraps(Path path, Node key) {
    try {
      masterKeys.unwrap(DataKeys.masterKeyId(key), key.data().array(), DataKeys.context(path));
      return true;
    } catch (SecretException e) {
      return false;
    }
  }
}
