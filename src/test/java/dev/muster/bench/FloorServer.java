package dev.muster.bench;

import io.netty.util.ResourceLeakDetector;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.OpenSSLEngineOptions;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPOutputStream;

/**
 * A bare Vert.x server that answers a {@link WatchingProcess.OfJavaClient} with Muster's TLS engine
 * and about as many bytes. It checks no token and stores nothing, so it shows what the libraries
 * alone cost.
 */
public final class FloorServer {
  private final List<HttpServerResponse> polls = new ArrayList<>();
  private Buffer configuration;
  private long revision;

  private FloorServer() {}

  /** Takes the port, and the files of the certificate and its key. */
  public static void main(String[] arguments) {
    ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
    var options =
        new HttpServerOptions()
            .setHost("127.0.0.1")
            .setSsl(FleetServer.USES_TLS)
            .setSslEngineOptions(new OpenSSLEngineOptions())
            .setKeyCertOptions(
                new PemKeyCertOptions().setCertPath(arguments[1]).setKeyPath(arguments[2]));
    Vertx.vertx()
        .createHttpServer(options)
        .requestHandler(new FloorServer()::handle)
        .listen(Integer.parseInt(arguments[0]));
  }

  private void handle(HttpServerRequest request) {
    HttpServerResponse response =
        request
            .response()
            .putHeader("Muster-Cluster", "0".repeat(32))
            .putHeader("Muster-Revision", Long.toString(revision));
    if (request.method() != HttpMethod.GET) {
      request.bodyHandler(
          body -> {
            response.end(body);
            if (request.path().endsWith("/configs/" + FleetServer.FILE)) {
              publish(body.toString());
            }
          });
    } else if (Long.toString(revision).equals(request.getHeader("If-None-Match"))) {
      polls.add(response);
    } else {
      deliver(response);
    }
  }

  private void publish(String properties) {
    var values = new JsonObject();
    properties
        .lines()
        .map(line -> line.split("=", 2))
        .forEach(pair -> values.put(pair[0], pair[1]));
    var layer = JsonObject.of("item", FleetServer.FILE, "revision", ++revision);
    var compressed = new ByteArrayOutputStream();
    try (var gzip = new GZIPOutputStream(compressed)) {
      gzip.write(JsonObject.of("layers", List.of(layer), "values", values).toBuffer().getBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    configuration = Buffer.buffer(compressed.toByteArray());
    polls.forEach(this::deliver);
    polls.clear();
  }

  private void deliver(HttpServerResponse response) {
    response
        .putHeader("ETag", Long.toString(revision))
        .putHeader("Content-Type", "application/json")
        .putHeader("Content-Encoding", "gzip")
        .end(configuration);
  }
}
