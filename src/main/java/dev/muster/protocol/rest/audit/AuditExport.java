package dev.muster.protocol.rest.audit;

import dev.muster.service.audit.AuditReader;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.util.List;

/** Streams audit records, and reads a batch only after the client has received the previous one. */
final class AuditExport {
  private final HttpServerResponse response;
  private final Context loop;
  private final AuditReader reader;

  AuditExport(RoutingContext context, AuditReader reader) {
    this.response = context.response();
    this.loop = context.vertx().getOrCreateContext();
    this.reader = reader;
  }

  void begin() {
    response.setChunked(true);
    sendNext();
  }

  private void sendNext() {
    if (response.closed()) {
      return;
    }
    if (!reader.hasNext()) {
      response.end();
      return;
    }
    Future.fromCompletionStage(reader.next(), loop)
        .compose(this::write)
        .onSuccess(written -> sendNext())
        .onFailure(failure -> response.reset()); // A normal end would look like a complete export.
  }

  private Future<Void> write(List<String> lines) {
    return lines.isEmpty()
        ? Future.succeededFuture()
        : response.write(String.join("\n", lines) + "\n");
  }
}
