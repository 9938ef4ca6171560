package dev.muster.release;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

/** Checks that the manual has the OpenAPI document of the packaged server. */
class CommittedApiIT {
  @Test
  void isCurrent() throws IOException {
    // A failed assertEquals would print both documents.
    assertTrue(
        parse("target/openapi/openapi.yaml").equals(parse("docs/reference/openapi.yaml")),
        "The API has changed. Run: cp target/openapi/openapi.yaml docs/reference");
  }

  private static Object parse(String file) throws IOException {
    return new Yaml().load(Files.readString(Path.of(file)));
  }
}
