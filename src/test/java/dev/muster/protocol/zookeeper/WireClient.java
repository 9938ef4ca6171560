package dev.muster.protocol.zookeeper;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.InputArchive;
import org.apache.jute.Record;
import org.jspecify.annotations.Nullable;

/**
 * A connection that sends and receives length-prefixed frames. It validates nothing, so tests can
 * violate the protocol.
 */
final class WireClient implements Closeable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final Socket socket = new Socket();
  private final DataInputStream input;

  WireClient(InetSocketAddress address) throws IOException {
    socket.setTcpNoDelay(true);
    socket.setSoTimeout((int) TIMEOUT.toMillis());
    socket.connect(address, (int) TIMEOUT.toMillis());
    input = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
  }

  /** Runs a four-letter command and returns its output. */
  static String fourLetterCommand(InetSocketAddress address, String word) throws IOException {
    return fourLetterCommand(address, word, TIMEOUT);
  }

  static String fourLetterCommand(InetSocketAddress address, String word, Duration timeout)
      throws IOException {
    try (WireClient client = new WireClient(address)) {
      client.socket.setSoTimeout((int) timeout.toMillis());
      client.send(word.getBytes(StandardCharsets.US_ASCII));
      return new String(client.input.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** Serializes the records into one length-prefixed frame. */
  static byte[] frame(Record... records) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.write(new byte[Integer.BYTES], 0, Integer.BYTES);
    BinaryOutputArchive archive = BinaryOutputArchive.getArchive(bytes);
    for (Record record : records) record.serialize(archive, "");
    byte[] frame = bytes.toByteArray();
    ByteBuffer.wrap(frame).putInt(frame.length - Integer.BYTES);
    return frame;
  }

  /** Returns an archive that reads a payload from {@link #receive}. */
  static InputArchive archive(byte[] payload) {
    return BinaryInputArchive.getArchive(new ByteArrayInputStream(payload));
  }

  /**
   * Sends the bytes without framing them.
   *
   * @return false if the server has closed the connection
   */
  boolean send(byte[] bytes) throws IOException {
    try {
      socket.getOutputStream().write(bytes);
      return true;
    } catch (SocketException e) {
      return false;
    }
  }

  /**
   * Returns the next frame without its length prefix, or null if the server has closed the
   * connection.
   *
   * @throws java.net.SocketTimeoutException if no frame arrives in time
   */
  byte @Nullable [] receive() throws IOException {
    try {
      byte[] payload = new byte[input.readInt()];
      input.readFully(payload);
      return payload;
    } catch (EOFException | SocketException e) {
      return null;
    }
  }

  /**
   * Closes the connection without closing the session, and waits until the server has closed its
   * side.
   */
  void disconnect() throws IOException {
    try (this) {
      socket.shutdownOutput();
      while (receive() != null) {
        // Discard the remaining frames.
      }
    } catch (SocketException e) {
      // The server closed the connection first.
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
