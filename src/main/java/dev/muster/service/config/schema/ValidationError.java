package dev.muster.service.config.schema;

import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.schema.Violation;
import dev.muster.format.Problem;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A syntax error or schema violation that prevents publishing content. */
public record ValidationError(
    @Nullable Integer line,
    @Nullable Integer column,
    String message,
    @Nullable String schema,
    @Nullable String pointer) {

  public static List<ValidationError> allOf(@Nullable Rejected rejection) {
    return rejection != null && rejection.members().get("problems") instanceof List<?> problems
        ? problems.stream().map(ValidationError::of).toList()
        : List.of();
  }

  private static ValidationError of(@Nullable Object problem) {
    if (problem instanceof Violation error) {
      return new ValidationError(
          ifKnown(error.line()), null, error.message(), error.schema(), error.pointer());
    }
    if (problem instanceof Problem error) {
      return new ValidationError(
          ifKnown(error.line()), ifKnown(error.column()), error.message(), null, null);
    }
    throw new IllegalStateException("Unexpected problem type: " + problem);
  }

  private static @Nullable Integer ifKnown(int position) {
    return position == 0 ? null : position;
  }
}
