package org.jgroups.protocols.raft;

import java.io.Serial;
import org.jspecify.annotations.NullMarked;

/** Reports a violation of a Raft safety guarantee, after which this member must halt. */
@NullMarked
final class Diverged extends IllegalStateException {
  @Serial private static final long serialVersionUID = 1L;

  Diverged(String message) {
    super(message);
  }
}
