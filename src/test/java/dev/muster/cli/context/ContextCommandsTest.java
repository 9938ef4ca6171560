package dev.muster.cli.context;

import static dev.muster.cli.CliFixture.assertContains;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.muster.cli.Cli;
import dev.muster.cli.CliFixture.Run;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Three stubs stand for clusters, and record which token reaches which of them. */
class ContextCommandsTest {
  private static final String WRITE = "deregister cart c1";

  private final Map<String, String> environment = new HashMap<>();
  private final Map<String, String> urls = new HashMap<>();
  private final List<HttpServer> servers = new ArrayList<>();

  /** The cluster, the namespace and the token of each request. */
  private final List<String> requests = new CopyOnWriteArrayList<>();

  @TempDir Path home;
  private Path file;
  private boolean isInTerminal = true;

  @BeforeEach
  void createContexts() throws IOException {
    environment.put("HOME", home.toString());
    file = home.resolve(".config/muster/contexts.json");
    for (String name : List.of("prod", "test", "other")) {
      var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      server.createContext(
          "/",
          exchange -> {
            String namespace = exchange.getRequestURI().getPath().split("/", -1)[4];
            String token = exchange.getRequestHeaders().getFirst("Authorization");
            requests.add(
                name + " " + namespace + " " + String.valueOf(token).replace("Bearer ", ""));
            exchange.sendResponseHeaders(200, 2);
            exchange.getResponseBody().write("{}".getBytes(UTF_8));
            exchange.close();
          });
      server.start();
      servers.add(server);
      urls.put(name, "http://127.0.0.1:" + server.getAddress().getPort());
      Files.writeString(home.resolve(name + ".token"), name + "-secret\n");
    }
    exits(0, "context set prod --url <prod> --token-file ~/prod.token -n shop");
    exits(0, "context set test --url <test>");
    exits(0, "context use prod");
  }

  @AfterEach
  void stopServers() {
    servers.forEach(server -> server.stop(0));
  }

  @ParameterizedTest
  @CsvSource({
    ",, prod shop prod-secret",
    ", -n web, prod web prod-secret",
    "MUSTER_NAMESPACE=web, --context prod, prod web prod-secret",
    ", --context test, test default null",
    "MUSTER_CONTEXT=test,, test default null",
    "MUSTER_CONTEXT=test, --context prod, prod shop prod-secret",
    ", --url <other>, other default null",
    "MUSTER_URL=<other>,, other default null",
    "MUSTER_CONTEXT=prod, --url <other>, other default null",
    "MUSTER_URL=<other> MUSTER_TOKEN=other-secret,, other default other-secret",
    "MUSTER_URL=<other> MUSTER_TOKEN=other-secret, --context test, test default null",
    "MUSTER_TOKEN=other-secret MUSTER_CA_FILE=missing, --context prod, prod shop prod-secret",
    ", --context test --token-file ~/test.token, test default test-secret",
    "MUSTER_CONTEXT=test, --token-file ~/test.token, test default test-secret"
  })
  void aTokenReachesOnlyItsOwnCluster(String variables, String options, String expected) {
    export(variables);
    exits(0, options == null ? WRITE : WRITE + " " + options);
    assertEquals(List.of(expected), requests);
  }

  @ParameterizedTest
  @CsvSource({
    "MUSTER_TOKEN=other-secret,, MUSTER_TOKEN may belong",
    "MUSTER_TOKEN=other-secret MUSTER_CONTEXT=test,, MUSTER_TOKEN may belong",
    ", --token-file ~/other.token, Add --context prod",
    ", --context prod --url <other>, only one",
    "MUSTER_CONTEXT=prod MUSTER_URL=<other>,, Unset one",
    ", --context=, There is no context ''",
    "MUSTER_CONTEXT=prd,, 'The contexts are: prod, test.'"
  })
  void anUnclearChoiceSendsNothing(String variables, String options, String advice) {
    export(variables);
    assertContains(advice, exits(1, options == null ? WRITE : WRITE + " " + options).err());
    assertEquals(List.of(), requests);
  }

  @Test
  void scriptsAndDaemonsNeverFollowTheCurrentContext() {
    assertContains("--context prod", exits(1, "run --app cart --cache-dir ~/cache -- true").err());
    assertContains("--context prod", exits(1, "sync ~/files --app cart").err());
    isInTerminal = false;
    assertContains("MUSTER_CONTEXT=prod", exits(1, WRITE).err());
    assertEquals(List.of(), requests);

    export("MUSTER_CONTEXT=prod");
    assertEquals("Used namespace 'shop' in context 'prod'.\n", exits(0, WRITE).err());
  }

  @Test
  void aRunningCommandKeepsItsClusterAndFollowsItsTokenFile() throws IOException {
    var running = new ConnectionOptions(Map.of("HOME", home.toString(), "MUSTER_CONTEXT", "prod"));
    running.open();
    exits(0, "context set prod --url <other> --token-file ~/other.token");
    Files.writeString(home.resolve("prod.token"), "rotated");

    assertEquals(List.of(URI.create(urls.get("prod"))), running.servers());
    assertEquals("rotated", running.token().orElseThrow());
  }

  @Test
  void setKeepsOmittedFieldsButNeverTakesATokenToANewServer() {
    export("MUSTER_URL=<other> MUSTER_TOKEN=other-secret MUSTER_NAMESPACE=other");
    assertContains("needs --url", exits(1, "context set new").err());
    assertContains("Add --token-file", exits(1, "context set prod --url <prod>,<other>").err());
    exits(0, "context set prod -n web --url <prod>");
    environment.remove("MUSTER_NAMESPACE");

    exits(0, WRITE + " --context prod");
    assertEquals(List.of("prod web prod-secret"), requests);
  }

  @Test
  void noOutputAndNoFileHasAToken() throws IOException {
    List<Run> runs =
        List.of(
            exits(0, "context list"),
            exits(0, "context list --json"),
            exits(1, "context set new --url <other> --token-file other-secret"),
            exits(1, "context set new --url http://other-secret@127.0.0.1"));
    assertFalse((runs + Files.readString(file)).contains("-secret"), runs::toString);
    assertEquals(List.of("prod", "test"), runs.get(1).json().findValuesAsText("name"));
    assertEquals(List.of("true", "false"), runs.get(1).json().findValuesAsText("current"));
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
  }

  @Test
  void useFailsIfAVariableWouldOverrideIt() {
    export("MUSTER_URL=<other>");
    assertContains("MUSTER_URL would override", exits(1, "context use test").err());
    assertContains("MUSTER_URL overrides", exits(0, "context list").err());
  }

  @ParameterizedTest
  @ValueSource(strings = {"context unset", "context delete prod"})
  void withoutACurrentContextTheDefaultsApply(String command) throws IOException {
    exits(0, command);
    var script = new ConnectionOptions(environment);
    assertEquals(List.of(URI.create("http://127.0.0.1:8080")), script.servers());
    assertNull(script.token().orElse(null));
    assertTrue(Files.exists(home.resolve("prod.token")));
  }

  @Test
  void theFileWorksAsEditorsSaveItAndStaysALink() throws IOException {
    String text =
        expand(
            """
            {"current": "own",\r
             "contexts": {"own": {"url": "<test>", "tokenFile": "../../test.token"}}}\r
            """);
    Path kept = Files.writeString(home.resolve("dotfile"), "\uFEFF" + text);
    Files.delete(file);
    Files.createSymbolicLink(file, kept);
    exits(0, WRITE);
    Files.writeString(kept, text, UTF_16);
    exits(0, "context set own -n web");
    exits(0, WRITE);

    assertEquals(List.of("test default test-secret", "test web test-secret"), requests);
    assertTrue(Files.isSymbolicLink(file));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"current": pasted_secret}                                   | line 1 is not valid JSON
          {"contexts": {"a": {"url": "x"}, "a": {"url": "y"}}}         | repeats a name
          {"contexts": {"a": {"url": "x", "token": "pasted_secret"}}}  | has 'token'
          {"contexts": {"a": {"namespace": "shop"}}}                   | has no 'url'
          {"contexts": []}                                             | must be an object
          """)
  void anInvalidFileIsNamedAndKept(String text, String cause) throws IOException {
    Files.writeString(file, text);
    for (String command : List.of(WRITE, "context set new --url <other>")) {
      String error = exits(1, command).err();
      assertContains(file.toString(), error);
      assertContains(cause, error);
      assertFalse(error.contains("pasted_secret"), error);
    }
    assertEquals(text, Files.readString(file));
    exits(0, WRITE + " --url <other>");
  }

  @Test
  void anEmptyFileHasNoContexts() throws IOException {
    Files.writeString(file, "");
    assertEquals("[]\n", exits(0, "context list --json").out());
  }

  private void export(String variables) {
    for (String each : variables == null ? new String[0] : expand(variables).split(" ", -1)) {
      environment.put(each.split("=", 2)[0], each.split("=", 2)[1]);
    }
  }

  private String expand(String text) {
    String expanded = text.replace("~", home.toString());
    for (Map.Entry<String, String> url : urls.entrySet()) {
      expanded = expanded.replace("<" + url.getKey() + ">", url.getValue());
    }
    return expanded;
  }

  private Run exits(int code, String line) {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    int exit =
        new Cli(
                environment,
                new PrintStream(out, true, UTF_8),
                new PrintStream(err, true, UTF_8),
                new Terminal.Attached(false, isInTerminal),
                () -> {})
            .execute(expand(line).split(" ", -1));
    Run run = new Run(exit, out.toString(UTF_8), err.toString(UTF_8));
    assertEquals(code, exit, run::toString);
    return run;
  }
}
