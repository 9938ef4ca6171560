package dev.muster.store.codec;

import dev.muster.store.core.State;
import dev.muster.store.hash.Sha256;
import dev.muster.version.Version;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;

/**
 * Encodes a whole state as magic bytes followed by {@link BlockOutput blocks}. In every format, the
 * first block holds the format number and the writer's version. The others hold the state. Equal
 * states have equal encodings, apart from the version. Thread-safe.
 */
public final class SnapshotCodec {
  private static final int FORMAT = 2;
  private static final byte[] MAGIC = "MUSTERSN".getBytes(StandardCharsets.US_ASCII);
  private static final String SOURCE = "the snapshot";

  private SnapshotCodec() {}

  /** Writes a snapshot in blocks of about 64 KiB. Does not flush or close the stream. */
  public static void write(State state, OutputStream out) throws IOException {
    write(state, out, Version.CURRENT);
  }

  static void write(State state, OutputStream out, String writer) throws IOException {
    out.write(MAGIC);
    Output header = new Output(64);
    header.octet(FORMAT);
    header.text(writer);
    BlockOutput blocks = new BlockOutput(out);
    blocks.accept(header.buffer(), header.size());
    SnapshotWriter.write(state, blocks);
    blocks.end();
  }

  /**
   * Reads a snapshot that extends to the end of the stream. Does not close the stream.
   *
   * @throws UnreadableException if the snapshot is corrupt, truncated or from a newer version
   */
  public static State read(InputStream in) throws IOException {
    State state = readEmbedded(in);
    if (in.read() != -1) {
      throw new UnreadableException(SOURCE + " is damaged: unexpected trailing bytes");
    }
    return state;
  }

  /** Like {@link #read}, but leaves whatever follows the snapshot in the stream. */
  public static State readEmbedded(InputStream in) throws IOException {
    if (!Arrays.equals(in.readNBytes(MAGIC.length), MAGIC)) {
      throw new UnreadableException(SOURCE + " does not start with a Muster snapshot header");
    }
    BlockInput blocks = new BlockInput(SOURCE, in);
    Input header = blocks.next("");
    int format = header.octet();
    String writer = header.text();
    header.writtenBy(writer);
    if (format < 1 || format > FORMAT) {
      throw header.unknown("format", format);
    }
    header.expectEnd();
    try {
      return new SnapshotReader(blocks, format, writer).read();
    } catch (IllegalArgumentException invalid) {
      throw header.damaged(String.valueOf(invalid.getMessage()), invalid);
    }
  }

  /** Returns the SHA-256 of the state. It does not depend on the node's product version. */
  public static byte[] digest(State state) {
    try {
      MessageDigest digest = Sha256.newDigest();
      digest.update((byte) FORMAT);
      SnapshotWriter.write(state, (content, length) -> digest.update(content, 0, length));
      return digest.digest();
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }
}
