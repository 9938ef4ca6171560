package dev.muster.bench;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Generates HTTP load with {@code wrk}, which needs far less CPU than a Java client. */
final class Wrk {
  private static final String SCRIPT = "src/test/resources/bench/requests.lua";
  private static final int CONNECTIONS = 128;
  private static final long SERIALS_PER_RUN = 100_000_000;

  private long nextSerial;

  /** The path and body may contain the placeholders that the script describes. */
  record Request(String method, String path, String body, String contentType) {
    static Request get(String path) {
      return new Request("GET", path, "", "");
    }

    static Request putJson(String path, String body) {
      return new Request("PUT", path, body, "application/json");
    }
  }

  /** Returns the responses per second. Fails if any request failed. */
  double run(URI server, Request request, int seconds) throws IOException, InterruptedException {
    nextSerial += SERIALS_PER_RUN;
    Process wrk =
        new ProcessBuilder(
                "wrk",
                "--threads=1",
                "--connections=" + CONNECTIONS,
                "--duration=" + seconds,
                "--timeout=30",
                "--script=" + SCRIPT,
                server.toString(),
                "--",
                request.method,
                request.path,
                request.body,
                request.contentType,
                Long.toString(nextSerial))
            .redirectErrorStream(true)
            .start();
    String output = new String(wrk.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    List<String> lines = output.lines().toList();
    String[] totals = lines.get(lines.size() - 1).split(" ", -1);
    if (wrk.waitFor() != 0 || !totals[1].equals("0")) {
      throw new IOException("Requests failed: " + request + "\n" + output);
    }
    return Long.parseLong(totals[0]) * 1e6 / Long.parseLong(totals[2]);
  }
}
