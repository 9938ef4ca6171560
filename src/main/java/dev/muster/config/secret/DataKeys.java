package dev.muster.config.secret;

import dev.muster.error.ErrorCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Manages the data keys that encrypt secrets. Each is stored at {@code
 * /muster/secrets/{namespace}/{number}}, wrapped by a master key whose id is in an attribute. The
 * newest key encrypts new secrets until it is rotated. Deleting a namespace deletes its keys, which
 * makes its secrets unreadable.
 */
public final class DataKeys {
  public static final Path ALL = Path.of("/muster/secrets");

  /** A data key is rotated after this age. */
  static final long AGE_MILLIS_MAX = TimeUnit.DAYS.toMillis(90);

  /**
   * A data key is also rotated after this many revisions. A revision uses a key at most once, so
   * even with failed attempts this stays far below GCM's limit of 2^32 random nonces.
   */
  static final long AGE_REVISIONS_MAX = 1L << 28;

  static final int CACHED_MAX = 1_000;

  private static final String MASTER = "master";

  /** The fingerprints of earlier master keys, which tell a retired key from a new one. */
  private static final String FORMER_MASTERS = "former-masters";

  private static final int FORMER_MASTERS_MAX = 16;

  private final MasterKeys masterKeys;

  /** Unwrapped keys by the path of their node. */
  private final Map<Path, CachedKey> cache = new ConcurrentHashMap<>();

  DataKeys(MasterKeys masterKeys) {
    this.masterKeys = masterKeys;
  }

  /** A completed or in-flight unwrap, shared by all callers. */
  private record CachedKey(Bytes wrapped, CompletableFuture<Bytes> key, AtomicBoolean isRetried) {
    CachedKey(Bytes wrapped) {
      this(wrapped, new CompletableFuture<>(), new AtomicBoolean());
    }

    /** Returns true if the unwrap failed and this caller is the first to retry it. */
    boolean claimRetry() {
      return key.isCompletedExceptionally() && isRetried.compareAndSet(false, true);
    }
  }

  /**
   * A data key to encrypt with.
   *
   * @param guards require that the key still exists, or that no other writer created it first
   * @param changes create the key; empty if it exists
   */
  record DataKey(int number, Bytes key, List<Guard> guards, List<Change> changes) {}

  /** Returns the parent of a namespace's data keys. */
  public static Path of(String namespace) {
    return ALL.child(namespace);
  }

  static Path of(String namespace, int number) {
    return of(namespace).child(String.format(Locale.ROOT, "%09d", number));
  }

  /** Returns the nodes of all namespaces' data keys by path. */
  static Map<Path, Node> findAll(State state) {
    Map<Path, Node> keys = new LinkedHashMap<>();
    for (var namespace : state.tree().children(ALL).entrySet()) {
      Path folder = of(namespace.getKey());
      namespace.getValue().children().forEach((name, key) -> keys.put(folder.child(name), key));
    }
    return keys;
  }

  /** Returns the id of the master key that wraps a data key. */
  static String masterKeyId(Node dataKey) {
    return dataKey.attributes().getOrDefault(MASTER, "");
  }

  /** Returns the ids of the master keys that the state's data keys need, sorted. */
  public static List<String> masterKeyIds(State state) {
    return findAll(state).values().stream().map(DataKeys::masterKeyId).distinct().sorted().toList();
  }

  /** Returns the fingerprints of the master keys that have wrapped a data key, oldest first. */
  static List<String> formerMasterKeys(Node dataKey) {
    String former = dataKey.attributes().get(FORMER_MASTERS);
    return former == null ? List.of() : List.of(former.split(",", -1));
  }

  /** Returns whether this node has a master key. Reads the key file. */
  boolean hasMasterKey() {
    return masterKeys.currentId() != null;
  }

  /** Returns whether the next encryption in a namespace creates a data key. */
  static boolean needsNewKey(State state, String namespace) {
    var keys = state.tree().children(of(namespace));
    return keys.isEmpty() || isDue(state, keys.lastEntry().getValue());
  }

  private static boolean isDue(State state, Node key) {
    return state.ageMillis(key.stat().createdMillis()) > AGE_MILLIS_MAX
        || state.revision() - key.stat().createdRevision() > AGE_REVISIONS_MAX;
  }

  /**
   * Returns a guard that the key has not been deleted or re-created, or null if it does not exist.
   */
  static @Nullable Guard unchangedGuard(State state, String namespace, int number) {
    Path path = of(namespace, number);
    Node node = state.tree().find(path);
    return node == null ? null : new Guard.Created(path, node.stat().createdRevision());
  }

  /** Returns the unwrapped key with this number, or null if it does not exist. */
  @Nullable Bytes find(State state, String namespace, int number) {
    Path path = of(namespace, number);
    Node node = state.tree().find(path);
    return node == null ? null : unwrapCached(path, node);
  }

  /**
   * Unwraps a key once for all concurrent callers. After a failure the next caller retries, while
   * the others fail immediately with the previous error, so that a hanging key service cannot
   * occupy all workers.
   */
  private Bytes unwrapCached(Path path, Node node) {
    CachedKey created = new CachedKey(node.data());
    CachedKey existing =
        cache.compute(
            path,
            (ignored, cached) ->
                cached != null && cached.wrapped.equals(node.data()) ? cached : created);
    if (existing != created && !existing.claimRetry()) {
      return await(existing.key);
    }
    CompletableFuture<Bytes> result =
        created.key
            .completeAsync( // Runs on this thread, and completes the future whatever is thrown.
                () ->
                    Bytes.wrap(
                        masterKeys.unwrap(masterKeyId(node), node.data().array(), context(path))),
                Runnable::run);
    cache.replace(path, existing, created);
    if (!result.isCompletedExceptionally() && cache.size() > CACHED_MAX) {
      evictOneExcept(path);
    }
    return await(result);
  }

  private void evictOneExcept(Path path) {
    cache.entrySet().stream()
        .filter(entry -> entry.getValue().key.isDone() && !entry.getKey().equals(path))
        .findFirst()
        .ifPresent(entry -> cache.remove(entry.getKey(), entry.getValue()));
  }

  private static Bytes await(CompletableFuture<Bytes> key) {
    try {
      return key.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof SecretException secret ? secret : e;
    }
  }

  /**
   * Returns the associated data that binds a wrapped key to its path, so that keys cannot be
   * swapped.
   */
  static byte[] context(Path path) {
    return Bytes.utf8("data key " + path).array();
  }

  /**
   * Returns the key to encrypt with: the newest one, or a new one that is created in the same
   * transaction.
   */
  DataKey current(State state, String namespace, List<Change> pending) {
    // An earlier item of the same transaction may already be creating the key.
    for (Change change : pending) {
      if (change instanceof Change.Create create && create.path().parent().equals(of(namespace))) {
        String master = create.attributes().getOrDefault(MASTER, "");
        byte[] key = masterKeys.unwrap(master, create.data().array(), context(create.path()));
        return new DataKey(
            Integer.parseInt(create.path().name()), Bytes.wrap(key), List.of(), List.of());
      }
    }
    Node parent = state.tree().find(of(namespace));
    int newest =
        parent == null || parent.children().isEmpty()
            ? 0
            : Integer.parseInt(parent.children().lastKey());
    if (newest == 0) {
      return createKey(namespace, 1, parent);
    }
    Path path = of(namespace, newest);
    Node node = Objects.requireNonNull(state.tree().find(path));
    if (isDue(state, node)) {
      try {
        return createKey(namespace, newest + 1, parent);
      } catch (SecretException e) {
        // Keeps using the old key until the master key is available again.
      }
    }
    List<Guard> guards = List.of(new Guard.Created(path, node.stat().createdRevision()));
    return new DataKey(newest, unwrapCached(path, node), guards, List.of());
  }

  private DataKey createKey(String namespace, int number, @Nullable Node parent) {
    String master = masterKeys.currentId();
    if (master == null) {
      throw new SecretException(
          ErrorCode.NO_MASTER_KEY,
          "This node has no master key, so it cannot store secrets or credentials. Set"
              + " muster.secrets.key-file or muster.secrets.keys.");
    }
    byte[] key = Aes.newKey();
    Path path = of(namespace, number);
    Path folder = of(namespace);
    return new DataKey(
        number,
        Bytes.wrap(key),
        List.of(
            parent == null
                ? new Guard.Absent(folder)
                : new Guard.Unchanged(folder, parent.stat().subtreeRevision())),
        List.of(
            new Change.Ensure(folder, NodeLifetime.persistent()),
            new Change.Create(
                path,
                Bytes.wrap(masterKeys.wrap(master, key, context(path))),
                TreePMap.singleton(MASTER, master),
                NodeLifetime.persistent(),
                false)));
  }

  /**
   * Returns the change that wraps a data key with another master key.
   *
   * @param history the fingerprints of the keys that have wrapped it so far, oldest first
   */
  Change rewrap(Path path, Node dataKey, String master, List<String> history) {
    byte[] key = masterKeys.unwrap(masterKeyId(dataKey), dataKey.data().array(), context(path));
    List<String> former =
        history.subList(Math.max(0, history.size() - FORMER_MASTERS_MAX), history.size());
    return new Change.Put(
        path,
        Bytes.wrap(masterKeys.wrap(master, key, context(path))),
        TreePMap.singleton(MASTER, master).plus(FORMER_MASTERS, String.join(",", former)));
  }
}
