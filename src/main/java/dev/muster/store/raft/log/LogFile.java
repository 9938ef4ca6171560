package dev.muster.store.raft.log;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A file with positional reads and writes that survive interrupts. Not thread-safe.
 *
 * <p>jgroups-raft stops its thread with an interrupt, which closes a {@link FileChannel}. That is
 * not a disk failure, so this class reopens the file, retries and restores the interrupt flag.
 */
final class LogFile implements Closeable {
  /** Bounds the direct buffer that the JDK caches per thread for its largest transfer. */
  private static final int TRANSFER_BYTES_MAX = 1 << 20;

  private final Path path;
  private FileChannel channel;

  LogFile(Path path, OpenOption... options) throws IOException {
    this.path = path;
    this.channel = FileChannel.open(path, options);
  }

  static LogFile open(Path path) throws IOException {
    return new LogFile(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
  }

  static LogFile create(Path path) throws IOException {
    return new LogFile(
        path,
        StandardOpenOption.READ,
        StandardOpenOption.WRITE,
        StandardOpenOption.CREATE,
        StandardOpenOption.TRUNCATE_EXISTING);
  }

  Path path() {
    return path;
  }

  long size() throws IOException {
    long[] size = new long[1];
    runUninterruptibly(open -> size[0] = open.size());
    return size[0];
  }

  /** Writes the buffer's remaining bytes without changing its position. */
  void write(ByteBuffer bytes, long position) throws IOException {
    runUninterruptibly(open -> {
      ByteBuffer rest = bytes.duplicate();
      long offset = position;
      while (rest.position() < bytes.limit()) {
        rest.limit(Math.min(bytes.limit(), rest.position() + TRANSFER_BYTES_MAX));
        offset += open.write(rest, offset);
      }
    });
  }

  /** Reads exactly this many bytes, or fails with {@link EOFException}. */
  ByteBuffer read(long position, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    runUninterruptibly(open -> {
      bytes.clear();
      while (bytes.position() < length) {
        bytes.limit(Math.min(length, bytes.position() + TRANSFER_BYTES_MAX));
        if (open.read(bytes, position + bytes.position()) < 0) {
          throw new EOFException(path + " ends before byte " + (position + length));
        }
      }
    });
    return bytes.flip();
  }

  /** Calls {@code fdatasync}. */
  void fsync() throws IOException {
    runUninterruptibly(open -> open.force(false));
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }

  private void runUninterruptibly(ChannelOperation operation) throws IOException {
    boolean interrupted = Thread.interrupted();
    try {
      while (true) {
        try {
          operation.run(channel);
          return;
        } catch (ClosedByInterruptException e) {
          interrupted |= Thread.interrupted();
          channel = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private interface ChannelOperation {
    void run(FileChannel open) throws IOException;
  }
}
