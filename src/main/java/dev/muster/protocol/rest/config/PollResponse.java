package dev.muster.protocol.rest.config;

import dev.muster.error.MusterException;
import dev.muster.protocol.http.Gzip;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.ProblemDetails;
import dev.muster.service.Versioned;
import dev.muster.service.config.BatchPollService;
import dev.muster.service.config.BatchPollService.Changes;
import dev.muster.service.watch.BatchPoll;
import io.smallrye.mutiny.Uni;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Assembles the response to a batch poll from items and bodies that are already encoded. */
final class PollResponse {
  /** Documents the response. */
  public record PollResult(
      long revision,
      List<BatchPollService.ChangedItem> changed,
      boolean more,
      @Nullable List<WatchResult> watches) {}

  /** Documents the result of one watch. */
  public record WatchResult(
      int status,
      @Nullable Long revision,
      @Nullable Long etag,
      @Nullable Map<String, Object> body) {}

  private final List<byte[]> parts = new ArrayList<>(3);
  private final StringBuilder text = new StringBuilder(128);
  private final HttpResult head;

  PollResponse(BatchPoll.Results<Changes> results) {
    Versioned<Changes> items = results.own();
    Changes changes = Objects.requireNonNullElse(items.value(), Changes.NONE);
    head = HttpResult.of(200).withRevision(items.revision());
    text.append("{\"revision\":").append(items.revision()).append(",\"changed\":[");
    String separator = "";
    for (byte[] item : changes.encoded()) {
      text.append(separator);
      writeShared(item);
      separator = ",";
    }
    text.append("],\"more\":").append(changes.more());
    separator = ",\"watches\":[";
    for (BatchPoll.Outcome watch : results.entries()) {
      text.append(separator);
      write(watch);
      separator = ",";
    }
    text.append(results.entries().isEmpty() ? "}\n" : "]}\n");
    flushText();
  }

  HttpResult plain() {
    return head.withJsonParts(parts);
  }

  Uni<HttpResult> compressed() {
    return Gzip.ofParts(parts).map(head.withHeader("Content-Encoding", "gzip")::withJsonParts);
  }

  private void write(BatchPoll.Outcome watch) {
    MusterException error = watch.error();
    if (error != null) {
      HttpResult problem = ProblemDetails.result(error);
      byte[] body = Objects.requireNonNull(problem.body()).getBytes();
      write(problem.status(), problem.revision(), problem.etag(), body);
    } else {
      Versioned<byte[]> result = Objects.requireNonNull(watch.result());
      write(result.isUnchanged() ? 304 : 200, result.revision(), result.version(), result.value());
    }
  }

  private void write(int status, long revision, long etag, byte @Nullable [] body) {
    text.append("{\"status\":").append(status);
    if (revision >= 0) {
      text.append(",\"revision\":").append(revision);
    }
    if (etag >= 0) {
      text.append(",\"etag\":").append(etag);
    }
    if (body != null) {
      text.append(",\"body\":");
      writeShared(body);
    }
    text.append('}');
  }

  private void writeShared(byte[] json) {
    flushText();
    parts.add(json);
  }

  private void flushText() {
    parts.add(text.toString().getBytes(StandardCharsets.UTF_8));
    text.setLength(0);
  }
}
