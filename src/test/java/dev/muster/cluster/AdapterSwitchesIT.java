package dev.muster.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class AdapterSwitchesIT {
  /** The first bytes from a gRPC client. The server answers with a SETTINGS frame. */
  private static final byte[] HTTP2_PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII);

  private static final byte SETTINGS_FRAME = 4;
  private static final Map<String, String> PATHS =
      Map.of(
          "spring", "/spring/cart/prod",
          "apollo", "/apollo/services/config",
          "eureka", "/eureka/apps",
          "consul", "/v1/catalog/services",
          "nacos", "/nacos/v1/ns/service/list");

  @Test
  void nacosCanUseAnyFreePortBesideAFixedHttpPort(@TempDir Path data) throws IOException {
    try (var node = new MusterProcess("n1", data.resolve("n1"), data.resolve("logs"))) {
      node.set("muster.nacos.port", "0").start().awaitReady();

      Matcher logged = Pattern.compile("Nacos clients at \\S+ port (\\d+)").matcher(node.output());
      assertTrue(logged.find(), node::output);
      try (var socket =
          new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(logged.group(1)))) {
        socket.setSoTimeout(60_000);
        socket.getOutputStream().write(HTTP2_PREFACE);
        assertEquals(SETTINGS_FRAME, socket.getInputStream().readNBytes(4)[3], "the frame type");
      }

      var client = new MusterClient(Duration.ofSeconds(60));
      String metrics = client.get(node.uri(), "/q/metrics").expect(200).text();
      for (int port : new int[] {0, node.httpPort()}) {
        assertTrue(
            metrics.contains("http_server_bytes_read_count{server_port=\"" + port + "\""), metrics);
      }
    }
  }

  @Test
  void disabledAdaptersServeNothingAndNameTheirSetting(@TempDir Path data) throws IOException {
    try (var node = new MusterProcess("n1", data.resolve("n1"), data.resolve("logs"))) {
      int grpcPort = Ports.free();
      node.set("muster.nacos.port", Integer.toString(grpcPort));
      PATHS.keySet().forEach(name -> node.set("muster." + name + ".enabled", "false"));
      node.start().awaitReady();

      var client = new MusterClient(Duration.ofSeconds(60));
      for (var adapter : PATHS.entrySet()) {
        String body = client.get(node.uri(), adapter.getValue()).expect(404).text();
        assertTrue(body.contains("muster." + adapter.getKey() + ".enabled=false"), body);
      }
      assertThrows(
          ConnectException.class,
          () -> new Socket(InetAddress.getLoopbackAddress(), grpcPort).close());
    }
  }
}
