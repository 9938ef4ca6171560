package dev.muster.boot;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.containsString;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.protocol.rest.DnsAndChecks;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.io.IOException;
import java.time.Duration;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** Tests a node that has DNS enabled. */
@QuarkusTest
@TestProfile(DnsAndChecks.class)
class DnsProducerTest {
  @ConfigProperty(name = "muster.dns.port")
  int port;

  @Test
  void resolvesRegisteredInstance() throws IOException {
    given().put("/api/v1/namespaces/shop").then().statusCode(201);
    given()
        .contentType("application/json")
        .body("{\"address\":\"10.0.0.7\",\"port\":8443}")
        .put("/api/v1/namespaces/shop/services/payment/instances/p1")
        .then()
        .statusCode(201);
    SimpleResolver resolver = new SimpleResolver("127.0.0.1");
    resolver.setPort(port);
    resolver.setTimeout(Duration.ofSeconds(30));
    Name name = Name.fromString("payment.shop.cluster.example.");
    Message response = resolver.send(Message.newQuery(Record.newRecord(name, Type.A, DClass.IN)));
    assertEquals(1, response.getSection(Section.ANSWER).size());
    Record record = response.getSection(Section.ANSWER).get(0);
    assertEquals("10.0.0.7", record.rdataToString());
    assertEquals(2, record.getTTL());
    given()
        .get("/q/metrics")
        .then()
        .body(
            containsString(
                "muster_dns_queries_total{rcode=\"NOERROR\",transport=\"udp\",type=\"A\"}"));
  }
}
