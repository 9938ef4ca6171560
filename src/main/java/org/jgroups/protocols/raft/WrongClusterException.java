package org.jgroups.protocols.raft;

import org.jspecify.annotations.NullMarked;

/** This member's data belongs to another cluster than the one in which it was started. */
@NullMarked
final class WrongClusterException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  WrongClusterException(String message) {
    super(message);
  }
}
