package dev.muster.protocol.dns;

import static dev.muster.protocol.dns.DnsFixture.at;
import static dev.muster.protocol.dns.DnsFixture.get;
import static dev.muster.protocol.dns.DnsFixture.withMetadata;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Prerequisites;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks the responses with BIND's dig, an independent codec. Skipped if dig is not installed. */
class DigTest {
  private final DnsFixture fixture = new DnsFixture();
  private final Vertx vertx = Vertx.vertx();
  private final DnsServer server =
      new DnsServer(
          vertx,
          fixture.catalog,
          DnsSettings.of("127.0.0.1", 0, "muster.", 1, 1_232).withTxtRecords(true),
          new Random(1)::nextDouble,
          new DnsListener() {
            @Override
            public void onResponse(String transport, String type, String rcode) {}

            @Override
            public void onDrop(String transport) {}
          });
  private int port;

  @BeforeEach
  void listen() {
    port = get(server.listen().toCompletionStage().toCompletableFuture());
    fixture.put(
        "payment", "p1", withMetadata(at("10.0.0.7", 8443), "2.1", Map.of("team", "größe")));
  }

  @AfterEach
  void close() {
    server.close();
    get(vertx.close().toCompletionStage().toCompletableFuture());
    fixture.close();
  }

  private String dig(String... arguments) throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "dig",
                "@127.0.0.1",
                "-p",
                Integer.toString(port),
                "+norecurse",
                "+timeout=20",
                "+tries=1"));
    command.addAll(List.of(arguments));
    Prerequisites.requireProgram("dig");
    Process dig = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(dig.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertTrue(dig.waitFor(30, TimeUnit.SECONDS), "dig exits");
    assertEquals(0, dig.exitValue(), output);
    assertTrue(!output.contains("WARNING") && !output.contains("malformed"), output);
    return output.strip();
  }

  @Test
  void readsAllTypes() throws Exception {
    assertEquals("10.0.0.7", dig("+short", "payment.shop.muster", "A"));
    assertEquals("10.0.0.7", dig("+short", "+tcp", "PAYMENT.shop.muster", "A"));
    assertEquals(
        "0 1 8443 p1.id.payment.shop.muster.", dig("+short", "payment.shop.muster", "SRV"));
    assertTrue(
        dig("+short", "payment.shop.muster", "TXT").contains("\"version=2.1\""),
        "the TXT record has the version");
    assertTrue(dig("+short", "muster", "SOA").startsWith("ns.muster. hostmaster.muster. "));
    assertEquals("ns.muster.", dig("+short", "muster", "NS"));
    assertEquals("\"RFC8482\" \"\"", dig("+short", "payment.shop.muster", "ANY"));
  }

  @Test
  void readsNegativeResponses() throws Exception {
    assertTrue(dig("cart.shop.muster").contains("status: NXDOMAIN"));
    assertTrue(dig("example.com").contains("status: REFUSED"));
    String none = dig("payment.shop.muster", "AAAA");
    assertTrue(none.contains("status: NOERROR") && none.contains("ANSWER: 0"), none);
    assertTrue(none.contains("SOA\tns.muster. hostmaster.muster. "), none);
  }

  @Test
  void negotiatesEdns() throws Exception {
    assertTrue(dig("payment.shop.muster").contains("EDNS: version: 0, flags:; udp: 1232"));
    assertTrue(dig("+noednsnegotiation", "+edns=1", "payment.shop.muster").contains("BADVERS"));
    for (int i = 0; i < 60; i++) {
      fixture.put("cart", "c-" + i, at("10.0.1." + i, 80));
    }
    assertTrue(dig("+noedns", "+ignore", "cart.shop.muster").contains("flags: qr aa tc;"));
    assertEquals(60, dig("+noedns", "+short", "cart.shop.muster").lines().count());
  }
}
