package dev.muster.config.secret;

import dev.muster.error.ErrorCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Life;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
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
 * The keys that seal secrets: {@code /muster/secrets/{namespace}/{number}}, each wrapped by a
 * master key whose id it has as an attribute. They go with the namespace, and with them whatever
 * they have sealed. The newest one seals, until it has done so for long.
 */
public final class DataKeys {
  /** Where those of all namespaces are. */
  public static final Path ALL = Path.of("/muster/secrets");

  /** What is sealed later is sealed by another key. */
  static final long AGE_MILLIS_MAX = TimeUnit.DAYS.toMillis(90);

  /**
   * The same by revisions, of which each holds one use at most. With the tries that failed it stays
   * far below the 2^32 uses after which random nonces may be the same.
   */
  static final long AGE_REVISIONS_MAX = 1L << 28;

  /** So many are kept unwrapped. */
  static final int KNOWN_MAX = 1_000;

  private static final String MASTER = "master";

  private final MasterKeys masters;

  /** By the path of the node that it was unwrapped from. */
  private final Map<Path, Known> known = new ConcurrentHashMap<>();

  DataKeys(MasterKeys masters) {
    this.masters = masters;
  }

  /** What came of unwrapping one, or will come of it: for all who need it. */
  private record Known(Bytes wrapped, CompletableFuture<Bytes> key, AtomicBoolean isRetried) {
    Known(Bytes wrapped) {
      this(wrapped, new CompletableFuture<>(), new AtomicBoolean());
    }

    /** Whether it has failed, and the one who asks is the first to try again. */
    boolean claimRetry() {
      return key.isCompletedExceptionally() && isRetried.compareAndSet(false, true);
    }
  }

  /**
   * A key that seals.
   *
   * @param guards that it is still there, or that nobody else has made it
   * @param changes that make it; none if it is there
   */
  record DataKey(int number, Bytes key, List<Guard> guards, List<Change> changes) {}

  /** Where those of a namespace are. */
  public static Path of(String namespace) {
    return ALL.child(namespace);
  }

  static Path of(String namespace, int number) {
    return of(namespace).child(String.format(Locale.ROOT, "%09d", number));
  }

  /** The id of the master key that wraps a data key. */
  static String master(Node dataKey) {
    return dataKey.attributes().getOrDefault(MASTER, "");
  }

  /** That a key is what it was when something was sealed by it; absent if there is none. */
  static @Nullable Guard unchanged(State state, String namespace, int number) {
    Path path = of(namespace, number);
    Node node = state.tree().find(path);
    return node == null ? null : new Guard.Created(path, node.stat().createdRevision());
  }

  /** The key of that number; absent if there is none. */
  @Nullable Bytes find(State state, String namespace, int number) {
    Path path = of(namespace, number);
    Node node = state.tree().find(path);
    return node == null ? null : unwrapped(path, node);
  }

  /**
   * However many need it at once, the master key is asked once. If that fails, the next one asks
   * again, and who comes meanwhile does not wait, but is told how it failed: a service that hangs
   * would take the workers from those who need no key.
   */
  private Bytes unwrapped(Path path, Node node) {
    Known mine = new Known(node.data());
    Known last =
        known.compute(
            path, (same, kept) -> kept != null && kept.wrapped.equals(node.data()) ? kept : mine);
    if (last != mine && !last.claimRetry()) {
      return await(last.key);
    }
    CompletableFuture<Bytes> done =
        mine.key.completeAsync( // by this thread, whatever is thrown
            () -> Bytes.wrap(masters.unwrap(master(node), node.data().array(), context(path))),
            Runnable::run);
    known.replace(path, last, mine);
    if (!done.isCompletedExceptionally() && known.size() > KNOWN_MAX) {
      dropOneBeside(path);
    }
    return await(done);
  }

  private void dropOneBeside(Path path) {
    known.entrySet().stream()
        .filter(each -> each.getValue().key.isDone() && !each.getKey().equals(path))
        .findFirst()
        .ifPresent(each -> known.remove(each.getKey(), each.getValue()));
  }

  private static Bytes await(CompletableFuture<Bytes> key) {
    try {
      return key.join();
    } catch (CompletionException failed) {
      throw failed.getCause() instanceof SecretException secret ? secret : failed;
    }
  }

  /** None can be put in the place of another. */
  static byte[] context(Path path) {
    return Bytes.utf8("data key " + path).array();
  }

  /** The key to seal by: the newest, or one that is made with what it seals. */
  DataKey current(State state, String namespace, List<Change> pending) {
    // An earlier item of the same transaction may already be creating the key.
    for (Change change : pending) {
      if (change instanceof Change.Create create && create.path().parent().equals(of(namespace))) {
        String master = create.attributes().getOrDefault(MASTER, "");
        byte[] key = masters.unwrap(master, create.data().array(), context(create.path()));
        return new DataKey(
            Integer.parseInt(create.path().name()), Bytes.wrap(key), List.of(), List.of());
      }
    }
    Node all = state.tree().find(of(namespace));
    int newest =
        all == null || all.children().isEmpty() ? 0 : Integer.parseInt(all.children().lastKey());
    if (newest == 0) {
      return made(namespace, 1, all);
    }
    Path path = of(namespace, newest);
    Node node = Objects.requireNonNull(state.tree().find(path));
    if (state.timeMillis() - node.stat().createdMillis() > AGE_MILLIS_MAX
        || state.revision() - node.stat().createdRevision() > AGE_REVISIONS_MAX) {
      try {
        return made(namespace, newest + 1, all);
      } catch (SecretException away) {
        // The old one is good enough until there is a master key again.
      }
    }
    List<Guard> guards = List.of(new Guard.Created(path, node.stat().createdRevision()));
    return new DataKey(newest, unwrapped(path, node), guards, List.of());
  }

  private DataKey made(String namespace, int number, @Nullable Node all) {
    String master = masters.current();
    if (master == null) {
      throw new SecretException(
          ErrorCode.NO_MASTER_KEY,
          "This node has no master key, so it cannot store secrets. Set muster.secrets.key-file"
              + " or muster.secrets.keys.");
    }
    byte[] key = Aes.newKey();
    Path path = of(namespace, number);
    Path folder = of(namespace);
    return new DataKey(
        number,
        Bytes.wrap(key),
        List.of(
            all == null
                ? new Guard.Absent(folder)
                : new Guard.Unchanged(folder, all.stat().subtreeRevision())),
        List.of(
            new Change.Ensure(folder, Life.persistent()),
            new Change.Create(
                path,
                Bytes.wrap(masters.wrap(master, key, context(path))),
                TreePMap.singleton(MASTER, master),
                Life.persistent(),
                false)));
  }

  /** What has a data key wrapped by another master key. */
  Change rewrapped(Path path, Node dataKey, String master) {
    byte[] key = masters.unwrap(master(dataKey), dataKey.data().array(), context(path));
    return new Change.Put(
        path,
        Bytes.wrap(masters.wrap(master, key, context(path))),
        TreePMap.singleton(MASTER, master));
  }
}
