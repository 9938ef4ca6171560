package dev.muster.examples;

import static org.awaitility.Awaitility.await;
import static org.hamcrest.MatcherAssert.assertThat;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.everyItem;
import static org.hamcrest.Matchers.greaterThanOrEqualTo;
import static org.hamcrest.Matchers.oneOf;

import io.restassured.response.ValidatableResponse;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Follows the README against real processes. The tests share one shop and run in any order. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ShopIT {
  private static final String CATALOGS = "/services/catalog/instances";

  private final Shop shop;

  ShopIT() throws IOException {
    shop = new Shop("examples/start");
  }

  @AfterAll
  void stop() {
    shop.close();
  }

  @Test
  void loadsTheProdProfileOfTheImportedRepository() {
    orderTea(2).body("currency", equalTo("EUR")).body("totalCents", equalTo(2 * 350 + 490));
    orderTea(11).statusCode(400).body("error", equalTo("quantity must be 1 to 10"));
  }

  @Test
  void servicesCallEachOtherThroughStork() {
    orderTea(3).statusCode(200);
    shop.catalog("catalog-1").get("/products/tea").then().body("inCart", equalTo(3));
    shop.cart().put("/cart/unknown?quantity=1").then().statusCode(404);
  }

  @Test
  void starterLoadsItsConfigurationRegistersFindsTheCartAndAppliesAChange() {
    orderTea(4).statusCode(200);
    shop.storefront()
        .get("/")
        .then()
        .body("greeting", equalTo("Welcome to the tea shop"))
        .body("currency", equalTo("EUR"))
        .body("cart.lines.tea.quantity", equalTo(4));
    shop.muster()
        .get("/services/storefront/instances")
        .then()
        .body("instances.health", equalTo(List.of("passing")));

    put("/configs/storefront-prod.yml", "storefront.greeting: Sale");
    eventually(() -> shop.storefront().get("/").then().body("greeting", equalTo("Sale")));
  }

  @Test
  void unmodifiedSpringClientsLoadTheirConfigurationRegisterAndFindTheCart() {
    orderTea(4).statusCode(200);
    shop.kiosk()
        .get("/")
        .then()
        .body("greeting", equalTo("Order here"))
        .body("currency", equalTo("EUR"))
        .body("cart.lines.tea.quantity", equalTo(4));
    shop.muster()
        .get("/services/kiosk/instances")
        .then()
        .body("instances.health", equalTo(List.of("passing")));
  }

  @Test
  void everyKindOfClientReadsTextUnchanged(@TempDir Path directory) throws Exception {
    new TextJourney(shop::muster, directory).travelTo("shop");
    awaitCurrency(TextJourney.TEXT);

    // A client of Spring Cloud Config reads its values only at its start.
    int port;
    try (ServerSocket free = Shop.freePort()) {
      port = free.getLocalPort();
    }
    Process stand = shop.startKiosk("stand", port);
    try {
      await()
          .atMost(Duration.ofMinutes(2))
          .ignoreExceptions()
          .untilAsserted(
              () -> Shop.at(port).get("/").then().body("greeting", equalTo(TextJourney.TEXT)));
    } finally {
      stand.destroyForcibly().onExit().join();
    }

    for (String item : TextJourney.ITEMS.subList(0, 2)) {
      shop.muster().delete("/configs/" + item + "?allow=drop").then().statusCode(200);
    }
    awaitCurrency("EUR");
  }

  private void awaitCurrency(String currency) {
    eventually(() -> orderTea(1).body("currency", equalTo(currency)));
    eventually(() -> shop.storefront().get("/").then().body("currency", equalTo(currency)));
  }

  @Test
  void eachKindOfClientIsOneProcessWithItsInstance() {
    for (String application : List.of("cart", "storefront", "kiosk")) {
      eventually(() ->
          shop.muster()
              .get("/applications/" + application)
              .then()
              .body("processes.instance", equalTo(List.of(application + "-1")))
              .body("processes[0].profiles", equalTo(List.of("prod")))
              .body("status", equalTo("current")));
    }
  }

  @Test
  void bothServicesGetTheSecret() {
    shop.muster().get("/configs?prefix=secrets/").then().body(containsString("\"secret\":true"));
    shop.catalog("catalog-1")
        .header("Api-Key", "wrong")
        .get("/products/tea/price")
        .then()
        .statusCode(403);
    orderTea(1).statusCode(200);
  }

  @Test
  void appliesALiveChangeAndFiresAnEvent() {
    put("/configs/cart-prod.yml", "cart.max-quantity: 20");
    eventually(() -> orderTea(20).statusCode(200));
    eventually(() ->
        assertThat(
            shop.log("cart-1"), containsString("Cart settings changed: [cart.max-quantity]")));

    put("/configs/cart-prod.yml", "cart.max-quantity: 10");
    eventually(() -> orderTea(20).statusCode(400));
  }

  @Test
  void badCanaryHaltsAndIsNeverApplied() {
    String rollout = "/rollouts/cart-prod.yml";
    put(rollout + "?clients=cart-1", "cart: {max-quantity: banana, shipping-cents: 0}");
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> {
          orderTea(1).body("totalCents", equalTo(350 + 490));
          return "halted".equals(shop.muster().get(rollout).path("rollout.state"));
        });
    shop.muster().get(rollout).then().body("rollout.why", containsString("cart.max-quantity"));
    shop.muster().delete(rollout).then().statusCode(200);
  }

  @Test
  void readinessControlsTraffic() {
    put("/configs/catalog-prod.yml", "catalog.maintenance: true");
    eventually(() ->
        shop.muster()
            .get(CATALOGS)
            .then()
            .body("instances.reason", everyItem(equalTo("Not ready: maintenance"))));
    eventually(() -> orderTea(1).statusCode(greaterThanOrEqualTo(500)));

    shop.muster().delete("/configs/catalog-prod.yml?allow=drop").then().statusCode(200);
    eventually(() ->
        shop.muster().get(CATALOGS).then().body("instances.health", everyItem(equalTo("passing"))));
    eventually(() -> orderTea(1).statusCode(200));
  }

  @Test
  void theCartConfirmsADrainThatStillWaitsForTheKiosk() throws Exception {
    String instance = CATALOGS + "/catalog-2";
    orderTea(1).statusCode(200);

    ProcessHandle catalog = shop.process("catalog-2");
    catalog.destroy();
    eventually(() ->
        shop.muster()
            .get(instance + "/drain")
            .then()
            .body("unconfirmed.findAll { it.kind != 'read' }.client", equalTo(List.of()))
            .body("unconfirmed.findAll { it.kind == 'read' }.query", equalTo(List.of("eureka"))));
    catalog.destroyForcibly(); // The drain would wait 35 seconds for the kiosk's Eureka client.
    catalog.onExit().get(60, TimeUnit.SECONDS);
    shop.muster().delete(instance);
    // With round robin, one of two calls would reach the stopped instance.
    orderTea(1).statusCode(200);
    orderTea(2).statusCode(200);
  }

  private ValidatableResponse orderTea(int quantity) {
    return shop.cart().put("/cart/tea?quantity=" + quantity).then();
  }

  private void put(String path, String yaml) {
    shop.muster()
        .contentType("text/plain; charset=UTF-8")
        .body(yaml)
        .put(path)
        .then()
        .statusCode(oneOf(200, 201));
  }

  private static void eventually(ThrowingRunnable assertion) {
    await().atMost(Duration.ofSeconds(30)).untilAsserted(assertion);
  }
}
