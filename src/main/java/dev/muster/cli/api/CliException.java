package dev.muster.cli.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.client.MusterException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A failure that is reported as a message, without a stack trace. */
public final class CliException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Finds the first server in the Java client's message about a network error. */
  private static final Pattern SILENT_SERVER = Pattern.compile("no response from (\\S+)[,:] ");

  private final transient JsonNode problem;

  public CliException(String detail) {
    this(JsonTrees.newObject().put("detail", detail));
  }

  public CliException(String detail, int status) {
    this(JsonTrees.newObject().put("status", status).put("detail", detail));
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
    if (failure instanceof MusterException ofClient) {
      return ofClient(ofClient);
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

  private static CliException ofClient(MusterException failure) {
    Throwable cause = failure;
    while (cause instanceof MusterException) {
      cause = cause.getCause();
    }
    Matcher silent = SILENT_SERVER.matcher(failure.detail());
    if (cause instanceof IOException network && silent.find()) {
      return new CliException(TlsDiagnosis.explain(URI.create(silent.group(1)), network));
    }
    ObjectNode problem =
        JsonTrees.newObject().put("code", failure.code()).put("detail", failure.detail());
    if (failure.status() != 0) {
      problem.put("status", failure.status());
    } else if (failure.code().equals(MusterException.INVALID_TOKEN)) {
      problem.put("status", 401);
    }
    return new CliException(problem).withQuorumAdvice("The server", true);
  }

  /** Replaces the server's advice for a read without a quorum, which names a query parameter. */
  CliException withQuorumAdvice(String server, boolean mayBeLocal) {
    if (!hasCode("unavailable") || !String.valueOf(getMessage()).contains("consistency=local")) {
      return this;
    }
    String detail =
        server
            + " cannot reach a quorum, so its data may be out of date."
            + (mayBeLocal ? " To read it anyway, add --local." : "");
    return new CliException(problem.<ObjectNode>deepCopy().put("detail", detail));
  }

  public JsonNode problem() {
    return problem;
  }

  public boolean hasCode(String code) {
    return problem.path("code").asText().equals(code);
  }

  public boolean hasStatus(int status) {
    return problem.path("status").asInt() == status;
  }

  /**
   * Returns whether a cluster that has lost its data would fail like this until it is restored: it
   * knows neither the credential, nor its grants, nor what was asked for.
   */
  public boolean isLikeEmptyCluster() {
    return hasStatus(401) || hasStatus(403) || hasStatus(404);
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
