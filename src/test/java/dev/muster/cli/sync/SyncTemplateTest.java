package dev.muster.cli.sync;

import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.sun.net.httpserver.HttpServer;
import dev.muster.cli.CliFixture;
import dev.muster.cli.api.ApiClient;
import dev.muster.cluster.Await;
import io.quarkus.test.junit.QuarkusTest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs {@code muster sync --template} against a server. {@code ProxiesIT} adds real proxies. */
@QuarkusTest
class SyncTemplateTest extends CliFixture {
  private static final String IDS = "{#for it in service('cart')}{it.id} {/for}";

  private final List<Thread> running = new ArrayList<>();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @AfterEach
  void stop() throws InterruptedException {
    for (Thread sync : running) {
      // On JDK 17, reading a response body can swallow an interrupt.
      while (sync.isAlive()) {
        sync.interrupt();
        sync.join(100);
      }
    }
  }

  @Test
  void rendersTheInstancesThatGetTrafficWithTheirWeights() throws IOException {
    register("a", Map.of("version", "2"));
    register("b", Map.of("zone", "west", "ports", List.of(Map.of("name", "grpc", "port", 90))));
    register("standby", Map.of("weight", 0));
    register("drained", Map.of());
    ok("drain", "cart", "drained");
    put(
        "/services/cart/weights",
        Map.of("weights", List.of(Map.of("where", "version=2", "weight", 9))));

    Run run =
        once(
            0,
            """
            {#for it in service('cart')}
            {it.id} {it.endpoint} {it.weight} {it.zone}
            {/for}
            near {#for it in service('cart', 'zone', 'west', 'spillBelow', 1)}{it.id}{/for}
            grpc {#for it in service('cart', 'port', 'grpc', 'where', 'zone=west')}{it.port}{/for}
            none {service('pay').size}
            """);

    assertEquals(
        "a 10.0.0.1:80 9 unknown\nb 10.0.0.1:80 1 west\nnear b\ngrpc 90\nnone 0\n", read("out/f"));
    assertContains("pay has no instances", run.err());
    assertEquals(List.of(), subscribers(), "--once confirms nothing, so no drain may wait for it");
  }

  @Test
  void everyTagCountsAndAnyHealthLeavesOutOnlyWhatWasTakenOut() throws IOException {
    register("live", Map.of("tags", List.of("live", "blue")));
    register("trial", Map.of("tags", List.of("blue")));
    register("sick", Map.of());
    register("sick-standby", Map.of("weight", 0));
    register("sick-drained", Map.of());
    for (String id : List.of("sick", "sick-standby", "sick-drained")) {
      put("/services/cart/instances/" + id + "/lease", Map.of("status", "fail"));
    }
    ok("drain", "cart", "sick-drained");
    ok("config", "put", "edge.yaml", file("values", "blocked: [/admin, /debug]\nnone: []\n"));

    once(
        0,
        """
        {#each service('cart', 'tag', 'live', 'tag', 'blue')}{it.id} {/each}|
        {#each service('cart', 'where', 'id!=live', 'where', 'id!=trial')}{it.id} {/each}|
        {#each service('cart', 'health', 'any')}{it.id} {/each}|
        {#each config('blocked')}{it} {/each}{config('none').size}
        """,
        "--app=edge");

    assertEquals("live |\n|\nlive sick trial |\n/admin /debug 0\n", read("out/f"));
  }

  @Test
  void aFileIsCheckedWithTheNewFilesThatItRefersTo() throws IOException {
    String list = "--template=" + file("closed.lst.qute", "new # of f\n");
    String other = "--template=" + file("g.qute", "/dev/null\n");
    file("out/closed.lst", "old");
    String check =
        file(
            "check",
            "cat $(head -n 1 $1) >> $(dirname $0)/checked && echo >> $(dirname $0)/checked");
    String template = directory.resolve("out/closed.lst") + "\n# Unlike g, this is a comment.\n";

    once(0, template, list, other, "--check=sh " + check + " {}");

    assertEquals("new # of f\n\n\n", read("checked"), "f with the new list, and g");
    assertEquals(template, read("out/f"));
  }

  @Test
  void aReloadCountsOnlyOnceTheProgramServesTheGeneration() throws IOException {
    var program = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    program.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          Files.copy(directory.resolve("loaded"), exchange.getResponseBody());
          exchange.close();
        });
    program.start();
    try {
      String template = "{generation(" + program.getAddress().getPort() + ")} ";
      String out = directory.resolve("out/f").toString();
      once(0, template + 1, "--", "cp", out, directory.resolve("loaded").toString());
      once(0, template + 1, "--", "false");

      assertContains("does not serve", once(3, template + 2, "--timeout=1", "--", "true").err());
      assertEquals(read("loaded"), read("out/f"));
    } finally {
      program.stop(0);
    }
  }

  @Test
  void rendersEveryPageOfALargeService() throws IOException {
    bulk(
        "register",
        Map.of("instance", Map.of("address", "10.0.0.1", "port", 80, "ttlSeconds", 600)));
    once(0, "{service('cart').size}");
    bulk("deregister", Map.of());
    assertEquals("1020", read("out/f"));
  }

  @Test
  void aDrainWaitsForASuccessfulReloadAlsoAfterARestart() throws Exception {
    register("a", Map.of());
    register("b", Map.of());
    String[] options = {
      "--client-name=edge",
      "--",
      "sh",
      "-c",
      "cd $0 && test ! -e broken && cp out/f loaded",
      directory.toString()
    };
    start(IDS, options);
    awaitContent("loaded", "a b ");
    String first = subscribers().get(0);

    file("broken", "");
    exits(3, "drain", "cart", "a", "--wait=0");
    awaitFailures("Rolled the files back", 2);
    assertContains(first, exits(3, "drain", "cart", "a", "--wait=0").out());

    stop();
    given().delete(api("/services/cart/subscribers/" + first)).then().statusCode(200);
    err.reset();
    start(IDS, options);
    awaitFailures("Rolled the files back", 1);
    String second =
        subscribers().stream().filter(name -> !name.equals(first)).findAny().orElse(first);
    assertNotEquals(first, second, "two processes with one --client-name");
    assertContains(second, exits(3, "drain", "cart", "a", "--wait=0").out());

    Files.delete(directory.resolve("broken"));
    ok("drain", "cart", "a");
    assertEquals("b ", read("loaded"));

    ok("drain", "cart", "b");
    assertEquals("", read("loaded"));
    ok("drain", "cart", "a", "--cancel");
    awaitContent("loaded", "a ");
  }

  @Test
  void aRejectedFileIsNeverInstalledAndConfirmsNothing() throws IOException {
    register("a", Map.of());
    register("b", Map.of());
    file("out/f", "by hand");
    String check =
        file("check", "cd $(dirname $0); cp out/f installed; cp $1 checked; ! [ -e strict ]");
    start(IDS, "--check=sh " + check + " {}", "--", "true");
    awaitContent("out/f", "a b ");
    assertEquals("by hand", read("out/.f.orig"));

    file("strict", "");
    exits(3, "drain", "cart", "a", "--wait=0");
    awaitFailures("The check of f exited with 1", 2);
    assertEquals("a b ", read("out/f"));
    exits(3, "drain", "cart", "a", "--wait=0");

    Files.delete(directory.resolve("strict"));
    ok("drain", "cart", "a");
    assertEquals(
        List.of("a b ", "b ", "b "),
        Stream.of("installed", "checked", "out/f").map(this::read).toList());
  }

  @Test
  void followsValuesAndHaltsACanaryThatCannotBeRendered() throws IOException {
    register("a", Map.of());
    String good = "service=cart\nunused=${random.uuid}\n";
    ok("config", "put", "edge.properties", file("values", good + "pool=1\n"));
    start(
        "{config('pool')} {service(config('service')).size}",
        "--app=edge",
        "--client-name=edge-1",
        "--",
        "true");
    awaitContent("out/f", "1 1");
    ok("config", "put", "edge.properties", file("values", good + "pool=2\n"));
    awaitContent("out/f", "2 1");

    ok(
        "rollout",
        "start",
        "edge.properties",
        file("bad", "service=crat\npool=3\n"),
        "--clients=edge-1");
    Await.until(
        "halted",
        () -> run(new ByteArrayOutputStream(), "rollout", "status", "edge.properties").exit() == 3);
    assertEquals("2 1", read("out/f"));
    assertContains("no instance of [crat]", exits(3, "rollout", "status", "edge.properties").out());

    register("b", Map.of());
    awaitContent("out/f", "2 2");
  }

  @Test
  void anUnknownServiceEmptiesNoExistingFile() throws IOException {
    file("out/f", "by hand");
    assertContains("no instance of [cart]", once(1, IDS).err());
    start(IDS, "--", "true");
    awaitFailures("no instance of [cart]", 1);
    assertEquals("by hand", read("out/f"));

    register("a", Map.of());
    awaitContent("out/f", "a ");
    Await.until(
        "a confirmation",
        () ->
            given().get(api("/services/cart/subscribers")).<Integer>path("subscribers[0].confirmed")
                > 0);
    given().delete(api("/services/cart/instances/a")).then().statusCode(200);
    awaitContent("out/f", "");
  }

  @Test
  void rejectsMistakesWithoutWriting() throws IOException {
    register("a", Map.of());
    ok("config", "put", "edge.properties", file("values", "url=${db.url}\n"));
    assertContains("adress", once(1, "{#for it in service('cart')}{it.adress}{/for}").err());
    assertContains("'pol' has no value", once(1, "{config('pol')}", "--app=edge").err());
    assertContains("${db.url}", once(1, "{config('url')}", "--app=edge").err());
    assertContains("requires --app", once(1, "{config('url')}").err());
    assertContains("selector", once(1, "{service('cart', 'where', '((')}").err());
    assertContains("missing", once(1, IDS, "-n", "missing").err());
    assertContains("with {}", once(1, IDS, "--check=true").err());
    assertContains("without a shell", once(1, IDS, "--check=true && false {}").err());
    assertContains("no-such-check", once(1, IDS, "--check=no-such-check {}").err());
    assertContains("reload command", exits(1, arguments(IDS)).err());
    assertContains("1 s", once(3, IDS, "--check=tail -f {}", "--timeout=1").err());
    assertNull(read("out/f"));
    assertFalse(
        Stream.of(directory.resolve("out").toFile().list())
            .anyMatch(name -> name.endsWith(".tmp")));
  }

  private void register(String id, Map<String, ?> fields) throws IOException {
    Map<String, Object> body = new HashMap<>(fields);
    body.putAll(Map.of("address", "10.0.0.1", "port", 80, "ttlSeconds", 600));
    put("/services/cart/instances/" + id, body);
  }

  /** Performs an action on 1,020 instances, which are more than one page has. */
  private void bulk(String action, Map<String, ?> fields) throws IOException {
    for (int batch = 0; batch < 3; batch++) {
      List<Map<String, Object>> entries = new ArrayList<>();
      for (int i = 0; i < 340; i++) {
        Map<String, Object> entry = new HashMap<>(fields);
        entry.putAll(Map.of("service", "cart", "id", batch + "-" + i));
        entries.add(entry);
      }
      given()
          .contentType("application/json")
          .body(ApiClient.JSON.writeValueAsString(Map.of(action, entries)))
          .post(api("/instances"))
          .then()
          .statusCode(200);
    }
  }

  private void put(String path, Map<String, ?> body) throws IOException {
    var response =
        given()
            .contentType("application/json")
            .body(ApiClient.JSON.writeValueAsString(body))
            .put(api(path));
    assertEquals(2, response.statusCode() / 100, response::asString);
  }

  private List<String> subscribers() {
    return given().get(api("/services/cart/subscribers")).path("subscribers.client");
  }

  private String[] arguments(String template, String... options) throws IOException {
    String out = directory.resolve("out").toString();
    return Stream.concat(
            Stream.of("sync", out, "--template", file("f.qute", template)), Stream.of(options))
        .toArray(String[]::new);
  }

  private Run once(int exit, String template, String... options) throws IOException {
    return exits(
        exit,
        arguments(
            template,
            Stream.concat(Stream.of("--once"), Stream.of(options)).toArray(String[]::new)));
  }

  private void start(String template, String... options) throws IOException {
    String[] arguments = arguments(template, options);
    Thread sync = new Thread(() -> run(new ByteArrayOutputStream(), err, arguments));
    running.add(sync);
    sync.start();
  }

  private String read(String name) {
    try {
      return Files.readString(directory.resolve(name));
    } catch (IOException absent) {
      return null;
    }
  }

  private void awaitContent(String name, String expected) {
    Await.that(name).untilAsserted(() -> assertEquals(expected, read(name), err.toString(UTF_8)));
  }

  private void awaitFailures(String message, int count) {
    Await.until(
        message,
        () -> err.toString(UTF_8).lines().filter(line -> line.contains(message)).count() >= count);
  }
}
