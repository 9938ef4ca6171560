package dev.muster.protocol.dns;

import static dev.muster.protocol.dns.DnsFixture.at;
import static dev.muster.protocol.dns.DnsFixture.tagged;
import static dev.muster.protocol.dns.DnsFixture.withMetadata;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.history.ServiceRecord;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.Health;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.peer.MemoryPeers;
import dev.muster.subscription.ClusterSubscriptions;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

class ConsulZoneTest {
  private final DnsFixture fixture = new DnsFixture();
  private DnsSettings settings =
      DnsSettings.of("127.0.0.1", 0, "muster.", 1, 1232)
          .withTxtRecords(true)
          .withConsul("consul.", DnsFixture.NAMESPACE, "dc1");

  @BeforeEach
  void register() {
    fixture.put("Web", "a", tagged(at("10.0.0.1", 80), "primary", "v1.2"));
    fixture.put("Web", "b", at("10.0.0.2", 81).withWeight(5));
    fixture.put("Web", "failed", at("10.0.0.3", 80));
    fixture.reportHealth("Web", "failed", Health.CRITICAL);
    fixture.put("saas", "s", at("db.example.com", 5432));
    fixture.put(
        "db",
        "db1:db",
        withMetadata(
            at("10.0.0.9", 5432),
            null,
            Map.of(
                "consul.node",
                "db1",
                "consul.fields",
                "{\"Ports\":[{\"Name\":\"Admin\",\"Port\":9187}]}",
                "consul.no-address",
                "true",
                "consul.node-address",
                "10.0.0.9",
                "consul.node-meta",
                "{\"rack\":\"r1\"}")));
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          web.service.consul               | A    | NOERROR 10.0.0.1, 10.0.0.2
          WEB.service.dc1.consul           | A    | NOERROR 10.0.0.1, 10.0.0.2
          primary.web.service.consul       | A    | NOERROR 10.0.0.1
          v1.2.web.service.dc1.consul      | A    | NOERROR 10.0.0.1
          web.service.consul               | AAAA | NOERROR
          _web._tcp.service.consul         | SRV  | NOERROR 1 1 80 0a000001.addr.dc1.consul., 1 5 81 0a000002.addr.dc1.consul.
          _web._primary.consul             | SRV  | NOERROR 1 1 80 0a000001.addr.dc1.consul.
          0a000001.addr.dc1.consul         | A    | NOERROR 10.0.0.1
          db.service.consul                | SRV  | NOERROR 1 1 5432 db1.node.dc1.consul.
          admin.port.db.service.consul     | SRV  | NOERROR 1 1 9187 db1.node.dc1.consul.
          other.port.db.service.consul     | SRV  | NXDOMAIN
          db1.node.dc1.consul              | A    | NOERROR 10.0.0.9
          db1.node.consul                  | TXT  | NOERROR rack=r1
          saas.service.consul              | A    | NOERROR db.example.com.
          saas.service.consul              | CNAME | NOERROR db.example.com.
          saas.service.consul              | TXT  | NOERROR db.example.com.
          web.service.consul               | TXT  | NOERROR
          saas.shop.muster                 | A    | NOERROR db.example.com.
          service.consul                   | A    | NOERROR
          replica.web.service.consul       | A    | NXDOMAIN
          web.service.dc2.consul           | A    | NXDOMAIN
          db2.node.consul                  | A    | NXDOMAIN
          nearest.query.consul             | A    | NOTIMP
          web.shop.muster                  | A    | NOERROR 10.0.0.1, 10.0.0.2
          """)
  void resolvesConsulNames(String name, String type, String expected) throws IOException {
    assertEquals(expected, resolve(name, type));
  }

  @Test
  void handlesSpacesPortZeroAndLongMetadata() throws IOException {
    fixture.put("my$20app", "a", at("10.0.0.1", 80));
    fixture.put(
        "my$20app",
        "worker",
        withMetadata(at("10.0.0.2", 0), null, Map.of("long", "x".repeat(2_000), "short", "y")));

    assertEquals("NOERROR 10.0.0.1, 10.0.0.2", resolve("my app.service.consul", "A"));
    assertEquals("NOERROR 10.0.0.1, 10.0.0.2", resolve("my app.shop.muster", "A"));
    assertEquals("NOERROR 0 1 80 0a000001.addr.muster.", resolve("my app.shop.muster", "SRV"));
    assertEquals(
        "NOERROR id=worker address=10.0.0.2 port=0 weight=1 metadata.short=y",
        resolve("worker.id.my app.shop.muster", "TXT"));
  }

  @Test
  void anInstanceFollowsTheAddressOfItsNode() throws IOException {
    var responder = new Responder(settings, new Random(1)::nextDouble);
    assertEquals("NOERROR 10.0.0.9", resolve(responder, "db.service.consul", "A"));
    fixture.put(
        AgentOptions.NODES_SERVICE,
        "db1:node",
        withMetadata(
            at("10.0.0.8", 1),
            null,
            Map.of("consul.node", "db1", "consul.node-address", "10.0.0.8")));
    assertEquals("NOERROR 10.0.0.8", resolve(responder, "db.service.consul", "A"));
  }

  @Test
  void followsCnamesWithinItsOwnDomains() throws IOException {
    fixture.put("alias", "a", at("db.service.consul", 5432));
    fixture.put("loop", "a", at("loop.shop.muster", 5432));
    assertEquals("NOERROR 10.0.0.9, db.service.consul.", resolve("alias.service.consul", "A"));
    assertEquals("NOERROR 10.0.0.9, db.service.consul.", resolve("alias.shop.muster", "A"));
    assertEquals("NOERROR db.service.consul.", resolve("alias.shop.muster", "CNAME"));
    assertEquals("NOERROR loop.shop.muster.", resolve("loop.shop.muster", "A"));
  }

  /** A payload of 0 stands for TCP. Consul also returns 74 addresses in 1,232 bytes. */
  @ParameterizedTest
  @CsvSource({
    "big.shop.muster,    A,   100,  0,    100,  false",
    "big.shop.muster,    SRV, 100,  0,    100,  false",
    "big.shop.muster,    TXT, 100,  0,    100,  false",
    "big.service.consul, A,   100,  0,    100,  false",
    "big.service.consul, SRV, 100,  0,    100,  false",
    "big.service.consul, A,   100,  1232, 74,   false",
    "big.service.consul, A,   100,  512,  29,   true",
    "big.shop.muster,    TXT, 1200, 0,    1129, false"
  })
  void returnsAllRecordsThatFit(
      String name, String type, int instances, int payload, int records, boolean truncated)
      throws IOException {
    for (int i = 0; i < instances; i++) {
      fixture.put(
          "big", "i" + (1_000 + i), at("10.1.%d.%d".formatted(i / 100 + 10, i % 100 + 100), 80));
    }
    Message query =
        Message.newQuery(
            Record.newRecord(Name.fromString(name, Name.root), Type.value(type), DClass.IN));
    query.addRecord(new OPTRecord(payload, 0, 0), Section.ADDITIONAL);
    var responder = new Responder(settings, new Random(1)::nextDouble);
    Responder.Query read = responder.read(query.toWire(), payload > 0);
    var response = new Message(responder.respond(read, fixture.catalog.snapshot()).bytes().array());
    assertEquals(records, Set.copyOf(response.getSection(Section.ANSWER)).size());
    assertEquals(truncated, response.getHeader().getFlag(Flags.TC));
  }

  @Test
  void aQuestionForACrashedServiceShowsThatItHasCallers() throws IOException {
    Path records = ServiceRecord.ALL.child(DnsFixture.NAMESPACE);
    var lost = Change.attributes(Map.of("lost", "1"));
    fixture.write(
        List.of(
            new Change.Ensure(ServiceRecord.ALL, NodeLifetime.persistent()),
            new Change.Ensure(records, NodeLifetime.persistent()),
            new Change.Put(records.child("Mailer"), Bytes.EMPTY, lost),
            new Change.Put(records.child("ledger"), Bytes.EMPTY, lost),
            new Change.Put(records.child("retired"), Bytes.EMPTY, Change.attributes(Map.of()))));
    for (String name :
        List.of(
            "mailer.shop.muster",
            "ledger.service.consul",
            "retired.shop.muster",
            "typo.service.consul")) {
      assertTrue(resolve(name, "A").startsWith("NXDOMAIN"), name);
    }
    var cluster =
        new ClusterSubscriptions(fixture.store, new MemoryPeers("local"), fixture.readers, () -> 0);
    assertEquals(
        List.of("ledger", "Mailer"),
        List.copyOf(cluster.calledServices(NamespaceNodes.services(DnsFixture.NAMESPACE)).join()));
  }

  @Test
  void txtRecordsCanBeTurnedOff() throws IOException {
    assertTrue(resolve("db.shop.muster", "TXT").contains("metadata."));
    settings = settings.withTxtRecords(false);
    assertEquals("NOERROR", resolve("db.shop.muster", "TXT"));
    assertEquals("NOERROR", resolve("db1.node.consul", "TXT"));
    assertEquals("NOERROR 10.0.0.9", resolve("db.shop.muster", "A"));
  }

  private String resolve(String name, String type) throws IOException {
    return resolve(new Responder(settings, new Random(1)::nextDouble), name, type);
  }

  private String resolve(Responder responder, String name, String type) throws IOException {
    Record question =
        Record.newRecord(Name.fromString(name, Name.root), Type.value(type), DClass.IN);
    Responder.Query query = responder.read(Message.newQuery(question).toWire(), false);
    Responder.Reply reply = responder.respond(query, fixture.catalog.snapshot());
    String answers =
        new Message(reply.bytes().array())
            .getSection(Section.ANSWER).stream()
                .map(Record::rdataToString)
                .sorted()
                .collect(Collectors.joining(", "));
    return (reply.rcode() + " " + answers).strip();
  }
}
