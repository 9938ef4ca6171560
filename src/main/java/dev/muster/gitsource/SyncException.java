package dev.muster.gitsource;

import dev.muster.gitsource.SourceStatus.FileProblem;
import java.util.List;

/** Why a sync did not apply a commit. See {@link SourceStatus.Failure} for the fields. */
final class SyncException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  final transient List<FileProblem> problems;
  final boolean blocked;

  SyncException(String message, List<FileProblem> problems, boolean blocked) {
    super(message);
    this.problems = problems;
    this.blocked = blocked;
  }
}
