package dev.muster.bench;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.RequestOptions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.zip.GZIPInputStream;

/** An HTTP watcher of a {@link Storm}. It has its own connection, and accepts gzip. */
final class StormHttp {
  private final Storm storm;
  private final int watcher;
  private final HttpClient client;

  private StormHttp(Storm storm, int watcher) {
    this.storm = storm;
    this.watcher = watcher;
    this.client =
        storm.vertx.createHttpClient(
            storm.clientOptions(storm.server.httpPort()).setMaxChunkSize(1 << 16));
    storm.retain(client);
  }

  static void longPoll(Storm storm, int watcher, String path) {
    var http = new StormHttp(storm, watcher);
    http.repeat(
        http.get(path),
        last ->
            http.get(path)
                .putHeader("If-None-Match", last.getHeader("ETag"))
                .putHeader("Prefer", "wait=60"));
  }

  static void blockingQuery(Storm storm, int watcher, String path) {
    var http = new StormHttp(storm, watcher);
    http.repeat(
        http.get(path),
        last -> http.get(path + "&wait=60s&index=" + last.getHeader("X-Consul-Index")));
  }

  static void poll(Storm storm, int watcher, String path) {
    var http = new StormHttp(storm, watcher);
    storm.poll(watcher, () -> http.send(http.get(path)));
  }

  private RequestOptions get(String path) {
    return new RequestOptions()
        .setURI(path)
        .putHeader("Accept", "application/json")
        .putHeader("Accept-Encoding", "gzip")
        .putHeader("Muster-Client", "watcher" + watcher);
  }

  private void repeat(RequestOptions request, Function<HttpClientResponse, RequestOptions> next) {
    send(request).onSuccess(response -> repeat(next.apply(response), next)).onFailure(storm::fail);
  }

  private Future<HttpClientResponse> send(RequestOptions options) {
    return client.request(options).compose(request -> request.send().compose(this::receive));
  }

  private Future<HttpClientResponse> receive(HttpClientResponse response) {
    List<Buffer> chunks = new ArrayList<>();
    return response
        .handler(chunks::add)
        .end()
        .map(ended -> {
          boolean isGzip = "gzip".equals(response.getHeader("Content-Encoding"));
          if (response.statusCode() == 200) {
            long bytes = chunks.stream().mapToLong(Buffer::length).sum();
            storm.onList(watcher, bytes, () -> StormApi.serials(text(chunks, isGzip)));
          } else if (response.statusCode() != 304) {
            throw new IllegalStateException(response.statusCode() + " " + text(chunks, isGzip));
          }
          return response;
        });
  }

  static String text(List<Buffer> chunks, boolean isGzip) {
    Buffer body = Buffer.buffer(chunks.stream().mapToInt(Buffer::length).sum());
    chunks.forEach(body::appendBuffer);
    InputStream bytes = new ByteArrayInputStream(body.getBytes());
    try (InputStream in = isGzip ? new GZIPInputStream(bytes, 1 << 14) : bytes) {
      return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
    } catch (IOException malformed) {
      throw new UncheckedIOException(malformed);
    }
  }
}
