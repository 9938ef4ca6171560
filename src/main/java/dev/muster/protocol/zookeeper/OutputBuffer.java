package dev.muster.protocol.zookeeper;

import dev.muster.store.core.Bytes;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.ReplyHeader;
import org.jspecify.annotations.Nullable;

/**
 * Buffers a client's responses and events as length-prefixed frames, in revision order. An event is
 * held back while the client has writes in flight that may precede it. Thread-safe.
 */
final class OutputBuffer {
  /** The memory overhead of a queued event, excluding its frame. */
  private static final long EVENT_BYTES = 64;

  private final Frames frames = new Frames();
  private final Deque<QueuedEvent> events = new ArrayDeque<>();
  private long eventBytes;
  private long responseCount;

  private record QueuedEvent(long revision, Bytes frame) {}

  /** Queues an event. Must be called in revision order. */
  synchronized void addEvent(long revision, byte[] frame) {
    events.add(new QueuedEvent(revision, Bytes.wrap(frame)));
    eventBytes += frame.length;
  }

  /** Moves the events up to and including a revision to the send buffer. */
  synchronized void releaseEvents(long revision) {
    for (QueuedEvent first = events.peek();
        first != null && first.revision <= revision;
        first = events.peek()) {
      events.remove();
      eventBytes -= first.frame.length();
      addRaw(first.frame.array());
    }
  }

  /** Adds a response, after all events up to its zxid. */
  synchronized void addResponse(int xid, long zxid, int error, @Nullable Record body) {
    releaseEvents(zxid);
    responseCount++;
    var header = new ReplyHeader(xid, zxid, error);
    frames.add(body == null ? new Record[] {header} : new Record[] {header, body});
  }

  synchronized long responseCount() {
    return responseCount;
  }

  /** Adds bytes without framing them. */
  synchronized void addRaw(byte[] bytes) {
    frames.write(bytes, 0, bytes.length);
  }

  /**
   * Drains the send buffer, or returns null if it is empty.
   *
   * @param allEvents whether to release all events, because no pending response can precede them
   */
  synchronized @Nullable Buffer drain(boolean allEvents) {
    if (allEvents) {
      releaseEvents(Long.MAX_VALUE);
    }
    if (frames.size() == 0) {
      return null;
    }
    Buffer drained = Buffer.buffer(frames.toByteArray());
    frames.reset();
    return drained;
  }

  /** Returns the size of the send buffer, excluding held-back events. */
  synchronized int readyBytes() {
    return frames.size();
  }

  synchronized long size() {
    return frames.size() + eventBytes;
  }

  /** Estimates the heap in use. An event's frame may be shared with other clients. */
  synchronized long memoryBytes() {
    return frames.capacity() + eventBytes + events.size() * EVENT_BYTES;
  }

  /** Encodes a standalone frame, for messages that have no header or go to many clients. */
  static byte[] encode(Record... records) {
    Frames frame = new Frames();
    frame.add(records);
    return frame.toByteArray();
  }

  /**
   * The archive that every response is serialized to. It also takes parts that are encoded already.
   */
  static final class Archive extends BinaryOutputArchive {
    private final DataOutputStream out;

    private Archive(DataOutputStream out) {
      super(out);
      this.out = out;
    }

    void writeEncoded(byte[] part) throws IOException {
      out.write(part);
    }
  }

  private static final class Frames extends ByteArrayOutputStream {
    private static final int RETAINED_BYTES_MAX = 4 << 10;

    private final Archive archive = new Archive(new DataOutputStream(this));

    /** Shrinks the buffer after a large response. */
    @Override
    public synchronized void reset() {
      super.reset();
      if (buf.length > RETAINED_BYTES_MAX) {
        buf = new byte[1 << 10];
      }
    }

    int capacity() {
      return buf.length;
    }

    /** Appends the records as one length-prefixed frame. */
    void add(Record... records) {
      int start = count;
      write(new byte[Integer.BYTES], 0, Integer.BYTES);
      try {
        for (Record each : records) {
          each.serialize(archive, "record");
        }
      } catch (IOException impossible) {
        throw new UncheckedIOException("Failed to write to an in-memory buffer.", impossible);
      }
      ByteBuffer.wrap(buf).putInt(start, count - start - Integer.BYTES);
    }
  }
}
