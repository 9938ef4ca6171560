package dev.muster.protocol.zookeeper;

import dev.muster.core.Bytes;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.ReplyHeader;
import org.jspecify.annotations.Nullable;

/**
 * What a client is about to be sent: answers and events in frames, each behind its length, in the
 * order of their revisions. So an event waits while the client has writes under way that may have
 * been done before. Any thread.
 */
final class Outbox {
  private final Frames frames = new Frames();
  private final BinaryOutputArchive archive = BinaryOutputArchive.getArchive(frames);
  private final Deque<Event> events = new ArrayDeque<>();
  private long eventBytes;
  private long answers;

  private record Event(long revision, Bytes frame) {}

  /** Adds an event, behind those of earlier revisions. */
  synchronized void event(long revision, byte[] frame) {
    events.add(new Event(revision, Bytes.wrap(frame)));
    eventBytes += frame.length;
  }

  /** Has events sent up to a revision, before whatever comes now. */
  synchronized void release(long revision) {
    for (Event first = events.peek();
        first != null && first.revision <= revision;
        first = events.peek()) {
      events.remove();
      eventBytes -= first.frame.length();
      raw(first.frame.array());
    }
  }

  /** Adds an answer, behind all events that led to it. */
  synchronized void answer(int xid, long zxid, int error, @Nullable Record body) {
    release(zxid);
    answers++;
    int start = frames.begin();
    try {
      new ReplyHeader(xid, zxid, error).serialize(archive, "header");
      if (body != null) {
        body.serialize(archive, "response");
      }
    } catch (IOException impossible) {
      throw new UncheckedIOException("Failed to write to an in-memory buffer.", impossible);
    }
    frames.end(start);
  }

  synchronized long answers() {
    return answers;
  }

  /** Adds bytes as they are. */
  synchronized void raw(byte[] bytes) {
    frames.write(bytes, 0, bytes.length);
  }

  /**
   * Takes what can be sent; absent if there is nothing.
   *
   * @param allEvents whether no answer can come that belongs before one of them
   */
  synchronized @Nullable Buffer take(boolean allEvents) {
    if (allEvents) {
      release(Long.MAX_VALUE);
    }
    if (frames.size() == 0) {
      return null;
    }
    Buffer taken = Buffer.buffer(frames.toByteArray());
    frames.reset();
    return taken;
  }

  /** Of what can be sent now. */
  synchronized int readyBytes() {
    return frames.size();
  }

  synchronized long size() {
    return frames.size() + eventBytes;
  }

  /** One frame that holds a record; for those that have no header, or go to many. */
  static byte[] encode(Record... records) {
    Frames frame = new Frames();
    int start = frame.begin();
    try {
      for (Record each : records) {
        each.serialize(BinaryOutputArchive.getArchive(frame), "record");
      }
    } catch (IOException impossible) {
      throw new UncheckedIOException("Failed to write to an in-memory buffer.", impossible);
    }
    frame.end(start);
    return frame.toByteArray();
  }

  private static final class Frames extends ByteArrayOutputStream {
    private static final int KEPT_BYTES = 64 << 10;

    /** Gives back what a large answer took. */
    @Override
    public synchronized void reset() {
      super.reset();
      if (buf.length > KEPT_BYTES) {
        buf = new byte[1 << 10];
      }
    }

    /** Leaves room for the length. */
    int begin() {
      int start = count;
      write(new byte[Integer.BYTES], 0, Integer.BYTES);
      return start;
    }

    void end(int start) {
      int length = count - start - Integer.BYTES;
      for (int i = 0; i < Integer.BYTES; i++) {
        buf[start + i] = (byte) (length >>> (24 - 8 * i));
      }
    }
  }
}
