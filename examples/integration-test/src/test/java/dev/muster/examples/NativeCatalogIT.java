package dev.muster.examples;

import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.hamcrest.MatcherAssert.assertThat;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.everyItem;
import static org.hamcrest.Matchers.matchesPattern;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.muster.client.Instance;
import dev.muster.client.Muster;
import dev.muster.client.MusterNode;
import io.restassured.path.json.JsonPath;
import io.restassured.response.ValidatableResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Takes two processes of the executable that {@link NativeBuildIT} has built through their life.
 */
@EnabledIfSystemProperty(
    named = "muster.soak",
    matches = "true",
    disabledReason = "Run .ci/release")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(OrderAnnotation.class)
class NativeCatalogIT {
  private static final String ITEM = "configs/catalog.yml";
  private static final String ROLLOUT = "rollouts/catalog.yml";
  private static final int EXIT_FOR_RESTART = 75;
  private static final int IN_CART = 7;

  private final Path directory =
      Files.createTempDirectory(Path.of("target").toAbsolutePath(), "native-");
  private final SecuredShop shop = new SecuredShop(directory);
  private final Muster client = shop.client();
  private final HttpServer cart =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final List<Catalog> catalogs = List.of(new Catalog("one"), new Catalog("two"));

  NativeCatalogIT() throws Exception {}

  @BeforeAll
  void startCart() {
    cart.createContext(
        "/cart/tea/quantity",
        exchange -> {
          exchange.getResponseHeaders().add("Content-Type", "text/plain");
          exchange.sendResponseHeaders(200, 0);
          exchange.getResponseBody().write(Integer.toString(IN_CART).getBytes(UTF_8));
          exchange.close();
        });
    cart.start();
    client.register("cart", Instance.of("cart", "127.0.0.1", cart.getAddress().getPort()));
  }

  @AfterAll
  void stop() throws InterruptedException {
    catalogs.forEach(Catalog::kill);
    client.close();
    cart.stop(0);
    shop.node.close();
  }

  @Test
  @Order(1)
  void loadsItsConfigurationRegistersAndDiscovers() {
    awaitPrice(350);
    awaitCurrent();
  }

  /** A name that the build had generated would be that of every process. */
  @Test
  @Order(2)
  void eachProcessGeneratesItsOwnName() throws Exception {
    List<String> names = shop.get("applications/catalog").getList("processes.client");
    for (Catalog catalog : catalogs) {
      String pid = "-" + catalog.process.pid() + "-";
      assertEquals(1, names.stream().filter(name -> name.contains(pid)).count(), names::toString);
    }
    assertEquals(2, names.stream().map(name -> name.replaceAll(".*-", "")).distinct().count());
  }

  @Test
  @Order(3)
  void appliesALiveChange() throws Exception {
    shop.put(ITEM, SecuredShop.example("tutorial/new-price.yml"));
    awaitPrice(400);
    awaitCurrent();
    assertThat(catalogs.get(0).log(), containsString("changed: catalog.price-cents.tea"));
    catalogs.forEach(catalog -> assertEquals(List.of(), catalog.exits));
  }

  @Test
  @Order(4)
  void rejectsAValueThatAnInjectionPointCannotConvert() throws Exception {
    assertThat(halt("wrong-type.yml"), containsString("discount-percent is not a valid int"));
  }

  @Test
  @Order(5)
  void itsRequestCountsHaltABadChangeAtTheCanary() throws Exception {
    assertThat(halt("misspelt-key.yml"), matchesPattern("(?s).*4xx status for \\d+ of \\d+.*"));
    assertEquals(
        1, catalogs.stream().filter(catalog -> catalog.log().contains("price-cnets")).count());
  }

  @Test
  @Order(6)
  void aBuildTimeKeyNeedsANewBuild() throws Exception {
    String key = "quarkus.http.root-path";
    String published = SecuredShop.example("tutorial/new-price.yml");
    shop.put(ITEM, key + ": /api\n" + published);
    eventually(() ->
        assertEquals(
            List.of(List.of(key), List.of(key)),
            shop.get("reports/catalog.yml").getList("reports.buildKeys")));
    shop.put(ITEM, published);
    awaitCurrent();
  }

  @Test
  @Order(7)
  void restartsForAStartupValue() throws Exception {
    shop.put(ITEM, SecuredShop.example("tutorial/discount.yml"));
    awaitPrice(315);
    awaitCurrent();
    catalogs.forEach(catalog -> assertEquals(List.of(EXIT_FOR_RESTART), catalog.exits));
  }

  @Test
  @Order(8)
  void deregistersWhenItIsStopped() throws Exception {
    Process process = catalogs.get(1).process;
    process.destroy();
    process.waitFor();
    assertEquals(List.of("one"), shop.get("services/catalog/instances").getList("instances.id"));
  }

  @Test
  @Order(9)
  void startsFromItsCacheWithoutAServer() throws Exception {
    Catalog catalog = catalogs.get(0);
    shop.node.kill();
    catalog.kill();
    catalog.start();
    eventually(() -> catalog.assertPrice(315));
    assertThat(catalog.log(), containsString("Loaded configuration from the cache"));
  }

  /** Rolls one of the tutorial's files out, and returns why the rollout has halted. */
  private String halt(String file) throws Exception {
    shop.put(ROLLOUT + "?steps=10:10m,100", SecuredShop.example("tutorial/" + file));
    eventually(() -> assertEquals("halted", shop.get(ROLLOUT).getString("rollout.state")));
    String reason = shop.get(ROLLOUT).getString("rollout.why");
    shop.delete(ROLLOUT);
    awaitPrice(400);
    return reason;
  }

  private void awaitPrice(int cents) {
    eventually(() -> catalogs.forEach(catalog -> catalog.assertPrice(cents)));
  }

  private void awaitCurrent() {
    eventually(() -> {
      JsonPath application = shop.get("applications/catalog");
      assertEquals(List.of("one", "two"), application.getList("processes.instance.sort()"));
      assertThat(application.getList("processes.status"), everyItem(equalTo("current")));
      assertEquals(
          List.of("passing", "passing"),
          shop.get("services/catalog/instances").getList("instances.health"));
    });
  }

  /** Waits for an assertion. Meanwhile, it acts as the processes' supervisor and their callers. */
  private void eventually(ThrowingRunnable assertion) {
    await("logs in " + directory)
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(200))
        .atMost(Duration.ofMinutes(4))
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(() -> {
          for (Catalog catalog : catalogs) {
            catalog.superviseAndCall();
          }
          assertion.run();
        });
  }

  /** A process, with a port, an instance ID and a cache that outlast its restarts. */
  private final class Catalog {
    final int port = MusterNode.freePort();
    final String url = "http://127.0.0.1:" + port + "/products/tea";
    final List<Integer> exits = new ArrayList<>();
    final String id;
    Process process;

    Catalog(String id) throws IOException {
      this.id = id;
      this.process = launch();
    }

    void start() throws IOException {
      process = launch();
    }

    private Process launch() throws IOException {
      ProcessBuilder builder =
          new ProcessBuilder(
              Shop.ROOT.resolve(NativeBuildIT.EXECUTABLE).toString(),
              "-Dquarkus.http.host=127.0.0.1",
              "-Dquarkus.http.port=" + port,
              "-Dmuster.registration.instance-id=" + id,
              "-Dmuster.restart=exit",
              "-Dmuster.restart-delay=0s");
      builder.environment().putAll(shop.environment(directory.resolve(id)));
      return builder
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.appendTo(directory.resolve(id + ".log").toFile()))
          .start();
    }

    void superviseAndCall() throws IOException {
      if (process.isAlive()) {
        given().get(url);
        price();
      } else if (process.exitValue() == EXIT_FOR_RESTART) {
        exits.add(process.exitValue());
        start();
      }
    }

    ValidatableResponse price() {
      return given().header("Api-Key", SecuredShop.API_KEY).get(url + "/price").then();
    }

    void assertPrice(int cents) {
      assertTrue(process.isAlive(), this::log);
      given().get(url).then().body("priceCents", equalTo(cents)).body("inCart", equalTo(IN_CART));
      price().body(equalTo(Integer.toString(cents)));
    }

    String log() {
      return assertDoesNotThrow(() -> Files.readString(directory.resolve(id + ".log")));
    }

    void kill() {
      process.destroyForcibly().onExit().join();
    }
  }
}
