package org.jgroups.protocols.raft;

import org.jspecify.annotations.NullMarked;

/**
 * A cluster's identity, with the position of a committed entry from which on the cluster's state
 * contains it.
 */
@NullMarked
record Identity(String id, long index, long term) {
  /** The identity of a member that does not know its cluster yet. */
  static final Identity UNKNOWN = new Identity("unknown", 0, 0);

  boolean isKnown() {
    return index > 0;
  }

  boolean isSameCluster(Identity other) {
    return id.equals(other.id);
  }

  /** Returns the permanent text form: the id, the index and the term, separated by spaces. */
  String encode() {
    return id + " " + index + " " + term;
  }

  /** Parses the result of {@link #encode}, or throws {@link IllegalArgumentException}. */
  static Identity decode(String text) {
    String[] words = text.split(" ", -1);
    if (words.length != 3) {
      throw new IllegalArgumentException("Malformed cluster identity '" + text + "'");
    }
    return new Identity(words[0], Long.parseLong(words[1]), Long.parseLong(words[2]));
  }
}
