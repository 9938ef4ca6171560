package dev.muster.release;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterClient.Response;
import dev.muster.cluster.MusterProcess;
import dev.muster.config.secret.TestMasterKeys;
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
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * Records the fixtures of {@link ReleasedDataIT} with the server in {@code -Dmuster.jar}, whose
 * commit is the argument. Each is a zip of a data directory, a token, and the responses that the
 * server gave from that directory. It also records the fixture of {@link ReleasedSetupIT}.
 */
public final class ReleasedData {
  public static final Path FIXTURES = Path.of("src", "test", "resources", "release");
  static final ObjectMapper JSON = new ObjectMapper();
  private static final MusterClient CLIENT = new MusterClient(Duration.ofSeconds(30));
  private static final List<String> RELEASES =
      List.of(
          "d21ef91",
          "b0231d67",
          "95b6642d",
          "10a878dc",
          "b50f479b",
          "80e90e46",
          "601835f2",
          "a9e47164",
          "dfe61dbb",
          "e53801dc");
  private static final String ZNODE = "/protected";

  /** A loopback address that no stored webhook, source or bridge uses. */
  private static final String RELAY_HOST = "127.0.0.99";

  /** The source address of the requests of a second process. */
  private static final String OTHER_HOST = "127.0.0.98";

  /** Matches the values that change with the time, or once the node cannot connect anywhere. */
  private static final Pattern UNSTABLE =
      Pattern.compile(
          ".*/millisLeft"
              + "|.*/source /(servedLabels/\\d+/)?(state|error/.*)"
              + "|.*/bridges/\\w+ /status/.*"
              + "|.*/webhooks /.*/(pending|error)"
              + "|.*/queued/deliveries /.*/(status|attempts|attempted|httpStatus|error)");

  private ReleasedData() {}

  public static void main(String[] arguments) throws Exception {
    String release = arguments[0];
    try (MusterProcess node = node(Files.createTempDirectory("released-data"))) {
      // Only this start may open connections. They go to the node itself and to the Git server.
      allowConnections(node, "127.0.0.1").start().awaitReady();
      String token = writeWithGitServer(node, release);
      ZooKeeper zooKeeper = connect(node);
      try {
        zooKeeper.create(
            ZNODE, new byte[] {0, -1}, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
      } finally {
        zooKeeper.close();
      }
      node.stop();
      allowConnections(node, "");
      save(node, token, release, "log.zip");

      node.set("muster.data.snapshot-log-bytes", "1").start().awaitReady();
      CLIENT.put(node.uri(), "/api/v1/tree/snapshot-trigger", "").expect(201);
      read(node, token, release);
      node.stop();
      save(node, token, release, "snapshot.zip");
    }
    saveSetup(release);
  }

  /** Saves the directory {@code prod}, as {@code muster setup} writes it for three nodes. */
  private static void saveSetup(String release) throws Exception {
    Path directory = Files.createTempDirectory("released-setup");
    shell(directory).run("$muster setup prod n1@127.0.0.1 n2@127.0.0.2 n3@127.0.0.3");
    // The file has absolute paths, and the test unpacks it in another directory.
    Path settings = directory.resolve("prod/admin.env");
    Files.writeString(
        settings, Files.readString(settings).replace(directory.toRealPath() + "/", ""));
    Path file = FIXTURES.resolve(release).resolve("setup.zip");
    Files.deleteIfExists(file);
    try (FileSystem zip = FileSystems.newFileSystem(file, Map.of("create", "true"))) {
      copy(directory.resolve("prod"), zip.getPath("prod"));
    }
  }

  /** Returns a shell in which {@code $muster} runs the command line of the jar under test. */
  static Shell shell(Path directory) {
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    return new Shell(
        directory, Map.of("muster", java + " -XX:TieredStopAtLevel=1 -jar " + MusterProcess.jar()));
  }

  /**
   * Returns a node that connects only to relays, because other processes may now use the stored
   * ports.
   */
  static MusterProcess node(Path data) {
    var node = new MusterProcess("n1", data, Path.of("target", "cluster-logs", "ReleasedDataIT"));
    return allowConnections(node, "")
        .set("muster.outbound.allow", RELAY_HOST)
        .set("muster.secrets.keys", TestMasterKeys.text("test"))
        .set("muster.audit.keep-for", "3650d");
  }

  private static MusterProcess allowConnections(MusterProcess node, String addresses) {
    return node.set("muster.checks.allow", addresses).set("muster.outbound.allow", addresses);
  }

  private static String writeWithGitServer(MusterProcess node, String release) throws Exception {
    Path root = Files.createTempDirectory("released-git");
    String large = "x".repeat(800_000);
    new TestRepository(root, "config")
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
    try (var git = new GitHttpServer(vertx, root, new HttpServerOptions())) {
      git.requiring("fixture", "fixture");
      return write(
          vertx,
          node,
          requests(release, "PUT|POST|DELETE|WAIT|COMMIT|LOAD|ELSEWHERE|OWNER"),
          root,
          git.url(""),
          node.uri().toString());
    } finally {
      vertx.close();
    }
  }

  /** Runs the release's THEN lines, which change the stored data and check the results. */
  static void use(MusterProcess node, String release, Path gitRoot) throws Exception {
    List<String> lines =
        requests(release, "THEN").stream().map(line -> line.split(" ", 2)[1]).toList();
    Vertx vertx = Vertx.vertx();
    try (var git = new GitHttpServer(vertx, gitRoot, new HttpServerOptions())) {
      String gitUrl = relay(vertx, "127.0.0.1", git.port()) + "/";
      write(vertx, node, lines, gitRoot, gitUrl, relay(vertx, "127.0.0.1", node.httpPort()));
    } finally {
      vertx.close();
    }
  }

  /** Returns a URL on {@link #RELAY_HOST} that leads to a local port, from a source address. */
  private static String relay(Vertx vertx, String source, int port) {
    NetClient client = vertx.createNetClient(new NetClientOptions().setLocalAddress(source));
    NetServer server =
        vertx
            .createNetServer()
            .connectHandler(
                from -> {
                  from.pause();
                  client
                      .connect(port, "127.0.0.1")
                      .onSuccess(
                          to -> {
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
    repository.commit("Change items", Arrays.copyOfRange(fields, 3, fields.length));
  }

  /** Sends the writes and returns the token that they create. */
  private static String write(
      Vertx vertx,
      MusterProcess node,
      List<String> lines,
      Path gitRoot,
      String gitUrl,
      String nodeUrl)
      throws Exception {
    URI fromElsewhere = URI.create(relay(vertx, OTHER_HOST, node.httpPort()));
    JsonNode session = JSON.createObjectNode();
    String token = "";
    String consulSession = "";
    long revision = 0;
    for (String line : lines) {
      if (line.startsWith("COMMIT")) {
        commit(gitRoot, line);
        continue;
      }
      if (line.startsWith("LOAD")) {
        CLIENT
            .get(node.uri(), target(line.split(" ", 2)[1]), "Muster-Client", "fixture")
            .expect(200);
        continue;
      }
      if (line.startsWith("WAIT")) {
        awaitText(node, line);
        continue;
      }
      String[] request =
          expandRepetitions(line)
              .replaceFirst("^(ELSEWHERE|OWNER) ", "")
              .replace("$session", session.path("id").asText())
              .replace("$token", token)
              .replace("$git/", gitUrl)
              .replace("$node", nodeUrl)
              .replace("$newline", "\n")
              .replace("$consul", consulSession)
              .replace("$revision", Long.toString(revision))
              .replace("$port", Integer.toString(node.httpPort()))
              .split(" ", 3);
      String body = request.length > 2 ? request[2] : "";
      List<String> headers = new ArrayList<>(List.of("Muster-Client", "fixture"));
      if (body.startsWith("{")) {
        headers.addAll(List.of("Content-Type", "application/json"));
      }
      if (line.contains("$session")) {
        headers.addAll(List.of("Muster-Session-Secret", session.path("secret").asText()));
      }
      if (line.startsWith("OWNER")) {
        headers.addAll(List.of("Muster-Lease-Session", "new"));
      }
      URI server = line.startsWith("ELSEWHERE") ? fromElsewhere : node.uri();
      Response response =
          CLIENT
              .send(server, request[0], target(request[1]), body, headers.toArray(String[]::new))
              .expect(200, 201, 202, 204);
      revision = response.revision();
      if (request[1].equals("/sessions")) {
        session = response.json();
      } else if (request[1].equals("/access/tokens")) {
        token = response.json().required("token").asText();
      } else if (request[1].endsWith("/v1/session/create")) {
        consulSession = response.json().required("ID").asText();
      }
    }
    return token;
  }

  /**
   * Replaces {@code $3x} with three letters, and {@code $3items} with three changes of a request.
   */
  private static String expandRepetitions(String line) {
    return Pattern.compile("\\$(\\d+)(x|items)")
        .matcher(line)
        .replaceAll(
            match -> {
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
    var response = new AtomicReference<String>();
    Await.until(
        MusterProcess.READY_WITHIN,
        () -> line + ", but got " + response.get(),
        () -> {
          response.set(CLIENT.get(node.uri(), target(fields[1])).text());
          return response.get().contains(fields[2]);
        });
  }

  /** Returns every value in the responses to the reads, keyed by request and JSON pointer. */
  static Map<String, String> read(MusterProcess node, String token, String release)
      throws Exception {
    requests(release, "RESUMED").forEach(line -> awaitText(node, line));
    Map<String, String> values = new TreeMap<>();
    for (String line : requests(release, "GET")) {
      String path = line.split(" ", 2)[1];
      Response response =
          CLIENT
              .get(
                  node.uri(),
                  target(path),
                  "Accept",
                  path.contains("/eureka/") ? "application/json" : "*/*",
                  "Authorization",
                  "Bearer " + token,
                  "Muster-Client",
                  "fixture")
              .expect(200);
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

  /** Returns the requests that the release supports: those before the next release's heading. */
  private static List<String> requests(String release, String methods) throws IOException {
    List<String> supported = RELEASES.subList(0, RELEASES.indexOf(release) + 1);
    return Files.readAllLines(FIXTURES.resolve("requests.txt")).stream()
        .takeWhile(
            line ->
                !line.startsWith("# since ")
                    || supported.stream().anyMatch(each -> line.startsWith("# since " + each)))
        .map(line -> line.replace("ONLY " + release + " ", ""))
        .filter(line -> line.matches("(" + methods + ") .*"))
        .map(line -> line.replace("~", "/namespaces/shop"))
        .toList();
  }

  /** Saves the stopped node's data, and the values that stay the same across two restarts. */
  private static void save(MusterProcess node, String token, String release, String name)
      throws Exception {
    Path file = Files.createDirectories(FIXTURES.resolve(release)).resolve(name);
    Files.deleteIfExists(file);
    try (FileSystem zip = FileSystems.newFileSystem(file, Map.of("create", "true"))) {
      copy(node.data(), zip.getPath("data"));
      Map<String, String> values = read(node.start().awaitReady(), token, release);
      node.stop();
      values.entrySet().retainAll(read(node.start().awaitReady(), token, release).entrySet());
      node.stop();
      values.keySet().removeIf(UNSTABLE.asMatchPredicate());
      Files.writeString(zip.getPath("token"), token);
      Files.writeString(zip.getPath("responses.json"), JSON.valueToTree(values).toPrettyString());
    }
  }

  public static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
  }
}
