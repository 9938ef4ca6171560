package dev.muster.outbound;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.concurrent.Threads;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads streams from a socket whose bytes the test writes, through {@link RemoteServer#stream}. */
class LineStreamTest {
  private static final String HEAD = "HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n";
  private static final Duration PATIENT = Duration.ofMinutes(1);

  private final OutboundHttp http = OutboundHttp.pooled(OutboundPolicy.of("127.0.0.1/32"));
  private final List<String> lines = new ArrayList<>();

  @AfterEach
  void close() {
    http.close();
  }

  private static String chunks(String... texts) {
    return HEAD
        + Stream.of(texts)
            .map(text -> "%x\r\n%s\r\n".formatted(text.length(), text))
            .collect(Collectors.joining());
  }

  /**
   * Reads a response, after which the server closes the connection or else waits until the client
   * does.
   */
  private void read(String response, boolean closes, Duration silenceMax) throws Exception {
    try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var server =
          new FutureTask<>(() -> {
            try (Socket socket = listener.accept()) {
              var request =
                  new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
              request.lines().takeWhile(line -> !line.isEmpty()).forEach(line -> {});
              socket.getOutputStream().write(response.getBytes(UTF_8));
              return closes || request.read() < 0;
            } catch (SocketException reset) {
              return true;
            }
          });
      Threads.create("stream-server", server).start();
      try {
        RemoteServer.withToken(http, "http://127.0.0.1:" + listener.getLocalPort(), "").stream(
            "/", silenceMax, () -> {}, line -> lines.add(new String(line.bytes(), UTF_8)));
      } finally {
        assertTrue(server.get(1, TimeUnit.MINUTES), "The client closes its connection");
      }
    }
  }

  private String failure(String response, boolean closes, Duration silenceMax) {
    return String.valueOf(
        assertThrows(RemoteException.class, () -> read(response, closes, silenceMax)).getMessage());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void joinsChunksAndDropsAnUnfinishedLine(boolean closes) throws Exception {
    read(chunks("a\nb", "c", "\n\nd", ""), closes, PATIENT);
    assertEquals(List.of("a", "bc", ""), lines);
  }

  @Test
  void failsAtOnceIfTheConnectionBreaks() {
    assertFalse(failure(chunks("a"), true, PATIENT).contains("silent"));
    assertFalse(failure("", true, PATIENT).contains("silent"));
    assertEquals(List.of(), lines);
  }

  @Test
  void failsAfterSilence() {
    assertTrue(failure(HEAD, false, Duration.ofMillis(50)).contains("silent"));
  }

  @Test
  void rejectsAnEndlessLine() {
    String line = "x".repeat(LineStream.LINE_BYTES_MAX + 1);
    assertTrue(failure(chunks(line), false, PATIENT).contains("3 MiB"));
  }

  @Test
  void doesNotReadAnErrorAsLines() {
    assertTrue(failure(chunks("a\n", "").replace("200", "403"), false, PATIENT).contains("403"));
    assertEquals(List.of(), lines);
  }
}
