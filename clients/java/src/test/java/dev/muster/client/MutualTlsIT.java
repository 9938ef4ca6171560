package dev.muster.client;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.internal.transport.Call;
import dev.muster.client.internal.transport.HttpTransport;
import dev.muster.client.internal.transport.TlsFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the client against a real node that requires client certificates. */
@Timeout(90)
class MutualTlsIT {
  private static final String ITEM = "cart.json";

  @TempDir static Path directory;
  private static TestCa ca;
  private static MusterNode node;

  @BeforeAll
  static void start() throws Exception {
    ca = new TestCa(directory.resolve("ca"));
    node = new MusterNode(directory).withMutualTls(ca).start();
    node.putAsAdmin("namespaces/shop", "{}");
    node.putAsAdmin("namespaces/shop/configs/" + ITEM, "{}");
    node.putAsAdmin(
        "access/roles/cart",
        """
        {"grants": [{"verbs": ["read"], "on": "/namespaces/shop"}], "holders": ["cn:cart"]}
        """);
  }

  @AfterAll
  static void stop() throws Exception {
    node.close();
  }

  @ParameterizedTest
  @CsvSource({
    "EC, false, EC PRIVATE KEY",
    "RSA, false, RSA PRIVATE KEY",
    "EC, true, PRIVATE KEY",
    "RSA, true, PRIVATE KEY",
    "Ed25519, true, PRIVATE KEY"
  })
  void authenticatesWithEachKeyFormat(String algorithm, boolean isPkcs8, String label)
      throws Exception {
    TestCa.Issued cart = ca.issue("cart", algorithm, isPkcs8);
    assertTrue(Files.readString(cart.key()).startsWith("-----BEGIN " + label));
    try (Muster client = builder(cart).build()) {
      assertEquals("{}", client.get(ITEM).text());
    }
  }

  @Test
  void sendsNothingToUntrustedServer() throws Exception {
    Path otherCa = new TestCa(directory.resolve("other")).certificate();
    TestCa.Issued cart = ca.issue("cart");
    var tls = new TlsFiles(otherCa, cart.certificate(), cart.key());
    var http =
        new HttpTransport(
            ForkJoinPool.commonPool(), new ManualTimer(), 60_000, "cart", "", null, tls);
    Call write = Call.write("PUT", "namespaces/shop/configs/" + ITEM, new byte[] {'1'}, false);

    var failure =
        assertThrows(
            ExecutionException.class,
            http.send(node.uri(), write, 0, () -> true, new CompletableFuture<>())::get);

    assertTrue(HttpTransport.isUnsent(failure), failure::toString);
    assertTrue(
        Stream.iterate((Throwable) failure, Objects::nonNull, Throwable::getCause)
            .anyMatch(CertificateException.class::isInstance),
        failure::toString);
  }

  @Test
  void reloadsRenewedCertificateOnceItsKeyMatches() throws Exception {
    TestCa.Issued mounted = ca.issue("without-role");
    TestCa.Issued renewed = ca.issue("cart");
    ManualTimer timer = new ManualTimer();
    try (Muster client = builder(mounted).with(timer, new FixedRandom(0.5)).build()) {
      assertEquals(401, assertThrows(MusterException.class, () -> client.get(ITEM)).status());

      Files.copy(renewed.certificate(), mounted.certificate(), REPLACE_EXISTING);
      timer.jump(10_000);
      assertEquals(401, assertThrows(MusterException.class, () -> client.get(ITEM)).status());

      Files.copy(renewed.key(), mounted.key(), REPLACE_EXISTING);
      timer.jump(10_000);
      assertEquals("{}", client.get(ITEM).text());
    }
  }

  private static MusterBuilder builder(TestCa.Issued identity) {
    return Muster.builder()
        .server(node.uri())
        .namespace("shop")
        .connectTimeout(Duration.ofSeconds(10))
        .caCertificates(ca.certificate())
        .clientCertificate(identity.certificate(), identity.key());
  }
}
