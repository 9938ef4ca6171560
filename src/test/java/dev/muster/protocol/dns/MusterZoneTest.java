package dev.muster.protocol.dns;

import static dev.muster.protocol.dns.DnsFixture.at;
import static dev.muster.protocol.dns.DnsFixture.inZone;
import static dev.muster.protocol.dns.DnsFixture.tagged;
import static dev.muster.protocol.dns.DnsFixture.withMetadata;
import static dev.muster.protocol.dns.DnsFixture.withPorts;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Port;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;

/** Tests how names resolve to records. */
class MusterZoneTest {
  private final DnsFixture fixture = new DnsFixture();
  private final Random random = new Random(7);
  private final MusterZone zone =
      new MusterZone(
          DnsSettings.of("127.0.0.1", 0, "muster.", 1, 1232).withTxtRecords(true),
          random::nextDouble);

  @AfterEach
  void close() {
    fixture.close();
  }

  private static Name name(String text) {
    try {
      return Name.fromString(text, Name.root);
    } catch (TextParseException e) {
      throw new AssertionError(e);
    }
  }

  private MusterZone.LookupResult find(String name, int type) {
    return zone.find(fixture.catalog.snapshot(), name(name), type, DnsLimits.SAMPLE_MIN);
  }

  /** Returns the records' data, sorted because their order is random. */
  private static Set<String> data(List<Record> records) {
    Set<String> data = new TreeSet<>();
    for (Record record : records) {
      assertTrue(data.add(record.rdataToString()), "twice: " + record);
    }
    return data;
  }

  private Set<String> answers(String name, int type) {
    MusterZone.LookupResult found = find(name, type);
    assertEquals(Rcode.NOERROR, found.rcode(), name);
    return data(found.answers());
  }

  private void registerFourInstances() {
    Port grpc = new Port("grpc", 9090, "grpc");
    Port quic = new Port("grpc", 9443, "udp");
    fixture.put("cart", "c-1", withPorts(inZone(tagged(at("10.0.0.1", 80), "v1"), "a"), grpc));
    fixture.put("cart", "c-2", inZone(tagged(at("10.0.0.2", 80), "v2", "Canary"), "a"));
    fixture.put("cart", "c-3", withPorts(inZone(tagged(at("10.0.0.3", 81), "v2"), "b"), quic));
    fixture.put("cart", "six", tagged(at("2001:db8::7", 80), "v2"));
  }

  // Names

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "cart.shop.muster.                      | 10.0.0.1 10.0.0.2 10.0.0.3",
        "v2.tag.cart.shop.muster.               | 10.0.0.2 10.0.0.3",
        "canary.tag.cart.shop.muster.           | 10.0.0.2",
        "a.zone.cart.shop.muster.               | 10.0.0.1 10.0.0.2",
        "v2.tag.a.zone.cart.shop.muster.        | 10.0.0.2",
        "a.zone.v2.tag.cart.shop.muster.        | 10.0.0.2",
        "canary.tag.v2.tag.cart.shop.muster.    | 10.0.0.2",
        "v1.tag.v2.tag.cart.shop.muster.        | ''",
        "c-3.id.cart.shop.muster.               | 10.0.0.3",
        "C-3.ID.Cart.SHOP.mUSTER.               | 10.0.0.3",
        "c-3.id.v1.tag.cart.shop.muster.        | ''",
        "none.tag.cart.shop.muster.             | ''",
        "nowhere.zone.cart.shop.muster.         | ''",
        "tag.cart.shop.muster.                  | ''",
        "id.cart.shop.muster.                   | ''",
        "_tcp.cart.shop.muster.                 | ''",
        "_grpc._tcp.cart.shop.muster.           | ''",
        "shop.muster.                           | ''",
        "muster.                                | ''",
        "ns.muster.                             | 127.0.0.1"
      })
  void resolvesNames(String name, String addresses) {
    registerFourInstances();
    assertEquals(addresses, String.join(" ", answers(name, Type.A)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "pay.shop.muster.",
        "cart.other.muster.",
        "other.muster.",
        "c-9.id.cart.shop.muster.",
        "c-1.cart.shop.muster.",
        "v2.tag.pay.shop.muster.",
        "_grpc._tcp.pay.shop.muster.",
        "_grpc._tcp.shop.muster.",
        "_tcp.shop.muster.",
        "\\000\\255.shop.muster."
      })
  void returnsNxDomainForUnknownNames(String name) {
    registerFourInstances();
    assertEquals(Rcode.NXDOMAIN, find(name, Type.A).rcode());
    assertEquals(Rcode.NXDOMAIN, find(name, Type.ANY).rcode());
  }

  @Test
  void servicesMayHaveDotsAndCapitals() {
    fixture.put("com.acme.Cart", "10.0.0.5-80", at("10.0.0.5", 80));
    fixture.put("user.id", "a", at("10.0.0.6", 80));
    fixture.put("id.user", "a", at("10.0.0.7", 80));
    fixture.createNamespace("my.Shop");
    fixture.put("my.Shop", "cart", "a", at("10.0.0.8", 80));
    fixture.createOrphanServicesNode("my.shop");

    assertEquals(Set.of("10.0.0.5"), answers("com.acme.cart.shop.muster.", Type.A));
    assertEquals(Set.of("10.0.0.5"), answers("COM.acme.Cart.shop.muster.", Type.A));
    assertEquals(Set.of("10.0.0.5"), answers("10.0.0.5-80.id.com.acme.cart.shop.muster.", Type.A));
    assertEquals(Set.of("10.0.0.6"), answers("user.id.shop.muster.", Type.A));
    assertEquals(Set.of("10.0.0.8"), answers("cart.my\\.shop.muster.", Type.A));
    // Resolvers that minimize query names must not get NXDOMAIN for a parent name.
    assertEquals(Set.of(), answers("cart.shop.muster.", Type.A));
    assertEquals(Set.of(), answers("acme.cart.shop.muster.", Type.A));
    assertEquals(Set.of(), answers("0.5-80.id.com.acme.cart.shop.muster.", Type.A));
    SRVRecord srv = (SRVRecord) find("com.acme.cart.shop.muster.", Type.SRV).answers().get(0);
    assertEquals("10.0.0.5-80.id.com.acme.Cart.shop.muster.", srv.getTarget().toString());
    SRVRecord dotted = (SRVRecord) find("cart.my\\.shop.muster.", Type.SRV).answers().get(0);
    assertEquals(Set.of("10.0.0.8"), answers(dotted.getTarget().toString(), Type.A));
  }

  // Instance selection

  @Test
  void returnsOnlyInstancesThatAcceptTraffic() {
    for (String id : List.of("passing", "warning", "critical", "drained", "kept")) {
      fixture.put("cart", id, tagged(at("10.0.0." + id.length() + id.charAt(0) % 10, 80), id));
    }
    fixture.reportHealth("cart", "warning", Health.WARNING);
    fixture.reportHealth("cart", "critical", Health.CRITICAL);
    fixture.reportHealth("cart", "kept", Health.CRITICAL);
    fixture.protect("cart", "kept");
    fixture.drain("cart", "drained");

    List<String> ids = new ArrayList<>();
    for (Record record : find("cart.shop.muster.", Type.TXT).answers()) {
      ids.add(((TXTRecord) record).getStrings().get(0));
    }
    assertEquals(Set.of("id=passing", "id=warning", "id=kept"), new HashSet<>(ids));
    assertEquals(3, answers("cart.shop.muster.", Type.A).size());
    assertEquals(Set.of(), answers("critical.id.cart.shop.muster.", Type.A));
    assertEquals(Set.of(), answers("drained.id.cart.shop.muster.", Type.SRV));
  }

  @Test
  void reflectsChangesImmediately() {
    fixture.put("cart", "a", at("10.0.0.1", 80));
    assertEquals(Set.of("10.0.0.1"), answers("cart.shop.muster.", Type.A));
    fixture.put("cart", "b", at("10.0.0.2", 80));
    assertEquals(Set.of("10.0.0.1", "10.0.0.2"), answers("cart.shop.muster.", Type.A));
    fixture.drain("cart", "a");
    assertEquals(Set.of("10.0.0.2"), answers("cart.shop.muster.", Type.A));
  }

  @Test
  void ordersByWeight() {
    fixture.put("cart", "a", at("10.0.0.1", 80).withWeight(1));
    fixture.put("cart", "b", at("10.0.0.2", 80).withWeight(3));
    fixture.put("cart", "c", at("10.0.0.3", 80).withWeight(0));
    Map<String, Integer> first = new HashMap<>();
    for (int i = 0; i < 4_000; i++) {
      List<Record> answers = find("cart.shop.muster.", Type.A).answers();
      assertEquals(2, answers.size());
      first.merge(answers.get(0).rdataToString(), 1, Integer::sum);
    }
    // The counts are binomial with a standard deviation of 27. The seed is fixed.
    assertEquals(1_000, first.get("10.0.0.1"), 110);
    assertEquals(3_000, first.get("10.0.0.2"), 110);
  }

  @Test
  void returnsZeroWeightInstancesOnlyAsLastResort() {
    fixture.put("cart", "a", at("10.0.0.1", 80).withWeight(0));
    fixture.put("cart", "b", at("10.0.0.2", 80).withWeight(0));
    assertEquals(Set.of("10.0.0.1", "10.0.0.2"), answers("cart.shop.muster.", Type.A));
    fixture.put("cart", "b", at("10.0.0.2", 80).withWeight(1));
    assertEquals(Set.of("10.0.0.2"), answers("cart.shop.muster.", Type.A));
  }

  @Test
  void aLongResponseIsSlow() {
    for (int i = 0; i <= DnsLimits.INLINE_RECORDS_MAX; i++) {
      fixture.put("cart", "c" + i, at("10.0.0.1", 1 + i));
    }
    find("cart.shop.muster.", Type.SRV);
    Name cart = name("cart.shop.muster.");
    assertFalse(zone.isSlow(fixture.catalog.snapshot(), cart, DnsLimits.SAMPLE_MIN));
    assertTrue(zone.isSlow(fixture.catalog.snapshot(), cart, Integer.MAX_VALUE));
  }

  @Test
  void answersAreBounded() {
    for (int i = 0; i < DnsLimits.SAMPLE_MIN + 6; i++) {
      fixture.put("cart", "c-" + i, at("10.0.1." + i, 80));
    }
    Set<String> all = new HashSet<>();
    for (int i = 0; i < 50; i++) {
      Set<String> sample = answers("cart.shop.muster.", Type.A);
      assertEquals(DnsLimits.SAMPLE_MIN, sample.size());
      all.addAll(sample);
    }
    assertEquals(DnsLimits.SAMPLE_MIN + 6, all.size(), "every instance is sampled eventually");
    assertEquals(DnsLimits.SAMPLE_MIN, find("cart.shop.muster.", Type.SRV).answers().size());
  }

  // Record types

  @Test
  void srvHasPortsWeightsAndAddresses() {
    registerFourInstances();
    fixture.put("cart", "named", at("Host.example", 8080).withWeight(5));
    MusterZone.LookupResult found = find("cart.shop.muster.", Type.SRV);
    assertEquals(
        Set.of(
            "0 1 80 c-1.id.cart.shop.muster.",
            "0 1 80 c-2.id.cart.shop.muster.",
            "0 1 81 c-3.id.cart.shop.muster.",
            "0 1 80 six.id.cart.shop.muster.",
            "0 5 8080 Host.example."),
        data(found.answers()));
    assertEquals(
        Set.of("10.0.0.1", "10.0.0.2", "10.0.0.3", "2001:db8:0:0:0:0:0:7"),
        data(found.additional()));
    for (Record record : found.additional()) {
      assertEquals(
          Set.of(record.rdataToString()), answers(record.getName().toString(), record.getType()));
    }
    assertEquals(
        Set.of("0 1 9090 c-1.id.cart.shop.muster."),
        answers("_grpc._tcp.cart.shop.muster.", Type.SRV));
    assertEquals(
        Set.of("0 1 9443 c-3.id.cart.shop.muster."),
        answers("_grpc._udp.cart.shop.muster.", Type.SRV));
    assertEquals(Set.of(), answers("_grpc._udp.v1.tag.cart.shop.muster.", Type.SRV));
    assertEquals(Set.of(), answers("_http._tcp.cart.shop.muster.", Type.SRV));
  }

  @Test
  void instanceWithHostNameIsCname() {
    fixture.put("cart", "named", at("host.example", 8080));
    fixture.put("cart", "ip", at("10.0.0.1", 8080));
    for (int type : new int[] {Type.A, Type.AAAA, Type.CNAME, Type.TXT}) {
      Record alias = find("named.id.cart.shop.muster.", type).answers().get(0);
      assertEquals(Type.CNAME, alias.getType());
      assertEquals("host.example.", alias.rdataToString());
    }
    assertEquals(Set.of("10.0.0.1"), answers("cart.shop.muster.", Type.A));
    assertEquals(Set.of(), answers("ip.id.cart.shop.muster.", Type.CNAME));
    assertEquals(Set.of(), answers("cart.shop.muster.", Type.AAAA), "a CNAME would hide the A");
  }

  @Test
  void serviceWithOnlyHostNamesIsCname() {
    fixture.put("db", "a", tagged(at("a.example", 5432), "primary"));
    fixture.put("db", "b", at("b.example", 5432).withWeight(0));
    fixture.put("db", "c", at("10.0.0.1", 5432).withWeight(0));
    for (String name : List.of("db.shop.muster.", "primary.tag.db.shop.muster.")) {
      for (int type : new int[] {Type.A, Type.AAAA, Type.CNAME}) {
        assertEquals(Set.of("a.example."), answers(name, type));
        assertEquals(0, find(name, type).answers().get(0).getTTL(), "it must not hide the SRV");
      }
      assertEquals(Set.of("0 1 5432 a.example."), answers(name, Type.SRV));
    }
    fixture.reportHealth("db", "a", Health.CRITICAL);
    assertEquals(Set.of("10.0.0.1"), answers("db.shop.muster.", Type.A));
  }

  @Test
  void deduplicatesAddresses() {
    fixture.put("cart", "a", at("10.0.0.1", 80));
    fixture.put("cart", "b", at("10.0.0.1", 81));
    fixture.put("cart", "c", at("2001:db8::7", 81));
    fixture.put("cart", "d", at("2001:0db8::7", 82));
    assertEquals(Set.of("10.0.0.1"), answers("cart.shop.muster.", Type.A));
    assertEquals(Set.of("2001:db8:0:0:0:0:0:7"), answers("cart.shop.muster.", Type.AAAA));
    assertEquals(4, answers("cart.shop.muster.", Type.SRV).size());
  }

  @Test
  void txtHasInstanceAttributes() {
    fixture.put(
        "cart",
        "a",
        withMetadata(
            withPorts(
                tagged(inZone(at("10.0.0.1", 80), "eu-1a"), "v2", "x"), new Port("grpc", 9, null)),
            "2.1 \"rc\\1\"",
            Map.of("größe", "ß", "a=b", "x", "long", "x".repeat(300))));
    TXTRecord record = (TXTRecord) find("cart.shop.muster.", Type.TXT).answers().get(0);
    List<String> strings = new ArrayList<>();
    for (Object string : record.getStringsAsByteArrays()) {
      strings.add(new String((byte[]) string, StandardCharsets.UTF_8));
    }
    assertEquals(
        List.of(
            "id=a",
            "address=10.0.0.1",
            "port=80",
            "port.grpc=9",
            "weight=1",
            "zone=eu-1a",
            "version=2.1 \"rc\\1\"",
            "tags=v2,x",
            "metadata.größe=ß"),
        strings);
  }

  @Test
  void txtIsBounded() {
    Map<String, String> metadata = new HashMap<>();
    for (int i = 0; i < 30; i++) {
      metadata.put("k" + i, "x".repeat(200));
    }
    fixture.put("cart", "a", withMetadata(at("10.0.0.1", 80), "1", metadata));
    TXTRecord record = (TXTRecord) find("cart.shop.muster.", Type.TXT).answers().get(0);
    int bytes = record.getStrings().stream().mapToInt(String::length).sum();
    assertTrue(bytes <= DnsLimits.TXT_BYTES_MAX && bytes > 800, "bytes: " + bytes);
  }

  @Test
  void anyQueryGetsMinimalResponse() {
    registerFourInstances();
    for (String name :
        List.of("cart.shop.muster.", "shop.muster.", "muster.", "c-1.id.cart.shop.muster.")) {
      assertEquals(Set.of("\"RFC8482\" \"\""), answers(name, Type.ANY));
    }
  }

  @Test
  void servesApexRecords() {
    assertEquals(Set.of("ns.muster."), answers("muster.", Type.NS));
    assertEquals(Set.of("127.0.0.1"), data(find("muster.", Type.NS).additional()));
    String soa = find("muster.", Type.SOA).answers().get(0).rdataToString();
    assertTrue(soa.startsWith("ns.muster. hostmaster.muster. " + fixture.state().revision()), soa);
    MusterZone wildcardBoundZone =
        new MusterZone(DnsSettings.of("0.0.0.0", 0, "muster.", 1, 1232), random::nextDouble);
    assertEquals(
        List.of(),
        wildcardBoundZone
            .find(fixture.catalog.snapshot(), name("ns.muster."), Type.A, 1)
            .answers());
  }

  @Test
  void idTooLongForDnsGetsAnAddressTarget() {
    fixture.put("cart", "x".repeat(64), at("10.0.0.1", 80));
    fixture.put("cart", "b", at("10.0.0.2", 80));
    assertEquals(
        Set.of("0 1 80 0a000001.addr.muster.", "0 1 80 b.id.cart.shop.muster."),
        answers("cart.shop.muster.", Type.SRV));
    assertEquals(Set.of("10.0.0.1", "10.0.0.2"), answers("cart.shop.muster.", Type.A));
  }

  @Test
  void aChangeDecodesOnlyTheChangedInstance() {
    fixture.put("cart", "a", at("10.0.0.1", 80));
    Supplier<Name> target =
        () -> ((SRVRecord) find("a.id.cart.shop.muster.", Type.SRV).answers().get(0)).getTarget();
    Name decoded = target.get();
    fixture.put("cart", "b", at("10.0.0.2", 80));
    assertSame(decoded, target.get());
  }

  @Test
  void cachedAnswersAreSampledAnewAndFollowChanges() {
    for (int i = 0; i < 70; i++) {
      fixture.put("cart", "c-" + i, at("10.0.0." + i, 80));
    }
    assertNotEquals(answers("cart.shop.muster.", Type.A), answers("cart.shop.muster.", Type.A));
    assertEquals(
        "CART.shop.muster.",
        find("CART.shop.muster.", Type.A).answers().get(0).getName().toString());
    assertEquals(Set.of(), answers("v2.tag.cart.shop.muster.", Type.A));
    fixture.put("cart", "c-7", DnsFixture.tagged(at("10.0.0.7", 80), "v2"));
    assertEquals(Set.of("10.0.0.7"), answers("v2.tag.cart.shop.muster.", Type.A));
  }

  @Test
  void largeServiceIsSlowUntilCached() {
    fixture.put("cart", "a", at("10.0.0.1", 80));
    assertFalse(
        zone.isSlow(fixture.catalog.snapshot(), name("cart.shop.muster."), DnsLimits.SAMPLE_MIN));
    String padding = "x".repeat(1_000);
    for (int i = 0; i < 100; i++) {
      fixture.put("cart", "c-" + i, withMetadata(at("10.0.1." + i, 80), "1", Map.of("k", padding)));
    }
    assertTrue(
        zone.isSlow(
            fixture.catalog.snapshot(), name("v.tag.cart.shop.muster."), DnsLimits.SAMPLE_MIN));
    find("cart.shop.muster.", Type.A);
    assertFalse(
        zone.isSlow(
            fixture.catalog.snapshot(), name("v.tag.cart.shop.muster."), DnsLimits.SAMPLE_MIN),
        "the endpoints are cached");
  }

  @ParameterizedTest
  @CsvSource({"cart, host:cart:80", "providers:com.acme.Cart:1.0.0:eu, c1", "SHOP@@cart, c1"})
  void srvTargetsAreValidHostNames(String service, String id) {
    fixture.put(service, id, at("10.0.0.7", 80));
    assertEquals(
        Set.of("0 1 80 0a000007.addr.muster."), answers(service + ".shop.muster.", Type.SRV));
    assertEquals(Set.of("10.0.0.7"), answers(id + ".id." + service + ".shop.muster.", Type.A));
  }

  @Test
  void resolvesAddressNames() {
    assertEquals(Set.of("10.0.0.7"), answers("0A000007.addr.muster.", Type.A));
    assertEquals(Set.of("0:0:0:0:0:0:0:1"), answers("0".repeat(31) + "1.addr.muster.", Type.AAAA));
    assertEquals(Set.of(), answers("addr.muster.", Type.A));
    assertEquals(Rcode.NXDOMAIN, find("0a0007.addr.muster.", Type.A).rcode());
    assertEquals(Rcode.NXDOMAIN, find("0a000007.shop.muster.", Type.A).rcode());
  }
}
