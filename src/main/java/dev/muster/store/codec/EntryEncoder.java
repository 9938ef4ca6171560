package dev.muster.store.codec;

import dev.muster.store.core.Command;
import dev.muster.version.Version;

/**
 * Builds an entry incrementally, so that a batcher knows its size after each command without
 * encoding anything twice. Reusable, but not thread-safe.
 */
public final class EntryEncoder {
  private static final int INITIAL_CAPACITY = 16 << 10;

  /** The initial buffer size for the header, which is enough unless the proposer's name is long. */
  static final int HEADER_BYTES = 128;

  /** A larger buffer is released once its entry is finished. */
  private static final int RETAINED_CAPACITY_MAX = 4 << 20;

  private final String writerVersion;
  private Output commands = new Output(INITIAL_CAPACITY);
  private int count;

  public EntryEncoder() {
    this(Version.CURRENT);
  }

  EntryEncoder(String writerVersion) {
    this.writerVersion = writerVersion;
  }

  /** Appends a command. If encoding fails, the encoder is left unchanged. */
  public void add(Command command) {
    int before = commands.size();
    try {
      CommandWire.COMMAND.write(commands, command);
      count++;
    } catch (RuntimeException unwritable) {
      commands.truncate(before);
      throw unwritable;
    }
  }

  public int encodedBytes() {
    return commands.size();
  }

  public int count() {
    return count;
  }

  /** Returns the encoded entry and resets the encoder. */
  public byte[] finish(long timeMillis, String proposer, long incarnation, long sequence) {
    Output header = new Output(HEADER_BYTES);
    header.octet(EntryCodec.FORMAT);
    header.text(writerVersion);
    header.zigzag(timeMillis);
    header.text(proposer);
    header.zigzag(incarnation);
    header.zigzag(sequence);
    header.varint(count);
    byte[] entry = new byte[header.size() + commands.size()];
    System.arraycopy(header.buffer(), 0, entry, 0, header.size());
    System.arraycopy(commands.buffer(), 0, entry, header.size(), commands.size());
    clear();
    return entry;
  }

  private void clear() {
    count = 0;
    if (commands.buffer().length > RETAINED_CAPACITY_MAX) {
      commands = new Output(INITIAL_CAPACITY);
    } else {
      commands.clear();
    }
  }
}
