package dev.muster.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;

/** An instance of a service that dies during its first call, and then refuses connections. */
public final class DyingProvider {
  private static final int CALLS_MAX = 500;

  private enum Point {
    BEFORE_READING,
    AFTER_HEADERS,
    AFTER_EXECUTION,
    AFTER_303_TO_ITSELF,
    AFTER_307_TO_ITSELF
  }

  private final ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  private final Point point;
  private final boolean isKilled;
  private final Instance instance;

  /** A killed provider resets its connection, and a stopped one closes it. */
  private DyingProvider(Point point, boolean isKilled) throws IOException {
    this.point = point;
    this.isKilled = isKilled;
    this.instance =
        Instance.of(
            (isKilled ? "killed-" : "stopped-") + point, "127.0.0.1", listener.getLocalPort());
  }

  /**
   * Calls a service until a provider has been killed and one stopped at each point of a call. Fails
   * if a call reaches more than one provider, since the headers suffice to execute it.
   *
   * @param caller registers the instances, and returns a call to them
   */
  public static void assertNoCallRunsTwice(
      String description, Function<Instance[], Runnable> caller) throws IOException {
    List<String> reached = new CopyOnWriteArrayList<>();
    List<DyingProvider> dying = new ArrayList<>();
    try (FakeProvider survivor = new FakeProvider(FakeProvider.Behavior.ECHO)) {
      for (Point point : Point.values()) {
        dying.add(new DyingProvider(point, true));
        dying.add(new DyingProvider(point, false));
      }
      dying.forEach(provider -> new Thread(() -> provider.serve(reached)).start());
      Runnable call =
          caller.apply(
              Stream.concat(
                      dying.stream().map(provider -> provider.instance),
                      Stream.of(survivor.instance("survivor")))
                  .toArray(Instance[]::new));
      RuntimeException lastFailure = null;
      for (int i = 0; !dying.stream().allMatch(provider -> provider.listener.isClosed()); i++) {
        if (i == CALLS_MAX) {
          throw new AssertionError(description + " reached only " + reached, lastFailure);
        }
        int before = reached.size() + survivor.requests();
        try {
          call.run();
        } catch (RuntimeException e) {
          lastFailure = e;
        }
        if (reached.size() + survivor.requests() > before + 1) {
          throw new AssertionError(description + " ran twice, after calls to " + reached);
        }
      }
    } finally {
      for (DyingProvider provider : dying) {
        provider.listener.close();
      }
    }
  }

  private void serve(List<String> reached) {
    try (Socket connection = listener.accept()) {
      listener.close();
      connection.setSoLinger(isKilled, 0);
      if (point == Point.BEFORE_READING) {
        return;
      }
      var request =
          new BufferedReader(new InputStreamReader(connection.getInputStream(), ISO_8859_1));
      List<String> headers = readToEmptyLine(request);
      reached.add(instance.id());
      if (point == Point.AFTER_HEADERS) {
        return;
      }
      readBody(request, headers);
      if (point != Point.AFTER_EXECUTION) {
        int status = point == Point.AFTER_303_TO_ITSELF ? 303 : 307;
        connection
            .getOutputStream()
            .write(
                "HTTP/1.1 %d Moved\r\nLocation: http://127.0.0.1:%d/next\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"
                    .formatted(status, instance.port())
                    .getBytes(ISO_8859_1));
      }
    } catch (IOException e) {
      // The test has ended, or the caller has left.
    }
  }

  private static void readBody(BufferedReader request, List<String> headers) throws IOException {
    for (String header : headers) {
      String[] parts = header.toLowerCase(Locale.ROOT).split(": *", 2);
      if (parts[0].equals("content-length")) {
        request.skip(Long.parseLong(parts[1]));
      } else if (parts[0].equals("transfer-encoding")) {
        readToEmptyLine(request);
      }
    }
  }

  private static List<String> readToEmptyLine(BufferedReader request) {
    return request.lines().takeWhile(line -> !line.isEmpty()).toList();
  }
}
