package dev.muster.outbound;

import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.RequestOptions;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A response without a fixed end, which one thread reads line by line. The connection is paused
 * while the reader is busy, so the stream holds at most one chunk and one line.
 */
final class LineStream implements AutoCloseable {
  /** Above the largest object that Kubernetes stores by default. */
  static final int LINE_BYTES_MAX = 3 << 20;

  private final HttpClient client;
  private final Duration silenceMax;
  private final CompletableFuture<HttpClientResponse> head = new CompletableFuture<>();

  /** The chunks that have arrived. An empty one marks the end of the body. */
  private final BlockingQueue<CompletableFuture<byte[]>> chunks = new LinkedBlockingQueue<>();

  private byte[] chunk = {};
  private int position;

  /** Sends the request with a client that the stream then owns. */
  LineStream(HttpClient client, RequestOptions target, Duration silenceMax) {
    this.client = client;
    this.silenceMax = silenceMax;
    client
        .request(target)
        .onFailure(head::completeExceptionally)
        .onSuccess(request ->
            request.send().onFailure(head::completeExceptionally).onSuccess(this::receive));
  }

  private void receive(HttpClientResponse response) {
    response
        .pause()
        .handler(received -> {
          if (received.length() == 0) {
            response.fetch(1);
          } else {
            chunks.add(CompletableFuture.completedFuture(received.getBytes()));
          }
        })
        .endHandler(end -> chunks.add(CompletableFuture.completedFuture(new byte[0])))
        .exceptionHandler(failure -> chunks.add(CompletableFuture.failedFuture(failure)));
    head.complete(response);
  }

  HttpClientResponse awaitHead(Duration wait)
      throws ExecutionException, TimeoutException, InterruptedException {
    return head.get(wait.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Returns the next line without its line feed, or null after the last complete one. */
  byte @Nullable [] nextLine() throws ExecutionException, InterruptedException {
    var line = new ByteArrayOutputStream();
    while (position < chunk.length || nextChunk()) {
      int start = position;
      while (position < chunk.length && chunk[position] != '\n') {
        position++;
      }
      line.write(chunk, start, position - start);
      if (line.size() > LINE_BYTES_MAX) {
        throw new RemoteException(
            "The stream has a line of more than " + (LINE_BYTES_MAX >> 20) + " MiB");
      }
      if (position < chunk.length) {
        position++;
        return line.toByteArray();
      }
    }
    return null;
  }

  private boolean nextChunk() throws ExecutionException, InterruptedException {
    head.get().fetch(1);
    CompletableFuture<byte[]> next = chunks.poll(silenceMax.toNanos(), TimeUnit.NANOSECONDS);
    if (next == null) {
      throw new RemoteException("The stream was silent for " + silenceMax.toSeconds() + " s");
    }
    chunk = next.get();
    position = 0;
    return chunk.length > 0;
  }

  @Override
  public void close() {
    client.close();
  }
}
