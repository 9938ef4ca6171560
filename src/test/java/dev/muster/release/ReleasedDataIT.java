package dev.muster.release;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterProcess;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that this version serves the data directories that earlier releases wrote. See {@link
 * ReleasedData}.
 */
@Tag("extended")
class ReleasedDataIT {
  /**
   * An instance that a bridge has imported. The snapshot also records when the bridge lost its
   * registry, so there the copy's {@code retainSeconds} have run out. Only the log still has it.
   */
  private static final String RETAINED_COPY = "/namespaces/bridged/services/old/instances ";

  /** Only the snapshot stores this delivery. Some logs' responses count the recorder's own read. */
  private static final String OWN_DELIVERY = "/namespaces/shop/rollouts/canary.yaml /received";

  private final MusterClient client = new MusterClient(Duration.ofSeconds(30));

  @ParameterizedTest
  @CsvSource({
    "d21ef91, log.zip, true",
    "d21ef91, snapshot.zip, false",
    "b0231d67, log.zip, true",
    "b0231d67, snapshot.zip, false",
    "95b6642d, log.zip, true",
    "95b6642d, snapshot.zip, false",
    "10a878dc, log.zip, true",
    "10a878dc, snapshot.zip, false",
    "b50f479b, log.zip, true",
    "b50f479b, snapshot.zip, false",
    "80e90e46, log.zip, true",
    "80e90e46, snapshot.zip, false",
    "601835f2, log.zip, true",
    "601835f2, snapshot.zip, false",
    "a9e47164, log.zip, true",
    "a9e47164, snapshot.zip, false",
    "dfe61dbb, log.zip, true",
    "dfe61dbb, snapshot.zip, false",
    "e53801dc, log.zip, true",
    "e53801dc, snapshot.zip, false"
  })
  void servesWhatTheReleaseServed(
      String release, String fixture, boolean replaysWholeLog, @TempDir Path directory)
      throws Exception {
    try (FileSystem zip =
            FileSystems.newFileSystem(ReleasedData.FIXTURES.resolve(release).resolve(fixture));
        MusterProcess node = ReleasedData.node(directory.resolve("data"))) {
      ReleasedData.copy(zip.getPath("data"), node.data());
      node.start().awaitReady();
      assertEquals(replaysWholeLog, node.output().contains("snapshot at 0"), node::output);

      JsonNode expected =
          ReleasedData.JSON.readTree(Files.readString(zip.getPath("responses.json")));
      Map<String, String> actual =
          ReleasedData.read(node, Files.readString(zip.getPath("token")), release);
      assertFalse(expected.isEmpty());
      assertAll(
          expected.properties().stream()
              // These messages are computed, not stored, and their wording may change.
              .filter(value -> !value.getKey().endsWith("/why"))
              .filter(value -> !value.getKey().equals("/namespaces/stopped/source /warnings/0"))
              // The upgrade enables further features.
              .filter(value -> !value.getKey().equals("/cluster/settings /features length"))
              .filter(value -> replaysWholeLog || !value.getKey().startsWith(RETAINED_COPY))
              .filter(value -> !replaysWholeLog || !value.getKey().equals(OWN_DELIVERY))
              .map(
                  value ->
                      () ->
                          assertEquals(
                              value.getValue().asText(),
                              actual.get(value.getKey()),
                              value.getKey())));

      client
          .send(
              node.uri(),
              "POST",
              "/api/v1/access/session",
              "{\"name\":\"operator\",\"password\":\"only for this fixture\"}",
              "Content-Type",
              "application/json")
          .expect(200, 201);
      String item = "/api/v1/namespaces/shop/configs/web/application.yaml";
      assertEquals("schema-violation", client.put(node.uri(), item, "pool: many").code());
      assertEquals(
          4, client.put(node.uri(), item, "pool: 32").expect(200).json().path("release").asInt());
      ReleasedData.use(node, release, directory);
    }
  }
}
