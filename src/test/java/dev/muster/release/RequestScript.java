package dev.muster.release;

import static org.hamcrest.Matchers.containsString;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterClient.Response;
import dev.muster.cluster.MusterProcess;
import dev.muster.gitsource.git.GitHttpServer;
import dev.muster.gitsource.git.TestRepository;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServer;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * Runs the lines of {@code requests.txt} that a release supports. That file describes their format.
 *
 * @param variables the values of {@code $token} and the like, which the writes add to
 */
record RequestScript(String release, Map<String, String> variables) {
  /** A loopback address at which no stored URL of a webhook, source or bridge leads anywhere. */
  static final String RELAY_HOST = "127.0.0.99";

  /** The source address of the requests of a second process. */
  private static final String OTHER_HOST = "127.0.0.98";

  private static final MusterClient CLIENT = new MusterClient(Duration.ofSeconds(30));
  private static final long POLL_MILLIS_MAX = 250;
  private static final String ZNODE = "/protected";

  /** Sends the writes to a node of the release, which must be allowed to connect to 127.0.0.1. */
  void write(MusterProcess node, Path gitRoot) throws Exception {
    String large = "x".repeat(800_000);
    new TestRepository(gitRoot, "config")
        .commit(
            "Add items",
            "cart.yaml",
            "size: 3",
            "drifted.yaml",
            "a: 1",
            "a.txt",
            large,
            "b.txt",
            large,
            "c.txt",
            large);
    Vertx vertx = Vertx.vertx();
    try (var git = new GitHttpServer(vertx, gitRoot, new HttpServerOptions())) {
      git.requiring("fixture", "fixture");
      variables.put("$git/", git.url(""));
      variables.put("$node", node.uri().toString());
      run(vertx, node, lines("PUT|POST|DELETE|WAIT|COMMIT|LOAD|ELSEWHERE|OWNER"), gitRoot);
    } finally {
      vertx.close();
    }
    ZooKeeper zooKeeper = connect(node);
    try {
      zooKeeper.create(
          ZNODE, new byte[] {0, -1}, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
    } finally {
      zooKeeper.close();
    }
  }

  /** Runs the THEN lines, which continue the stored work and check the results. */
  void continueWork(MusterProcess node, Path gitRoot) throws Exception {
    Vertx vertx = Vertx.vertx();
    try (var git = new GitHttpServer(vertx, gitRoot, new HttpServerOptions())) {
      variables.put("$git/", relay(vertx, "127.0.0.1", git.port()) + "/");
      variables.put("$node", relay(vertx, "127.0.0.1", node.httpPort()));
      run(vertx, node, lines("THEN").stream().map(line -> line.split(" ", 2)[1]).toList(), gitRoot);
    } finally {
      vertx.close();
    }
  }

  private void run(Vertx vertx, MusterProcess node, List<String> lines, Path gitRoot)
      throws IOException {
    URI fromElsewhere = URI.create(relay(vertx, OTHER_HOST, node.httpPort()));
    variables.put("$port", Integer.toString(node.httpPort()));
    for (String line : lines) {
      String[] fields = line.split(" ", 2);
      switch (fields[0]) {
        case "COMMIT" -> commit(gitRoot, line);
        case "WAIT" -> awaitText(node, line);
        case "LOAD" ->
            CLIENT.get(node.uri(), target(fields[1]), "Muster-Client", "fixture").expect(200);
        case "ELSEWHERE" -> send(fromElsewhere, fields[1]);
        case "OWNER" -> send(node.uri(), fields[1], "Muster-Lease-Session", "new");
        default -> send(node.uri(), line);
      }
    }
  }

  /** Sends a write, and keeps the values in its response that later lines need. */
  private void send(URI server, String line, String... moreHeaders) throws IOException {
    String expanded = expandRepetitions(line).replace("$newline", "\n");
    for (var variable : variables.entrySet()) {
      expanded = expanded.replace(variable.getKey(), variable.getValue());
    }
    String[] request = expanded.split(" ", 3);
    String body = request.length > 2 ? request[2] : "";
    List<String> headers = new ArrayList<>(List.of("Muster-Client", "fixture"));
    headers.addAll(List.of(moreHeaders));
    if (body.startsWith("{")) {
      headers.addAll(List.of("Content-Type", "application/json"));
    }
    if (line.contains("$session")) {
      headers.addAll(List.of("Muster-Session-Secret", variables.get("$secret")));
    }
    Response response =
        CLIENT
            .send(server, request[0], target(request[1]), body, headers.toArray(String[]::new))
            .expect(200, 201, 202, 204);
    variables.put("$revision", Long.toString(response.revision()));
    if (request[1].equals("/sessions")) {
      variables.put("$session", response.json().required("id").asText());
      variables.put("$secret", response.json().required("secret").asText());
    } else if (request[1].equals("/access/tokens")) {
      variables.put("$token", response.json().required("token").asText());
    } else if (request[1].endsWith("/v1/session/create")) {
      variables.put("$consul", response.json().required("ID").asText());
    }
  }

  /** Returns a URL on {@link #RELAY_HOST} that leads to a local port, from a source address. */
  private static String relay(Vertx vertx, String source, int port) {
    NetClient client = vertx.createNetClient(new NetClientOptions().setLocalAddress(source));
    NetServer server =
        vertx
            .createNetServer()
            .connectHandler(from -> {
              from.pause();
              client
                  .connect(port, "127.0.0.1")
                  .onSuccess(to -> {
                    from.pipeTo(to);
                    to.pipeTo(from);
                  });
            });
    server.listen(0, RELAY_HOST).toCompletionStage().toCompletableFuture().join();
    return "http://" + RELAY_HOST + ":" + server.actualPort();
  }

  private static void commit(Path gitRoot, String line) {
    String[] fields = line.split(" ", -1);
    var repository = new TestRepository(gitRoot, fields[1]);
    repository.git("checkout", "-B", fields[2]);
    String[] files =
        Arrays.stream(fields, 3, fields.length)
            .map(field -> field.equals("-") ? null : field)
            .toArray(String[]::new);
    repository.commit("Change items", files);
  }

  /**
   * Replaces {@code $3x} with three letters, and {@code $3items} with three changes of a request.
   */
  private static String expandRepetitions(String line) {
    return Pattern.compile("\\$(\\d+)(x|items)")
        .matcher(line)
        .replaceAll(match -> {
          int count = Integer.parseInt(match.group(1));
          return match.group(2).equals("x")
              ? "x".repeat(count)
              : IntStream.range(0, count)
                  .mapToObj("{\"item\":\"item-%d.yaml\",\"content\":\"a: 1\"}"::formatted)
                  .collect(Collectors.joining(","));
        });
  }

  /** Waits until the response to a GET of the line's path contains the line's text. */
  private static void awaitText(MusterProcess node, String line) {
    String[] fields = line.split(" ", 3);
    Await.that(line)
        // Most waits are for a leader task, which frequent requests would not speed up.
        .pollInterval((polls, _) -> Duration.ofMillis(Math.min(50L * polls, POLL_MILLIS_MAX)))
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> CLIENT.get(node.uri(), target(fields[1])).text(), containsString(fields[2]));
  }

  /**
   * Returns every value in the responses to the reads, keyed by request and JSON pointer. A
   * response with the status 404 is one value, and is only accepted after a restore, which ends all
   * sessions.
   */
  Map<String, String> read(MusterProcess node, boolean isRestored) throws Exception {
    lines("RESUMED").forEach(line -> awaitText(node, line));
    Map<String, String> values = new TreeMap<>();
    for (String line : lines("GET")) {
      String path = line.split(" ", 2)[1];
      Response response =
          CLIENT.get(
              node.uri(),
              target(path),
              "Accept",
              path.contains("/eureka/") ? "application/json" : "*/*",
              "Authorization",
              "Bearer " + variables.get("$token"),
              "Muster-Client",
              "fixture");
      if (isRestored && response.status() == 404) {
        values.put(path + " status", "404");
        continue;
      }
      response.expect(200);
      flatten(
          path + " ",
          response.text().matches("(?s)[{\\[].*") ? response.json() : new TextNode(response.text()),
          values);
      if (path.contains("/configs/")) {
        values.put(path + " ETag", String.valueOf(response.etag()));
      }
    }
    ZooKeeper zooKeeper = connect(node);
    try {
      Stat stat = new Stat();
      values.put("znode data", Arrays.toString(zooKeeper.getData(ZNODE, false, stat)));
      values.put("znode ACL", zooKeeper.getACL(ZNODE, stat).toString());
      values.put("znode stat", stat.toString());
    } finally {
      zooKeeper.close();
    }
    return values;
  }

  private static ZooKeeper connect(MusterProcess node) throws IOException {
    ZooKeeper zooKeeper = new ZooKeeper("127.0.0.1:" + node.zooKeeperPort(), 30_000, event -> {});
    zooKeeper.addAuthInfo("digest", "fixture:fixture".getBytes(StandardCharsets.UTF_8));
    return zooKeeper;
  }

  private static void flatten(String pointer, JsonNode json, Map<String, String> values) {
    if (json.isObject()) {
      json.properties()
          .forEach(field -> flatten(pointer + "/" + field.getKey(), field.getValue(), values));
    } else if (json.isArray()) {
      values.put(pointer + " length", Integer.toString(json.size()));
      for (int i = 0; i < json.size(); i++) {
        flatten(pointer + "/" + i, json.get(i), values);
      }
    } else {
      values.put(pointer, json.toString());
    }
  }

  private static String target(String path) {
    return path.startsWith("//") ? path.substring(1) : "/api/v1" + path;
  }

  /** Returns the lines that the release supports: those before the next release's heading. */
  private List<String> lines(String keywords) throws IOException {
    List<String> supported =
        ReleasedData.RELEASES.subList(0, ReleasedData.RELEASES.indexOf(release) + 1);
    return Files.readAllLines(ReleasedData.FIXTURES.resolve("requests.txt")).stream()
        .takeWhile(line ->
            !line.startsWith("# since ")
                || supported.stream().anyMatch(each -> line.startsWith("# since " + each)))
        .map(line -> line.replace("ONLY " + release + " ", ""))
        .filter(line -> line.matches("(" + keywords + ") .*"))
        .map(line -> line.replace("~", "/namespaces/shop"))
        .toList();
  }
}
