package dev.muster.protocol.rest;

import io.restassured.RestAssured;
import io.restassured.config.EncoderConfig;
import io.restassured.config.RestAssuredConfig;
import io.restassured.http.ContentType;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** HTTP helpers for tests. */
public final class Http {
  public static final String API = "/api/v1";

  /** Generous, because the machine may be busy. Conditions normally hold immediately. */
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final AtomicInteger NAMES = new AtomicInteger();

  /** Sends content types unchanged. By default, REST Assured appends a charset. */
  public static final RestAssuredConfig EXACT_CONTENT_TYPE =
      RestAssuredConfig.config()
          .encoderConfig(
              EncoderConfig.encoderConfig()
                  .appendDefaultContentCharsetToContentTypeIfUndefined(false)
                  .encodeContentTypeAs("application/yaml", ContentType.TEXT));

  private Http() {}

  /** Creates a namespace with a unique name. */
  public static String createNamespace() {
    String name = "test-" + NAMES.incrementAndGet();
    RestAssured.given().put(API + "/namespaces/" + name).then().statusCode(201);
    return name;
  }

  public static String itemPath(String namespace, String item) {
    return API + "/namespaces/" + namespace + "/configs/" + item;
  }

  public static long put(String namespace, String item, String content) {
    return Long.parseLong(
        RestAssured.given()
            .config(EXACT_CONTENT_TYPE)
            .contentType("text/plain")
            .body(content.getBytes(StandardCharsets.UTF_8))
            .put(itemPath(namespace, item))
            .then()
            .extract()
            .header("ETag")
            .replace("\"", ""));
  }

  /** Sends a GET asynchronously. */
  public static CompletableFuture<HttpResponse<String>> getAsync(String path, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + RestAssured.port + path))
            .timeout(Duration.ofSeconds(60));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return CLIENT.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  /** Sends a POST asynchronously. */
  public static CompletableFuture<HttpResponse<String>> postAsync(
      String path, String body, String... headers) {
    return sendAsync("POST", path, body, headers);
  }

  /** Sends a request with a body asynchronously. */
  public static CompletableFuture<HttpResponse<String>> sendAsync(
      String method, String path, String body, String... headers) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + RestAssured.port + path))
            .timeout(Duration.ofSeconds(60))
            .headers(headers)
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    return CLIENT.sendAsync(request, HttpResponse.BodyHandlers.ofString());
  }

  /** Sends a PUT without a body asynchronously. */
  public static CompletableFuture<HttpResponse<String>> putAsync(String path, String... headers) {
    return sendAsync("PUT", path, "", headers);
  }

  public static Socket connect() throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), RestAssured.port);
    socket.setSoTimeout(60_000);
    return socket;
  }

  /** Sends raw bytes and reads until the server closes the connection. */
  public static String sendRaw(String request) throws IOException {
    try (Socket socket = connect()) {
      return sendRaw(socket, request);
    }
  }

  /** Like {@link #sendRaw(String)}. The server may reject the request before all of it is sent. */
  public static String sendRaw(Socket socket, String request) throws IOException {
    ByteArrayOutputStream read = new ByteArrayOutputStream();
    try {
      write(socket, request);
    } catch (SocketException closed) {
      // The server closed early, and its response has the reason.
    }
    try {
      socket.getInputStream().transferTo(read);
    } catch (SocketException reset) {
      // The reset follows the response.
    }
    return read.toString(StandardCharsets.UTF_8);
  }

  public static void write(Socket socket, String text) throws IOException {
    OutputStream out = socket.getOutputStream();
    out.write(text.getBytes(StandardCharsets.ISO_8859_1));
    out.flush();
  }

  /**
   * Reads up to and including the text. The matcher does not backtrack, so the text's first
   * character must be unique in it or directly repeated.
   */
  public static String readUntil(Socket socket, String text) throws IOException {
    InputStream in = socket.getInputStream();
    byte[] end = text.getBytes(StandardCharsets.UTF_8);
    ByteArrayOutputStream read = new ByteArrayOutputStream();
    int matched = 0;
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (matched < end.length) {
      if (System.nanoTime() > deadline) { // Stream comments reset the socket timeout.
        throw new AssertionError("'" + text + "' did not arrive in time; read: " + read);
      }
      int next = in.read();
      if (next < 0) {
        throw new AssertionError("closed before '" + text + "' arrived; read: " + read);
      }
      read.write(next);
      matched = next == end[matched] ? matched + 1 : next == end[0] ? 1 : 0;
    }
    return read.toString(StandardCharsets.UTF_8);
  }
}
