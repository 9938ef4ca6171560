package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.muster.client.internal.concurrent.Threads;
import dev.muster.client.internal.transport.Call;
import dev.muster.client.internal.transport.HttpTransport;
import dev.muster.client.internal.transport.TlsFiles;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a request reaches a server. The names are in {@code src/test/hosts}. */
@Timeout(60)
class TransportTest extends ClientFixture {
  private static final TlsFiles NO_TLS = new TlsFiles(null, null, null);

  private int write(String origin, int port, TlsFiles tls) throws Exception {
    var http = new HttpTransport(Threads.pool("test", 2), timer, 10_000, "cart", "", null, tls);
    Call write = Call.write("POST", "orders", null, false);
    try {
      return http.send(
              URI.create(origin + ":" + port), write, 0, () -> true, new CompletableFuture<>())
          .get()
          .status();
    } finally {
      http.close();
    }
  }

  private int write(String host) throws Exception {
    return write("http://" + host, server.uri().getPort(), NO_TLS);
  }

  @Test
  void aWriteMovesPastAnAddressThatIsDown() throws Exception {
    server.always(FakeServer.json(200, 1, "{}"));
    assertEquals(200, write("first-down.test"));
    assertEquals(1, server.requests().size());
    assertTrue(server.awaitRequest(0).header("Host").startsWith("first-down.test:"));
  }

  @Test
  void aWriteThatWasSentGoesToNoOtherAddress() throws Exception {
    server.always(FakeServer.hangUp());
    var failure = assertThrows(ExecutionException.class, () -> write("second-down.test"));
    assertTrue(HttpTransport.isBroken(failure.getCause()), failure::toString);
    assertTrue(server.awaitRequest(0).header("Host").startsWith("second-down.test:"));
  }

  @Test
  void theSecondAddressNeedsACertificateForTheName(@TempDir Path directory) throws Exception {
    TestCa ca = new TestCa(directory);
    assertEquals(204, writeWithTls(ca, "first-down.test"));
    for (String wrong : new String[] {"other.test", "only-the-address"}) {
      var failure = assertThrows(ExecutionException.class, () -> writeWithTls(ca, wrong));
      assertTrue(failure.getMessage().contains("matching first-down.test"), failure::toString);
    }
  }

  private int writeWithTls(TestCa ca, String subject) throws Exception {
    TestCa.Issued issued = ca.issue(subject);
    var https = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    https.setHttpsConfigurator(
        new HttpsConfigurator(new TlsFiles(null, issued.certificate(), issued.key()).load()));
    https.createContext("/", exchange -> exchange.sendResponseHeaders(204, -1));
    https.start();
    try {
      return write(
          "https://first-down.test",
          https.getAddress().getPort(),
          new TlsFiles(ca.certificate(), null, null));
    } finally {
      https.stop(0);
    }
  }

  @Test
  void namesTheUnderscoreInAHostName() {
    URI url = URI.create("http://shop_muster:8080");
    var failure = assertThrows(IllegalArgumentException.class, () -> builder().server(url));
    assertTrue(failure.getMessage().contains("underscore"), failure::toString);
  }

  @Test
  void readsStartNoThreads() {
    server.always(FakeServer.item(1, ""));
    client.get("a");
    long before = ManagementFactory.getThreadMXBean().getTotalStartedThreadCount();
    for (int i = 0; i < 200; i++) {
      client.get("a");
    }
    long started = ManagementFactory.getThreadMXBean().getTotalStartedThreadCount() - before;
    // The count includes the pool of the fake server.
    assertTrue(started < 20, started + " threads");
  }
}
