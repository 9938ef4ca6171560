package dev.muster.outbound;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.Arguments;

/** Responds to one HTTP request with far more than any socket buffer holds. */
public final class FloodingServer implements AutoCloseable {
  private static final int BYTES_MAX = 256 << 20;

  private final ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  private final CompletableFuture<Boolean> wasCutOff;

  /** Starts a server that sends {@code start}, and then {@code repeated} again and again. */
  public FloodingServer(String start, String repeated) throws IOException {
    wasCutOff =
        CompletableFuture.supplyAsync(
            () -> flood(start, repeated), task -> new Thread(task).start());
  }

  /**
   * Returns a start and a repeated text for each part of a response, and whether that is the body.
   */
  public static Stream<Arguments> responses() {
    String status = "HTTP/1.1 500 Oops\r\n";
    return Stream.of(
        Arguments.of("HTTP/1.1 500 ", "x", false),
        Arguments.of(status, "a: b\r\n", false),
        Arguments.of(status + "\r\n", "x", true),
        Arguments.of(status + "Content-Length: 9000000000\r\n\r\n", "x", true),
        Arguments.of(status + "Transfer-Encoding: chunked\r\n\r\n", "1\r\nx\r\n", true));
  }

  private boolean flood(String start, String repeated) {
    byte[] chunk = repeated.repeat(8_192).getBytes(US_ASCII);
    try (Socket socket = listener.accept()) {
      var unused = socket.getInputStream().read(new byte[8_192]);
      socket.getOutputStream().write(start.getBytes(US_ASCII));
      for (int sent = 0; sent < BYTES_MAX; sent += chunk.length) {
        socket.getOutputStream().write(chunk);
      }
      return false;
    } catch (IOException closedByClient) {
      return true;
    }
  }

  public int port() {
    return listener.getLocalPort();
  }

  /** Fails unless the client closes the connection before it has read everything. */
  public void assertCutOff() throws Exception {
    assertTrue(wasCutOff.get(2, TimeUnit.MINUTES), "the client read the whole response");
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
