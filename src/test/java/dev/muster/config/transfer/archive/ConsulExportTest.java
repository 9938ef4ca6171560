package dev.muster.config.transfer.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.transfer.Bundle;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the import of Consul exports. */
class ConsulExportTest extends ArchiveFixture {

  // Consul

  @Test
  void importsConsulKeysAsItems() {
    Bundle bundle =
        read(
            """
            [
              {"key": "apps/", "flags": 0, "value": ""},
              {"key": "apps/shop/db.yaml", "flags": 0, "value": "YTogMQ=="},
              {"key": "apps/shop/empty", "flags": 42, "value": ""},
              {"key": "apps/shop/key", "flags": 0, "value": "AAE="}
            ]
            """
                .getBytes(StandardCharsets.UTF_8));
    assertItem(bundle, "apps/shop/db.yaml", "application/yaml", "a: 1");
    assertItem(bundle, "apps/shop/empty", "text/plain", "");
    assertEquals("application/octet-stream", bundle.items().get("apps/shop/key").content().type());
    assertEquals(List.of(new Bundle.SkippedFile("apps/", "is a folder")), bundle.skipped());
  }

  @Test
  void rejectsMalformedConsulExport() {
    byte[] export =
        "[{\"key\":\"a\",\"value\":\"?\"},{\"value\":\"\"},{\"key\":\"b\",\"value\":1}]"
            .getBytes(StandardCharsets.UTF_8);
    assertEquals(
        List.of(
            "a: The \"value\" is not base64.",
            "[1]: The entry has no \"key\".",
            "b: The \"value\" is not base64."),
        assertRejected(BundleFormat.CONSUL, export, ""));
    for (String other : List.of("", "{}", "[", "x", "null")) {
      assertRejected(BundleFormat.CONSUL, other.getBytes(StandardCharsets.UTF_8), "");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "-1, unsigned",
    "18446744073709551616, unsigned",
    "\"42\", unsigned",
    "NaN, 'Non-standard token ''NaN'' (line 1)'"
  })
  void rejectsInvalidFlags(String flags, String cause) {
    byte[] export = ("[{\"key\":\"a\",\"flags\":" + flags + "}]").getBytes(StandardCharsets.UTF_8);
    String problem = assertRejected(BundleFormat.CONSUL, export, "").get(0);
    assertTrue(problem.contains(cause), problem);
  }
}
