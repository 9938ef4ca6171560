package dev.muster.cli;

import com.fasterxml.jackson.databind.JsonNode;

/** A failure that is reported as a message, without a stack trace. */
final class CliException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient JsonNode problem;

  CliException(String detail) {
    this(ApiClient.JSON.createObjectNode().put("detail", detail));
  }

  CliException(String detail, int status) {
    this(ApiClient.JSON.createObjectNode().put("status", status).put("detail", detail));
  }

  /** Wraps the problem details that a server returned. */
  CliException(JsonNode problem) {
    super(problem.path("detail").asText());
    this.problem = problem;
  }

  JsonNode problem() {
    return problem;
  }

  boolean hasCode(String code) {
    return problem.path("code").asText().equals(code);
  }

  boolean hasStatus(int status) {
    return problem.path("status").asInt() == status;
  }

  /**
   * Returns whether the server was unreachable or unavailable, so that a retry may succeed. A check
   * that has not finished would only take as long again.
   */
  boolean isTransient() {
    int status = problem.path("status").asInt(503);
    return (status == 429 || (status >= 502 && status <= 504)) && !hasCode("check-incomplete");
  }
}
