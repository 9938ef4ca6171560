package dev.muster.subscription;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The configuration that one request watches, with the client's revision of each target: one item,
 * one prefix, or a batch of items sorted by path. Immutable.
 */
public interface WatchTargets {
  /** The revision of a target for which the client did not send one. */
  long UNKNOWN_REVISION = -1;

  int size();

  String path(int index);

  /** Returns the client's revision: 0 if it has no copy, or {@link #UNKNOWN_REVISION}. */
  long revision(int index);

  /** Returns the index of the target that covers a path, or {@code -insertionPoint - 1}. */
  int indexOf(String path);

  /** Returns an identity key, which is the same object for requests that share a path list. */
  Object sharedPaths();

  /** Returns a hash of the paths, without the revisions. */
  int pathsHash();

  /** Returns how many paths are retained for this request alone. */
  int unsharedPathCount();

  /** Estimates the memory of {@link #sharedPaths}, or returns 0 if it is negligible. */
  default long bytes() {
    return 0;
  }

  /** Returns the namespaces of the targets. */
  default List<String> namespaces() {
    if (size() == 0) {
      return List.of();
    }
    // The paths are sorted, and most batches have one namespace.
    String first = namespaceOf(path(0));
    return first.equals(namespaceOf(path(size() - 1)))
        ? List.of(first)
        : IntStream.range(0, size()).mapToObj(i -> namespaceOf(path(i))).distinct().toList();
  }

  /** Reads the namespace from an item's or a service's path, or from a prefix of one. */
  static String namespaceOf(String target) {
    int start = target.indexOf('/', 1) + 1;
    int end = target.indexOf('/', start);
    return target.substring(start, end < 0 ? target.length() : end);
  }

  default boolean isBatch() {
    return !(this instanceof Single);
  }

  default boolean isPrefix() {
    return false;
  }

  static WatchTargets item(String path, long revision) {
    return new Single(path, revision, false);
  }

  /** Returns the items with a prefix. The revision is that of the folder that contains them. */
  static WatchTargets prefix(String path, long revision) {
    return new Single(path, revision, true);
  }

  /** One item or one prefix. */
  record Single(String target, long revision, boolean isPrefix) implements WatchTargets {
    @Override
    public int size() {
      return 1;
    }

    @Override
    public String path(int index) {
      return target;
    }

    @Override
    public long revision(int index) {
      return revision;
    }

    @Override
    public int indexOf(String path) {
      boolean covers = isPrefix ? path.startsWith(target) : path.equals(target);
      return covers ? 0 : path.compareTo(target) < 0 ? -1 : -2;
    }

    @Override
    public Object sharedPaths() {
      return this;
    }

    @Override
    public int pathsHash() {
      return target.hashCode();
    }

    @Override
    public int unsharedPathCount() {
      return 1;
    }
  }
}
