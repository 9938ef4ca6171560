package dev.muster.subscription;

/**
 * What one request follows of the configuration, and which revision its client says that it has of
 * each. Immutable; the paths are in order.
 */
public interface Followed {
  /** The client does not say what it has. */
  long UNSAID = -1;

  int size();

  String path(int index);

  /** 0 where the client has nothing, or {@link #UNSAID}. */
  long revision(int index);

  /** The position of a path; if it is not followed, a negative number as of a binary search. */
  int indexOf(String path);

  /** One object for many that follow the same: what is found out about it holds for all. */
  Object sameItems();

  /** Equal for those that follow the same. */
  int hashOfItems();

  /** How many entries are kept for this one alone. */
  int weight();

  /** Estimates the memory of {@link #sameItems}, or returns 0 if it is negligible. */
  default long bytes() {
    return 0;
  }

  /** One item. */
  static Followed item(String path, long revision) {
    return new One(path, revision, false);
  }

  /**
   * All whose paths begin so.
   *
   * @param revision of the folder that they are in
   */
  static Followed prefix(String path, long revision) {
    return new One(path, revision, true);
  }

  /** One item, or one prefix. */
  record One(String only, long revision, boolean isPrefix) implements Followed {
    @Override
    public int size() {
      return 1;
    }

    @Override
    public String path(int index) {
      return only;
    }

    @Override
    public long revision(int index) {
      return revision;
    }

    @Override
    public int indexOf(String path) {
      boolean isFollowed = isPrefix ? path.startsWith(only) : path.equals(only);
      return isFollowed ? 0 : path.compareTo(only) < 0 ? -1 : -2;
    }

    @Override
    public Object sameItems() {
      return this;
    }

    @Override
    public int hashOfItems() {
      return only.hashCode();
    }

    @Override
    public int weight() {
      return 1;
    }
  }
}
