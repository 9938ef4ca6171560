package dev.muster.cli.completion;

import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.muster.cli.CliFixture;
import dev.muster.cluster.Await;
import dev.muster.cluster.Ports;
import dev.muster.cluster.Prerequisites;
import io.quarkus.test.junit.QuarkusTest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Completion gives up on a slow cluster, so each check is repeated until it passes. */
@QuarkusTest
class CompletionTest extends CliFixture {
  private static final String ODD = "ann's \"$(touch hacked)\" `touch hacked`; *!.txt";

  @BeforeEach
  void fill() throws IOException {
    environment.put("HOME", directory.toString());
    for (String item : List.of(ODD, "web/a b.txt", "web/a$c.txt", "db:main=1.txt", "-n")) {
      ok("config", "put", "--", item, file("content", "text"));
    }
    given()
        .contentType("application/json")
        .body(Map.of("address", "10.0.0.1", "port", 80, "ephemeral", false))
        .put(api("/services/cart/instances/c1"))
        .then()
        .statusCode(201);
    ok("context", "set", "lab", "--url", url(), "-n", namespace);
  }

  @Test
  void labelsSelectTheCandidates() {
    offers("con", "context", "config");
    offers("config rollb", "rollback");
    offers("config get --rel", "--release");
    offers("config get web/", "web/a b.txt", "web/a$c.txt");
    offers("config list d", "db:main=1.txt");
    offers("config get -- -", "-n");
    offers("config get db:main=1.txt ");
    offers("config delete x --allow s", "shared", "secret");
    offers("drain ", "cart");
    offers("drain cart ");
    offers("drain --contxt=prod ");
    offers("context use ", "lab");
    offers("services --context=l", "--context=lab");
    ok("namespace", "create", namespace + "-copy");
    offers("services -n " + namespace + "-", namespace + "-copy");
    offers("namespace show " + namespace + "-", namespace + "-copy");
    assertEquals("files\n", complete("config put a.txt "));
    assertEquals("files\n", complete("services --token-file "));
  }

  @Test
  void theOptionsOnTheLineSelectTheCluster() throws IOException {
    environment.put("MUSTER_URL", "http://127.0.0.1:" + Ports.free());
    environment.remove("MUSTER_NAMESPACE");
    offers("drain ");
    offers("--context lab drain ", "cart");
    offers("drain --url='" + url() + "' -n" + namespace + " ", "cart");
    offers("drain --context lab --token-file ~/missing ");
    file("wrong", "not-a-token");
    offers("drain --context lab --token-file ~/wrong ");
    offers("drain --context unknown ");
    offers("unknown --option ");
  }

  @Test
  void aClusterThatHangsIsGivenUp() throws IOException {
    try (var silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      long startNanos = System.nanoTime();
      assertEquals(
          "words\n", complete("drain --url http://127.0.0.1:" + silent.getLocalPort() + " "));
      assertTrue(Duration.ofNanos(System.nanoTime() - startNanos).toSeconds() < 15);
    }
  }

  @Test
  void bashInsertsNamesAsText() throws IOException {
    typeInto("bash", "--norc -i");
  }

  @Test
  @Tag("extended")
  void zshInsertsNamesAsText() throws IOException {
    typeInto("zsh", "-f -i");
  }

  /** Types lines with tabs into a shell on a terminal, and checks the last argument of each. */
  private void typeInto(String shell, String options) throws IOException {
    Prerequisites.requireProgram(shell);
    Prerequisites.require(System.getProperty("os.name").equals("Linux"), "Linux's script command");
    Map<String, String> lines = new LinkedHashMap<>();
    lines.put("conf\tget an\t", ODD);
    lines.put("config get ann\\'s\\ \t", ODD);
    lines.put("config get 'web/a \t", "web/a b.txt");
    lines.put("config get \"web/a\\$\t", "web/a$c.txt");
    lines.put("config get db:main=\t", "db:main=1.txt");
    lines.put("--url=" + url() + " drain c\t", "cart");
    lines.put("services --context=l\t", "--context=lab");
    lines.put("config put a.txt conte\t", "content");
    lines.put("services --token-file=conte\t", "--token-file=content");
    lines.put("--url http://127.0.0.1:" + Ports.free() + " drain c\t", "c");

    // The shell's "muster" runs commands in this JVM, which saves a JVM's start for each Tab.
    var relay = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    relay.createContext(
        "/",
        exchange -> {
          String arguments = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
          var out = new ByteArrayOutputStream();
          run(out, out, arguments.lines().toArray(String[]::new));
          exchange.sendResponseHeaders(200, out.size());
          out.writeTo(exchange.getResponseBody());
          exchange.close();
        });
    relay.start();
    file(
        "setup",
        """
        muster() {
          case $1 in
            completion | __complete) printf '%s\\n' "$@" | curl -s --noproxy '*' --data-binary @- RELAY ;;
            *) printf '%s\\n' "${@: -1}" >>arguments ;;
          esac
        }
        : >arguments
        source <(muster completion)
        """
            .replace("RELAY", "http://127.0.0.1:" + relay.getAddress().getPort()));
    List<String> keys = new ArrayList<>(List.of("source ./setup"));
    lines.keySet().forEach(line -> keys.add("muster " + line));
    file("keys", String.join("\n", keys) + "\nexit\n");
    try {
      Await.that(shell)
          .atMost(Duration.ofSeconds(20))
          .untilAsserted(() -> {
            String screen = type(shell + " " + options);
            assertEquals(
                List.copyOf(lines.values()),
                Files.readAllLines(directory.resolve("arguments")),
                screen);
          });
    } finally {
      relay.stop(0);
    }
    assertFalse(Files.exists(directory.resolve("hacked")));
  }

  private String type(String shell) throws IOException, InterruptedException {
    var builder =
        new ProcessBuilder("script", "-qc", shell, "/dev/null")
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("screen").toFile());
    builder.environment().keySet().retainAll(List.of("PATH"));
    builder.environment().putAll(Map.of("HOME", directory.toString(), "TERM", "dumb"));
    Process process = builder.start();
    try (var keyboard = process.getOutputStream()) {
      Files.copy(directory.resolve("keys"), keyboard);
      keyboard.flush();
      process.waitFor(30, TimeUnit.SECONDS);
    } finally {
      process.destroyForcibly();
    }
    return Files.readString(directory.resolve("screen"));
  }

  private void offers(String line, String... words) {
    String expected = "words\n" + (words.length == 0 ? "" : String.join("\n", words) + "\n");
    Await.that(line)
        .atMost(Duration.ofSeconds(10))
        .untilAsserted(() -> assertEquals(expected, complete(line)));
  }

  private String complete(String line) {
    Run run = ok("__complete", "zsh", "muster " + line);
    assertEquals("", run.err());
    return run.out();
  }
}
