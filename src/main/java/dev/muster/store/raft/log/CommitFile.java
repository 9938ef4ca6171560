package dev.muster.store.raft.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Stores a lower bound of the commit index, as 8 bytes in a {@link Slots} file.
 *
 * <p>Each commit writes it without an fsync. That survives a process crash. A power loss can revert
 * it by some seconds, which is safe because committed entries are already on disk.
 */
final class CommitFile implements Closeable {
  private static final String NAME = "commit";
  private static final long MAGIC = 0x4D555354434F4D54L; // MUSTCOMT

  private final Slots slots;

  private CommitFile(Slots slots) {
    this.slots = slots;
  }

  static CommitFile create(Directory directory) throws IOException {
    return new CommitFile(Slots.create(directory, directory.file(NAME), MAGIC, bytes(0)));
  }

  static CommitFile open(Directory directory) throws IOException {
    Path file = directory.file(NAME);
    if (!Files.exists(file)) {
      throw DamagedLogException.in(file, "the commit index file is missing");
    }
    return new CommitFile(Slots.open(directory, file, MAGIC));
  }

  long index() {
    return ByteBuffer.wrap(slots.value()).getLong();
  }

  void write(long index) throws IOException {
    slots.write(bytes(index));
  }

  void force() throws IOException {
    slots.force();
  }

  private static byte[] bytes(long index) {
    return ByteBuffer.allocate(Long.BYTES).putLong(index).array();
  }

  @Override
  public void close() throws IOException {
    slots.close();
  }
}
