package dev.muster.protocol.rest.config;

import dev.muster.protocol.http.Gzip;
import dev.muster.protocol.http.HttpResult;
import dev.muster.service.Versioned;
import dev.muster.service.config.BatchPollService;
import dev.muster.service.config.BatchPollService.Batch;
import dev.muster.store.core.Bytes;
import io.smallrye.mutiny.Uni;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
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

  private final List<byte[]> parts = new ArrayList<>();
  private final StringBuilder text = new StringBuilder();
  private final HttpResult head;

  PollResponse(Versioned<Batch<byte[]>> items, Collection<HttpResult> watches) {
    head = HttpResult.of(200).withRevision(items.revision());
    Batch<byte[]> batch = items.get();
    text.append("{\"revision\":").append(items.revision()).append(",\"changed\":[");
    String separator = "";
    for (byte[] item : batch.changed()) {
      text.append(separator);
      writeShared(item);
      separator = ",";
    }
    text.append("],\"more\":").append(batch.more());
    separator = ",\"watches\":[";
    for (HttpResult watch : watches) {
      text.append(separator);
      write(watch);
      separator = ",";
    }
    text.append(watches.isEmpty() ? "}\n" : "]}\n");
    flushText();
  }

  HttpResult plain() {
    return head.withJsonParts(parts);
  }

  Uni<HttpResult> compressed() {
    return Gzip.ofParts(parts).map(head.withHeader("Content-Encoding", "gzip")::withJsonParts);
  }

  private void write(HttpResult watch) {
    text.append("{\"status\":").append(watch.status());
    if (watch.revision() >= 0) {
      text.append(",\"revision\":").append(watch.revision());
    }
    if (watch.etag() >= 0) {
      text.append(",\"etag\":").append(watch.etag());
    }
    Buffer body = watch.body();
    Bytes shared = watch.shared();
    if (body != null) {
      text.append(",\"body\":");
      writeShared(shared == null ? body.getBytes() : shared.array());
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
