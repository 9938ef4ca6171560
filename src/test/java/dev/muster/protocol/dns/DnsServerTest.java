package dev.muster.protocol.dns;

import static dev.muster.protocol.dns.DnsFixture.at;
import static dev.muster.protocol.dns.DnsFixture.get;
import static dev.muster.protocol.dns.DnsFixture.withMetadata;
import static org.hamcrest.Matchers.equalTo;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.store.replicated.UnavailableException;
import java.io.IOException;
import java.net.BindException;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import javax.naming.NameNotFoundException;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.directory.Attributes;
import javax.naming.directory.DirContext;
import javax.naming.spi.NamingManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.ExtendedFlags;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** Tests the DNS server over UDP and TCP with real resolvers. */
class DnsServerTest extends DnsServerTestBase {
  // Responses

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void respondsOverUdpAndTcp(boolean tcp) throws IOException {
    registerInstances(3);
    SimpleResolver resolver = resolver();
    resolver.setTCP(tcp);
    Message query = query("CaRt.Shop.muster.", Type.A);
    query.getHeader().setFlag(Flags.RD);
    Message response = resolver.send(query);

    Header header = response.getHeader();
    assertEquals(Rcode.NOERROR, header.getRcode());
    assertTrue(header.getFlag(Flags.AA) && header.getFlag(Flags.QR) && header.getFlag(Flags.RD));
    assertFalse(header.getFlag(Flags.RA) || header.getFlag(Flags.TC));
    assertEquals(3, response.getSection(Section.ANSWER).size());
    for (Record record : response.getSection(Section.ANSWER)) {
      assertEquals("CaRt.Shop.muster.", record.getName().toString(), "the case is preserved");
      assertEquals(TTL_SECONDS, record.getTTL());
    }
    assertNull(response.getOPT(), "a query without EDNS gets no OPT record");
    assertEquals(List.of((tcp ? "tcp" : "udp") + " A NOERROR"), List.copyOf(observed));
  }

  @ParameterizedTest
  @CsvSource({
    "pay.shop.muster.,  A,    NXDOMAIN",
    "cart.shop.muster., AAAA, NOERROR",
    "cart.shop.muster., MX,   NOERROR"
  })
  void negativeResponseHasSoaWithTtl(String name, String type, String rcode) throws IOException {
    registerInstances(1);
    Message response = resolver().send(query(name, Type.value(type)));
    assertEquals(rcode, Rcode.string(response.getRcode()));
    assertEquals(List.of(), response.getSection(Section.ANSWER));
    SOARecord soa = (SOARecord) response.getSection(Section.AUTHORITY).get(0);
    assertEquals("muster.", soa.getName().toString());
    assertEquals(TTL_SECONDS, soa.getTTL());
    assertEquals(TTL_SECONDS, soa.getMinimum());
  }

  @Test
  void rejectsForeignZonesAndUnsupportedOperations() throws IOException {
    registerInstances(1);
    for (String name : List.of("example.", ".", "muster.example.", "notmuster.")) {
      assertEquals(Rcode.REFUSED, resolver().send(query(name, Type.A)).getRcode(), name);
    }
    Record chaos = Record.newRecord(Name.fromString("cart.shop.muster."), Type.TXT, DClass.CHAOS);
    assertEquals(Rcode.REFUSED, resolver().send(Message.newQuery(chaos)).getRcode());
    assertEquals(Rcode.REFUSED, sendUdp(query("muster.", Type.AXFR)).getRcode());
    for (int opcode : new int[] {Opcode.NOTIFY, Opcode.UPDATE, Opcode.STATUS, 15}) {
      Message other = query("cart.shop.muster.", Type.A);
      other.getHeader().setOpcode(opcode);
      Message response = sendUdp(other);
      assertEquals(Rcode.NOTIMP, response.getRcode());
      assertEquals(opcode, response.getHeader().getOpcode());
    }
  }

  // Size limits

  @Test
  void supportsEdns() throws IOException {
    registerInstances(60); // 60 addresses take 960 bytes.
    Message query = query("cart.shop.muster.", Type.A);
    query.addRecord(new OPTRecord(4_096, 0, 0, ExtendedFlags.DO), Section.ADDITIONAL);
    Message response = sendUdp(query);
    assertEquals(60, response.getSection(Section.ANSWER).size());
    OPTRecord opt = response.getOPT();
    assertNotNull(opt);
    assertEquals(UDP_MAX, opt.getPayloadSize());
    assertEquals(0, opt.getFlags(), "the zone is unsigned");

    Message newer = query("cart.shop.muster.", Type.A);
    newer.addRecord(new OPTRecord(4_096, 0, 1), Section.ADDITIONAL);
    Message rejected = sendUdp(newer);
    assertEquals(Rcode.BADVERS, rejected.getRcode());
    assertEquals(0, rejected.getOPT().getVersion());

    Message twice = query("cart.shop.muster.", Type.A);
    twice.addRecord(new OPTRecord(4_096, 0, 0), Section.ADDITIONAL);
    twice.addRecord(new OPTRecord(1_024, 0, 0), Section.ADDITIONAL);
    assertEquals(Rcode.FORMERR, sendUdp(twice).getRcode());
  }

  @ParameterizedTest
  @CsvSource({"0, 512", "100, 512", "800, 800", "1232, 1232", "65535, 1232"})
  void truncatesUdpResponseSoResolverUsesTcp(int payload, int bytesMax) throws IOException {
    for (int i = 0; i < 40; i++) {
      fixture.put("cart", "c-" + i, withMetadata(at("10.0.0." + i, 80), "x".repeat(100), Map.of()));
    }
    Message query = query("cart.shop.muster.", Type.TXT);
    if (payload > 0) {
      query.addRecord(new OPTRecord(payload, 0, 0), Section.ADDITIONAL);
    }
    byte[] bytes = sendRaw(query.toWire());
    assertTrue(bytes.length <= bytesMax, "bytes: " + bytes.length);
    Message response = new Message(bytes);
    assertTrue(response.getHeader().getFlag(Flags.TC));
    assertEquals(payload > 0, response.getOPT() != null);
    assertTrue(response.getSection(Section.ANSWER).size() > 1, "the records that fit are included");

    SimpleResolver resolver = resolver(); // Retries over TCP.
    Message whole = resolver.send(query("cart.shop.muster.", Type.TXT));
    assertFalse(whole.getHeader().getFlag(Flags.TC));
    assertEquals(40, whole.getSection(Section.ANSWER).size());
    assertTrue(observed.contains("tcp TXT NOERROR"));
  }

  @Test
  void dropsAdditionalRecordsFirst() throws IOException {
    registerInstances(9);
    Message response = sendUdp(query("cart.shop.muster.", Type.SRV));
    assertFalse(response.getHeader().getFlag(Flags.TC));
    assertEquals(9, response.getSection(Section.ANSWER).size());
    assertEquals(List.of(), response.getSection(Section.ADDITIONAL));
    SimpleResolver resolver = resolver();
    resolver.setTCP(true);
    Message whole = resolver.send(query("cart.shop.muster.", Type.SRV));
    assertEquals(9, whole.getSection(Section.ADDITIONAL).size());
  }

  // Node state and settings

  @Test
  void resolvesLargeServiceOnWorker() throws IOException {
    String padding = "x".repeat(1_000);
    for (int i = 0; i < 150; i++) {
      fixture.put("cart", "c-" + i, withMetadata(at("10.0.0." + i, 80), "1", Map.of("k", padding)));
    }
    SimpleResolver resolver = resolver();
    resolver.setTCP(true);
    Message response = resolver.send(query("cart.shop.muster.", Type.A));
    assertEquals(150, response.getSection(Section.ANSWER).size());
  }

  @Test
  void failsWhileCatchingUpButNeedsNoQuorum() throws Exception {
    registerInstances(1);
    assertEquals(Rcode.NOERROR, sendUdp(query("cart.shop.muster.", Type.A)).getRcode());
    fixture.store.stall();
    assertEquals(Rcode.NOERROR, sendUdp(query("cart.shop.muster.", Type.A)).getRcode());

    int first = port;
    try (DnsServer secondServer = server(0)) {
      port = get(secondServer.listen().toCompletionStage().toCompletableFuture());
      assertEquals(Rcode.SERVFAIL, sendUdp(query("cart.shop.muster.", Type.A)).getRcode());
      assertEquals(Rcode.REFUSED, sendUdp(query("example.", Type.A)).getRcode());
      fixture.store.failStalled(UnavailableException.Outcome.NOT_DONE);
      Await.that("the server gives up on finding a leader")
          .until(
              () -> sendUdp(query("cart.shop.muster.", Type.A)).getRcode(), equalTo(Rcode.NOERROR));
    } finally {
      fixture.store.resume();
      port = first;
    }
  }

  @Test
  void failsIfPortIsInUse() {
    try (DnsServer second = server(port)) {
      ExecutionException failure =
          assertThrows(
              ExecutionException.class,
              () -> second.listen().toCompletionStage().toCompletableFuture().get());
      assertTrue(failure.getCause() instanceof BindException, failure.toString());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "localhost | 8600  | muster. | 1    | 1232 | muster.dns.address",
        "127.0.0.1 | 65536 | muster. | 1    | 1232 | muster.dns.port",
        "127.0.0.1 | 8600  | .       | 1    | 1232 | muster.dns.domain",
        "127.0.0.1 | 8600  | a..b    | 1    | 1232 | muster.dns.domain",
        "127.0.0.1 | 8600  | muster. | 3601 | 1232 | muster.dns.ttl",
        "127.0.0.1 | 8600  | muster. | 1    | 511  | muster.dns.udp-payload-max"
      })
  void rejectsInvalidSettings(
      String address, int requestedPort, String domain, int ttl, int payload, String property) {
    IllegalArgumentException error =
        assertThrows(
            IllegalArgumentException.class,
            () -> DnsSettings.of(address, requestedPort, domain, ttl, payload));
    assertTrue(error.getMessage().startsWith(property + " "), error.getMessage());
  }

  // The JVM's resolver

  @Test
  void worksWithJvmResolver() throws NamingException {
    registerInstances(60); // Exceeds 512 bytes, so the resolver retries over TCP.
    assertEquals(60, lookUp("cart.shop.muster", "A").size());
    assertTrue(lookUp("cart.shop.muster", "SRV").contains("0 1 80 c-7.id.cart.shop.muster."));
    assertEquals(Set.of("10.0.0.7"), lookUp("c-7.id.cart.shop.muster", "A"));
    assertThrows(NameNotFoundException.class, () -> lookUp("pay.shop.muster", "A"));
  }

  /**
   * Resolves by URL, which reaches the JVM's DNS provider even if an earlier Quarkus test has
   * replaced the initial JNDI context.
   */
  @SuppressWarnings({"BanJNDI", "JdkObsolete"}) // Queries only the test server.
  private Set<String> lookUp(String name, String type) throws NamingException {
    Hashtable<String, String> environment = new Hashtable<>();
    environment.put("com.sun.jndi.dns.timeout.initial", "20000");
    DirContext context = (DirContext) NamingManager.getURLContext("dns", environment);
    try {
      Attributes found =
          context.getAttributes("dns://127.0.0.1:" + port + "/" + name, new String[] {type});
      Set<String> values = new TreeSet<>();
      if (found.get(type) != null) {
        NamingEnumeration<?> all = found.get(type).getAll();
        while (all.hasMore()) {
          values.add(all.next().toString());
        }
      }
      return values;
    } finally {
      context.close();
    }
  }
}
