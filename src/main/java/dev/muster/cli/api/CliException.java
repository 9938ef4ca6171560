package dev.muster.cli.api;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;

/** A failure that is reported as a message, without a stack trace. */
public final class CliException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient JsonNode problem;

  public CliException(String detail) {
    this(ApiClient.JSON.createObjectNode().put("detail", detail));
  }

  public CliException(String detail, int status) {
    this(ApiClient.JSON.createObjectNode().put("status", status).put("detail", detail));
  }

  /** Wraps the problem details that a server returned. */
  public CliException(JsonNode problem) {
    super(problem.path("detail").asText());
    this.problem = problem;
  }

  /** Words any failure as a message for the user. */
  public static CliException of(Throwable failure) {
    if (failure instanceof CliException known) {
      return known;
    }
    if (failure instanceof UncheckedIOException && failure.getCause() != null) {
      return of(failure.getCause());
    }
    String kind =
        failure instanceof NoSuchFileException
            ? "No such file or directory: "
            : failure instanceof AccessDeniedException ? "Permission denied: " : "";
    return new CliException(
        kind + Objects.requireNonNullElse(failure.getMessage(), failure.toString()));
  }

  public JsonNode problem() {
    return problem;
  }

  public boolean hasCode(String code) {
    return problem.path("code").asText().equals(code);
  }

  /** Returns whether the namespace does not exist, or has not been filled again yet. */
  public boolean lacksNamespace() {
    return hasCode("unknown-namespace") || hasCode("namespace-not-filled");
  }

  public boolean hasStatus(int status) {
    return problem.path("status").asInt() == status;
  }

  /**
   * Returns whether the server was unreachable or unavailable, so that a retry may succeed. A check
   * that has not finished would only take as long again.
   */
  public boolean isTransient() {
    int status = problem.path("status").asInt(503);
    return (status == 429 || (status >= 502 && status <= 504)) && !hasCode("check-incomplete");
  }
}
