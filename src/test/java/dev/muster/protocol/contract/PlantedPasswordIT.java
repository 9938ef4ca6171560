package dev.muster.protocol.contract;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.muster.backup.BackupFormat;
import dev.muster.client.Muster;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterProcess;
import dev.muster.cluster.Ports;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.protocol.contract.ProtocolClient.RejectedException;
import dev.muster.protocol.contract.RouteSweep.Request;
import dev.muster.protocol.rest.Http;
import dev.muster.store.core.Node;
import io.restassured.RestAssured;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Plants a password, and looks for it as callers without the reveal permission, and in everything
 * that the server and its clients write.
 */
@Tag("extended")
class PlantedPasswordIT {
  private static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /** What other products' HTTP APIs offer beyond the single reads of their contract clients. */
  private static final List<String> BULK_READS =
      List.of(
          "/spring/cart/default",
          "/spring/cart-default.yml",
          "/spring/cart-default.properties",
          "/v1/kv/?recurse",
          "/v1/health/service/cart",
          "/v1/health/checks/cart",
          "/v1/agent/checks",
          "/eureka/apps",
          "/apollo/configs/cart/default/db.yaml",
          "/nacos/v1/cs/configs?search=blur&pageNo=1&pageSize=100&dataId=&group=&tenant=");

  /** The control must find the password in these places, or the search proves nothing. */
  private static final List<String> REVEALING =
      List.of(
          "backup",
          "file",
          "getConfig",
          "getProperty",
          "diffReleases",
          "getEffective",
          "getRollout",
          "getConfigSnapshot",
          "SPRING",
          "APOLLO",
          "CONSUL",
          "NACOS");

  private static final Path LOGS = Path.of("target", "cluster-logs", "PlantedPasswordIT");

  @TempDir Path folder;

  private final ByteArrayOutputStream events = new ByteArrayOutputStream();
  private HttpServer receiver;
  private MusterProcess node;
  private String adminToken;
  private PasswordStory story;

  private void startReceiver() throws IOException {
    receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    receiver.createContext(
        "/",
        exchange -> {
          String path = exchange.getRequestURI().getPath();
          boolean isEvent = path.equals("/events");
          if (isEvent) {
            events.writeBytes(exchange.getRequestBody().readAllBytes());
          }
          // The other requests fail, because the text of a failure may quote a credential.
          exchange.sendResponseHeaders(isEvent ? 204 : 500, -1);
          exchange.close();
        });
    receiver.start();
  }

  private void startNode() throws IOException {
    int nacos = Ports.free();
    int dns = Ports.free();
    node =
        new MusterProcess("n1", folder.resolve("data"), LOGS)
            .set("muster.access.tokens-on-loopback", "true")
            .set("muster.secrets.keys", TestMasterKeys.text("test"))
            .set("muster.checks.allow", "127.0.0.1")
            .set("muster.outbound.allow", "127.0.0.1")
            .set("muster.nacos.port", Integer.toString(nacos))
            .set("muster.dns.enabled", "true")
            .set("muster.dns.txt-records", "true")
            .set("muster.dns.port", Integer.toString(dns));
    RestAssured.port = node.start().awaitReady().httpPort();
    adminToken = Files.readString(node.data().resolve("admin-token")).strip();
    var ports = new ProtocolClient.OtherPorts(node.zooKeeperPort(), nacos, dns);
    story = new PasswordStory("planted", adminToken, ports, receiver.getAddress().getPort());
  }

  @AfterEach
  void stop() {
    if (node != null) {
      node.close();
      receiver.stop(0);
      RestAssured.reset();
    }
  }

  @Test
  void thePasswordIsFoundNowhere() throws Exception {
    startReceiver();
    startNode();
    var control = new PlantedPassword(PlantedPassword.TEXT);
    var found = new PlantedPassword(PlantedPassword.TEXT);
    story.storeInPlainText();
    control.search("backup", backup());
    story.makeSecret();
    story.storeCredentials();
    found.search("first backup", backup());

    RouteSweep sweep = sweep();
    String application = story.token("application", "read", "reveal");
    String reader = story.tokenWithRole("reader", "reader");
    ask(control, application, sweep.requests("GET", "POST"));
    askOtherProtocols(control, application);
    ask(found, reader, sweep.requests("GET", "HEAD", "POST"));
    askOtherProtocols(found, reader);
    searchStreams(found, reader, sweep);
    searchCache(found, application, folder.resolve("cache"));

    // A caller who may change a secret must not be able to bring it out.
    String editor = story.token("editor", "read", "write", "publish", "approve", "lock");
    ask(found, editor, sweep.requests("POST"));
    ask(found, editor, sweep.requests("PATCH", "PUT"));
    ask(found, editor, sweep.requests("GET"));
    found.search("second backup", backup());
    ask(found, editor, sweep.requests("DELETE"));

    found.search("metrics", get(adminToken, "/q/metrics").body());
    Await.until("the events have arrived", () -> events.toString(UTF_8).contains("cart/db.yaml"));
    found.search("events", events.toByteArray());
    node.kill();
    found.search("log", node.output());
    assertTrue(found.searchFiles(node.data().resolve("audit")) > 0);
    // Only the Raft log still has the earlier passwords.
    control.searchFiles(node.data());
    var onDisk = new PlantedPassword(PlantedPassword.ALWAYS_SECRET);
    onDisk.searchFiles(node.data());

    assertEquals("", String.join("\n", found.places()));
    assertEquals(Set.of(), onDisk.places());
    Set<String> revealing =
        control.places().stream().map(at -> at.split(" ", 2)[0]).collect(Collectors.toSet());
    assertTrue(revealing.containsAll(REVEALING), revealing::toString);
  }

  @Test
  void theSearchKnowsTheUsualEncodings() throws IOException {
    List<byte[]> forms = new ArrayList<>();
    for (String prefix : List.of("", "a", "ab")) {
      byte[] text = (prefix + PlantedPassword.TEXT).getBytes(UTF_8);
      forms.add(Base64.getEncoder().encode(text));
      forms.add(HexFormat.of().formatHex(text).getBytes(UTF_8));
    }
    forms.add(PlantedPassword.TEXT.getBytes(UTF_16BE));
    var gzip = new ByteArrayOutputStream();
    try (var out = new GZIPOutputStream(gzip)) {
      out.write(forms.get(0));
    }
    forms.add(gzip.toByteArray());

    var found = new PlantedPassword(PlantedPassword.TEXT);
    IntStream.range(0, forms.size()).forEach(i -> found.search("form " + i, forms.get(i)));
    found.search("another text", "Planted");

    assertEquals(forms.size(), found.places().size());
  }

  private RouteSweep sweep() throws IOException {
    List<String> paths = treePaths();
    List<String> numbers = IntStream.rangeClosed(1, 7).mapToObj(Integer::toString).toList();
    List<String> revisions =
        story.inShop("GET", "/changes", "").getList("changes.revision", String.class);

    return new RouteSweep(
        Map.ofEntries(
            Map.entry("*", List.of("cart", "cart.yaml")),
            Map.entry("namespace", story.namespaces()),
            Map.entry("from", List.of(story.shop)),
            Map.entry("item", PasswordStory.ITEMS),
            Map.entry("items", PasswordStory.ITEMS),
            Map.entry("path", paths),
            Map.entry("key", List.of("db.password")),
            Map.entry("q", List.of("password")),
            Map.entry("searchContent", List.of("password")),
            Map.entry("id", List.of("cart-1")),
            Map.entry("client", List.of("cart-1")),
            Map.entry("webhook", List.of("chat")),
            Map.entry("bridge", List.of("old")),
            Map.entry("user", List.of(story.shop)),
            Map.entry("number", numbers),
            Map.entry("number:integer", numbers),
            Map.entry("release:integer", numbers),
            Map.entry("to:integer", numbers),
            Map.entry("to", revisions),
            Map.entry("revision:integer", revisions)),
        Map.of(
            "pollConfigs",
                "{\"content\":true,\"items\":"
                    + "[{\"namespace\":\"%s\",\"name\":\"cart.yaml\",\"revision\":0}]"
                        .formatted(story.shop)
                    + "}",
            "previewEffective",
                "{\"changes\":[{\"item\":\"application.yaml\",\"content\":\"a: ${db.password}\"}]}",
            "promoteConfigs", "{\"items\":[{\"name\":\"cart.yaml\",\"keys\":[\"db.password\"]}]}",
            "createChangeRequest",
                "{\"changes\":[{\"item\":\"cart.yaml\",\"content\":\"a: 1\"}]}"));
  }

  /** Lists the nodes of the tree that belong to the story. */
  private List<String> treePaths() throws IOException {
    List<String> paths = new ArrayList<>();
    addPaths(
        "", BackupFormat.read(new ByteArrayInputStream(backup())).state().tree().root(), paths);
    return paths;
  }

  private void addPaths(String path, Node node, List<String> paths) {
    if (path.contains(story.shop)) {
      paths.add(path.substring(1));
    }
    node.children().forEach((name, child) -> addPaths(path + "/" + name, child, paths));
  }

  private static HttpRequest.Builder request(String token, String target) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + RestAssured.port + target))
        .timeout(Duration.ofSeconds(30))
        .header("Authorization", "Bearer " + token);
  }

  private static HttpResponse<byte[]> get(String token, String target) {
    return CLIENT.sendAsync(request(token, target).build(), BodyHandlers.ofByteArray()).join();
  }

  private void ask(PlantedPassword search, String token, List<Request> requests) throws Exception {
    for (Request each : requests) {
      var request = request(token, each.target());
      if (each.body() == null) {
        request.method(each.method(), HttpRequest.BodyPublishers.noBody());
      } else {
        request
            .method(each.method(), HttpRequest.BodyPublishers.ofString(each.body()))
            .header("Content-Type", each.type());
      }
      var response = CLIENT.send(request.build(), BodyHandlers.ofByteArray());
      String place = each.operation() + " " + each.target();
      int status = response.statusCode();
      assertTrue(
          status != 429 && status < 500, () -> place + ": " + new String(response.body(), UTF_8));
      search.search(place, response.headers().toString());
      search.search(place, response.body());
    }
  }

  private void askOtherProtocols(PlantedPassword search, String token) throws Exception {
    for (String namespace : story.namespaces()) {
      for (String path : BULK_READS) {
        search.search(path, get(token, "/ns/" + namespace + path).body());
      }
    }
    for (ContractProtocol protocol : ContractProtocol.values()) {
      try (var client = story.connect(protocol, story.shop, token)) {
        if (protocol.has(ContractProtocol.Capability.CONFIG)) {
          search.search(protocol + " item", orRejection(() -> client.read("cart/db.yaml")));
        }
      }
      try (var client = story.connect(protocol, story.operations, token)) {
        if (!protocol.onlyReadsConfig()) {
          search.search(protocol + " instance", client.describe("cart", "cart-1"));
        }
      }
    }
    List<String> paths = treePaths();
    try (var zookeeper = new ZooKeeperClient(story.login(story.shop, token))) {
      for (String path : paths) {
        search.search("ZOOKEEPER " + path, orRejection(() -> zookeeper.dataIfExists("/" + path)));
      }
    }
  }

  private static String orRejection(Callable<String> read) throws Exception {
    try {
      return read.call();
    } catch (RejectedException denied) {
      return denied.getMessage();
    }
  }

  /** Opens every stream, and changes the secret while they are open. */
  private void searchStreams(PlantedPassword search, String token, RouteSweep sweep) {
    var received = new ByteArrayOutputStream();
    List<CompletableFuture<?>> streams = new ArrayList<>();
    for (Request each : sweep.requests("GET")) {
      if (each.streams() && !each.target().contains("/tree/muster")) {
        streams.add(
            CLIENT.sendAsync(
                request(token, each.target()).header("Accept", "text/event-stream").build(),
                BodyHandlers.ofByteArrayConsumer(bytes -> bytes.ifPresent(received::writeBytes))));
      }
    }
    story.inShop("PUT", "/configs/cart.yaml", story.nextFile());
    story.inShop("PUT", "/configs/last.txt", "the last event");
    Await.until(
        "the streams are complete", () -> received.toString(UTF_8).contains("the last event"));
    streams.forEach(stream -> stream.cancel(true));
    search.search("streams", received.toByteArray());
  }

  private void searchCache(PlantedPassword search, String token, Path cache) throws Exception {
    try (Muster muster =
        Muster.builder()
            .server(URI.create("http://127.0.0.1:" + RestAssured.port))
            .namespace(story.shop)
            .token(token)
            .cacheDirectory(cache)
            .build()) {
      assertTrue(muster.get("cart.yaml").text().contains(PlantedPassword.TEXT));
    }
    assertTrue(search.searchFiles(cache) > 0);
  }

  private byte[] backup() {
    var backup = get(adminToken, Http.API + "/cluster/backup");
    assertEquals(200, backup.statusCode());
    return backup.body();
  }
}
