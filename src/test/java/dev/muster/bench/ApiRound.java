package dev.muster.bench;

import static dev.muster.bench.RoundScript.APPLICATION;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.muster.bench.BreadthBench.Timing;
import dev.muster.config.secret.Secrets;
import dev.muster.store.core.Limits;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Sends the requests of {@code breadth.txt} to a server once, and times each of them. */
final class ApiRound {
  private static final Path DOCUMENT = Path.of("docs/reference/openapi.yaml");
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private record Route(String method, String template, String type, boolean onlyStreams) {}

  private final FleetServer server;
  private final Fleet fleet;
  private final HeartbeatProbe probe;
  private final RoundScript script;
  private final Map<String, Route> routes = new TreeMap<>();
  private final List<Timing> timings = new ArrayList<>();
  private final Set<String> called = new TreeSet<>();
  private final List<String> refused = new ArrayList<>();

  ApiRound(FleetServer server, Fleet fleet, HeartbeatProbe probe, int number) throws IOException {
    this.server = server;
    this.fleet = fleet;
    this.probe = probe;
    script = new RoundScript("breadth.txt", Integer.toString(number));
    for (var path : new YAMLMapper().readTree(DOCUMENT.toFile()).get("paths").properties()) {
      for (var method : path.getValue().properties()) {
        JsonNode operation = method.getValue();
        var types = operation.at("/requestBody/content").fieldNames();
        JsonNode results = operation.at("/responses/200/content");
        routes.put(
            operation.path("operationId").asText(),
            new Route(
                method.getKey().toUpperCase(Locale.ROOT),
                path.getKey(),
                types.hasNext() ? types.next() : "text/plain",
                results.size() == 1 && results.has("text/event-stream")));
      }
    }
    routes.remove("");
    Map.of("app", APPLICATION, "service", APPLICATION, "target", RoundScript.ITEM)
        .forEach(script::set);
    Map.of("namespace", "default", "address", "192.0.2.1", "admin", FleetServer.ADMIN, "secret", "")
        .forEach(script::set);
    script.set("shared", FleetServer.properties("shared", 200));
    script.set("url", server.node.uri() + "/q/health/live");
    setLargestInputs();
  }

  private void setLargestInputs() {
    script.set("largestItem", properties(Limits.NODE_DATA_BYTES_MAX));
    script.set("largestYaml", properties(Limits.NODE_DATA_BYTES_MAX - 32_000).replace("=", ": "));
    script.set("largestSecret", properties(Secrets.BYTES_MAX));
    script.set(
        "mostChanges",
        IntStream.range(0, 1_000)
            .mapToObj(i -> "{\"item\":\"many/" + i + ".properties\",\"content\":\"a=1\"}")
            .collect(joining(",")));
  }

  /** Returns a file that leaves room for one more line. */
  private static String properties(int bytesMax) {
    String text = FleetServer.properties("large", bytesMax / 30);
    return text.substring(0, text.lastIndexOf('\n', bytesMax - 100));
  }

  List<Timing> run() throws IOException, InterruptedException {
    List<String> lines = script.lines;
    for (String line : lines) {
      if (line.equals("*")) {
        readTheRest(lines);
      } else {
        send(line);
      }
    }
    return timings;
  }

  private void readTheRest(List<String> lines) throws IOException, InterruptedException {
    for (var route : routes.entrySet()) {
      String id = route.getKey();
      boolean reads = Set.of("GET", "HEAD").contains(route.getValue().method);
      boolean hasLine =
          lines.stream().anyMatch(line -> line.startsWith(id + " ") && !concernsOthers(line));
      if (reads && !hasLine && !route.getValue().onlyStreams) {
        send(id);
      }
    }
  }

  /** Such a line is a second case of its operation. */
  private static boolean concernsOthers(String line) {
    return line.contains("=" + FleetServer.FILE)
        || line.contains("of=largest")
        || line.startsWith("listTimeline");
  }

  /** Returns the operations without a line, and those that the server has refused. */
  List<String> unmeasured() {
    List<String> all = new ArrayList<>(refused);
    routes.keySet().stream().filter(id -> !called.contains(id)).forEach(all::add);
    return all;
  }

  private void send(String line) throws IOException, InterruptedException {
    String[] cells = Arrays.copyOf(line.split(" ?\\| ?", -1), 4);
    Arrays.setAll(cells, i -> cells[i] == null ? "" : cells[i]);
    String[] words = cells[0].split(" ", -1);
    Route route = routes.get(words[0]);
    String template = route.template;
    for (String assignment : Arrays.asList(words).subList(1, words.length)) {
      String[] parts = assignment.split("=", 2);
      template = template.replace("{" + parts[0] + "}", parts[1]);
    }
    String target = script.expand(template + (cells[1].isEmpty() ? "" : "?" + cells[1]));
    byte[] body = body(route, cells[2]);

    probe.takeSlowestMillis();
    long startNanos = System.nanoTime();
    var response = exchange(route.method, target, route.type, body);
    double millis = (System.nanoTime() - startNanos) / 1e6;

    called.add(words[0]);
    if (response.statusCode() / 100 != 2) {
      refused.add(line + ": " + new String(response.body(), UTF_8).strip());
      return;
    }
    if (!cells[3].isEmpty()) {
      script.capture(cells[3], new ObjectMapper().readTree(response.body()));
    }
    if (line.matches("(putConfig|putRollout|dropRollout) item=" + FleetServer.FILE + ".*")) {
      Thread.sleep(2_000); // The deliveries would slow down the next lines.
      fleet.await("all have reported", SimulatedProcess::isSettled);
    }
    timings.add(new Timing(line, concernsOne(route, line), millis, probe.takeSlowestMillis()));
  }

  private static boolean concernsOne(Route route, String line) {
    boolean namesOne =
        route.template.matches(".*\\{(app|item|service|target|number)}.*")
            || line.contains(APPLICATION)
            || line.contains("{item}");
    return namesOne && !line.contains("=" + FleetServer.FILE);
  }

  private byte[] body(Route route, String text) throws IOException, InterruptedException {
    if (text.startsWith("@")) {
      return exchange("GET", "/api/v1" + text.substring(1), "text/plain", new byte[0]).body();
    }
    boolean needsObject = text.isEmpty() && route.type.endsWith("json");
    return (needsObject ? "{}" : script.expand(text.replace("\\n", "\n"))).getBytes(UTF_8);
  }

  private HttpResponse<byte[]> exchange(String method, String target, String type, byte[] body)
      throws IOException, InterruptedException {
    return HTTP.send(
        HttpRequest.newBuilder(server.uri.resolve(target))
            .method(method, BodyPublishers.ofByteArray(body))
            .headers("Authorization", "Bearer " + FleetServer.ADMIN, "Content-Type", type)
            .header("Muster-Session-Secret", script.expand("{secret}"))
            .headers(
                method.equals("GET")
                    ? new String[] {"Accept", "*/*"}
                    : new String[] {"Muster-Client", "bench"})
            .timeout(Duration.ofMinutes(2))
            .build(),
        BodyHandlers.ofByteArray());
  }
}
