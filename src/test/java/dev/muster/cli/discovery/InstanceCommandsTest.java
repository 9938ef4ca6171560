package dev.muster.cli.discovery;

import static io.restassured.RestAssured.given;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.CliFixture;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.RestAssured;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Registers instances, and takes their hosts out of traffic. */
@QuarkusTest
class InstanceCommandsTest extends CliFixture {
  @Test
  void registeringAgainKeepsWhatIsNotNamed() {
    String register = "register db p --address 127.0.0.1 --port " + RestAssured.port;
    String rules = "{\"weights\":[{\"where\":\"zone=z\",\"weight\":7}]}";
    ok((register + " --check-tcp --check-http /a --zone z --tag t --meta a=1").split(" ", -1));
    given().contentType("application/json").body(rules).put(api("/services/db/weights"));

    ok((register + " --check-http /b --meta b=2").split(" ", -1));
    var kept = given().get(api("/services/db/instances/p")).jsonPath();
    ok((register + " --weight 2").split(" ", -1));
    var weighted = given().get(api("/services/db/instances/p")).jsonPath();
    ok((register + " --replace").split(" ", -1));
    var replaced = given().get(api("/services/db/instances/p")).jsonPath();

    assertEquals(1, kept.getInt("weight"), "a rule's weight does not become the instance's own");
    assertEquals(2, weighted.getInt("weight"));
    assertEquals(2, weighted.getList("checks").size());
    assertEquals("/b", weighted.getString("checks.find { it.type == 'http' }.path"));
    assertEquals(Map.of("a", "1", "b", "2"), weighted.getMap("metadata"));
    assertEquals(List.of("t"), weighted.getList("tags"));
    assertEquals("z", weighted.getString("zone"));
    assertNull(replaced.get("checks"));
    assertNull(replaced.get("zone"));
  }

  @Test
  void anInstanceNeedsNoHeartbeatsAndStaysUntilItIsDeregistered() throws IOException {
    String register = "register cart c1 --address 127.0.0.1 --port 81";
    String labels = " --tag a --tag b --meta path=/x=1 --zone z --version 2 --weight 3";
    assertContains("Registered instance c1", ok((register + labels).split(" ", -1)).out());
    var instance = given().get(api("/services/cart/instances/c1")).jsonPath();
    assertNull(instance.get("session"));
    assertNull(instance.get("ttlSeconds"));
    assertEquals(List.of("a", "b"), instance.getList("tags"));
    assertEquals(Map.of("path", "/x=1"), instance.getMap("metadata"));
    assertEquals(
        List.of("passing", "z", "2", "3"),
        Stream.of("health", "zone", "version", "weight").map(instance::getString).toList());

    assertContains("Updated instance c1", ok(register.replace("81", "82").split(" ", -1)).out());
    assertEquals(82, ok("services", "cart", "--json").json().at("/0/port").asInt());

    assertContains("No instance of 'cart' is serving", ok("deregister", "cart", "c1").err());
    assertEquals(0, ok("services", "cart", "--json").json().size());
    assertContains(
        "not registered in namespace '" + namespace, exits(1, "deregister", "cart", "c1").err());
    exits(2, "register", "cart", "c1", "--port", "81");
  }

  @Test
  void anInstanceWithChecksWaitsForThem() {
    String port = Integer.toString(RestAssured.port);
    ok(
        "register",
        "db",
        "d1",
        "--address=127.0.0.1",
        "--port",
        port,
        "--check-tcp",
        "--check-http=/missing");
    var instance = given().get(api("/services/db/instances/d1")).jsonPath();
    ok("deregister", "db", "d1");
    assertEquals("critical", instance.getString("health"));
    assertEquals(Set.of("tcp", "http"), Set.copyOf(instance.getList("checks.type", String.class)));
    assertEquals("/missing", instance.getString("checks.find { it.type == 'http' }.path"));
  }

  @Test
  void aServiceMayHaveTheNameOfACommand() throws IOException {
    for (String name : List.of("register", "deregister", "maintenance", "audit", "search")) {
      ok("register", name, name, "--address", "127.0.0.1", "--port", "81");
      assertEquals(name, ok("services", name, "--json").json().at("/0/id").asText());
      ok("deregister", name, name);
    }
  }

  @Test
  void aHostGoesIntoMaintenanceAndReturns() throws IOException {
    String host = namespace + ".test";
    ok("register", "cart", "c1", "--address", host, "--port", "81");
    String loss = namespace + "/cart loses every serving instance";
    assertContains(loss, ok("maintenance", "begin", host, "--dry-run").err());
    assertFalse(ok("maintenance", "list").out().contains(host));

    Run begun = ok("maintenance", "begin", host, "--reason", "new disk");
    assertEquals(host + " is in maintenance, with 1 instance.\n", begun.out());
    assertContains(loss, begun.err());
    assertContains("new disk", ok("maintenance", "list").out());
    assertContains("(maintenance)", ok("services", "cart").out());

    JsonNode ended = ok("maintenance", "end", host, "--json").json();
    assertEquals(1, ended.path("instances").asInt());
    assertFalse(ok("services", "cart").out().contains("maintenance"));
    assertContains(host, exits(1, "maintenance", "end", host).err());
  }

  @Test
  void aHostWithoutInstancesNeedsForce() {
    String host = namespace + ".test";
    assertContains("--force", exits(3, "maintenance", "begin", host).err());
    exits(3, "maintenance", "begin", host, "--dry-run");
    assertFalse(ok("maintenance", "list").out().contains(host));

    ok("maintenance", "begin", host, "--force");
    ok("register", "cart", "c1", "--address", host, "--port", "81");
    assertContains("(maintenance)", ok("services", "cart").out());
    ok("maintenance", "end", host);
  }
}
