package dev.muster.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A Nacos gRPC subscriber of a {@link Storm}. It speaks HTTP/2 directly, so that it can acknowledge
 * a push without decoding it.
 */
final class StormNacos {
  private static final int PREFIX_BYTES = 5;
  private static final int HEALTH_CHECK_MILLIS = 5_000;

  /** The flow-control window of grpc-java. */
  private static final int WINDOW_BYTES = 1 << 20;

  /** A push's id is within this distance of its start or its end. */
  private static final int EDGE_BYTES = 128;

  private static final Pattern REQUEST_ID = Pattern.compile("\"requestId\":\"(\\d+)\"");

  private final Storm storm;
  private final int watcher;
  private final HttpClient client;
  private final List<Buffer> chunks = new ArrayList<>();
  private int receivedBytes;
  private boolean isSetUp;

  private StormNacos(Storm storm, int watcher) {
    this.storm = storm;
    this.watcher = watcher;
    this.client =
        storm.vertx.createHttpClient(
            storm
                .clientOptions(storm.server.nacosPort())
                .setProtocolVersion(HttpVersion.HTTP_2)
                .setHttp2ClearTextUpgrade(false)
                .setHttp2ConnectionWindowSize(WINDOW_BYTES)
                .setInitialSettings(new Http2Settings().setInitialWindowSize(WINDOW_BYTES)));
    storm.retain(client);
  }

  static void subscribe(Storm storm, int watcher) {
    var nacos = new StormNacos(storm, watcher);
    nacos.open("/BiRequestStream/requestBiStream").onSuccess(nacos::setUp).onFailure(storm::fail);
  }

  private void setUp(HttpClientRequest stream) {
    stream.setChunked(true).write(message("ConnectionSetupRequest", "{\"abilityTable\":{}}"));
    stream
        .response()
        .compose(pushes -> pushes.handler(chunk -> receive(stream, chunk)).end())
        .onFailure(storm::fail);
  }

  /** Collects a message. The server sends no other until this one is acknowledged. */
  private void receive(HttpClientRequest stream, Buffer chunk) {
    chunks.add(chunk);
    receivedBytes += chunk.length();
    if (receivedBytes < PREFIX_BYTES
        || receivedBytes < PREFIX_BYTES + edge(0, PREFIX_BYTES).getInt(1)) {
      return;
    }
    if (isSetUp) {
      storm.onList(watcher, receivedBytes, () -> StormApi.serials(StormHttp.text(chunks, false)));
      Buffer edges =
          edge(0, EDGE_BYTES).appendBuffer(edge(receivedBytes - EDGE_BYTES, receivedBytes));
      String id =
          REQUEST_ID
              .matcher(edges.toString(StandardCharsets.ISO_8859_1))
              .results()
              .findFirst()
              .orElseThrow()
              .group();
      stream.write(message("NotifySubscriberResponse", "{" + id + ",\"resultCode\":200}"));
    } else {
      isSetUp = true;
      call(
              "SubscribeServiceRequest",
              "{\"subscribe\":true,\"serviceName\":\"" + storm.service + "\"}")
          .onSuccess(list ->
              storm.onList(watcher, list.length(), () -> StormApi.serials(list.toString())));
      storm.vertx.setPeriodic(HEALTH_CHECK_MILLIS, fired -> call("HealthCheckRequest", "{}"));
    }
    chunks.clear();
    receivedBytes = 0;
  }

  /** Copies a short range of the message. */
  private Buffer edge(int from, int to) {
    Buffer range = Buffer.buffer();
    int at = 0;
    for (Buffer chunk : chunks) {
      int start = Math.max(0, from - at);
      int end = Math.min(chunk.length(), to - at);
      if (start < end) {
        range.appendBuffer(chunk, start, end - start);
      }
      at += chunk.length();
    }
    return range;
  }

  private Future<Buffer> call(String type, String json) {
    return open("/Request/request")
        .compose(request -> request.send(message(type, json)).compose(HttpClientResponse::body))
        .onFailure(storm::fail);
  }

  private Future<HttpClientRequest> open(String path) {
    return client
        .request(HttpMethod.POST, path)
        .map(request -> request.putHeader("content-type", "application/grpc"));
  }

  private static Buffer message(String type, String json) {
    byte[] payload =
        field(2, field(3, ByteString.copyFromUtf8(type)))
            .concat(field(3, field(2, ByteString.copyFromUtf8(json))))
            .toByteArray();
    return Buffer.buffer().appendByte((byte) 0).appendInt(payload.length).appendBytes(payload);
  }

  private static ByteString field(int number, ByteString value) {
    return UnknownFieldSet.newBuilder()
        .mergeLengthDelimitedField(number, value)
        .build()
        .toByteString();
  }
}
