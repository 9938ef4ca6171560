package dev.muster.config.validation;

import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.EffectiveException.ItemLine;
import dev.muster.config.schema.Violation;
import dev.muster.config.transfer.TransferException.FileError;
import dev.muster.error.MusterException;
import dev.muster.format.Problem;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An error in a file.
 *
 * @param file an item's name or a schema's file; empty if the error concerns the whole directory
 * @param line starting at 1; 0 if the error concerns the whole file
 */
public record Finding(String file, int line, String message) {
  /** The start of the text of a {@link Problem} that has a position. */
  private static final Pattern POSITION = Pattern.compile("Line (\\d+)(?:, column \\d+)?: ");

  /** Returns the error of a file that cannot become an item, or of the metadata file. */
  static Finding of(FileError error) {
    Matcher position = POSITION.matcher(error.message());
    return position.lookingAt()
        ? new Finding(
            error.file(),
            Integer.parseInt(position.group(1)),
            error.message().substring(position.end()))
        : new Finding(error.file(), 0, error.message());
  }

  /**
   * Returns each of the syntax errors or schema violations for which the planner rejects a file.
   */
  static List<Finding> ofRejection(String file, RuntimeException rejection) {
    if (rejection instanceof MusterException known
        && known.member("problems") instanceof List<?> problems) {
      return problems.stream().map(problem -> ofProblem(file, problem)).toList();
    }
    return List.of(new Finding(file, 0, String.valueOf(rejection.getMessage())));
  }

  private static Finding ofProblem(String file, Object problem) {
    return switch (problem) {
      case Problem syntax -> new Finding(file, syntax.line(), syntax.message());
      case Violation violation ->
          new Finding(
              file,
              violation.line(),
              "The schema of '%s' is violated%s: %s"
                  .formatted(
                      violation.schema(),
                      violation.pointer().isEmpty() ? "" : " at " + violation.pointer(),
                      violation.message()));
      default -> new Finding(file, 0, problem.toString());
    };
  }

  /**
   * Returns why an application's configuration does not load. The file is empty if none is to
   * blame, as when a limit is exceeded.
   */
  static Finding ofFailure(EffectiveException failure, String application) {
    if (failure.member("places") instanceof List<?> places
        && places.getFirst() instanceof ItemLine first) {
      return new Finding(first.item(), first.line(), failure.detail());
    }
    String advice =
        failure.member("include") instanceof String missing
            ? " If only the server has it, pass --secret " + missing + "."
            : "";
    return failure.member("item") instanceof String item
            && failure.member("line") instanceof Integer line
        ? new Finding(item, line, failure.detail() + advice)
        : new Finding("", 0, "'%s' does not load. %s".formatted(application, failure.detail()));
  }
}
