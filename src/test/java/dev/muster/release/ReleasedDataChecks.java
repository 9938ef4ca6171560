package dev.muster.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.Cli;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterClient.Response;
import dev.muster.cluster.MusterProcess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that this version serves the data directories and backups that a release wrote, and
 * continues the work in them. See {@link ReleasedData}. A subclass provides the server.
 */
abstract class ReleasedDataChecks {
  private static final String SHOP = "/api/v1/namespaces/shop";
  private static final String ITEM = SHOP + "/configs/web/application.yaml";

  /** The key of a Consul session, which the restore of a cluster ends. */
  private static final String SESSION_KEY = "app/leader";

  /** Only the snapshot stores this delivery. Some logs' responses count the recorder's own read. */
  private static final String OWN_DELIVERY = "/namespaces/shop/rollouts/canary.yaml /received";

  private static final MusterClient CLIENT = new MusterClient(Duration.ofSeconds(30));

  @TempDir Path directory;

  /**
   * Starts a server on the fixture's data directory, and waits until it is ready. The subclass
   * stops it after the test.
   */
  abstract MusterProcess start(Fixture fixture) throws Exception;

  /** Returns what the server has logged since {@link #start}. */
  abstract String output();

  void assertReplaysTheLog(String release) throws Exception {
    Fixture fixture = Fixture.unpack(release, "log.zip", directory);
    fixture.expected().remove(OWN_DELIVERY);
    assertOpens(fixture, true);
  }

  void assertLoadsTheSnapshot(String release) throws Exception {
    assertOpens(Fixture.unpack(release, "snapshot.zip", directory), false);
  }

  private void assertOpens(Fixture fixture, boolean replaysWholeLog) throws Exception {
    MusterProcess node = start(fixture);
    assertEquals(replaysWholeLog, output().contains("snapshot at 0"), this::output);
    fixture.assertServedBy(node);
    assertAcceptsWrites(node);
    fixture.script().continueWork(node, directory);
  }

  void assertRestoresTheBackup(String release) throws Exception {
    Fixture fixture = Fixture.unpack(release, "backup.zip", directory);
    String backup = fixture.backup().toString();
    var summary =
        (ObjectNode)
            ReleasedData.JSON.readTree(fixture.directory().resolve("summary.json").toFile());
    summary.putArray("masterKeys").add("test");
    assertEquals(summary, ReleasedData.JSON.readTree(muster("--json", "backup", "verify", backup)));

    muster("restore", "cluster", backup, "--data-dir", fixture.data().toString());
    MusterProcess node = start(fixture);
    Await.until("a leader task deletes the key", () -> !itemNames(node).contains(SESSION_KEY));
    fixture.assertServedBy(node);
    assertAcceptsWrites(node);
    assertRestoresDeletedNamespace(node, backup);
  }

  /** Checks that the stored password, schema and release numbers apply to new requests. */
  private void assertAcceptsWrites(MusterProcess node) throws IOException {
    CLIENT
        .send(
            node.uri(),
            "POST",
            "/api/v1/access/session",
            "{\"name\":\"operator\",\"password\":\"only for this fixture\"}",
            "Content-Type",
            "application/json")
        .expect(200, 201);
    assertEquals("schema-violation", CLIENT.put(node.uri(), ITEM, "pool: many").code());
    assertEquals(
        4, CLIENT.put(node.uri(), ITEM, "pool: 32").expect(200).json().path("release").asInt());
  }

  private void assertRestoresDeletedNamespace(MusterProcess node, String backup)
      throws IOException {
    Set<String> names = itemNames(node);
    names.add(SESSION_KEY);
    CLIENT.delete(node.uri(), SHOP + "?force=true").expect(200);

    muster("--url", node.uri().toString(), "restore", "namespace", "shop", backup, "--yes");

    assertEquals(names, itemNames(node));
    assertEquals("pool: 8", get(node, "/configs/web/application.yaml").text());
    assertEquals("retries: 3", get(node, "/configs/canary.yaml").text());
    assertEquals("password: second", get(node, "/configs/db.yaml").text());
    assertTrue(get(node, "/metadata/db.yaml").json().findValue("secret").asBoolean());
    assertEquals(
        "web", get(node, "/metadata/web/application.yaml").json().findValue("owner").asText());
    assertEquals("schema-violation", CLIENT.put(node.uri(), ITEM, "pool: many").code());
    JsonNode settings = get(node, "").json();
    assertEquals("web shop", settings.findValue("description").asText());
    assertEquals(500, settings.findValue("itemsMax").asInt());
  }

  private Set<String> itemNames(MusterProcess node) throws IOException {
    return new TreeSet<>(get(node, "/configs").json().findValuesAsText("name"));
  }

  private Response get(MusterProcess node, String path) throws IOException {
    return CLIENT.get(node.uri(), SHOP + path).expect(200);
  }

  /** Runs a command that must succeed, without the cost of another JVM, and returns its output. */
  private static String muster(String... arguments) {
    PrintStream original = System.out;
    var output = new ByteArrayOutputStream();
    System.setOut(new PrintStream(output, true, UTF_8));
    try {
      assertEquals(0, Cli.run(Assertions::fail, arguments), () -> output.toString(UTF_8));
    } finally {
      System.setOut(original);
    }
    return output.toString(UTF_8);
  }
}
