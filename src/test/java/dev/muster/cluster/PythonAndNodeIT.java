package dev.muster.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs both recipes as printed, side by side, against a node with TLS and tokens. */
@Tag("release")
class PythonAndNodeIT {
  private static final Path PAGE = Path.of("docs/guides/python-node.md");

  /** The page of release 0.10.0, whose programs call Muster themselves. */
  private static final Path RELEASED_PAGE =
      Path.of("src/test/resources/recipes/python-node-0.10.0.txt");

  private static final Pattern BLOCK = Pattern.compile("(?s)```\\w+\n(.*?)```");
  private static final String SHOP = "/api/v1/namespaces/shop";
  private static final String PAYMENT = SHOP + "/services/payment";
  private static final MusterClient CLIENT = new MusterClient(Duration.ofSeconds(30));

  private final int httpsPort = Ports.free();
  private final List<Program> programs = new ArrayList<>();

  private final List<HttpServer> peers = new ArrayList<>();

  @TempDir Path directory;
  private Path page = PAGE;

  /** The key of the page's live value. */
  private String key = "timeout";

  private MusterProcess node;
  private String adminToken = "";
  private URI admin;

  /** A recipe, with a name and a port of its own in place of the page's. */
  private record Program(String name, int port, String command, Process wrapper, Path log) {
    JsonNode answer() throws IOException {
      return CLIENT.get(URI.create("http://127.0.0.1:" + port), "/").json();
    }

    long failedPolls() throws IOException {
      return Files.readAllLines(log).stream().filter(line -> line.contains("Cannot watch")).count();
    }
  }

  @BeforeEach
  void startNode() throws Exception {
    Prerequisites.requireProgram("python3");
    Prerequisites.requireProgram("node");
    run("muster setup prod n1@127.0.0.1; cp prod/https-ca.crt .");
    node =
        new MusterProcess("n1", directory.resolve("data"), directory)
            .set("muster.access.tokens-on-loopback", "true")
            .set("quarkus.http.ssl-port", Integer.toString(httpsPort))
            .set("quarkus.tls.key-store.pem.muster.cert", directory + "/prod/n1/https.crt")
            .set("quarkus.tls.key-store.pem.muster.key", directory + "/prod/n1/https.key");
    node.start().awaitReady();
    await(
        "the administrator's token works",
        () -> {
          adminToken = Files.readString(node.data().resolve("admin-token")).strip();
          admin = URI.create("http://" + adminToken + "@" + node.uri().getAuthority());
          return node.output().contains("Listening on")
              && CLIENT.put(admin, SHOP, "").status() < 300;
        });
  }

  @AfterEach
  void stop() {
    peers.forEach(peer -> peer.stop(0));
    for (Program program : programs) {
      program.wrapper.descendants().forEach(ProcessHandle::destroyForcibly);
      program.wrapper.destroyForcibly().onExit().join();
    }
    if (node != null) {
      node.close();
    }
  }

  @Test
  void bothCallTheirPeerAlsoAfterARestartDuringAnOutage() throws Exception {
    servePayment("standby", 0);
    servePayment("first", 1);
    start("snake", "python3", ".py", "import json");
    start("script", "node", ".mjs", "node:http");
    awaitAnswers(3, "first");

    for (Program program : programs) {
      haltsABadCanary(program, awaitRegistration(program), "The check of");
      assertTrue(Files.readString(program.log).contains("timeout is not an integer"), this::logs);
    }
    servePayment("second", 1);
    confirmADrain("second");
    rotateTokens();
    publish(4);
    awaitAnswers(4, "second");

    node.kill();
    List<Program> stopped = stopPrograms();
    programs.clear();
    for (Program program : stopped) {
      launch(program.name, program.port, program.command);
    }
    awaitAnswers(4, "second");
    node.start().awaitReady();
    publish(5);
    servePayment("third", 1);
    CLIENT.delete(admin, PAYMENT + "/instances/second").expect(200, 204);
    awaitAnswers(5, "third");
  }

  /** Starts and registers an instance that responds with its ID. */
  private void servePayment(String id, int weight) throws IOException {
    var peer = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    peer.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(id.getBytes(UTF_8));
          }
        });
    peer.start();
    peers.add(peer);
    register(id, "127.0.0.1", peer.getAddress().getPort(), weight);
  }

  @Test
  void theReleasedRecipesFollowValuesAndInstancesThroughARotationAndAnOutage() throws Exception {
    page = RELEASED_PAGE;
    key = "retries";
    register("standby", "10.0.0.7", 0);
    register("first", "10.0.0.8", 1);
    start("snake", "python3", ".py", "import json");
    start("script", "node", ".mjs", "node:https");
    awaitAnswers(3, "10.0.0.8:8443");

    for (Program program : programs) {
      haltsABadCanary(program, awaitRegistration(program), "retries is not an integer");
    }
    register("second", "10.0.0.9", 1);
    confirmADrain("10.0.0.9:8443");
    rotateTokens();
    publish(4);
    awaitAnswers(4, "10.0.0.9:8443");

    surviveAnOutage();
    publish(5);
    register("third", "10.0.0.10", 1);
    CLIENT.delete(admin, PAYMENT + "/instances/second").expect(200, 204);
    awaitAnswers(5, "10.0.0.10:8443");

    assertEquals(2, CLIENT.get(admin, PAYMENT + "/subscribers").json().path("subscribers").size());
    stopPrograms();
    JsonNode drain = CLIENT.put(admin, PAYMENT + "/instances/third/drain", "").expect(200).json();
    assertEquals("[]", drain.path("unconfirmed").toString(), "A drain waits for an ended program.");
  }

  private List<Program> stopPrograms() {
    programs.forEach(program -> program.wrapper.destroy());
    programs.forEach(program -> program.wrapper.onExit().join());
    return List.copyOf(programs);
  }

  private void start(String name, String interpreter, String extension, String code)
      throws Exception {
    int port = Ports.free();
    run(block("role put", name, port));
    Files.writeString(directory.resolve(name + extension), block(code, name, port));
    // Nothing listens at the first address, as if one node of the cluster were down for good.
    String servers = "https://127.0.0.1:" + Ports.free() + ",https://127.0.0.1:" + httpsPort;
    String command =
        block("muster run", name, port)
            .replaceFirst("https://.*", servers)
            .replace("muster run", "exec \"${MUSTER[@]}\" run")
            .replace("python3 " + name + ".py", interpreter + " " + name + extension);
    launch(name, port, command);
  }

  private void launch(String name, int port, String command) throws IOException {
    Path log = directory.resolve(name + ".log");
    Process wrapper = shell(command).redirectOutput(log.toFile()).start();
    Guardian.guard(wrapper);
    programs.add(new Program(name, port, command, wrapper, log));
  }

  /** Returns the client that has both registered the program and applied its live value. */
  private String awaitRegistration(Program program) throws IOException {
    String instances = SHOP + "/services/" + program.name + "/instances?health=passing";
    await(
        "a registration", () -> CLIENT.get(admin, instances).json().path("instances").size() == 1);
    String id = CLIENT.get(admin, instances).json().at("/instances/0/id").asText();
    String reports = SHOP + "/reports/" + program.name + "/live.json";
    await(
        "a report",
        () -> CLIENT.get(admin, reports).json().at("/reports/0/result").asText().equals("applied"));
    String client = CLIENT.get(admin, reports).json().at("/reports/0/client").asText();
    assertEquals(program.name + "@" + id, client);
    JsonNode application = CLIENT.get(admin, SHOP + "/applications/" + program.name).json();
    assertEquals(1, application.at("/counts/total").asInt(), application::toString);
    return client;
  }

  private void haltsABadCanary(Program program, String client, String reason) throws IOException {
    String rollout = SHOP + "/rollouts/" + program.name + "/live.json";
    CLIENT.put(admin, rollout + "?clients=" + client, "{\"" + key + "\": \"banana\"}").expect(201);
    await(
        "the halt",
        () -> CLIENT.get(admin, rollout).json().at("/rollout/state").asText().equals("halted"));
    String why = CLIENT.get(admin, rollout).json().at("/rollout/why").asText();
    assertTrue(why.contains(reason), why);
    assertEquals(3, program.answer().path(key).asInt());
    CLIENT.delete(admin, rollout).expect(200, 204);
  }

  private void confirmADrain(String remaining) throws IOException {
    String drain = PAYMENT + "/instances/first/drain";
    await(
        "both confirm the drain",
        () -> CLIENT.put(admin, drain, "").json().path("unconfirmed").toString().equals("[]"));
    for (Program program : programs) {
      assertEquals(remaining, program.answer().path("payment").asText());
    }
  }

  private void rotateTokens() throws IOException {
    for (Program program : programs) {
      String body = "{\"name\": \"%1$s-2\", \"roles\": [\"%1$s\"]}".formatted(program.name);
      String tokens = "/api/v1/access/tokens";
      JsonNode created =
          CLIENT
              .send(admin, "POST", tokens, body, "Content-Type", "application/json")
              .expect(201)
              .json();
      Files.move(
          Files.writeString(directory.resolve("next"), created.path("token").asText() + "\r\n"),
          directory.resolve(program.name + ".token"),
          StandardCopyOption.ATOMIC_MOVE);
      CLIENT.delete(admin, tokens + "/" + program.name).expect(200, 204);
    }
  }

  private void surviveAnOutage() throws IOException {
    long startNanos = System.nanoTime();
    long before = failedPolls();
    node.kill();
    await("both try again", () -> failedPolls() >= before + 8);
    for (Program program : programs) {
      assertEquals(4, program.answer().path(key).asInt());
      assertEquals("10.0.0.9:8443", program.answer().path("payment").asText());
    }
    node.start().awaitReady();

    // Each of the four watches pauses for at least a second after a failure.
    long failures = failedPolls() - before;
    long seconds = Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
    assertTrue(failures <= 4 * (seconds + 1), failures + " failures in " + seconds + " s");
  }

  private long failedPolls() throws IOException {
    long sum = 0;
    for (Program program : programs) {
      sum += program.failedPolls();
    }
    return sum;
  }

  private void register(String id, String address, int weight) throws IOException {
    register(id, address, 8443, weight);
  }

  private void register(String id, String address, int port, int weight) throws IOException {
    var instance = Map.of("address", address, "port", port, "ephemeral", false, "weight", weight);
    CLIENT.putJson(admin, PAYMENT + "/instances/" + id, instance).expect(201);
  }

  private void publish(int value) throws IOException {
    for (Program program : programs) {
      String item = SHOP + "/configs/" + program.name + "/live.json";
      CLIENT.put(admin, item, "{\"" + key + "\": " + value + "}").expect(200);
    }
  }

  private void awaitAnswers(int value, String payment) {
    for (Program program : programs) {
      await(
          program.name + " answers with " + value + " and " + payment,
          () -> {
            JsonNode answer = program.answer();
            return answer.path(key).asInt() == value
                && answer.path("payment").asText().equals(payment);
          });
    }
  }

  private void await(String description, Callable<Boolean> condition) {
    Await.until(Duration.ofSeconds(60), () -> description + "\n" + logs(), condition);
  }

  private String logs() {
    StringBuilder all = new StringBuilder();
    for (Program program : programs) {
      try {
        all.append(Files.readString(program.log));
      } catch (IOException e) {
        all.append(e);
      }
    }
    return all.toString();
  }

  private String block(String text, String name, int port) throws IOException {
    return BLOCK
        .matcher(Files.readString(page))
        .results()
        .map(found -> found.group(1))
        .filter(code -> code.contains(text))
        .findFirst()
        .orElseThrow()
        .replace("cart", name)
        .replace("3000", Integer.toString(port));
  }

  /** Runs an administrator's commands. */
  private void run(String script) throws IOException, InterruptedException {
    ProcessBuilder builder = shell(script);
    builder.environment().put("MUSTER_URL", "https://127.0.0.1:" + httpsPort);
    builder.environment().put("MUSTER_CA_FILE", "https-ca.crt");
    builder.environment().put("MUSTER_TOKEN", adminToken);
    Process shell = builder.start();
    String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, shell.waitFor(), script + "\n" + output);
  }

  private ProcessBuilder shell(String script) {
    String prelude =
        """
        MUSTER=("$JAVA" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Duser.home="$PWD" -jar "$JAR")
        muster() { "${MUSTER[@]}" "$@"; }
        """;
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-euo", "pipefail", "-c", prelude + script)
            .directory(directory.toFile())
            .redirectErrorStream(true);
    Map<String, String> variables = builder.environment();
    variables.keySet().removeIf(name -> name.startsWith("MUSTER_") || name.equals("PORT"));
    variables.put("XDG_CACHE_HOME", directory.resolve("cache").toString());
    variables.put("JAVA", Path.of(System.getProperty("java.home"), "bin", "java").toString());
    variables.put("XDG_CACHE_HOME", directory.resolve(".cache").toString());
    variables.put("JAR", MusterProcess.jar().toAbsolutePath().toString());
    return builder;
  }
}
