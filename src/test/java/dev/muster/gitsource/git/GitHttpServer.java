package dev.muster.gitsource.git;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;

/** Serves the repositories in a folder on loopback, through the real {@code git http-backend}. */
public final class GitHttpServer implements AutoCloseable {
  /** The {@code Authorization} header of each request, or an empty string. */
  final List<String> authorizations = new CopyOnWriteArrayList<>();

  /** The server to redirect to, if any. */
  volatile String redirect;

  volatile boolean supportsVersion2 = true;

  private final Path root;
  private final HttpServer server;
  private volatile String requiredAuthorization;

  public GitHttpServer(Vertx vertx, Path root, HttpServerOptions options) {
    this.root = root;
    this.server =
        vertx
            .createHttpServer(options)
            .requestHandler(request ->
                request
                    .body()
                    .onSuccess(body -> vertx.executeBlocking(() -> respond(request, body))))
            .listen(0, "127.0.0.1")
            .toCompletionStage()
            .toCompletableFuture()
            .join();
  }

  public GitHttpServer requiring(String user, String token) {
    requiredAuthorization =
        "Basic " + Base64.getEncoder().encodeToString((user + ":" + token).getBytes(UTF_8));
    return this;
  }

  public int port() {
    return server.actualPort();
  }

  public String url(String repository) {
    return "http://127.0.0.1:" + port() + "/" + repository;
  }

  private Object respond(HttpServerRequest request, Buffer body) throws IOException {
    String authorization = Objects.toString(request.getHeader("Authorization"), "");
    authorizations.add(authorization);
    if (redirect != null) {
      String location = redirect + request.uri().substring(1);
      return request.response().setStatusCode(301).putHeader("Location", location).end();
    }
    if (requiredAuthorization != null && !requiredAuthorization.equals(authorization)) {
      return request.response().setStatusCode(401).end();
    }
    ProcessBuilder cgi = TestRepository.command(List.of("git", "http-backend"));
    cgi.environment()
        .putAll(
            Map.of(
                "GIT_PROJECT_ROOT", root.toString(),
                "GIT_HTTP_EXPORT_ALL", "1",
                "GIT_PROTOCOL", supportsVersion2 ? request.getHeader("Git-Protocol") : "",
                "REQUEST_METHOD", request.method().name(),
                "PATH_INFO", request.path(),
                "QUERY_STRING", Objects.toString(request.query(), ""),
                "CONTENT_TYPE", Objects.toString(request.getHeader("Content-Type"), "")));
    Process process = cgi.redirectError(ProcessBuilder.Redirect.DISCARD).start();
    try (OutputStream input = process.getOutputStream()) {
      input.write(body.getBytes());
    }
    String[] output =
        new String(process.getInputStream().readAllBytes(), ISO_8859_1).split("\r\n\r\n", 2);
    for (String line : output[0].split("\r\n", -1)) {
      String[] header = line.split(": ", 2);
      if (header[0].equals("Status")) {
        request.response().setStatusCode(Integer.parseInt(header[1].substring(0, 3)));
      } else {
        request.response().putHeader(header[0], header[1]);
      }
    }
    return request.response().end(Buffer.buffer(output[1].getBytes(ISO_8859_1)));
  }

  @Override
  public void close() {
    server.close().toCompletionStage().toCompletableFuture().join();
  }
}
