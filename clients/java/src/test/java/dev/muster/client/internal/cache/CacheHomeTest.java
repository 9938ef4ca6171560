package dev.muster.client.internal.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CacheHomeTest {
  @TempDir Path root;

  private Path directory(Object xdgCacheHome, Object home) {
    var environment = Map.of("XDG_CACHE_HOME", xdgCacheHome.toString(), "HOME", home.toString());
    return CacheHome.resolve("run", environment, root.resolve("account").toString());
  }

  @Test
  void followsTheFirstVariableWithAnAbsolutePath() {
    Path home = root.resolve("home");
    assertEquals(root.resolve("xdg/muster/run"), directory(root.resolve("xdg"), home));
    assertEquals(root.resolve("home/.cache/muster/run"), directory("relative", home));
    assertEquals(root.resolve("account/.cache/muster/run"), directory("", ""));
    assertEquals(Path.of("/.cache/muster/run"), CacheHome.resolve("run", Map.of(), "?"));
  }

  @Test
  void keepsAnExistingCacheUntilThePreferredOneExists() throws IOException {
    Path existing = Files.createDirectories(root.resolve("account/.cache/muster/run"));
    assertEquals(existing, directory(root.resolve("xdg"), ""));
    Path preferred = Files.createDirectories(root.resolve("xdg/muster/run"));
    assertEquals(preferred, directory(root.resolve("xdg"), ""));
  }
}
