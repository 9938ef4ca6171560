package dev.muster.service;

import dev.muster.core.State;
import java.util.LinkedHashMap;
import java.util.Map;

/** An expected failure, without a stack trace. Each adapter encodes it in its protocol's format. */
public final class ServiceException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final ErrorCode code;
  private final transient Map<String, Object> members = new LinkedHashMap<>();
  private final transient Map<String, String> headers = new LinkedHashMap<>();
  private int status;
  private long revision = Versioned.NONE;
  private long version = Versioned.NONE;

  /** Creates an error. The detail names the cause and, where possible, the fix. */
  public ServiceException(ErrorCode code, String detail) {
    super(detail, null, false, false);
    this.code = code;
    this.status = code.status();
  }

  /** Returns an error that reads "The parameter 'name' " followed by the rule. */
  public static ServiceException invalidParameter(String name, String rule) {
    return new ServiceException(
            ErrorCode.INVALID_PARAMETER, sentence("The parameter '" + name + "' " + rule))
        .with("parameter", name);
  }

  /** Returns an error that reads "The field 'name' " followed by the rule. */
  public static ServiceException invalidField(String name, String rule) {
    return new ServiceException(
            ErrorCode.INVALID_FIELD, sentence("The field '" + name + "' " + rule))
        .with("field", name);
  }

  /** Adds a full stop, unless the text ends with a nested message that already has one. */
  public static String sentence(String text) {
    return text.endsWith(".") ? text : text + ".";
  }

  /** Adds a machine-readable detail. */
  public ServiceException with(String member, Object value) {
    members.put(member, value);
    return this;
  }

  /** Adds a response header for HTTP protocols. */
  public ServiceException header(String name, String value) {
    headers.put(name, value);
    return this;
  }

  /** Records the revision at which the error was found. */
  public ServiceException at(State state) {
    revision = state.revision();
    return this;
  }

  /** Marks the target as absent, which is a version that clients can long-poll on. */
  public ServiceException absent() {
    version = Versioned.ABSENT;
    return this;
  }

  /** Overrides the code's HTTP status. */
  public ServiceException withStatus(int newStatus) {
    status = newStatus;
    return this;
  }

  public ErrorCode code() {
    return code;
  }

  public int status() {
    return status;
  }

  public long revision() {
    return revision;
  }

  public long version() {
    return version;
  }

  public String detail() {
    return String.valueOf(getMessage());
  }

  public Map<String, Object> members() {
    return members;
  }

  public Map<String, String> headers() {
    return headers;
  }
}
