package dev.muster.config.transfer;

import static dev.muster.LimitsPage.row;

import dev.muster.LimitsPage;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks {@code docs/reference/limits.md} against the constants in the code. */
class TransferLimitsPageTest {
  private static List<String> rows() {
    return List.of(
        row("Archive size", "%,d MiB", TransferLimits.ARCHIVE_BYTES_MAX >> 20),
        row("Uncompressed size", "%,d MiB", TransferLimits.CONTENTS_BYTES_MAX >> 20),
        row("Files per archive", "%,d", TransferLimits.FILES_MAX),
        row(
            "Extra fields and comments in a zip",
            "%,d KiB per file, %,d MiB in total",
            TransferLimits.ZIP_EXTRA_BYTES_MAX >> 10,
            TransferLimits.ZIP_EXTRAS_BYTES_MAX >> 20),
        row("`muster.json` or Nacos metadata", "%,d MiB", TransferLimits.MANIFEST_BYTES_MAX >> 20),
        row("Tokens per JSON document", "%,d", TransferLimits.JSON_TOKENS_MAX));
  }

  @Test
  void documentsLimits() {
    LimitsPage.assertTable("reference/limits.md", "Import or export", rows());
  }
}
