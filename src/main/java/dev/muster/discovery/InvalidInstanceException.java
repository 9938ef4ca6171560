package dev.muster.discovery;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import java.util.Set;

/** An invalid registration. The message names the field and the rule that it breaks. */
public final class InvalidInstanceException extends MusterException {
  private static final long serialVersionUID = 1L;

  private static final Set<String> NAME_FIELDS = Set.of("namespace", "service", "id");

  private final String field;

  public InvalidInstanceException(String field, String message) {
    super(
        NAME_FIELDS.contains(field) ? ErrorCode.INVALID_NAME : ErrorCode.INVALID_FIELD,
        field + ": " + message);
    with("field", field);
    this.field = field;
  }

  /**
   * Returns this error with a prefix before its field, such as {@code checks[1]} before {@code
   * path}.
   */
  public InvalidInstanceException withPrefix(String prefix) {
    String message = String.valueOf(getMessage()).substring(field.length() + 2);
    return new InvalidInstanceException(prefix + "." + field, message);
  }

  /** Returns the invalid field, such as {@code address} or {@code tags[2]}. */
  public String field() {
    return field;
  }
}
