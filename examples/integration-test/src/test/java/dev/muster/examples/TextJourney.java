package dev.muster.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.hamcrest.Matchers.equalTo;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.restassured.specification.RequestSpecification;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Takes German, Chinese and emoji values through Git, a write, an edit, a promotion, an export and
 * an import. Each of the {@link #ITEMS} then has a value of {@link #TEXT}.
 *
 * @param namespaces addresses a namespace by its name
 */
record TextJourney(Function<String, RequestSpecification> namespaces, Path directory) {
  static final String TEXT = "Grüße 上海 🍵";
  static final List<String> ITEMS =
      List.of("cart-prod.properties", "storefront-prod.properties", "stand.properties");

  private static final String UTF_8_TEXT = "text/plain; charset=UTF-8";

  /** Ends with the import into a namespace. */
  void travelTo(String namespace) throws IOException, InterruptedException {
    for (String name : List.of("text-git", "text-staging")) {
      namespaces.apply(name).put().then().statusCode(201);
    }
    // Each application's value takes another way. The first is rewritten, the second edited.
    Files.writeString(directory.resolve(ITEMS.get(0)), "shop.currency=Köln\n");
    Files.writeString(
        directory.resolve(ITEMS.get(1)), "city=上海\nshop.currency=元\n", Charset.forName("GB18030"));
    Files.writeString(directory.resolve(ITEMS.get(2)), "kiosk.greeting=" + TEXT);
    sync("text-git");

    namespaces
        .apply("text-git")
        .contentType(UTF_8_TEXT)
        .body(("shop.currency=" + TEXT).getBytes(UTF_8))
        .put("/configs/" + ITEMS.get(0))
        .then()
        .statusCode(200);
    namespaces
        .apply("text-git")
        .contentType(UTF_8_TEXT)
        .body(TEXT.getBytes(UTF_8))
        .put("/properties/" + ITEMS.get(1) + "?key=shop.currency")
        .then()
        .statusCode(200);

    namespaces
        .apply("text-staging")
        .contentType("application/json")
        .body(
            ITEMS.stream()
                .map("{\"name\": \"%s\"}"::formatted)
                .collect(Collectors.joining(",", "{\"items\": [", "]}")))
        .post("/promote?from=text-git")
        .then()
        .statusCode(200);
    byte[] export = namespaces.apply("text-staging").get("/export").asByteArray();
    namespaces
        .apply(namespace)
        .contentType("application/zip")
        .body(export)
        .post("/import")
        .then()
        .statusCode(200);
  }

  /** Commits the files, and lets a namespace follow them once. */
  private void sync(String namespace) throws IOException, InterruptedException {
    for (String command : List.of("init -q", "add .", "commit -q -m Text")) {
      assertEquals(0, git(command).waitFor(), command);
    }
    int port;
    try (ServerSocket free = Shop.freePort()) {
      port = free.getLocalPort();
    }
    Process daemon =
        git("daemon --verbose --export-all --listen=127.0.0.1 --base-path=. --port=" + port);
    try {
      assertTrue(String.valueOf(daemon.errorReader(UTF_8).readLine()).contains("Ready"));
      namespaces
          .apply(namespace)
          .contentType("application/json")
          .body(
              "{\"url\": \"git://127.0.0.1:%d/.git\", \"charset\": [\"storefront* GB18030\"]}"
                  .formatted(port))
          .put("/source")
          .then()
          .statusCode(201);
      await()
          .atMost(Duration.ofSeconds(30))
          .untilAsserted(() ->
              namespaces.apply(namespace).get("/source").then().body("state", equalTo("synced")));
      namespaces.apply(namespace).delete("/source").then().statusCode(200);
    } finally {
      daemon.descendants().forEach(ProcessHandle::destroy);
      daemon.destroy();
    }
  }

  private Process git(String arguments) throws IOException {
    String command = "git -c user.name=Ann -c user.email=ann@example.com " + arguments;
    return new ProcessBuilder(command.split(" ", -1)).directory(directory.toFile()).start();
  }
}
