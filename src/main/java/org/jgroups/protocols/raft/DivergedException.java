package org.jgroups.protocols.raft;

import java.io.Serial;
import org.jspecify.annotations.NullMarked;

/** Reports a violation of a Raft safety guarantee, after which this member must halt. */
@NullMarked
final class DivergedException extends IllegalStateException {
  @Serial private static final long serialVersionUID = 1L;

  DivergedException(String message) {
    super(message);
  }
}
