package dev.muster.store.codec;

import static dev.muster.store.codec.Wire.LONG;
import static dev.muster.store.codec.Wire.TEXT;
import static dev.muster.store.codec.Wire.list;

import dev.muster.store.core.Command;
import dev.muster.store.core.Entry;
import dev.muster.version.Version;
import java.util.Arrays;
import java.util.List;

/**
 * Encodes a log entry as the format number, the writer's version, the time, the proposer and the
 * commands. The first two fields are the same in every format, so a node that cannot read an entry
 * can report which version wrote it.
 */
public final class EntryCodec {
  static final int FORMAT = 1;

  private static final Wire<List<Command>> COMMANDS = list(CommandWire.COMMAND);

  private EntryCodec() {}

  public static byte[] encode(Entry entry) {
    return encode(entry, Version.CURRENT);
  }

  static byte[] encode(Entry entry, String writer) {
    EntryEncoder encoder = new EntryEncoder(writer);
    entry.commands().forEach(encoder::add);
    return encoder.finish(
        entry.timeMillis(), entry.proposer(), entry.incarnation(), entry.sequence());
  }

  /** Returns a copy of an encoded entry with another time. It does not decode the commands. */
  public static byte[] withTime(byte[] entry, long timeMillis) {
    Input in = new Input("a proposed entry", "", entry, 0, entry.length);
    Output header = new Output(EntryEncoder.HEADER_BYTES);
    header.octet(in.octet());
    header.text(in.text());
    in.zigzag();
    header.zigzag(timeMillis);
    int rest = in.remaining();
    byte[] copy = Arrays.copyOf(header.buffer(), header.size() + rest);
    System.arraycopy(entry, entry.length - rest, copy, header.size(), rest);
    return copy;
  }

  /**
   * Decodes an entry that fills the given range.
   *
   * @param position the entry's log position, for error messages
   * @throws UnreadableException if the entry is corrupt or was written by a newer version
   */
  public static Entry decode(long position, byte[] buffer, int offset, int length) {
    Input in = new Input("entry " + position, "", buffer, offset, length);
    int format = in.octet();
    in.writtenBy(in.text());
    if (format != FORMAT) {
      throw in.unknown("format", format);
    }
    try {
      Entry entry =
          new Entry(LONG.read(in), TEXT.read(in), LONG.read(in), LONG.read(in), COMMANDS.read(in));
      in.expectEnd();
      return entry;
    } catch (IllegalArgumentException invalid) {
      // A record's constructor rejected its fields, so no node can have proposed this entry.
      throw in.damaged(String.valueOf(invalid.getMessage()), invalid);
    }
  }
}
