package dev.muster.config.secret;

import dev.muster.config.secret.KeyHolders.HeldKey;
import dev.muster.config.secret.KeyRing.ListedKey;
import dev.muster.store.core.State;
import dev.muster.store.replicated.peer.MasterKeyUse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out how this node uses its master keys, and which ones it lacks. It bypasses the cache of
 * data keys, which hides a lost master key until a restart.
 */
public final class MasterKeyCheck {
  /**
   * The check stops after this many failures, since each can take the key command's full timeout.
   */
  private static final int FAILURES_MAX = 2;

  private final KeyRing masterKeys;
  private final Executor workers;
  private final KeyHolders holders = new KeyHolders();
  private @Nullable CompletableFuture<List<String>> latest;

  public MasterKeyCheck(KeyRing masterKeys, Executor workers) {
    this.masterKeys = masterKeys;
    this.workers = workers;
  }

  /**
   * Lists this node's keys in their order, and then the missing ones. Reads the key file, but runs
   * no key command.
   */
  public List<MasterKeyUse> findUses(State state) {
    List<ListedKey> keys = readKeys();
    List<HeldKey> dataKeys = holders.find(state, keys);
    // The oldest data key has seen every rotation that any other has.
    List<String> history =
        dataKeys.stream()
            .min(Comparator.comparingLong(each -> each.node().stat().createdRevision()))
            .map(HeldKey::history)
            .orElse(List.of());
    Map<String, MasterKeyUse> listed = new LinkedHashMap<>();
    for (ListedKey key : keys) {
      int generation = history.indexOf(key.fingerprint());
      listed.putIfAbsent(
          key.fingerprint(),
          new MasterKeyUse(
              key.id(),
              key.fingerprint(),
              listed.isEmpty(),
              (int) dataKeys.stream().filter(each -> each.isHeldBy(key)).count(),
              generation < 0 ? MasterKeyUse.NEVER_USED : generation));
    }
    List<MasterKeyUse> uses = new ArrayList<>(listed.values());
    countMissing(dataKeys)
        .forEach((id, count) ->
            uses.add(new MasterKeyUse(id, "", false, count, MasterKeyUse.NEVER_USED)));
    return uses;
  }

  /**
   * Returns the ids of keys that data keys need and this node lacks, and of those for which its key
   * command fails. Concurrent callers share one check.
   */
  public synchronized CompletableFuture<List<String>> findUnusableKeys(State state) {
    if (latest == null || latest.isDone()) {
      latest = CompletableFuture.supplyAsync(() -> check(state), workers);
    }
    return latest;
  }

  private List<String> check(State state) {
    List<ListedKey> keys = readKeys();
    List<HeldKey> dataKeys = holders.find(state, keys);
    Stream<String> failing =
        keys.stream()
            .filter(key -> key.isCommand() && !works(key, dataKeys))
            .map(ListedKey::id)
            .limit(FAILURES_MAX);
    return Stream.concat(countMissing(dataKeys).keySet().stream(), failing).toList();
  }

  /** Tests a key on one of its data keys, or on a new one if it has none. */
  private static boolean works(ListedKey key, List<HeldKey> dataKeys) {
    HeldKey sample = dataKeys.stream().filter(each -> each.isHeldBy(key)).findFirst().orElse(null);
    if (sample == null) {
      return key.works();
    }
    try {
      return key.key().unwrap(sample.node().data().array(), DataKeys.context(sample.path()))
          != null;
    } catch (SecretException e) {
      return false;
    }
  }

  private static Map<String, Integer> countMissing(List<HeldKey> dataKeys) {
    Map<String, Integer> counts = new TreeMap<>();
    dataKeys.stream()
        .filter(each -> each.holder() == null)
        .forEach(each -> counts.merge(DataKeys.masterKeyId(each.node()), 1, Integer::sum));
    return counts;
  }

  private List<ListedKey> readKeys() {
    try {
      return masterKeys.keys();
    } catch (SecretException unreadable) {
      return List.of();
    }
  }
}
