package dev.muster.error;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An expected failure with a stable code and no stack trace. Each protocol adapter encodes it in
 * its own format. A subclass exists only where callers catch that kind of failure.
 */
public class MusterException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The name of the detail that says whether a failed write may have been applied. */
  public static final String OUTCOME = "outcome";

  public static final String NOT_DONE = "not-done";

  private final ErrorCode code;
  private final transient Map<String, Object> members = new LinkedHashMap<>();
  private final transient Map<String, String> headers = new LinkedHashMap<>();
  private int status;
  private long revision = -1;
  private long version = -1;

  /** Creates an error. The detail names the cause and, where possible, the fix. */
  public MusterException(ErrorCode code, String detail) {
    super(detail, null, false, false);
    this.code = code;
    this.status = code.status();
  }

  /** Returns an error that reads "The parameter 'name' " followed by the rule. */
  public static MusterException invalidParameter(String name, String rule) {
    return new MusterException(
            ErrorCode.INVALID_PARAMETER, sentence("The parameter '" + name + "' " + rule))
        .with("parameter", name);
  }

  /** Returns an error that reads "The field 'name' " followed by the rule. */
  public static MusterException invalidField(String name, String rule) {
    return field(name, sentence("The field '" + name + "' " + rule));
  }

  /** Returns an {@code invalid-field} error with the given detail. */
  public static MusterException field(String name, String detail) {
    return new MusterException(ErrorCode.INVALID_FIELD, detail).with("field", name);
  }

  /** Adds a full stop, unless the text ends with a nested message that already has one. */
  public static String sentence(String text) {
    return text.endsWith(".") ? text : text + ".";
  }

  /** Adds a machine-readable detail, which RFC 9457 calls an extension member. */
  public MusterException with(String member, Object value) {
    members.put(member, value);
    return this;
  }

  public MusterException with(Map<String, ?> more) {
    members.putAll(more);
    return this;
  }

  /** Adds the revision or count that was found, unless it is negative. */
  public MusterException withActual(long actual) {
    return actual < 0 ? this : with("actual", actual);
  }

  /** States that the request had no effect, so that the client can send it to another node. */
  public MusterException notDone() {
    return with(OUTCOME, NOT_DONE);
  }

  /** Adds a response header for HTTP protocols. */
  public MusterException header(String name, String value) {
    headers.put(name, value);
    return this;
  }

  /** Records the revision at which the error was found. */
  public MusterException at(long storeRevision) {
    revision = storeRevision;
    return this;
  }

  /** Marks the target as absent by setting its version to 0, on which clients can long-poll. */
  public MusterException absent() {
    version = 0;
    return this;
  }

  public MusterException withStatus(int newStatus) {
    status = newStatus;
    return this;
  }

  public ErrorCode code() {
    return code;
  }

  public int status() {
    return status;
  }

  /** Returns the revision at which the error was found, or -1. */
  public long revision() {
    return revision;
  }

  /** Returns 0 if the target is absent, otherwise -1. */
  public long version() {
    return version;
  }

  public String detail() {
    return String.valueOf(getMessage());
  }

  public Map<String, Object> members() {
    return members;
  }

  public @Nullable Object member(String name) {
    return members.get(name);
  }

  public Map<String, String> headers() {
    return headers;
  }
}
