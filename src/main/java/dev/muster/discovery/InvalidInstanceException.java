package dev.muster.discovery;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import java.util.Set;

/** A registration that nobody could use; the message says what is wrong and what would be right. */
public final class InvalidInstanceException extends MusterException {
  private static final long serialVersionUID = 1L;

  private static final Set<String> NAMES = Set.of("namespace", "service", "id");

  private final String field;

  public InvalidInstanceException(String field, String message) {
    super(
        NAMES.contains(field) ? ErrorCode.INVALID_NAME : ErrorCode.INVALID_FIELD,
        field + ": " + message);
    with("field", field);
    this.field = field;
  }

  /** The same of a part of what is registered: {@code checks[1]} and {@code path}. */
  public InvalidInstanceException within(String part) {
    String message = String.valueOf(getMessage()).substring(field.length() + 2);
    return new InvalidInstanceException(part + "." + field, message);
  }

  /** The part of the registration that is wrong, such as {@code address} or {@code tags[2]}. */
  public String field() {
    return field;
  }
}
