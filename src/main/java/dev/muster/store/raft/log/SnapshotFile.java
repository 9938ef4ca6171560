package dev.muster.store.raft.log;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * A complete snapshot of the entries up to {@code index}. After a compaction deletes its file, open
 * streams stay readable, but opening it throws {@link java.io.FileNotFoundException}.
 *
 * @param size the bytes of content, without header and footer
 */
public record SnapshotFile(Path path, long index, long term, long size, int crc) {

  /** Verifies the whole file. Throws {@link DamagedLogException} if it is corrupt. */
  static SnapshotFile verify(Path path) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
      long size = file.length() - SnapshotFormat.HEADER_BYTES - SnapshotFormat.FOOTER_BYTES;
      if (size < 0) {
        throw DamagedLogException.in(path, "the snapshot is shorter than its header and footer");
      }
      ByteBuffer header = read(file, 0, SnapshotFormat.HEADER_BYTES);
      if (header.getLong(0) != SnapshotFormat.MAGIC) {
        throw DamagedLogException.in(path, "the snapshot header is invalid");
      }
      int version = header.getInt(8);
      if (version > SnapshotFormat.FORMAT_VERSION) {
        throw DamagedLogException.newerFormat(path, version, SnapshotFormat.FORMAT_VERSION);
      }
      if (header.getInt(SnapshotFormat.HEADER_CRC_AT)
          != Checksum.of(header, 0, SnapshotFormat.HEADER_CRC_AT)) {
        throw DamagedLogException.in(path, "snapshot header checksum mismatch");
      }
      ByteBuffer footer =
          read(file, SnapshotFormat.HEADER_BYTES + size, SnapshotFormat.FOOTER_BYTES);
      if (footer.getLong(0) != size || footer.getInt(12) != SnapshotFormat.FOOTER_MAGIC) {
        throw DamagedLogException.in(path, "the snapshot is incomplete");
      }
      SnapshotFile snapshot =
          new SnapshotFile(path, header.getLong(12), header.getLong(20), size, footer.getInt(8));
      try (InputStream in = snapshot.open()) {
        in.transferTo(OutputStream.nullOutputStream());
      }
      return snapshot;
    }
  }

  /**
   * Opens the content. The checksum is verified at the end of the stream, so read all of it before
   * using any. A mismatch throws {@link DamagedLogException}.
   */
  public InputStream open() throws IOException {
    // An interrupt would close a FileChannel.
    InputStream in = new FileInputStream(path.toFile());
    in.skipNBytes(SnapshotFormat.HEADER_BYTES);
    return new VerifyingStream(in);
  }

  /** Reads a chunk of the content, which is shorter at the end, without verifying it. */
  public ByteBuffer read(long offset, int length) throws IOException {
    if (offset < 0 || offset > size || length < 0) {
      throw new IllegalArgumentException(
          "offset %d, length %d: the snapshot has %d bytes".formatted(offset, length, size));
    }
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
      return read(
          file, SnapshotFormat.HEADER_BYTES + offset, (int) Math.min(length, size - offset));
    }
  }

  @Override
  public String toString() {
    return path + " (" + size + " bytes)";
  }

  private static ByteBuffer read(RandomAccessFile file, long position, int length)
      throws IOException {
    byte[] bytes = new byte[length];
    file.seek(position);
    file.readFully(bytes);
    return ByteBuffer.wrap(bytes);
  }

  private final class VerifyingStream extends InputStream {
    private final InputStream in;
    private final CRC32C checksum = new CRC32C();
    private long remaining = size;

    VerifyingStream(InputStream in) {
      this.in = in;
      checksum.update(SnapshotFormat.header(index, term));
      if (remaining == 0) {
        verifyChecksum();
      }
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      if (length == 0) {
        return 0;
      }
      if (remaining == 0) {
        return -1;
      }
      int count = in.read(bytes, offset, (int) Math.min(length, remaining));
      if (count < 0) {
        throw DamagedLogException.in(path, "the snapshot is truncated");
      }
      checksum.update(bytes, offset, count);
      remaining -= count;
      if (remaining == 0) {
        verifyChecksum();
      }
      return count;
    }

    private void verifyChecksum() {
      if ((int) checksum.getValue() != crc) {
        throw DamagedLogException.in(path, "snapshot checksum mismatch");
      }
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }
}
