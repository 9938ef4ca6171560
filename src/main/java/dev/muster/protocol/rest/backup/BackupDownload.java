package dev.muster.protocol.rest.backup;

import dev.muster.backup.Backup;
import dev.muster.backup.BackupFormat;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.io.OutputStream;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/** Streams a backup from a worker thread, no faster than the client reads it. */
final class BackupDownload extends OutputStream {
  private static final Logger LOG = Logger.getLogger(BackupDownload.class);
  private static final long STALL_SECONDS_MAX = 30;

  private final HttpServerResponse response;

  private BackupDownload(HttpServerResponse response) {
    this.response = response;
  }

  static void start(RoutingContext context, Backup backup, WorkerExecutor workers) {
    HttpServerResponse response = context.response();
    if (response.closed()) {
      return;
    }
    if (context.request().method() == HttpMethod.HEAD) {
      response.end();
      return;
    }
    response.setChunked(true);
    workers
        .executeBlocking(
            () -> {
              BackupFormat.write(backup, new BackupDownload(response));
              return response.end();
            },
            false)
        .onFailure(failure -> {
          LOG.warnf("Backup download aborted: %s", failure);
          response.reset(); // Without the last chunk, the client sees an error.
        });
  }

  @Override
  public void write(int value) {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    response
        .write(Buffer.buffer(length).appendBytes(bytes, offset, length))
        .toCompletionStage()
        .toCompletableFuture()
        .orTimeout(STALL_SECONDS_MAX, TimeUnit.SECONDS)
        .join();
  }
}
