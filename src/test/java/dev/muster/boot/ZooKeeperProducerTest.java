package dev.muster.boot;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.containsString;

import io.quarkus.test.junit.QuarkusTest;
import org.junit.jupiter.api.Test;

/** Tests that a node with the default settings starts the ZooKeeper server. */
@QuarkusTest
class ZooKeeperProducerTest {

  @Test
  void exportsZooKeeperMetrics() {
    given()
        .get("/q/metrics")
        .then()
        .body(containsString("\nmuster_zookeeper_connections "))
        .body(containsString("\nmuster_zookeeper_requests_total "));
  }
}
