package dev.muster.protocol.dns;

import static dev.muster.protocol.dns.DnsFixture.at;
import static dev.muster.protocol.dns.DnsFixture.get;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.SimpleResolver;

/** Runs a DNS server on a free port for each test, with helpers to query it. */
abstract class DnsServerTestBase {
  static final int TTL_SECONDS = 3;
  static final int UDP_MAX = 1_232;

  /** Longer than any test waits, so that the idle timeout never closes a connection. */
  static final int IDLE_SECONDS = 600;

  final DnsFixture fixture = new DnsFixture();
  private final Vertx vertx = Vertx.vertx();
  final Queue<String> observed = new ConcurrentLinkedQueue<>();
  private final DnsListener listener =
      new DnsListener() {
        @Override
        public void onResponse(String transport, String type, String rcode) {
          observed.add(transport + " " + type + " " + rcode);
        }

        @Override
        public void onDrop(String transport) {
          observed.add(transport + " dropped");
        }
      };
  private DnsServer server;
  int port;

  @BeforeEach
  void listen() {
    server = server(0);
    port = get(server.listen().toCompletionStage().toCompletableFuture());
  }

  DnsServer server(int requestedPort) {
    return server(requestedPort, IDLE_SECONDS);
  }

  DnsServer server(int requestedPort, int idleSeconds) {
    return new DnsServer(
        vertx,
        fixture.catalog,
        DnsSettings.of("127.0.0.1", requestedPort, "muster.", TTL_SECONDS, UDP_MAX)
            .withTxtRecords(true),
        new Random(1)::nextDouble,
        listener,
        idleSeconds);
  }

  @AfterEach
  void close() {
    server.close();
    get(vertx.close().toCompletionStage().toCompletableFuture());
    fixture.close();
  }

  SimpleResolver resolver() throws UnknownHostException {
    SimpleResolver resolver = new SimpleResolver("127.0.0.1");
    resolver.setPort(port);
    resolver.setTimeout(Duration.ofSeconds(30));
    resolver.setEDNS(-1);
    return resolver;
  }

  static Message query(String name, int type) throws IOException {
    return Message.newQuery(Record.newRecord(Name.fromString(name), type, DClass.IN));
  }

  void registerInstances(int count) {
    for (int i = 0; i < count; i++) {
      fixture.put("cart", "c-" + i, at("10.0.0." + i, 80));
    }
  }

  // Raw UDP

  DatagramPacket packet(byte[] bytes) {
    return new DatagramPacket(bytes, bytes.length, InetAddress.getLoopbackAddress(), port);
  }

  static byte[] receive(DatagramSocket socket) throws IOException {
    DatagramPacket response = new DatagramPacket(new byte[65_535], 65_535);
    socket.receive(response);
    return Arrays.copyOf(response.getData(), response.getLength());
  }

  byte[] sendRaw(byte[] query) throws IOException {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.setSoTimeout(30_000);
      socket.send(packet(query));
      return receive(socket);
    }
  }

  Message sendUdp(Message query) throws IOException {
    return new Message(sendRaw(query.toWire()));
  }
}
