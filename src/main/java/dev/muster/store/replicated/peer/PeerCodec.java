package dev.muster.store.replicated.peer;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Encodes requests and responses between nodes. Each starts with a version byte. A node rejects
 * requests of another version, and the sender then reports it as unresponsive.
 */
public final class PeerCodec {
  private PeerCodec() {}

  @FunctionalInterface
  public interface Writer {
    void write(DataOutputStream out) throws IOException;
  }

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
   * Decodes what {@link #write} wrote.
   *
   * @throws IllegalArgumentException if the message is malformed or of another version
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
