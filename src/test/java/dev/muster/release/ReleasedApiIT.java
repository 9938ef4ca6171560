package dev.muster.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the packaged OpenAPI document with that of the last release. */
class ReleasedApiIT {
  @Test
  void hasNoBreakingChanges() throws IOException {
    JsonNode current =
        ReleasedData.JSON.readTree(Path.of("target", "openapi", "openapi.json").toFile());
    assertEquals(List.of(), OpenApiChanges.breaking(released(), current));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          /operationId                           | "other"            | operationId changed
          /parameters                            | []                 | path namespace: removed
          /responses                             | {}                 | 200: removed
          /responses/200/headers                 | {}                 | Muster-Revision: removed
          /responses/200/content/JSON/schema     | {"type":"object"}  | name: removed
          /responses/200/content/JSON/schema     | {"type":"object"}  | guarantees fewer fields
          /requestBody/required                  | true               | body: now required
          /requestBody/content/JSON/schema       | {"type":"array"}   | type changed
          /requestBody/content/JSON/schema       | {"required":["x"]} | requires more fields
          /requestBody/content/JSON/schema       | {"properties":{"approvals":{"maximum":1}}} | maximum lowered
          """)
  void detectsABreakingChange(String location, String replacement, String expected)
      throws IOException {
    JsonNode changed = released();
    JsonPointer pointer =
        JsonPointer.compile(
            "/paths/~1api~1v1~1namespaces~1{namespace}/put"
                + location.replace("JSON", "application~1json"));
    ((ObjectNode) changed.at(pointer.head()))
        .set(pointer.last().getMatchingProperty(), ReleasedData.JSON.readTree(replacement));
    List<String> found = OpenApiChanges.breaking(released(), changed);
    assertTrue(found.stream().anyMatch(change -> change.endsWith(expected)), found::toString);
  }

  private static JsonNode released() throws IOException {
    try (InputStream in =
        new GZIPInputStream(
            Files.newInputStream(ReleasedData.FIXTURES.resolve("openapi.json.gz")))) {
      return ReleasedData.JSON.readTree(in);
    }
  }
}
