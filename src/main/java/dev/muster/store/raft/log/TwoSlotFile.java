package dev.muster.store.raft.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A small file of two slots, each holding a value with its sequence and checksum. A write goes to
 * the older slot, so a torn one leaves the value before it. Not thread-safe.
 *
 * <pre>
 * file = slot slot, each 4096 bytes, so that no two share a disk block
 * slot = 0 magic 8 | 8 version 4 | 12 sequence 8 | 20 length 4 | 24 value | crc 4 | zeros
 * </pre>
 */
final class TwoSlotFile implements Closeable {
  static final int FORMAT_VERSION = 1;
  static final int SLOT_BYTES = 4096;
  static final int VALUE_BYTES_MAX = 2048;

  private static final int VALUE_AT = 24;

  private final LogDirectory directory;
  private final LogFile file;
  private final long magic;
  private long sequence;
  private byte[] value;
  private boolean damaged;

  private TwoSlotFile(
      LogDirectory directory, LogFile file, long magic, long sequence, byte[] value) {
    this.directory = directory;
    this.file = file;
    this.magic = magic;
    this.sequence = sequence;
    this.value = value;
  }

  static TwoSlotFile create(LogDirectory directory, Path path, long magic, byte[] value)
      throws IOException {
    ByteBuffer content = ByteBuffer.allocate(2 * SLOT_BYTES);
    content.put(encodeSlot(magic, 2, value)).position(SLOT_BYTES).put(encodeSlot(magic, 1, value));
    directory.writeAtomically(path, content.rewind());
    return new TwoSlotFile(directory, LogFile.open(path), magic, 2, value);
  }

  /** Opens the file with the newest intact slot. Fails if both are damaged. */
  static TwoSlotFile open(LogDirectory directory, Path path, long magic) throws IOException {
    LogFile file = LogFile.open(path);
    try {
      TwoSlotFile newest = null;
      int intact = 0;
      for (int slot = 0; slot < 2; slot++) {
        TwoSlotFile found = read(directory, file, magic, slot);
        intact += found == null ? 0 : 1;
        if (found != null && (newest == null || found.sequence > newest.sequence)) {
          newest = found;
        }
      }
      if (newest == null) {
        throw DamagedLogException.in(path, "both copies in the file are damaged");
      }
      newest.damaged = intact < 2;
      return newest;
    } catch (RuntimeException e) {
      file.close();
      throw e;
    }
  }

  private static @Nullable TwoSlotFile read(
      LogDirectory directory, LogFile file, long magic, int slot) throws IOException {
    if (file.size() < (slot + 1L) * SLOT_BYTES) {
      return null;
    }
    ByteBuffer bytes = file.read((long) slot * SLOT_BYTES, SLOT_BYTES);
    int length = bytes.getInt(20);
    if (bytes.getLong(0) != magic || length < 0 || length > VALUE_BYTES_MAX) {
      return null;
    }
    int version = bytes.getInt(8);
    if (version > FORMAT_VERSION) {
      throw DamagedLogException.newerFormat(file.path(), version, FORMAT_VERSION);
    }
    int crcAt = VALUE_AT + length;
    if (bytes.getInt(crcAt) != Checksum.of(bytes, 0, crcAt)) {
      return null;
    }
    byte[] value = new byte[length];
    bytes.get(VALUE_AT, value);
    return new TwoSlotFile(directory, file, magic, bytes.getLong(12), value);
  }

  /** Returns whether one slot was damaged when the file was opened. */
  boolean hasDamagedSlot() {
    return damaged;
  }

  byte[] value() {
    return value;
  }

  /** Writes without an fsync, so a power loss can revert the value. */
  void write(byte[] next) throws IOException {
    file.write(encodeSlot(magic, sequence + 1, next), (sequence + 1) % 2 * SLOT_BYTES);
    sequence++;
    value = next;
  }

  /** Writes and fsyncs each slot in turn, so that damage to one cannot revert the value. */
  void writeDurably(byte[] next) throws IOException {
    write(next);
    fsync();
    write(next);
    fsync();
  }

  void fsync() throws IOException {
    directory.fsync(file);
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  private static ByteBuffer encodeSlot(long magic, long sequence, byte[] value) {
    if (value.length > VALUE_BYTES_MAX) {
      throw new IllegalArgumentException(
          "%d bytes exceed the slot size of %d".formatted(value.length, VALUE_BYTES_MAX));
    }
    ByteBuffer slot = ByteBuffer.allocate(VALUE_AT + value.length + Integer.BYTES);
    slot.putLong(magic).putInt(FORMAT_VERSION).putLong(sequence).putInt(value.length).put(value);
    return slot.putInt(Checksum.of(slot, 0, slot.position())).flip();
  }
}
