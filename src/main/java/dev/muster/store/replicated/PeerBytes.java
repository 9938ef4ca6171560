package dev.muster.store.replicated;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * What nodes ask and answer each other, as bytes. All begins with its version; another version's
 * question is refused, and the asker takes that node for silent.
 */
public final class PeerBytes {
  private PeerBytes() {}

  /** Writes; a stream of bytes in memory does not fail. */
  @FunctionalInterface
  public interface Writer {
    void write(DataOutputStream out) throws IOException;
  }

  /** Reads what is there. */
  @FunctionalInterface
  public interface Reader<T> {
    T read(DataInputStream in) throws IOException;
  }

  public static byte[] write(int version, Writer writer) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeByte(version);
      writer.write(out);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return bytes.toByteArray();
  }

  /**
   * Reads what {@link #write} wrote.
   *
   * @throws IllegalArgumentException if it is of another version, or malformed
   */
  public static <T> T read(int version, byte[] bytes, Reader<T> reader) {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
      int found = in.readUnsignedByte();
      if (found != version) {
        throw new IllegalArgumentException("Unknown peer message version " + found);
      }
      return reader.read(in);
    } catch (IOException malformed) {
      throw new IllegalArgumentException(
          "Received a malformed message from another node.", malformed);
    }
  }
}
