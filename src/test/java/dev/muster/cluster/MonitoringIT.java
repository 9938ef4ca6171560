package dev.muster.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the shipped alerts and dashboard against promtool and a real server, and trace export. */
@Tag("extended")
class MonitoringIT {
  private static final ObjectMapper YAML = new ObjectMapper(new YAMLFactory());
  private static final Pattern METRIC = Pattern.compile("\\b(muster|jvm|http|process)_\\w+");
  private static final String TRACE_ID = "0123456789abcdef0123456789abcdef";

  @TempDir Path directory;

  private static JsonNode read(String file) throws IOException {
    return YAML.readTree(Path.of("k8s/monitoring", file).toFile());
  }

  @Test
  void alertsFireOnlyDuringFailures() throws Exception {
    YAML.writeValue(directory.resolve("rules.yaml").toFile(), read("alerts.yaml").get("spec"));
    Files.copy(
        Path.of("src/test/resources/monitoring/alerts-test.yaml"), directory.resolve("test.yaml"));
    promtool("test", "test.yaml");
  }

  @Test
  void dashboardQueriesAreValid() throws Exception {
    var rules =
        read("grafana-dashboard.json").findValuesAsText("expr").stream()
            .map(
                query -> Map.of("record", "panel", "expr", query.replace("$__rate_interval", "1m")))
            .toList();
    YAML.writeValue(
        directory.resolve("panels.yaml").toFile(),
        Map.of("groups", List.of(Map.of("name", "panels", "rules", rules))));
    promtool("check", "panels.yaml");
  }

  private void promtool(String command, String file) throws Exception {
    Prerequisites.requireProgram("promtool");
    Process process =
        new ProcessBuilder("promtool", command, "rules", file)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
  }

  @Test
  void serverExportsTheQueriedMetricsAndJoinsTheCallersTrace() throws Exception {
    List<byte[]> exports = new CopyOnWriteArrayList<>();
    HttpServer collector =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    collector.createContext(
        "/v1/traces",
        exchange -> {
          exports.add(exchange.getRequestBody().readAllBytes());
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    collector.start();
    try (MusterProcess node = new MusterProcess("n1", directory.resolve("data"), directory)) {
      node.set("muster.backup.dir", directory.resolve("backups").toString())
          .set("muster.dns.enabled", "true")
          .set("muster.dns.port", Integer.toString(Ports.free()))
          .set("quarkus.otel.sdk.disabled", "false")
          .set("quarkus.otel.bsp.schedule.delay", "100ms")
          .set("quarkus.otel.exporter.otlp.protocol", "http/protobuf")
          .set(
              "quarkus.otel.exporter.otlp.endpoint",
              "http://127.0.0.1:" + collector.getAddress().getPort())
          .start()
          .awaitReady();
      send(node, "GET", "/v1/kv/a?token=hunter2&raw");
      send(node, "POST", "/nacos/v1/auth/login?username=a&password=hunter2");
      send(node, "PUT", "/api/v1/namespaces/shop");
      Await.until(
          Duration.ofSeconds(30),
          () -> "the span is exported",
          () ->
              exports.stream().anyMatch(body -> HexFormat.of().formatHex(body).contains(TRACE_ID)));

      Supplier<String> spans =
          () -> exports.stream().map(body -> new String(body, ISO_8859_1)).collect(joining());
      Await.until(
          "the queries are exported",
          () -> spans.get().contains("token=") && spans.get().contains("password="));
      assertFalse(spans.get().contains("hunter2"));

      String metrics = send(node, "GET", "/q/metrics");
      for (String file : List.of("alerts.yaml", "grafana-dashboard.json")) {
        METRIC
            .matcher(read(file).findValuesAsText("expr").toString())
            .results()
            .map(match -> match.group())
            .forEach(name ->
                assertTrue(Pattern.compile("(?m)^" + name + "[ {]").matcher(metrics).find(), name));
      }
    } finally {
      collector.stop(0);
    }
  }

  private static String send(MusterProcess node, String method, String path) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(node.uri().resolve(path))
            .header("traceparent", "00-" + TRACE_ID + "-0123456789abcdef-01")
            .method(method, HttpRequest.BodyPublishers.noBody())
            .build();
    return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString()).body();
  }
}
