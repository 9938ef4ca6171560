package dev.muster.config.delivery;

import dev.muster.config.item.Configs;
import dev.muster.config.rollout.Audience.Recipient;
import dev.muster.config.rollout.Rollouts;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.watch.Changes;
import dev.muster.subscription.WatchTargets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The paths of the items that a client watches, and its revision of each. Immutable and compact,
 * because thousands of polls hold one: a sorted array of paths and an array of revisions, both of
 * which can be shared.
 */
public final class Watchlist implements WatchTargets {
  public static final int ITEMS_MAX = 3_000;

  /** The revision of an item that does not exist, or that the client does not have. */
  public static final long ABSENT = 0;

  /** The memory of one entry, excluding the characters of its path. */
  private static final long ITEM_BYTES = 56;

  private final String[] paths;
  private final long[] revisions;

  /** Whether both arrays came from earlier watchlists, and so cost no extra memory. */
  private final boolean isShared;

  private final List<String> namespaces;

  private Watchlist(String[] paths, long[] revisions, boolean isShared) {
    this.paths = paths;
    this.revisions = revisions;
    this.isShared = isShared;
    this.namespaces = WatchTargets.super.namespaces();
  }

  /** An item that differs from the client's version. Its node is null if it does not exist. */
  public record Difference(String namespace, String name, @Nullable Node item, boolean isCanary) {
    /** Returns the item's modified revision, or {@link #ABSENT}. */
    public long revision() {
      return Watchlist.revision(item);
    }
  }

  /** Creates an unshared watchlist from the client's revisions by {@link Configs#path}. */
  public static Watchlist of(SortedMap<Path, Long> known) {
    return new Watchlist(
        known.keySet().stream().map(Path::toString).toArray(String[]::new),
        known.values().stream().mapToLong(Long::longValue).toArray(),
        false);
  }

  /** Returns a copy with interned arrays. */
  public Watchlist shared(SharedPaths shared) {
    String[] samePaths = shared.intern(paths);
    long[] sameRevisions = shared.intern(revisions);
    return new Watchlist(
        samePaths, sameRevisions, samePaths != paths && sameRevisions != revisions);
  }

  /** Returns this list for a further holder, to which it costs no memory. */
  public Watchlist reused() {
    return new Watchlist(paths, revisions, true);
  }

  @Override
  public int unsharedPathCount() {
    return isShared ? 0 : paths.length;
  }

  @Override
  public int size() {
    return paths.length;
  }

  @Override
  public String path(int index) {
    return paths[index];
  }

  @Override
  public long revision(int index) {
    return revisions[index];
  }

  @Override
  public int indexOf(String path) {
    return Arrays.binarySearch(paths, path);
  }

  @Override
  public Object sharedPaths() {
    return paths;
  }

  @Override
  public long bytes() {
    long bytes = 0;
    for (String path : paths) {
      bytes += ITEM_BYTES + path.length();
    }
    return bytes;
  }

  @Override
  public int pathsHash() {
    return Arrays.hashCode(paths);
  }

  /** Returns the client's newest revision. It must not be served an older state. */
  public long newestRevision() {
    return Arrays.stream(revisions).max().orElse(ABSENT);
  }

  /** Returns the items' paths, sorted. */
  public List<Path> items() {
    return Arrays.stream(paths).map(Path::trusted).toList();
  }

  @Override
  public List<String> namespaces() {
    return namespaces;
  }

  /** Returns the config folders of the items' namespaces, in order. */
  public List<Path> folders() {
    return namespaces.stream().map(NamespaceNodes.CONFIG::trustedChild).toList();
  }

  /** Returns whether any event's path is in this list, without reading the state. */
  public boolean isAffectedBy(Changes.Batch changes) {
    return changes.events().stream()
        .anyMatch(event -> Arrays.binarySearch(paths, event.path().toString()) >= 0);
  }

  /**
   * Returns the items that differ from the client's versions, with the recipient's canaries
   * applied. The oldest change comes first, so that none starves if responses are truncated. Takes
   * about a microsecond per watched item.
   */
  public List<Difference> differences(State state, Recipient recipient) {
    List<Difference> found = new ArrayList<>();
    String folderPath = "";
    Node folder = null;
    Node rollouts = null;
    for (int i = 0; i < paths.length; i++) {
      String path = paths[i];
      int slash = path.lastIndexOf('/');
      // Paths are sorted, so most share the previous one's folder.
      if (slash != folderPath.length() || !path.startsWith(folderPath)) {
        folderPath = path.substring(0, slash);
        folder = state.tree().find(Path.trusted(folderPath));
        rollouts = state.tree().find(Rollouts.path(WatchTargets.namespaceOf(path)));
      }
      Node node = folder == null ? null : folder.child(path.substring(slash + 1));
      Node item = node != null && Configs.isItem(node) ? node : null;
      Node selected =
          rollouts == null ? item : Rollouts.select(rollouts, name(path), item, recipient);
      if (revision(selected) != revisions[i]) {
        found.add(
            new Difference(WatchTargets.namespaceOf(path), name(path), selected, selected != item));
      }
    }
    found.sort(Comparator.comparingLong(Difference::revision));
    return found;
  }

  private static long revision(@Nullable Node item) {
    return item == null ? ABSENT : item.stat().modifiedRevision();
  }

  private static String name(String path) {
    return path.substring(namespace(path).length() + 1);
  }

  /** Returns {@code /config/shop} for {@code /config/shop/checkout/application.yaml}. */
  private static String namespace(String path) {
    return path.substring(0, path.indexOf('/', path.indexOf('/', 1) + 1));
  }
}
