package dev.muster.client.internal.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.Limits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests failed writes, shared directories and file permissions. */
class DiskCacheTest {
  private static final String ITEM = "namespaces/shop/configs/a";

  @TempDir private Path parent;
  private Path directory;
  private DiskCache cache;

  @BeforeEach
  void open() throws IOException {
    directory = parent.resolve("cache");
    cache = new DiskCache(directory);
  }

  private static ResourceSnapshot snapshot(long revision, String content) {
    return new ResourceSnapshot(
        "east", revision, revision, "text/plain", content.getBytes(StandardCharsets.UTF_8));
  }

  private static String text(DiskCache cache) {
    ResourceSnapshot found = cache.read(ITEM);
    return found == null ? null : new String(found.content(), StandardCharsets.UTF_8);
  }

  private Path file() throws IOException {
    return files().filter(file -> file.toString().endsWith(".cache")).findFirst().orElseThrow();
  }

  private Stream<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList().stream();
    }
  }

  @Test
  void anotherClusterReplacesAnyRevision() throws IOException {
    cache.write(ITEM, snapshot(7, "seven"));
    cache.write(ITEM, new ResourceSnapshot("west", 7, 7, "text/plain", new byte[] {'w'}));
    assertEquals("w", text(new DiskCache(directory)));
    assertEquals("west", new DiskCache(directory).read(ITEM).cluster());

    cache.write(ITEM, snapshot(3, "three"));
    assertEquals("three", text(new DiskCache(directory)));
  }

  @Test
  void readsTheFormatOfVersion030() throws IOException {
    cache.write(ITEM, snapshot(7, "seven"));
    Files.writeString(
        file(),
        "muster-cache 1 d711a4a392a8b0f8d410f884164ae50c1056e55322b7d276f249ef52b04a0838\n"
            + ITEM
            + "\n9\n8\ntext/plain\na\nb");

    ResourceSnapshot found = new DiskCache(directory).read(ITEM);
    assertEquals(List.of("", 9L, 8L), List.of(found.cluster(), found.asOf(), found.modified()));
    assertEquals("a\nb", text(new DiskCache(directory)));
  }

  @Test
  void retriesFailedWrite() throws IOException {
    cache.write(ITEM, snapshot(7, "seven"));
    Path file = file();
    Files.delete(file);
    Files.createFile(Files.createDirectory(file).resolve("in the way"));
    cache.write(ITEM, snapshot(8, "eight"));
    Files.delete(file.resolve("in the way"));
    Files.delete(file);

    cache.write(ITEM, snapshot(8, "eight"));
    assertEquals("eight", text(new DiskCache(directory)));
  }

  @Test
  void keepsNewerVersionFromAnotherProcess() throws IOException {
    DiskCache another = new DiskCache(directory);
    cache.write(ITEM, snapshot(7, "seven"));
    another.write(ITEM, snapshot(9, "nine"));
    cache.write(ITEM, snapshot(8, "eight"));
    assertEquals("nine", text(new DiskCache(directory)));

    cache.write(ITEM, snapshot(10, "ten"));
    assertEquals("ten", text(another));
  }

  @Test
  void replacesCorruptFile() throws IOException {
    cache.write(ITEM, snapshot(9, "nine"));
    Files.writeString(file(), "something else");
    DiskCache another = new DiskCache(directory);
    assertNull(text(another));
    another.write(ITEM, snapshot(8, "eight"));
    assertEquals("eight", text(another));
  }

  @Test
  void concurrentWritersLeaveNewestVersion() throws Exception {
    List<DiskCache> caches = List.of(cache, new DiskCache(directory), new DiskCache(directory));
    int last = 40;
    List<Thread> threads =
        caches.stream()
            .map(each ->
                new Thread(() -> {
                  for (int i = 1; i <= last; i++) {
                    each.write(ITEM, snapshot(i, "revision " + i));
                  }
                }))
            .toList();
    threads.forEach(Thread::start);
    for (Thread thread : threads) {
      thread.join();
    }
    assertEquals("revision " + last, text(new DiskCache(directory)));
    assertTrue(files().noneMatch(file -> file.toString().endsWith(".tmp")));
  }

  @Test
  void deletesAbandonedTemporaryFiles() throws IOException {
    Path old = Files.writeString(directory.resolve("new-1.tmp"), "abandoned");
    Path recent = Files.writeString(directory.resolve("new-2.tmp"), "in use");
    Files.setLastModifiedTime(
        old, FileTime.from(Instant.now().minusMillis(Limits.CACHE_REMAINS_MILLIS + 1_000)));
    cache = new DiskCache(directory);
    assertFalse(Files.exists(old));
    assertTrue(Files.exists(recent));
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void restrictsFilesToOwner() throws IOException {
    cache.write(ITEM, snapshot(7, "a secret"));
    assertEquals("rwx------", permissions(directory));
    assertEquals("rw-------", permissions(file()));
  }

  private static String permissions(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }
}
