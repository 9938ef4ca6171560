package dev.muster.canary;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The example shop follows a publish, a canary and a drain on three nodes with TLS and tokens. The
 * Spring storefront calls the Quarkus cart, which calls the catalog with a shared secret.
 */
class SecuredDeliveryIT {
  private static final Path EXAMPLES = Path.of("../..");
  private static final List<String> CANARIES = List.of("cart-1", "storefront-1");
  private static final List<String> OTHERS = List.of("cart-2", "storefront-2");

  private record Instance(Process process, String url) {}

  private final Map<String, Instance> instances = new HashMap<>();
  private final Servers servers;
  private final SecureCluster cluster;
  private String token = "";

  SecuredDeliveryIT() throws IOException, GeneralSecurityException {
    servers = new Servers();
    cluster = new SecureCluster(servers);
  }

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void springAndQuarkusFollowAPublishACanaryAndADrain() throws Exception {
    try (servers) {

      cluster.start();
      deploy();

      send("PUT", "/configs/application.yml", shared("CHF"));
      awaitCurrency(CANARIES, "CHF");
      awaitCurrency(OTHERS, "CHF");

      String rollout = "/rollouts/application.yml";
      send("PUT", rollout + "?clients=cart-1,storefront@storefront-1", shared("GBP"));
      awaitCurrency(CANARIES, "GBP");
      Servers.until("both report", () -> send("GET", rollout, "").path("applied").asInt() == 2);
      OTHERS.forEach(id -> assertEquals("CHF", currency(id), id));
      send("POST", rollout + "?promote=true", "");
      awaitCurrency(OTHERS, "GBP");

      drainAndKill("catalog", "catalog-2");
      drainAndKill("cart", "cart-2");
      // With round robin, every second call would reach a dead instance.
      for (int i = 0; i < 4; i++) {
        assertEquals(200, order("cart-1").status());
        assertEquals(200, Servers.get(instance("storefront-1").url).status());
        assertEquals(200, Servers.get(instance("storefront-2").url).status());
      }
    }
  }

  private void deploy() throws IOException {
    send("PUT", "", "{}");
    token = cluster.createToken("shop", "read", "register", "reveal");
    send("PUT", "/configs/secrets/catalog.yml?secret=true", "catalog.api-key: tulip7");
    send("PUT", "/configs/application.yml", shared("EUR"));
    for (String application : List.of("catalog", "cart", "storefront")) {
      String file = application + ".yml";
      send("PUT", "/configs/" + file, Files.readString(EXAMPLES.resolve("config-repo/" + file)));
      start(application, application + "-1");
      start(application, application + "-2");
      String passing = "/services/" + application + "/instances?health=passing";
      Servers.until(
          application + " serves",
          () -> cluster.find("namespaces/shop" + passing).path("instances").size() == 2);
    }
    awaitCurrency(CANARIES, "EUR");
    awaitCurrency(OTHERS, "EUR");
    assertEquals(200, order("cart-1").status());
    assertEquals(200, order("cart-2").status());
  }

  private void start(String application, String id) {
    int port = Servers.freePort();
    List<String> properties =
        new ArrayList<>(
            List.of(
                "muster.url=" + String.join(",", cluster.urls),
                "muster.token=" + token,
                "muster.tls.ca=" + cluster.certificate,
                "muster.cache-directory=" + servers.directory.resolve("cache-" + id),
                "muster.registration.address=127.0.0.1"));
    boolean isSpring = application.equals("storefront");
    properties.addAll(
        isSpring
            ? List.of(
                "muster.instance-id=" + id,
                "muster.start-timeout=90s",
                "server.address=127.0.0.1",
                "server.port=" + port,
                "spring.cloud.inetutils.ignored-interfaces=.*")
            : List.of(
                "muster.registration.instance-id=" + id,
                "muster.client-name=" + id,
                "muster.start-timeout-millis=90000",
                "quarkus.http.host=127.0.0.1",
                "quarkus.http.port=" + port));
    Path target = EXAMPLES.resolve(application).resolve("target");
    Path jar = target.resolve(isSpring ? "storefront.jar" : "quarkus-app/quarkus-run.jar");
    instances.put(
        id, new Instance(servers.java(id, jar.toString(), properties), "http://127.0.0.1:" + port));
  }

  /** The lease outlasts the kill, so only the drain keeps the callers away. */
  private void drainAndKill(String service, String id) {
    String drain = "/services/" + service + "/instances/" + id + "/drain";
    send("PUT", drain, "");
    Servers.until(id + " is drained", () -> send("GET", drain, "").path("drained").asBoolean());
    instance(id).process.destroyForcibly().onExit().join();
  }

  private void awaitCurrency(List<String> ids, String currency) {
    ids.forEach(id -> Servers.until(id + " has " + currency, () -> currency(id).equals(currency)));
  }

  private String currency(String id) {
    var response = Servers.get(instance(id).url + (id.startsWith("cart") ? "/cart" : "/"));
    return response.status() == 200 ? response.json().path("currency").asText() : "";
  }

  private Servers.Response order(String cart) {
    return Servers.send("PUT", instance(cart).url + "/cart/tea?quantity=1", "");
  }

  private Instance instance(String id) {
    return Objects.requireNonNull(instances.get(id));
  }

  private static String shared(String currency) {
    return "muster.include: secrets/catalog.yml\nshop.currency: " + currency + "\n";
  }

  private JsonNode send(String method, String path, String body) {
    return cluster.send(method, "namespaces/shop" + path, body);
  }
}
