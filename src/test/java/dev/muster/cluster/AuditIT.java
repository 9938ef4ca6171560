package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.audit.AuditorsScript;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a kill leaves a gap in the audit trail, and that tampering is detected. */
@Tag("extended")
class AuditIT {
  private static final int WRITERS = 4;
  private static final String SUBJECT_FIELD_PREFIX = "\"subject\":\"";

  private final MusterClient client = new MusterClient(Duration.ofSeconds(30));

  @TempDir private Path data;

  @Test
  void aKillLeavesAGapThatCoversEveryUnrecordedWrite() throws Exception {
    Path logs = Path.of("target", "cluster-logs", "AuditIT");
    try (MusterCluster cluster = new MusterCluster(1, data, logs)) {
      cluster.start();
      MusterProcess killed = cluster.nodes().get(0);
      client.put(killed.uri(), "/api/v1/namespaces/shop", "").expect(201);

      Set<String> acknowledged = new ConcurrentSkipListSet<>();
      List<CompletableFuture<Void>> writers = new ArrayList<>();
      for (int i = 0; i < WRITERS; i++) {
        String prefix = "w" + i + "-";
        writers.add(CompletableFuture.runAsync(() -> write(killed.uri(), prefix, acknowledged)));
      }
      Await.until(
          Duration.ofSeconds(60),
          () -> "100 writes are acknowledged",
          () -> acknowledged.size() >= 100);
      killed.kill();
      CompletableFuture.allOf(writers.toArray(CompletableFuture[]::new)).get(60, TimeUnit.SECONDS);

      URI node = killed.uri();
      cluster.start();
      Set<String> recorded = new TreeSet<>();
      String cursor = "";
      do {
        JsonNode page = audit(node, cursor);
        page.path("records")
            .forEach(record ->
                assertTrue(recorded.add(record.path("subject").asText()), record.toString()));
        cursor = page.path("next").asText();
      } while (!cursor.isEmpty());
      Set<String> missing = new TreeSet<>(acknowledged);
      missing.removeAll(recorded);
      assertEquals(Set.of(), missing);

      JsonNode check = client.get(node, "/api/v1/audit/check").expect(200).json().at("/nodes/0");
      assertFalse(check.has("fault"), check::toString);
      assertFalse(check.path("intact").asBoolean(), check::toString);
      assertEquals(1, check.path("gaps").size(), check::toString);
      assertGapCovers(check.at("/gaps/0/facts"), node, recorded);

      killed.stop();
      cluster.start();
      JsonNode afterStop = client.get(node, "/api/v1/audit/check").expect(200).json();
      assertEquals(1, afterStop.at("/nodes/0/gaps").size(), "a clean stop adds no gap");
    }
  }

  /** Checks that every item without a record was written within the gap. */
  private void assertGapCovers(JsonNode gap, URI node, Set<String> recorded) throws IOException {
    long after = gap.path("afterRevision").asLong();
    long through = gap.path("throughRevision").asLong();
    JsonNode items =
        client.get(node, "/api/v1/namespaces/shop/configs?limit=1000").expect(200).json();
    assertTrue(items.path("items").size() >= 100, items::toString);
    for (JsonNode item : items.path("items")) {
      long revision = item.required("revision").asLong();
      assertTrue(revision <= through, item + " is after " + gap);
      assertTrue(
          revision > after
              || recorded.contains("namespaces/shop/configs/" + item.path("name").asText()),
          item + " has no record, and is before " + gap);
    }
  }

  @Test
  void detectsTamperingOnDisk() throws Exception {
    Path logs = Path.of("target", "cluster-logs", "AuditIT-disk");
    try (MusterCluster cluster = new MusterCluster(1, data, logs)) {
      URI node = cluster.start().uris().get(0);
      client.put(node, "/api/v1/namespaces/shop", "").expect(201);
      for (int i = 0; i < 9; i++) {
        client.put(node, "/api/v1/namespaces/shop/configs/item-" + i, "a").expect(201);
      }
      assertEquals("", fault(node));
      assertFalse(export(node).contains("broken"));

      JsonNode records = audit(node, "").path("records");
      long newest = records.path(0).path("number").asLong();
      Path file = journal(cluster.nodes().get(0));
      flipBit(file, newest); // The newest record has no successor to hold its hash.
      assertEquals("Record " + newest + " differs from the one that the node wrote.", fault(node));
      flipBit(file, newest);
      assertEquals("", fault(node));

      long changed = records.path(4).path("number").asLong();
      flipBit(file, changed);
      String next = Long.toString(changed + 1);
      assertEquals(
          "Record " + changed + " was modified after record " + next + " was written.",
          fault(node));
      String output = export(node);
      assertTrue(output.contains("n1 is broken between " + changed + " and " + next), output);
    }
  }

  /** Flips one bit in a record's subject on disk. A second call restores it. */
  private static void flipBit(Path file, long number) throws IOException {
    byte[] trail = Files.readAllBytes(file);
    String text = new String(trail, StandardCharsets.ISO_8859_1);
    int at =
        text.indexOf(SUBJECT_FIELD_PREFIX, text.indexOf("\"number\":" + number + ","))
            + SUBJECT_FIELD_PREFIX.length();
    try (RandomAccessFile disk = new RandomAccessFile(file.toFile(), "rw")) {
      disk.seek(at);
      disk.write(trail[at] ^ 1);
    }
  }

  /** Returns the fault that the node finds in its audit trail, or an empty string. */
  private String fault(URI node) throws IOException {
    JsonNode check = client.get(node, "/api/v1/audit/check").expect(200).json().path("nodes");
    assertEquals(
        check.path(0).path("fault").isMissingNode(), check.path(0).path("intact").asBoolean());
    return check.path(0).path("fault").asText();
  }

  /** Runs the auditor's script on the node's export and returns its output. */
  private String export(URI node) throws Exception {
    String lines = client.get(node, "/api/v1/audit/export").expect(200).text();
    return AuditorsScript.run(data, lines.lines().toList());
  }

  private static Path journal(MusterProcess node) throws IOException {
    try (Stream<Path> files = Files.list(node.data().resolve("audit"))) {
      return files.filter(file -> file.toString().endsWith(".jsonl")).findFirst().orElseThrow();
    }
  }

  private JsonNode audit(URI node, String cursor) throws IOException {
    String query = "?action=config.put&outcome=done&limit=50";
    return client
        .get(node, "/api/v1/audit" + query + (cursor.isEmpty() ? "" : "&cursor=" + cursor))
        .expect(200)
        .json();
  }

  /** Writes until the node is killed. */
  private void write(URI node, String prefix, Set<String> acknowledged) {
    try {
      for (int i = 0; ; i++) {
        String subject = "namespaces/shop/configs/" + prefix + i;
        if (client.put(node, "/api/v1/" + subject, "a").status() == 201) {
          acknowledged.add(subject);
        }
      }
    } catch (IOException nodeKilled) {
      // The test has killed the node.
    }
  }
}
