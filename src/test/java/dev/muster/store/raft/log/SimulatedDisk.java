package dev.muster.store.raft.log;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * A directory tree that forgets what was not synced when its power is cut. It intercepts {@link
 * FileChannel#force}, below all of Muster's code. Syncing a file makes its content durable, and
 * syncing a directory the names of its files.
 */
public final class SimulatedDisk extends ForwardingFileSystem {
  private static final int SECTOR_BYTES = 512;

  private final Path root;
  private final Map<Path, Inode> names = new TreeMap<>();
  private final Map<Path, Inode> durableNames = new TreeMap<>();
  private final BooleanSupplier onSync;

  private static final class Inode {
    byte[] durable = new byte[0];
  }

  /**
   * Creates an empty disk.
   *
   * @param onSync runs before each sync, and returns whether it takes effect
   */
  public SimulatedDisk(Path root, BooleanSupplier onSync) {
    this.root = root;
    this.onSync = onSync;
  }

  public Path root() {
    return wrap(root);
  }

  /** Reverts the names that were not synced, and each such sector unless it survives by chance. */
  public void cutPower(BooleanSupplier survives) throws IOException {
    for (var file : names.entrySet()) {
      byte[] cached = Files.readAllBytes(file.getKey());
      byte[] durable = file.getValue().durable;
      for (int at : unsyncedSectors(file.getKey())) {
        if (survives.getAsBoolean()) {
          System.arraycopy(cached, at, durable, at, SECTOR_BYTES);
        }
      }
      Files.delete(file.getKey());
    }
    names.clear();
    names.putAll(durableNames);
    for (var file : names.entrySet()) {
      Files.write(file.getKey(), file.getValue().durable);
    }
  }

  /** Returns the offsets of the sectors that were overwritten since the file's last sync. */
  List<Integer> unsyncedSectors(Path file) throws IOException {
    byte[] cached = Files.readAllBytes(real(file));
    byte[] durable = names.get(real(file)).durable;
    return IntStream.range(0, Math.min(cached.length, durable.length) / SECTOR_BYTES)
        .mapToObj(sector -> sector * SECTOR_BYTES)
        .filter(at -> !Arrays.equals(cached, at, at + SECTOR_BYTES, durable, at, at + SECTOR_BYTES))
        .toList();
  }

  public void erase() throws IOException {
    durableNames.clear();
    cutPower(() -> false);
  }

  @Override
  public FileChannel newFileChannel(
      Path wrapped, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    Path path = real(wrapped);
    FileChannel channel = FileChannel.open(path, options, attributes);
    Inode inode = Files.isDirectory(path) ? null : names.computeIfAbsent(path, name -> new Inode());
    return new ForwardingChannel(channel) {
      @Override
      public void force(boolean metadata) throws IOException {
        if (!onSync.getAsBoolean()) {
          return;
        }
        if (inode == null) {
          syncDirectory(path);
        } else {
          inode.durable = Files.readAllBytes(path);
        }
      }
    };
  }

  private void syncDirectory(Path directory) {
    Predicate<Path> isChild = file -> file.getParent().equals(directory);
    durableNames.keySet().removeIf(isChild);
    names.keySet().stream()
        .filter(isChild)
        .forEach(file -> durableNames.put(file, names.get(file)));
  }

  @Override
  public void move(Path from, Path to, CopyOption... options) throws IOException {
    Files.move(real(from), real(to), options);
    names.put(real(to), names.remove(real(from)));
  }

  @Override
  public void delete(Path path) throws IOException {
    Files.delete(real(path));
    names.remove(real(path));
  }
}
