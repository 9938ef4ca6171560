package dev.muster.config.delivery;

import dev.muster.config.item.Configs;
import dev.muster.config.rollout.Audience.Recipient;
import dev.muster.config.rollout.Rollouts;
import dev.muster.core.Node;
import dev.muster.core.Path;
import dev.muster.core.State;
import dev.muster.watch.Changes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * What a client has of many items: where each is, and the revision that the client has of it.
 * Immutable and small, since thousands of them wait: a sorted array of texts and one of numbers,
 * both of which watchlists may share.
 */
public final class Watchlist {
  public static final int ITEMS_MAX = 3_000;

  /** The revision of an item that is not there, and of one that the client knows nothing about. */
  public static final long ABSENT = 0;

  private final String[] paths;
  private final long[] revisions;
  private final boolean isShared;

  private Watchlist(String[] paths, long[] revisions, boolean isShared) {
    this.paths = paths;
    this.revisions = revisions;
    this.isShared = isShared;
  }

  /**
   * An item that is not what the client has.
   *
   * @param item absent if it is not there
   * @param ofRollout whether it is a content that only some are given
   */
  public record Difference(String namespace, String name, @Nullable Node item, boolean ofRollout) {
    /** The revision that last modified it; {@link #ABSENT} if it is not there. */
    public long revision() {
      return Watchlist.revision(item);
    }
  }

  /**
   * A watchlist.
   *
   * @param known revisions by {@link Configs#path}
   */
  public static Watchlist of(SortedMap<Path, Long> known) {
    return new Watchlist(
        known.keySet().stream().map(Path::toString).toArray(String[]::new),
        known.values().stream().mapToLong(Long::longValue).toArray(),
        false);
  }

  /** The same, sharing what it has in common with watchlists that were met before. */
  public Watchlist shared(SharedPaths shared) {
    String[] samePaths = shared.same(paths);
    long[] sameRevisions = shared.same(revisions);
    return new Watchlist(
        samePaths, sameRevisions, samePaths != paths && sameRevisions != revisions);
  }

  /** Whether another, met before, has all that this one is made of: then it costs nothing. */
  public boolean isShared() {
    return isShared;
  }

  public int size() {
    return paths.length;
  }

  /** Where an item is; they are in order. */
  public String path(int index) {
    return paths[index];
  }

  /** The revision that the client has of an item. */
  public long revision(int index) {
    return revisions[index];
  }

  /** The position of an item; negative, as of a binary search, if it is not in the list. */
  public int indexOf(String path) {
    return Arrays.binarySearch(paths, path);
  }

  /** Stands for the items, whatever the client has of them: the same where lists share them. */
  public Object sameItems() {
    return paths;
  }

  /** The same for lists of the same items, shared or not. */
  public int hashOfItems() {
    return Arrays.hashCode(paths);
  }

  /** The newest revision that the client has of any of them: no older state may be shown to it. */
  public long newest() {
    return Arrays.stream(revisions).max().orElse(ABSENT);
  }

  /** Where the items are, in order. */
  public List<Path> items() {
    return Arrays.stream(paths).map(Path::trusted).toList();
  }

  /** Where the namespaces of the items keep theirs, in order. */
  public List<Path> namespaces() {
    return Arrays.stream(paths).map(Watchlist::namespace).distinct().map(Path::trusted).toList();
  }

  /** Whether any of these changes is one of an item of this list. Looks at nothing else. */
  public boolean concerns(Changes.Batch changes) {
    return changes.events().stream()
        .anyMatch(event -> Arrays.binarySearch(paths, event.path().toString()) >= 0);
  }

  /**
   * The items that are something else in this state than what the client has. Those that changed
   * longest ago come first: if not all can be told at once, none waits for ever. About a
   * microsecond for each item of the list.
   *
   * @param asker whose list it is: some are given other contents first
   */
  public List<Difference> differences(State state, Recipient asker) {
    List<Difference> found = new ArrayList<>();
    String folderPath = "";
    Node folder = null;
    Node rollouts = null;
    for (int i = 0; i < paths.length; i++) {
      String path = paths[i];
      int slash = path.lastIndexOf('/');
      // They are sorted: most are in the same folder as the one before.
      if (slash != folderPath.length() || !path.startsWith(folderPath)) {
        folderPath = path.substring(0, slash);
        folder = state.tree().find(Path.trusted(folderPath));
        rollouts = state.tree().find(Rollouts.of(namespaceName(path)));
      }
      Node node = folder == null ? null : folder.child(path.substring(slash + 1));
      Node item = node != null && Configs.isItem(node) ? node : null;
      Node shown =
          item == null || rollouts == null
              ? item
              : Rollouts.select(rollouts, name(path), item, asker);
      if (revision(shown) != revisions[i]) {
        found.add(new Difference(namespaceName(path), name(path), shown, shown != item));
      }
    }
    found.sort(Comparator.comparingLong(Difference::revision));
    return found;
  }

  private static long revision(@Nullable Node item) {
    return item == null ? ABSENT : item.stat().modifiedRevision();
  }

  private static String namespaceName(String path) {
    String namespace = namespace(path);
    return namespace.substring(namespace.lastIndexOf('/') + 1);
  }

  private static String name(String path) {
    return path.substring(namespace(path).length() + 1);
  }

  /** {@code /config/shop} of {@code /config/shop/checkout/application.yaml}. */
  private static String namespace(String path) {
    return path.substring(0, path.indexOf('/', path.indexOf('/', 1) + 1));
  }
}
