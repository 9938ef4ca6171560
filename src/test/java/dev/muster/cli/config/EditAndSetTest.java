package dev.muster.cli.config;

import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.boot.Main;
import dev.muster.cli.RunProxy;
import dev.muster.cli.output.Terminal;
import dev.muster.cluster.Await;
import dev.muster.config.application.process.ProcessRecord;
import dev.muster.store.replicated.ReplicatedStore;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes a part of an item, in an editor or by its key. */
@QuarkusTest
class EditAndSetTest extends EditFixture {
  private static final String CART = "db:\n  host: db1 # primary\n  pool: 8\n";
  private static final String EDITED = CART.replace("8", "16");
  private static final Pattern SUGGESTION = Pattern.compile("'muster ((?:\\\\.|[^'\\\\])*)'");

  @Inject ReplicatedStore store;

  @BeforeEach
  void publish() throws IOException {
    attached = new Terminal.Attached(false, false);
    put("cart.yaml", "application/x.shop+yaml", CART.getBytes(UTF_8));
    editorSaves(EDITED);
  }

  @Test
  void anEditKeepsTheTypeAndTheMetadata() throws IOException {
    given()
        .contentType("application/json")
        .body("{\"owner\": \"ann\", \"labels\": {\"team\": \"pay\"}}")
        .put(api("/metadata/cart.yaml"))
        .then()
        .statusCode(200);
    Run edit = ok("config", "edit", "cart.yaml", "-m", "More", "--author", "bob", "--json");
    assertEquals("replaced", edit.json().path("result").asText());
    assertEquals(CART, shown());
    assertEquals(EDITED, published());
    JsonNode item = ok("config", "list", "--json").json().path(0);
    assertEquals("application/x.shop+yaml", item.path("contentType").asText());
    assertEquals("ann", item.path("owner").asText());
    assertEquals("pay", item.at("/labels/team").asText());
    assertEquals("More", history().at("/0/message").asText());
    assertContains("bob", history().at("/0/author").asText());
    assertNothingIsLeft();
  }

  @Test
  void anUnchangedTextAndAFailedEditorWriteNothing() throws IOException {
    editorSaves(CART.replace("\n", "\r\n"));
    assertContains("unchanged", ok("config", "edit", "cart.yaml", "--review").out());
    environment.put("VISUAL", "false");
    assertContains("'false' exited with 1", exits(1, "config", "edit", "cart.yaml").err());
    assertContains("missing.yaml", exits(1, "config", "edit", "missing.yaml").err());
    assertNothingIsLeft();

    environment.put("VISUAL", "");
    editor("echo 'a: 1' > \"$1\"; exit 1");
    assertEquals("a: 1\n", Files.readString(draft(exits(1, "config", "edit", "cart.yaml").err())));
    assertEquals(1, history().size());
    assertEquals(0, ok("request", "list", "--json").json().size());
  }

  @ParameterizedTest
  @CsvSource({"'db: [', 1", "'', 3"})
  void aRefusedTextIsKeptAndResumed(String text, int exitCode) throws IOException {
    editorSaves(text);
    Run refused = exits(exitCode, "config", "edit", "cart.yaml");
    assertEquals(text, Files.readString(draft(refused.err())));
    assertEquals(CART, published());

    editorSaves(EDITED);
    assertEquals(List.of(0), paste(refused).stream().map(Run::exit).toList());
    assertEquals(text, shown());
    assertEquals(EDITED, published());
    assertNothingIsLeft();
  }

  @Test
  void theSuggestedCommandKeepsTheContext() throws IOException {
    environment.put("MUSTER_CONTEXTS_FILE", file("contexts.json", "{}"));
    ok("context", "set", "stage", "--url", url());
    editorSaves("db: [");
    Run refused = exits(1, "--context", "stage", "config", "edit", "cart.yaml");
    assertContains("--context=stage config edit --resume", refused.err());
  }

  @ParameterizedTest
  @ValueSource(strings = {"--message=direct", "--review"})
  void aColleaguesChangeIsNeverOverwritten(String option) throws Exception {
    Run refused = failingEdit(option, () -> ok("config", "set", "cart.yaml", "db.host", "db2"));
    Path draft = draft(refused.err());
    assertEquals(EDITED, Files.readString(draft));

    environment.put("EDITOR", "true");
    assertContains(
        "revision-conflict",
        exits(1, "config", "edit", "cart.yaml", "--resume", draft.toString(), "--json").err());
    assertEquals(CART.replace("db1", "db2"), published());

    editorSaves(EDITED.replace("db1", "db2"));
    List<Run> compareAndMerge = paste(refused);
    assertEquals(List.of(3, 0), compareAndMerge.stream().map(Run::exit).toList());
    assertContains("-  host: db2", compareAndMerge.get(0).out());
    assertEquals(EDITED.replace("db1", "db2"), published());
    assertNothingIsLeft();
  }

  @Test
  void theTextOutlastsAnOutageAndGoesToTheSameCluster() throws Exception {
    try (var proxy = new RunProxy(URI.create(url()))) {
      String cluster = "--url=http://127.0.0.1:" + proxy.port();
      Run failed = failingEdit(cluster, () -> proxy.isDown = true);
      assertEquals(EDITED, Files.readString(draft(failed.err())));
      assertContains(cluster + " config edit --resume", failed.err());
      environment.put("EDITOR", "true");
      assertEquals(List.of(1), paste(failed).stream().map(Run::exit).toList());
      proxy.isDown = false;
      assertEquals(List.of(0), paste(failed).stream().map(Run::exit).toList());
    }
    assertEquals(EDITED, published());
  }

  @Test
  void onlyTheItemsOwnDraftIsResumed() throws IOException {
    editorSaves("db: [");
    String draft = draft(exits(1, "config", "edit", "cart.yaml").err()).toString();
    put("other.yaml", "application/yaml", CART.getBytes(UTF_8));
    assertContains("config put", exits(1, "config", "edit", "other.yaml", "--resume", draft).err());
    String own = file("work/" + namespace + "-cart.yaml", EDITED);
    assertContains("config put", exits(1, "config", "edit", "cart.yaml", "--resume", own).err());
    assertTrue(Files.exists(Path.of(own)) && Files.exists(Path.of(draft)));
  }

  @ParameterizedTest
  @CsvSource({
    "text/plain; charset=ISO-8859-1, ISO-8859-1, '', CRLF",
    "text/plain; charset=UTF-16, UTF-16LE, BOM, CRLF",
    "text/plain, UTF-8, BOM, LF",
    "text/plain, UTF-8, '', LF"
  })
  void theCharsetTheMarkAndTheLineEndsStay(String type, String name, String mark, String ends)
      throws IOException {
    Charset charset = Charset.forName(name);
    String start = mark.isEmpty() ? "" : "\uFEFF";
    String end = ends.equals("LF") ? "\n" : "\r\n";
    put("a.txt", type, (start + "Köln" + end).getBytes(charset));
    editorSaves("\uFEFFKöln\nGrüße\r\n");
    ok("config", "edit", "a.txt");
    assertEquals("Köln" + end, shown());
    var stored = given().get(api("/configs/a.txt"));
    assertArrayEquals(
        (start + "Köln" + end + "Grüße" + end).getBytes(charset), stored.asByteArray());
    assertEquals(type, stored.header("Content-Type"));
  }

  @Test
  void theLineEndThatAnEditorAddsIsNoChange() throws IOException {
    put("db-password", "text/plain", "tulip7".getBytes(UTF_8));
    editorSaves("tulip7\n");
    assertContains("unchanged", ok("config", "edit", "db-password").out());
    editorSaves("tulip8\r\n");
    ok("config", "edit", "db-password");
    assertEquals("tulip8", ok("config", "get", "db-password").out());
    editorSaves("tulip8\n\n");
    ok("config", "edit", "db-password");
    assertEquals("tulip8\n", ok("config", "get", "db-password").out());
  }

  @Test
  void whatCannotBeConvertedIsRefused() throws IOException {
    put("logo.bin", "application/octet-stream", new byte[] {1, 0, 2});
    assertContains("not text", exits(1, "config", "edit", "logo.bin").err());
    assertNothingIsLeft();

    put("a.txt", "text/plain; charset=ISO-8859-1", new byte[] {'a'});
    editorSaves("北京");
    String notes = exits(1, "config", "edit", "a.txt").err();
    assertContains("ISO-8859-1 cannot encode", notes);
    assertEquals("北京", Files.readString(draft(notes)));
  }

  @Test
  void anItemsNameStaysText() throws IOException {
    String item = "-a/ann's $(echo b); `c` *.yaml";
    ok("config", "put", "--", item, file("first", CART));
    editor("basename \"$1\" > name; echo $# >> name; cat typed > \"$1\"");
    ok("config", "edit", "--", item);
    assertEquals(EDITED, ok("config", "get", "--", item).out());
    assertEquals(
        List.of(namespace + "--a_ann_s___echo_b____c___.yaml", "1"),
        Files.readAllLines(directory.resolve("name")));
  }

  @Test
  void aCanaryHostEditsThePublishedContent() throws IOException {
    ok("rollout", "start", "cart.yaml", file("canary", "bad: 1"), "--addresses", "127.0.0.1");
    assertEquals("bad: 1", published());
    ok("config", "edit", "cart.yaml", "--steps", "none");
    assertEquals(CART, shown());
    assertEquals(EDITED, published());
  }

  @ParameterizedTest
  @ValueSource(strings = {"config edit cart.yaml", "config set cart.yaml db.pool 16"})
  void aRequiredReviewGetsAChangeRequest(String command) throws IOException {
    given().contentType("application/json").body("{\"approvals\": 1}").put(api(""));
    assertContains("add --review", exits(1, command.split(" ", -1)).err());
    assertContains("Opened change request 1", ok((command + " --review").split(" ", -1)).out());
    assertContains("+  pool: 16", ok("request", "show", "1").out());
    assertEquals(CART, published());
  }

  @ParameterizedTest
  @ValueSource(strings = {"config edit cart.yaml", "config set cart.yaml db.pool 16"})
  void aRequiredCanaryIsTaken(String command) throws IOException {
    given().header("Muster-Client", "cart@1").get(api("/effective/cart")).then().statusCode(200);
    Await.until(
        "the process is recorded",
        () -> ProcessRecord.nodesOf(store.local(), namespace, "cart@1").findAny().isPresent());
    ok("namespace", "set", namespace, "--steps", "10:5m,100", "--require-canary");
    assertContains("is rolling out", ok(command.split(" ", -1)).out());
    assertEquals(
        EDITED, ok("rollout", "status", "cart.yaml", "--json").json().path("content").asText());
    assertEquals(1, history().size());
    assertNothingIsLeft();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSignalKeepsOnlyADraftWithChanges(boolean isChanged) throws Exception {
    editor((isChanged ? "cat typed > \"$1\"; " : "") + "touch open; read -r line");
    Path notes = directory.resolve("notes");
    var builder =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "config",
                "edit",
                "cart.yaml")
            .redirectErrorStream(true)
            .redirectOutput(notes.toFile());
    builder.environment().remove("VISUAL");
    builder.environment().putAll(environment);
    Process command = builder.start();
    try {
      Await.until(
          "the editor is open",
          () -> Files.exists(directory.resolve("open")) || !command.isAlive());
      assertTrue(command.isAlive(), Files.readString(notes));
      command.toHandle().destroy();
      assertTrue(command.waitFor(30, TimeUnit.SECONDS));
    } finally {
      command.destroyForcibly();
    }
    if (isChanged) {
      assertEquals(EDITED, Files.readString(draft(Files.readString(notes))));
    } else {
      assertNothingIsLeft();
    }
    assertEquals(CART, published());
  }

  @Test
  void setChangesOnlyItsValue() throws IOException {
    String revision = history().at("/0/revision").asText();
    ok("config", "set", "cart.yaml", "db.pool", "-1", "--if-revision", revision, "-m", "Off");
    assertEquals(CART.replace("8", "-1"), published());
    assertEquals("Off", history().at("/0/message").asText());
    assertContains("unchanged", ok("config", "set", "cart.yaml", "db.pool", "-1").out());
    exits(1, "config", "set", "cart.yaml", "db.pool", "2", "--if-revision", revision);
    exits(1, "config", "set", "missing.yaml", "db.pool", "2");
    ok("config", "set", "cart.yaml", "db.host", "Köln");
    assertContains("host: \"Köln\" # primary", published());
  }

  @Test
  void setSaysWhichKeyItHasSet() {
    assertContains(
        "db.max-idle is a new key", ok("config", "set", "cart.yaml", "db.max-idle", "1").err());
    assertContains(
        "the existing key db.max-idle", ok("config", "set", "cart.yaml", "db.maxIdle", "2").err());
    assertEquals(usedNamespace(), ok("config", "set", "cart.yaml", "db.max-idle", "2").err());
    ok("config", "set", "cart.yaml", "version", "1.10");
    assertEquals(CART + "  max-idle: 2\nversion: \"1.10\"\n", published());
  }

  @Test
  void unsetRemovesOnlyItsKey() {
    ok("config", "set", "cart.yaml", "mail.host", "mx");
    ok("config", "unset", "cart.yaml", "mail.host");
    assertEquals(CART, published());
    exits(1, "config", "unset", "cart.yaml", "mail.host");
    exits(1, "config", "unset", "cart.yaml", "db.pool", "--if-revision", "1");
    ok("config", "unset", "cart.yaml", "db.pool", "--review");
    assertContains("-  pool: 8", ok("request", "show", "1").out());
    assertEquals(CART, published());
  }

  @Test
  void setSelectsADocument() throws IOException {
    String documents = "pool: 1\n---\nspring.config.activate.on-profile: qa\npool: 2\n";
    put("cart.yaml", "application/yaml", documents.getBytes(UTF_8));
    exits(1, "config", "set", "cart.yaml", "pool", "3");
    ok("config", "set", "cart.yaml", "pool", "3", "--document", "qa");
    String revision = history().at("/0/revision").asText();
    ok("config", "set", "cart.yaml", "pool", "4", "--line", "1", "--if-revision", revision);
    assertEquals(documents.replace('2', '3').replace('1', '4'), published());
  }

  @Test
  void setReadsAValueFromInputButNotAMissingOne() {
    InputStream original = System.in;
    try {
      System.setIn(new ByteArrayInputStream("\uFEFFdb2\r\n".getBytes(UTF_8)));
      ok("config", "set", "cart.yaml", "db.host", "-");
      System.setIn(InputStream.nullInputStream());
      assertContains("empty", exits(1, "config", "set", "cart.yaml", "db.host", "-").err());
    } finally {
      System.setIn(original);
    }
    assertEquals(CART.replace("db1", "db2"), published());
  }

  /** Runs an edit that fails because of what happens while its editor is open. */
  private Run failingEdit(String option, Runnable meanwhile) throws Exception {
    editor(
        """
        cat typed > "$1"; touch open; i=0
        until [ -e closed ] || [ $((i += 1)) = 600 ]; do sleep 0.1; done
        """);
    var edit = background(new ByteArrayOutputStream(), "config", "edit", "cart.yaml", option);
    Await.until("the editor is open", () -> Files.exists(directory.resolve("open")));
    meanwhile.run();
    file("closed", "");
    Run failed = edit.get(30, TimeUnit.SECONDS);
    assertEquals(1, failed.exit(), failed::toString);
    return failed;
  }

  /** Lets a shell split each suggested command into its arguments, and runs it. */
  private List<Run> paste(Run failed) {
    List<String> commands =
        SUGGESTION.matcher(failed.err()).results().map(match -> match.group(1)).toList();
    assertFalse(commands.isEmpty(), failed::err);
    return commands.stream().map(line -> run(new ByteArrayOutputStream(), words(line))).toList();
  }

  private static String[] words(String line) {
    return assertDoesNotThrow(() -> {
      Process shell = new ProcessBuilder("sh", "-c", "printf '%s\\n' " + line).start();
      return new String(shell.getInputStream().readAllBytes(), UTF_8).split("\n", 0);
    });
  }

  private void put(String item, String type, byte[] content) throws IOException {
    Path file = Files.write(directory.resolve("content"), content);
    ok("config", "put", item, file.toString(), "--type", type);
  }

  private String published() {
    return ok("config", "get", "cart.yaml").out();
  }

  private JsonNode history() throws IOException {
    return ok("config", "history", "cart.yaml", "--json").json();
  }
}
