package dev.muster.store.raft.log;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * Writes a snapshot to a staged file, on any thread, while appends continue. It takes effect on
 * {@link #commit()} or {@link DurableLog#installSnapshot}. Closing it earlier discards it.
 */
public final class SnapshotSink extends OutputStream {
  private static final int BUFFER_BYTES = 256 << 10;

  /** Fsyncs in parts, so that a large snapshot does not delay the log's next fsync. */
  private static final long FSYNC_BYTES = 8L << 20;

  private final DurableLog log;
  private final LogDirectory directory;
  private final SpaceGuard space;
  private final Path path;
  private final long index;
  private final long term;
  private final LogFile file;
  private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
  private final CRC32C checksum = new CRC32C();
  private long position;
  private long unsyncedBytes;
  private boolean closed;

  SnapshotSink(
      DurableLog log, LogDirectory directory, SpaceGuard space, Path path, long index, long term)
      throws IOException {
    this.log = log;
    this.directory = directory;
    this.space = space;
    this.path = path;
    this.index = index;
    this.term = term;
    this.file = LogFile.create(directory.staged(path));
    buffer.put(SnapshotFormat.header(index, term));
  }

  public long index() {
    return index;
  }

  public long term() {
    return term;
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b}, 0, 1);
  }

  /** Throws {@link NoSpaceException} if the disk is too full. Close the sink and retry later. */
  @Override
  public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
    requireOpen();
    for (int from = offset; from < offset + length; ) {
      if (!buffer.hasRemaining()) {
        flushBuffer();
      }
      int part = Math.min(buffer.remaining(), offset + length - from);
      buffer.put(bytes, from, part);
      from += part;
    }
  }

  /**
   * Durably makes this the newest snapshot. Its last entry must be committed in the local log. The
   * previous snapshot remains until {@link DurableLog#compact}.
   */
  public void commit() {
    log.commitSnapshot(this);
  }

  @Override
  public void close() {
    // Waits for a write in progress. Calling the log under this lock could deadlock.
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
    }
    log.discard(this);
  }

  /** Writes the footer, fsyncs the file and renames it into place. */
  synchronized SnapshotFile finish() throws IOException {
    requireOpen();
    flushBuffer();
    long size = position - SnapshotFormat.HEADER_BYTES;
    int crc = (int) checksum.getValue();
    file.write(SnapshotFormat.footer(size, crc), position);
    directory.fsync(file);
    closed = true;
    file.close();
    directory.publish(directory.staged(path), path);
    return new SnapshotFile(path, index, term, size, crc);
  }

  synchronized void delete() throws IOException {
    file.close();
    directory.delete(directory.staged(path));
  }

  private void flushBuffer() throws IOException {
    buffer.flip();
    space.require(buffer.remaining());
    checksum.update(buffer.duplicate());
    try {
      file.write(buffer, position);
      position += buffer.remaining();
      unsyncedBytes += buffer.remaining();
      if (unsyncedBytes >= FSYNC_BYTES) {
        directory.fsync(file);
        unsyncedBytes = 0;
      }
    } catch (IOException e) {
      throw log.diskFailed("writing " + path, e);
    }
    buffer.clear();
  }

  private void requireOpen() {
    if (closed) {
      throw new IllegalStateException("The snapshot of entry " + index + " is already closed");
    }
  }
}
