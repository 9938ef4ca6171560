package dev.muster.gitsource.git;

import java.io.IOException;

/** The server has listed the repository's refs, and the requested one is not among them. */
public final class MissingRefException extends IOException {
  private static final long serialVersionUID = 1L;

  public MissingRefException(String name) {
    super("The repository has no branch or tag '" + name + "'.");
  }
}
