package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Only the packaged server defers the OpenAPI document, and a Quarkus upgrade could undo that. */
@Tag("extended")
class LazyOpenApiIT {
  private static final String BUILDER = "OpenAPIRuntimeBuilder";

  private final MusterClient client = new MusterClient(Duration.ofSeconds(30));

  @Test
  void preparesTheDocumentOnAWorkerAtItsFirstRequest(@TempDir Path directory) throws IOException {
    Path classes = directory.resolve("classes.log");
    try (var node = new MusterProcess("n1", directory.resolve("data"), directory)) {
      node.jvm("-XX:TieredStopAtLevel=1", "-Xlog:class+load:file=" + classes + ":tid")
          .start()
          .awaitReady();
      assertFalse(Files.readString(classes).contains(BUILDER));

      JsonNode served = client.get(node.uri(), "/q/openapi.json").expect(200).json();
      String loaded =
          Files.readAllLines(classes).stream()
              .filter(line -> line.contains(BUILDER))
              .findFirst()
              .orElseThrow();
      String thread = loaded.substring(1, loaded.indexOf(']')).strip();
      String name = Files.readString(Path.of("/proc/" + node.pid(), "task", thread, "comm"));
      assertTrue(name.matches("(?s)(executor-thread|vert.x-worker).*"), name);
      JsonNode built = new ObjectMapper().readTree(Path.of("target/openapi/openapi.json").toFile());
      assertEquals(built.get("paths"), served.get("paths"));
      assertEquals(built.get("components"), served.get("components"));
      assertTrue(client.get(node.uri(), "/q/openapi").expect(200).text().contains("\nopenapi: 3"));
    }
  }
}
