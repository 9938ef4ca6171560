package dev.muster.protocol.rest.config.transfer;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.notNullValue;
import static org.hamcrest.Matchers.startsWith;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.Await;
import dev.muster.config.transfer.Zips;
import dev.muster.protocol.rest.Http;
import dev.muster.service.RequestLimits;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.Response;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Tests transfers that run concurrently with writers and with each other. */
@QuarkusTest
class TransferRacesTest {
  private static String url(String namespace, String path) {
    return Http.API + "/namespaces/" + namespace + "/" + path;
  }

  private static Response importArchive(String namespace, byte[] archive) {
    return given()
        .config(Http.EXACT_CONTENT_TYPE)
        .contentType("application/octet-stream")
        .body(archive)
        .post(url(namespace, "import"));
  }

  @Test
  void importDoesNotOverwriteConcurrentWrite() {
    String namespace = Http.createNamespace();
    String[] files = new String[1_000];
    for (int i = 0; i < files.length; i += 2) {
      files[i] = "%03d".formatted(i / 2);
      files[i + 1] = "imported";
    }
    files[files.length - 2] = "contested";
    byte[] archive = Zips.of(files);
    importArchive(namespace, archive).then().statusCode(200);
    AtomicBoolean stopped = new AtomicBoolean();
    CompletableFuture<Long> writer =
        CompletableFuture.supplyAsync(() -> {
          long last = 0;
          for (int i = 0; !stopped.get(); i++) {
            last = Http.put(namespace, "contested", "written " + i);
          }
          return last;
        });
    Response rejected;
    try {
      rejected =
          Await.that("an import conflicts with the writer")
              .until(
                  () -> importArchive(namespace, archive),
                  response -> response.statusCode() == 409);
    } finally {
      stopped.set(true);
    }
    rejected
        .then()
        .body("code", equalTo("incomplete-transfer"))
        .body("detail", startsWith("1 of 1 items were not written."))
        .body("transfer.steps.find { it.name == 'contested' }.result", equalTo("refused"))
        .body("transfer.steps.find { it.name == 'contested' }.problem", notNullValue());
    long last = writer.join();
    given()
        .get(Http.itemPath(namespace, "contested"))
        .then()
        .header("ETag", equalTo("\"" + last + "\""));
    importArchive(namespace, archive)
        .then()
        .statusCode(200)
        .body("replaced", equalTo(1))
        .body("unchanged", equalTo(files.length / 2 - 1));
    given().get(Http.itemPath(namespace, "contested")).then().body(equalTo("imported"));
  }

  @Test
  void limitsConcurrentTransfers() throws IOException {
    String namespace = Http.createNamespace();
    List<Socket> stalled = new ArrayList<>();
    try {
      for (int i = 0; i < RequestLimits.CONCURRENT_TRANSFERS_MAX; i++) {
        stalled.add(startStalledImport(namespace));
      }
      Await.until(
          "all transfer slots are in use",
          () -> {
            restartRejectedImports(namespace, stalled);
            return export(namespace).statusCode() == 429;
          });
      export(namespace)
          .then()
          .statusCode(429)
          .header("Retry-After", equalTo("1"))
          .body("code", equalTo("too-many-transfers"));
      assertEquals(429, importArchive(namespace, Zips.of("a", "b")).statusCode());
      given().post(url(namespace, "copy?from=elsewhere")).then().statusCode(429);
    } finally {
      for (Socket socket : stalled) {
        socket.close();
      }
    }
    Await.until(
        "closed connections release their slots", () -> export(namespace).statusCode() == 200);
    assertEquals(200, importArchive(namespace, Zips.of("a", "b")).statusCode());
  }

  /** Starts an import whose body never arrives, which holds one transfer slot. */
  private static Socket startStalledImport(String namespace) throws IOException {
    Socket socket = Http.connect();
    Http.write(
        socket,
        "POST "
            + url(namespace, "import")
            + " HTTP/1.1\r\nHost: x\r\nContent-Length: 1000\r\n\r\nPK");
    return socket;
  }

  /**
   * Restarts stalled imports that were rejected because a probing export briefly held their slot.
   */
  private static void restartRejectedImports(String namespace, List<Socket> stalled) {
    stalled.replaceAll(socket -> {
      try {
        if (socket.getInputStream().available() == 0) {
          return socket;
        }
        socket.close();
        return startStalledImport(namespace);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    });
  }

  private static Response export(String namespace) {
    return given().get(url(namespace, "export"));
  }
}
