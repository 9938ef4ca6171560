package dev.muster.client.internal.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

@EnabledOnOs(OS.LINUX)
class KeyHandoverTest {
  private static final CacheKey KEY = new CacheKey("first");

  @TempDir Path cache;

  @TempDir(factory = InMemory.class)
  Path pod;

  static final class InMemory implements TempDirFactory {
    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context)
        throws IOException {
      return Files.createTempDirectory(KeyHandover.TMPFS, "junit");
    }
  }

  private KeyHandover handover(Path tmpfs) {
    return new KeyHandover(cache, "token", tmpfs);
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    }
  }

  @Test
  void theDiskAloneDoesNotGiveTheKey() throws IOException {
    handover(pod).leave(KEY);
    assertTrue(KEY.isSameAs(handover(pod).receive()));

    assertEquals(1, list(pod).size());
    Path userKey = list(pod).get(0);
    assertEquals(
        "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(userKey)));
    Files.delete(userKey);
    assertNull(handover(pod).receive());
  }

  @Test
  void leavesNothingWithoutATmpfs() throws IOException {
    handover(pod.resolve("missing")).leave(KEY);
    assertEquals(List.of(), list(cache));
  }
}
