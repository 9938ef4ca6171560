package dev.muster.discovery.health.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.discovery.health.check.CheckSettings;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.check.CheckTlsSettings;
import dev.muster.discovery.health.check.TestChecks;
import dev.muster.discovery.health.probe.Prober.Target;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import java.io.ByteArrayInputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Probes a real grpc-java server and its health service. */
class GrpcProbeTest {
  private static final VertxProber PROBER =
      new VertxProber(AddressPolicy.of(List.of("127.0.0.0/8")));

  @AfterAll
  static void close() {
    PROBER.close();
  }

  private static NettyServerBuilder builder() {
    return NettyServerBuilder.forAddress(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  private static Server server(BindableService service) throws Exception {
    return builder().addService(service).build().start();
  }

  private static ProbeResult probe(int port, String service, CheckTlsSettings tls)
      throws Exception {
    CheckSettings settings = TestChecks.withTiming(CheckSettings.of("rpc"), 60_000, 20_000);
    return PROBER
        .probe(new Target("127.0.0.1", port), new CheckSpec.Grpc(settings, service, tls))
        .get(30, TimeUnit.SECONDS);
  }

  private static void assertCritical(String output, ProbeResult result) {
    assertEquals(ProbeResult.critical(result.output()), result);
    assertTrue(result.output().contains(output), result.output());
  }

  @Test
  void mapsServingStatusToHealth() throws Exception {
    HealthStatusManager health = new HealthStatusManager();
    Server server = server(health.getHealthService());
    try {
      assertEquals(ProbeResult.passing("SERVING"), probe(server.getPort(), "", null));
      health.setStatus("shop.Orders", ServingStatus.NOT_SERVING);
      assertEquals(
          ProbeResult.critical("NOT_SERVING"), probe(server.getPort(), "shop.Orders", null));
      health.setStatus("shop.Orders", ServingStatus.SERVING);
      assertEquals(ProbeResult.passing("SERVING"), probe(server.getPort(), "shop.Orders", null));
      health.setStatus("shop.Orders", ServingStatus.UNKNOWN);
      assertEquals(ProbeResult.critical("UNKNOWN"), probe(server.getPort(), "shop.Orders", null));
      assertCritical("gRPC status NOT_FOUND", probe(server.getPort(), "shop.Unknown", null));
      health.enterTerminalState();
      assertEquals(ProbeResult.critical("NOT_SERVING"), probe(server.getPort(), "", null));
    } finally {
      server.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
    }
  }

  @Test
  void aServerWithoutTheServiceIsCritical() throws Exception {
    Server server = builder().build().start();
    try {
      assertCritical("gRPC status UNIMPLEMENTED", probe(server.getPort(), "", null));
    } finally {
      server.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
    }
  }

  @Test
  void nonGrpcServerIsUnanswered() throws Exception {
    try (TestServer http =
        TestServer.tcp(TestServer.responding("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"))) {
      assertInstanceOf(ProbeResult.Unanswered.class, probe(http.port(), "", null));
    }
    try (TestServer closing = TestServer.tcp(socket -> {})) {
      assertInstanceOf(ProbeResult.Unanswered.class, probe(closing.port(), "", null));
    }
  }

  @Test
  void http2WithoutGrpcIsUnanswered() throws Exception {
    io.vertx.core.Vertx vertx = io.vertx.core.Vertx.vertx();
    try {
      var server =
          vertx
              .createHttpServer(new io.vertx.core.http.HttpServerOptions().setHost("127.0.0.1"))
              .requestHandler(request -> request.response().end("hello, I am a page"))
              .listen(0)
              .toCompletionStage()
              .toCompletableFuture()
              .get(20, TimeUnit.SECONDS);
      assertInstanceOf(ProbeResult.Unanswered.class, probe(server.actualPort(), "", null));
    } finally {
      vertx.close();
    }
  }

  @Test
  void verifiesTlsCertificates(@TempDir Path directory) throws Exception {
    Certificates certificate = Certificates.of(directory, "dns:rpc.example.org");
    HealthStatusManager health = new HealthStatusManager();
    Server server =
        builder()
            .useTransportSecurity(stream(certificate.certificate()), stream(certificate.key()))
            .addService(health.getHealthService())
            .build()
            .start();
    try {
      int port = server.getPort();
      assertEquals(
          ProbeResult.passing("SERVING"),
          probe(
              port, "", new CheckTlsSettings(true, "rpc.example.org", certificate.certificate())));
      assertEquals(
          ProbeResult.passing("SERVING"), probe(port, "", new CheckTlsSettings(false, null, null)));
      assertInstanceOf(
          ProbeResult.Unanswered.class,
          probe(
              port,
              "",
              new CheckTlsSettings(true, "other.example.org", certificate.certificate())));
      assertInstanceOf(ProbeResult.Unanswered.class, probe(port, "", CheckTlsSettings.DEFAULT));
      assertInstanceOf(ProbeResult.Unanswered.class, probe(port, "", null));
    } finally {
      server.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
    }
  }

  private static ByteArrayInputStream stream(String text) {
    return new ByteArrayInputStream(text.getBytes(StandardCharsets.US_ASCII));
  }
}
