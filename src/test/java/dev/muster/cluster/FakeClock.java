package dev.muster.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.stream.Stream;

/** Shifts a node's wall clock with libfaketime, also while it runs. Its monotonic clock is real. */
final class FakeClock {
  private final Path file;

  /** Applies to the node's later starts. The clock is right at first. */
  FakeClock(MusterProcess node) throws IOException {
    file = node.data().resolveSibling(node.name() + ".faketime");
    set(Duration.ZERO);
    node.environment("LD_PRELOAD", library().toString())
        .environment("FAKETIME_TIMESTAMP_FILE", file.toString())
        .environment("FAKETIME_CACHE_DURATION", "1")
        .environment("FAKETIME_DONT_FAKE_MONOTONIC", "1")
        .environment("FAKETIME_FORCE_MONOTONIC_FIX", "0"); // It makes the JVM's waits spin.
  }

  /** Takes effect within two seconds. */
  void set(Duration error) throws IOException {
    Path next = Files.writeString(Path.of(file + ".next"), "%+d%n".formatted(error.toSeconds()));
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
  }

  private static Path library() throws IOException {
    try (Stream<Path> directories = Files.list(Path.of("/usr/lib"))) {
      return directories
          .map(directory -> directory.resolve("faketime/libfaketimeMT.so.1"))
          .filter(Files::exists)
          .findFirst()
          .orElseThrow(() -> new IOException("libfaketime is missing: apt-get install faketime"));
    }
  }
}
