package dev.muster.discovery.health.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.discovery.health.check.CheckSettings;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.check.TestChecks;
import dev.muster.discovery.health.probe.Prober.Target;
import dev.muster.outbound.FloodingServer;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A probe closes its connection long before the end of a huge response, so it cannot keep it. */
class HugeResponsesTest {
  private static final VertxProber PROBER =
      new VertxProber(AddressPolicy.of(List.of("127.0.0.0/8")));
  private static final Vertx VERTX = Vertx.vertx();
  private static final CheckSettings SETTINGS =
      TestChecks.withTiming(CheckSettings.of("huge"), 60_000, 30_000);
  private static final int CHUNKS_MAX = 4_096;

  @AfterAll
  static void close() {
    PROBER.close();
    VERTX.close();
  }

  private static String criticalOutput(int port, CheckSpec spec) {
    var result = PROBER.probe(new Target("127.0.0.1", port), spec).join();
    assertTrue(
        result instanceof ProbeResult.Unanswered
            || result.equals(ProbeResult.critical(result.output())),
        result.toString());
    return result.output();
  }

  @ParameterizedTest
  @MethodSource("dev.muster.outbound.FloodingServer#responses")
  void http(String start, String repeated, boolean isBody) throws Exception {
    try (var server = new FloodingServer(start, repeated)) {
      String output = criticalOutput(server.port(), TestChecks.httpGet(SETTINGS, "/"));
      assertEquals(isBody, output.startsWith("HTTP 500 Oops: xxx"), output);
      server.assertCutOff();
    }
  }

  /** The bytes after the first message's length are zeros, which are also empty messages. */
  @ParameterizedTest
  @CsvSource({"200, 0", "200, 2000000000", "200, -1", "500, 2000000000"})
  void grpc(int status, int messageBytes) throws Exception {
    var wasCutOff = new CompletableFuture<Boolean>();
    var server =
        VERTX
            .createHttpServer()
            .requestHandler(request -> {
              HttpServerResponse response = request.response().setStatusCode(status);
              response.putHeader("content-type", "application/grpc");
              response.write(Buffer.buffer().appendByte((byte) 0).appendInt(messageBytes));
              flood(response, CHUNKS_MAX, wasCutOff);
            })
            .listen(0, "127.0.0.1")
            .toCompletionStage()
            .toCompletableFuture()
            .join();
    String output = criticalOutput(server.actualPort(), new CheckSpec.Grpc(SETTINGS, "", null));
    assertTrue(wasCutOff.get(2, TimeUnit.MINUTES), output);
  }

  private static void flood(
      HttpServerResponse response, int chunks, CompletableFuture<Boolean> wasCutOff) {
    response
        .write(Buffer.buffer(new byte[64 << 10]))
        .onComplete(written -> {
          if (written.failed() || chunks == 0) {
            wasCutOff.complete(written.failed());
          } else {
            VERTX.runOnContext(next -> flood(response, chunks - 1, wasCutOff));
          }
        });
  }
}
