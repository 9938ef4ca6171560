package dev.muster.store.raft.log;

import dev.muster.store.raft.spi.Halt;
import java.util.function.LongConsumer;
import org.jboss.logging.Logger;

/**
 * The settings of a {@link DurableLog}.
 *
 * @param segmentBytes the size of a preallocated segment; a larger entry gets its own segment
 * @param windowBytes the size of the in-memory cache of recent entries
 * @param reserveBytes the disk space that must stay free
 * @param fsync false loses writes on a power failure; for tests and benchmarks only
 * @param fsyncListener receives each fsync's duration in nanoseconds, and must not block
 */
public record LogOptions(
    int segmentBytes,
    int windowBytes,
    long reserveBytes,
    boolean fsync,
    LongConsumer fsyncListener,
    FreeSpace freeSpace,
    Halt halt) {

  public static final int ENTRY_BYTES_MAX = 256 << 20;
  public static final int SEGMENT_BYTES_DEFAULT = 16 << 20;
  public static final int SEGMENT_BYTES_MIN = 4 << 10;
  public static final int SEGMENT_BYTES_MAX = 1 << 30;
  public static final int WINDOW_BYTES_DEFAULT = 4 << 20;
  public static final long RESERVE_BYTES_DEFAULT = 256L << 20;

  public LogOptions {
    if (segmentBytes < SEGMENT_BYTES_MIN || segmentBytes > SEGMENT_BYTES_MAX) {
      throw new IllegalArgumentException(
          "segmentBytes is %d; it must be from %d to %d"
              .formatted(segmentBytes, SEGMENT_BYTES_MIN, SEGMENT_BYTES_MAX));
    }
    if (windowBytes < 0 || reserveBytes < 0) {
      throw new IllegalArgumentException(
          "windowBytes (%d) and reserveBytes (%d) must not be negative"
              .formatted(windowBytes, reserveBytes));
    }
  }

  public static LogOptions defaults() {
    return new LogOptions(
        SEGMENT_BYTES_DEFAULT,
        WINDOW_BYTES_DEFAULT,
        RESERVE_BYTES_DEFAULT,
        true,
        nanos -> {},
        FreeSpace.OF_FILE_SYSTEM,
        LogOptions::haltProcess);
  }

  public LogOptions withSegmentBytes(int bytes) {
    return new LogOptions(bytes, windowBytes, reserveBytes, fsync, fsyncListener, freeSpace, halt);
  }

  public LogOptions withWindowBytes(int bytes) {
    return new LogOptions(segmentBytes, bytes, reserveBytes, fsync, fsyncListener, freeSpace, halt);
  }

  public LogOptions withReserveBytes(long bytes) {
    return new LogOptions(segmentBytes, windowBytes, bytes, fsync, fsyncListener, freeSpace, halt);
  }

  public LogOptions withFsync(boolean on) {
    return new LogOptions(
        segmentBytes, windowBytes, reserveBytes, on, fsyncListener, freeSpace, halt);
  }

  public LogOptions withFsyncListener(LongConsumer listener) {
    return new LogOptions(
        segmentBytes, windowBytes, reserveBytes, fsync, listener, freeSpace, halt);
  }

  public LogOptions withFreeSpace(FreeSpace space) {
    return new LogOptions(
        segmentBytes, windowBytes, reserveBytes, fsync, fsyncListener, space, halt);
  }

  public LogOptions withHalt(Halt handler) {
    return new LogOptions(
        segmentBytes, windowBytes, reserveBytes, fsync, fsyncListener, freeSpace, handler);
  }

  private static void haltProcess(Halt.Reason reason, String message, Throwable cause) {
    Logger.getLogger(DurableLog.class).fatal(message, cause);
    Runtime.getRuntime().halt(reason.exitCode());
  }
}
