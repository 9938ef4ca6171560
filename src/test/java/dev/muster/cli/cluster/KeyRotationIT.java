package dev.muster.cli.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import dev.muster.backup.BackupFormat;
import dev.muster.cli.Cli;
import dev.muster.cli.CliFixture.Run;
import dev.muster.cli.output.Terminal;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterProcess;
import dev.muster.cluster.Ports;
import dev.muster.config.secret.DataKeys;
import dev.muster.config.secret.KeyRing;
import dev.muster.config.secret.MasterKeyCheck;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An operator who knows only what {@code muster doctor} says looks after the keys of real nodes.
 */
@Tag("extended")
class KeyRotationIT {
  private static final String SHOP = "/api/v1/namespaces/shop";
  private static final String OLD = TestMasterKeys.text("key1");
  private static final String NEW = TestMasterKeys.text("2027a");

  /** The key of another cluster that an earlier release has set up. */
  private static final String NAMESAKE = TestMasterKeys.text("other").replace("other:", "key1:");

  private final MusterClient client = new MusterClient(Duration.ofSeconds(30));
  private final Map<String, MusterProcess> nodes = new LinkedHashMap<>();
  private final Map<String, List<String>> keys = new LinkedHashMap<>();
  private final Set<String> received = ConcurrentHashMap.newKeySet();
  private final HttpServer receiver =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

  @TempDir Path directory;

  KeyRotationIT() throws IOException {}

  @AfterEach
  void stop() {
    nodes.values().forEach(MusterProcess::close);
    receiver.stop(0);
  }

  @Test
  void rotatesTheKeyAndRestoresAnOlderBackupIntoAnotherCluster() throws Exception {
    String first = "n1@127.0.0.1:" + Ports.free();
    String address = "127.0.0.1:" + Ports.free();
    MusterProcess learner =
        create("n2", NAMESAKE)
            .set("muster.cluster.join", "true")
            .set("muster.cluster.members", first + ",n2@" + address);
    MusterProcess founder = create("n1", OLD).set("muster.cluster.members", first).start();
    learner.start();
    storeCredentials(founder.awaitReady());
    Path backup = directory.resolve("backup");
    assertFalse(text(save(backup).tree().root()).contains("hunter2"));
    assertTrue(ok("backup verify " + backup).contains("made it: key1."));

    ok("cluster add n2 " + address);
    learner.awaitReady();
    Run refused = run("cluster make-voter n2");
    assertTrue(refused.err().contains("missing or wrong master keys: key1"), refused::toString);
    write("n2", List.of(OLD));
    Await.until("n2 is a voter", () -> run("cluster make-voter n2").exit() == 0);

    Await.until("doctor says how to start", () -> run("doctor").out().contains("To rotate, add"));
    write("n2", List.of(OLD, NEW));
    assertEquals(
        List.of("unshared", "unused", "not-first", "retired", "retired"), followDoctor(OLD, NEW));
    assertCredentialsWork();
    save(directory.resolve("later"));
    assertTrue(ok("backup verify " + directory.resolve("later")).contains("made it: 2027a."));

    nodes.values().forEach(MusterProcess::close);
    nodes.clear();
    keys.clear();
    MusterProcess restored = create("r1", NAMESAKE);
    ok("restore cluster " + backup + " --data-dir " + restored.data());
    restored.start().awaitReady();
    client.send(restored.uri(), "POST", SHOP + "/webhooks/ci/retry", "").expect(200);
    assertEquals(List.of("unusable", "retired"), followDoctor(OLD, NAMESAKE));
    assertCredentialsWork();
  }

  private MusterProcess create(String name, String key) throws IOException {
    Path logs = Path.of("target", "cluster-logs", "KeyRotationIT");
    var node = new MusterProcess(name, directory.resolve(name), logs);
    nodes.put(name, node);
    return node.set("muster.secrets.key-file", write(name, List.of(key)).toString())
        .set("muster.checks.allow", "127.0.0.1")
        .set("muster.outbound.allow", "127.0.0.1");
  }

  private Path write(String node, List<String> lines) throws IOException {
    keys.put(node, List.copyOf(lines));
    Path draft = Files.write(directory.resolve("draft"), lines);
    return Files.move(draft, directory.resolve(node + ".keys"), StandardCopyOption.ATOMIC_MOVE);
  }

  private void storeCredentials(MusterProcess node) throws IOException {
    receiver.createContext(
        "/",
        exchange -> {
          received.add(
              exchange.getRequestURI() + " " + exchange.getRequestHeaders().get("Authorization"));
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    receiver.start();
    int port = receiver.getAddress().getPort();
    client.put(node.uri(), SHOP, "").expect(201);
    client.put(node.uri(), SHOP + "/configs/db.txt?secret=true", "hunter2").expect(201);
    var webhook = Map.of("url", "http://127.0.0.1:" + port + "/hunter2");
    client.putJson(node.uri(), SHOP + "/webhooks/ci", webhook).expect(201);
    var check =
        Map.of(
            "id",
            "up",
            "type",
            "http",
            "intervalSeconds",
            1,
            "path",
            "/up?key=hunter2",
            "headers",
            Map.of("Authorization", "hunter2"));
    var instance =
        Map.of("address", "127.0.0.1", "port", port, "ephemeral", false, "checks", List.of(check));
    client.putJson(node.uri(), SHOP + "/services/cart/instances/a", instance).expect(201);
    var consul =
        Map.of(
            "HTTP", "http://ann:hunter2@127.0.0.1:" + port + "/consul?hunter2", "Interval", "1s");
    var service = Map.of("Name", "pay", "Address", "127.0.0.1", "Port", port, "Check", consul);
    client.putJson(node.uri(), "/ns/shop/v1/agent/service/register", service).expect(200);
  }

  private void assertCredentialsWork() throws IOException {
    received.clear();
    for (MusterProcess node : nodes.values()) {
      for (String path :
          List.of(
              SHOP + "/configs/db.txt",
              SHOP + "/webhooks/ci",
              SHOP + "/services/cart/instances/a",
              "/api/v1/tree/services/shop/cart/a")) {
        assertTrue(client.get(node.uri(), path).expect(200).text().contains("hunter2"), path);
      }
      client.send(node.uri(), "POST", SHOP + "/webhooks/ci/test", "").expect(200, 201, 202);
    }
    var expected =
        Set.of(
            "/hunter2 null",
            "/up?key=hunter2 [hunter2]",
            "/consul?hunter2 [Basic YW5uOmh1bnRlcjI=]");
    Await.that("the receiver gets each credential")
        .untilAsserted(() -> assertEquals(expected, received));
  }

  /**
   * Does what doctor's first problem says, on one node at a time, until it has none.
   *
   * @return the kinds of the problems that needed an edit
   */
  private List<String> followDoctor(String oldKey, String newKey) {
    List<String> done = new ArrayList<>();
    Await.until(
        Duration.ofMinutes(2),
        () -> "doctor to be content after " + done,
        () -> {
          JsonNode secrets =
              run("doctor --json")
                  .json()
                  .valueStream()
                  .filter(row -> row.path("check").asText().equals("secrets"))
                  .findFirst()
                  .orElseThrow();
          JsonNode problem = secrets.at("/problems/0");
          String kind = problem.path("kind").asText().replace("master-key-", "");
          // A step for every member starts on the follower.
          String subject = problem.path("subject").asText();
          String node = subject.isEmpty() ? "n2" : subject;
          switch (kind) {
            case "unshared" -> write(node, List.of(oldKey, newKey));
            case "unusable", "unused", "not-first" -> write(node, List.of(newKey, oldKey));
            case "retired" -> {
              assertMayGo(secrets, newKey);
              write(node, List.of(newKey));
            }
            default -> {
              return secrets.path("status").asText().equals("ok");
            }
          }
          done.add(kind);
          return false;
        });
    keys.values().forEach(lines -> assertEquals(List.of(newKey), lines));
    return done;
  }

  /** Checks doctor's claim against the files, and against the data keys of a new backup. */
  private void assertMayGo(JsonNode secrets, String newKey) throws IOException {
    assertTrue(secrets.at("/problems/0/summary").asText().contains("retired master key key1"));
    assertTrue(secrets.path("advice").asText().contains("Older backups need it"));
    keys.values().forEach(lines -> assertEquals(newKey, lines.get(0)));
    assertEquals(
        keys.values().stream().mapToInt(List::size).sum(), secrets.path("masterKeys").size());
    Path backup = directory.resolve("proof");
    var check = new MasterKeyCheck(KeyRing.of(newKey, null), Runnable::run);
    State state = save(backup);
    assertFalse(DataKeys.masterKeyIds(state).isEmpty());
    assertEquals(List.of(), check.findUnusableKeys(state).join());
    Files.delete(backup);
  }

  private State save(Path file) throws IOException {
    ok("backup save " + file);
    try (var content = Files.newInputStream(file)) {
      return BackupFormat.read(content).state();
    }
  }

  private static String text(Node node) {
    var text = new StringBuilder(node.data().utf8()).append(node.attributes());
    node.children().values().forEach(child -> text.append(text(child)));
    return text.toString();
  }

  private String ok(String line) {
    Run run = run(line);
    assertEquals(0, run.exit(), run::toString);
    return run.out();
  }

  private Run run(String line) {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    String url = Objects.requireNonNull(nodes.getOrDefault("n1", nodes.get("r1"))).uri().toString();
    int exit =
        new Cli(
                Map.of("MUSTER_URL", url),
                new PrintStream(out, true, UTF_8),
                new PrintStream(err, true, UTF_8),
                new Terminal.Attached(false, false),
                () -> {})
            .execute(line.split(" ", -1));
    return new Run(exit, out.toString(UTF_8), err.toString(UTF_8));
  }
}
