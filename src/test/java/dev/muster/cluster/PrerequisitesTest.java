package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

class PrerequisitesTest {
  @Test
  void failsInCi() {
    assertThrows(AssertionError.class, () -> Prerequisites.failOrSkip("dig", Map.of("CI", "true")));
  }

  @Test
  void namesTheSkippedTestElsewhere(@TempDir Path directory) throws IOException {
    Path skipped = Files.createFile(directory.resolve("skipped"));
    assertThrows(
        TestAbortedException.class,
        () -> Prerequisites.failOrSkip("dig", Map.of("SKIPPED_TESTS", skipped.toString())));
    assertEquals("PrerequisitesTest needs dig\n", Files.readString(skipped));
  }
}
