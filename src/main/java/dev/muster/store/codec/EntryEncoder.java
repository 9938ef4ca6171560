package dev.muster.store.codec;

import dev.muster.store.core.Command;

/**
 * Builds an entry incrementally, so that a batcher knows its size after each command without
 * encoding anything twice. Reusable, but not thread-safe.
 */
public final class EntryEncoder {
  private static final int CAPACITY = 16 << 10;

  /** The initial buffer size for the header, which is enough unless the proposer's name is long. */
  private static final int HEAD_BYTES = 128;

  /** A larger buffer is released once its entry is finished. */
  private static final int RETAINED_CAPACITY_MAX = 4 << 20;

  private final String writer;
  private Output commands = new Output(CAPACITY);
  private int count;

  public EntryEncoder() {
    this(Version.CURRENT);
  }

  EntryEncoder(String writer) {
    this.writer = writer;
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

  public int bytes() {
    return commands.size();
  }

  public int count() {
    return count;
  }

  /** Returns the encoded entry and resets the encoder. */
  public byte[] finish(long timeMillis, String proposer, long incarnation, long sequence) {
    Output head = new Output(HEAD_BYTES);
    head.octet(EntryCodec.FORMAT);
    head.text(writer);
    head.zigzag(timeMillis);
    head.text(proposer);
    head.zigzag(incarnation);
    head.zigzag(sequence);
    head.varint(count);
    byte[] entry = new byte[head.size() + commands.size()];
    System.arraycopy(head.buffer(), 0, entry, 0, head.size());
    System.arraycopy(commands.buffer(), 0, entry, head.size(), commands.size());
    clear();
    return entry;
  }

  private void clear() {
    count = 0;
    if (commands.buffer().length > RETAINED_CAPACITY_MAX) {
      commands = new Output(CAPACITY);
    } else {
      commands.clear();
    }
  }
}
