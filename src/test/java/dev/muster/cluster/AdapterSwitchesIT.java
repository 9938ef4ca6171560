package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class AdapterSwitchesIT {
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
