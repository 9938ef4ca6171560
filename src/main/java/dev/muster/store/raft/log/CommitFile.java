package dev.muster.store.raft.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Stores a lower bound of the commit index, as 8 bytes in a {@link TwoSlotFile}.
 *
 * <p>Each commit writes it without an fsync. That survives a process crash. A power loss can revert
 * it by some seconds, which is safe because committed entries are already on disk.
 */
final class CommitFile implements Closeable {
  private static final String NAME = "commit";
  private static final long MAGIC = 0x4D555354434F4D54L; // MUSTCOMT

  private final TwoSlotFile slots;

  private CommitFile(TwoSlotFile slots) {
    this.slots = slots;
  }

  static CommitFile create(LogDirectory directory) throws IOException {
    return new CommitFile(TwoSlotFile.create(directory, directory.file(NAME), MAGIC, encode(0)));
  }

  static CommitFile open(LogDirectory directory) throws IOException {
    Path file = directory.file(NAME);
    if (!Files.exists(file)) {
      throw DamagedLogException.in(file, "the commit index file is missing");
    }
    return new CommitFile(TwoSlotFile.open(directory, file, MAGIC));
  }

  long index() {
    return ByteBuffer.wrap(slots.value()).getLong();
  }

  void write(long index) throws IOException {
    slots.write(encode(index));
  }

  void fsync() throws IOException {
    slots.fsync();
  }

  private static byte[] encode(long index) {
    return ByteBuffer.allocate(Long.BYTES).putLong(index).array();
  }

  @Override
  public void close() throws IOException {
    slots.close();
  }
}
