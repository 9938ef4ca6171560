package dev.muster.cli;

import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import dev.muster.cli.output.RestartText;
import dev.muster.cli.wait.ProgressText;
import dev.muster.config.reason.ReasonKind;
import dev.muster.service.problem.ProblemKind;
import dev.muster.service.problem.ProblemKind.Scope;
import dev.muster.service.problem.ProblemTexts;
import io.quarkus.test.junit.QuarkusTest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pastes the commands that Muster suggests into a shell that has selected no namespace. */
@QuarkusTest
class SuggestedCommandsTest extends CliFixture {
  private static final Pattern COMMAND = Pattern.compile("'muster ((?:\\\\.|[^'\\\\])*)'");

  /** Few of the subjects can exist in the test server, so a stub records what is asked for. */
  @Test
  void theCommandOfEveryProblemAddressesItsSubject() throws IOException {
    List<String> paths = new CopyOnWriteArrayList<>();
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          paths.add(exchange.getRequestURI().getPath() + "/");
          exchange.sendResponseHeaders(403, -1);
          exchange.close();
        });
    server.start();
    environment.put("MUSTER_URL", "http://127.0.0.1:" + server.getAddress().getPort());
    int commands = 0;
    try {
      for (ProblemKind kind : ProblemKind.values()) {
        String text = ProblemTexts.of(kind.at(namespace, "admin", ""));
        for (Run run : paste(text)) {
          commands++;
          assertNotEquals(2, run.exit(), run::toString);
          String subject = kind.scope == Scope.TOKEN ? "tokens/admin" : "namespaces/" + namespace;
          assertFalse(paths.isEmpty(), text);
          paths.forEach(path -> assertContains(subject + "/", path));
        }
        assertFalse(COMMAND.matcher(text).replaceAll("").contains("muster "), text);
        paths.clear();
      }
    } finally {
      server.stop(0);
    }
    assertTrue(commands > 10, "The commands were not found.");
  }

  @Test
  void theCommandsOfRestartsWork() throws IOException {
    ok("config", "put", "cart.yaml", file("1", "pool: 1"));
    for (String text :
        List.of(ReasonKind.END_PAUSE.command(namespace).text(), RestartText.endPause(namespace))) {
      ok("restarts", "pause");
      pasteOne(text);
      assertFalse(ok("restarts", "status", "--json").json().has("paused"));
    }
    pasteOne(ReasonKind.CONTINUE_RESTARTS.command(namespace, "cart").text());
  }

  @ParameterizedTest
  @ValueSource(strings = {"application+eu.yaml", "ann's $(echo file); `a` *.txt", "-n"})
  void theCommandsOfARolloutWorkWhateverItsName(String item) throws IOException {
    ok("config", "put", "--", item, file("1", "pool: 1"));
    ok("rollout", "start", "--steps", "10:1h,100", "--", item, file("2", "pool: 2"));
    ok("rollout", "halt", "--", item);
    pasteOne(ReasonKind.IGNORE_REQUESTS.command(namespace, item).text());
    assertEquals("ignore", given().get(api("/rollouts")).path("rollouts[0].requests"));
    pasteOne(ReasonKind.PROMOTE_UNTRIED.command(namespace, item).text());
    assertEquals("pool: 2", ok("config", "get", "--", item).out());

    ok("rollout", "start", "--steps", "10:1h,100", "--", item, file("3", "pool: 3"));
    ok("rollout", "halt", "--", item);
    ObjectNode status = exits(3, "rollout", "status", "--json", "--", item).json().deepCopy();
    var resumeAndAbort = paste(ProgressText.of(namespace, status.put("state", "halted")));
    assertEquals(List.of(0, 0), resumeAndAbort.stream().map(Run::exit).toList());
    assertEquals(List.of(), given().get(api("/rollouts")).path("rollouts"));
  }

  @Test
  void aCommandThatAnEarlierReleaseHasStoredIsStillWorded() {
    assertContains("'muster restarts continue'", ReasonKind.END_PAUSE.of().text());
    assertContains("'muster rollout publish a'", ReasonKind.PROMOTE_UNTRIED.of("a").text());
  }

  private void pasteOne(String text) throws IOException {
    List<Run> runs = paste(text);
    assertEquals(List.of(0), runs.stream().map(Run::exit).toList(), text + runs);
  }

  /** Lets a shell split each command of a text into its arguments, and runs it. */
  private List<Run> paste(String text) throws IOException {
    List<Run> runs = new ArrayList<>();
    environment.remove("MUSTER_NAMESPACE");
    for (var command : COMMAND.matcher(text).results().toList()) {
      Process shell = new ProcessBuilder("sh", "-c", "printf '%s\\n' " + command.group(1)).start();
      String words = new String(shell.getInputStream().readAllBytes(), UTF_8);
      runs.add(run(new ByteArrayOutputStream(), words.lines().toArray(String[]::new)));
    }
    environment.put("MUSTER_NAMESPACE", namespace);
    return runs;
  }
}
