package dev.muster.format;

import java.util.List;
import java.util.stream.Collectors;

/**
 * Thrown when content, a schema or an edit is invalid. {@link #problems} lists the errors and their
 * positions.
 */
public final class FormatException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient List<Problem> problems;

  public FormatException(List<Problem> problems) {
    super(problems.stream().map(Problem::toString).collect(Collectors.joining("\n")));
    this.problems = List.copyOf(problems);
  }

  public FormatException(Problem problem) {
    this(List.of(problem));
  }

  public FormatException(Span span, String message) {
    this(Problem.at(span, message));
  }

  /** Creates an error without a source position. */
  public FormatException(String message) {
    this(new Problem(0, 0, message));
  }

  /** Returns the errors; never empty. */
  public List<Problem> problems() {
    return problems;
  }
}
