package dev.muster.audit;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Limits;
import dev.muster.store.core.PlainText;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * The description of an operation that is audited in the replicated tree.
 *
 * @param action for example {@code lock.force-release}
 * @param subject the target resource, relative to {@code /api/v1/}
 * @param author the author given by the caller; may be empty
 * @param message the reason given by the caller; may be empty
 * @param from the caller's address
 * @param facts machine-readable details
 */
public record AuditedOperation(
    String action,
    String subject,
    String author,
    String message,
    String from,
    Map<String, String> facts) {
  public static final int AUTHOR_BYTES_MAX = 256;
  public static final int MESSAGE_BYTES_MAX = 2_048;

  private static final String MESSAGE = "message";

  /**
   * Validates the author and the message. Only the message may have several lines.
   *
   * @throws MusterException if either is not plain text
   * @throws dev.muster.store.core.LimitExceededException if either is too long
   */
  public AuditedOperation {
    checkText("author", author, AUTHOR_BYTES_MAX);
    checkText(MESSAGE, message, MESSAGE_BYTES_MAX);
    facts = Collections.unmodifiableSortedMap(new TreeMap<>(facts));
  }

  private static void checkText(String field, String text, int bytesMax) {
    Limits.requireAtMost(
        "audit." + field, text.getBytes(StandardCharsets.UTF_8).length, bytesMax, "bytes");
    for (String line : field.equals(MESSAGE) ? text.split("\\r?\\n", -1) : new String[] {text}) {
      OptionalInt fault = PlainText.firstInvalidIndex(line);
      if (fault.isPresent()) {
        String detail = field + ": " + PlainText.describe(line, fault.getAsInt());
        throw new MusterException(ErrorCode.INVALID_PARAMETER, detail).with("parameter", field);
      }
    }
  }
}
