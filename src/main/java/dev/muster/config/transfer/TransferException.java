package dev.muster.config.transfer;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import java.util.List;

/** Thrown when an archive cannot be imported or exported. Nothing has been written. */
public final class TransferException extends MusterException {
  private static final long serialVersionUID = 1L;

  /** An error in a file or item of an archive. The name is empty for the archive as a whole. */
  public record FileError(String file, String message) {
    @Override
    public String toString() {
      return file.isEmpty() ? message : file + ": " + message;
    }
  }

  private final transient List<FileError> problems;

  public TransferException(List<FileError> problems) {
    super(
        ErrorCode.INVALID_ARCHIVE,
        problems.get(0)
            + (problems.size() == 1 ? "" : " (and " + (problems.size() - 1) + " more)"));
    this.problems = List.copyOf(problems);
    with("problems", this.problems);
  }

  /** Creates an error about the whole archive. */
  public TransferException(String message) {
    this(List.of(new FileError("", message)));
  }

  public TransferException(String file, String message) {
    this(List.of(new FileError(file, message)));
  }

  public List<FileError> problems() {
    return problems;
  }
}
