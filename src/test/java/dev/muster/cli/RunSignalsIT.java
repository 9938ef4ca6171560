package dev.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import dev.muster.cluster.MusterProcess;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks what {@code muster run} passes between its own process and the program. */
@Tag("extended")
class RunSignalsIT {
  private static final String CONFIGURATION =
      """
      {"layers": [{"item": "web.yaml", "revision": 1}], "properties": [
        {"key": "db.host", "value": "shared", "kind": "string"},
        {"key": "url", "value": "//shared/größe", "raw": "//${db.host}/größe", "kind": "string"}]}
      """;

  private static final String PROGRAM =
      """
      trap 'exit 7' TERM
      read -r input
      (trap '' TERM; echo "$input $DB_HOST $URL ${MUSTER_TOKEN:-none}"; exec sleep 300) &
      wait
      """;

  @Test
  @Timeout(120)
  void passesOnStreamsSigtermAndTheExitCodeButNotTheToken(@TempDir Path cache) throws Exception {
    HttpServer muster =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    muster.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.getResponseHeaders().add("ETag", "\"1\"");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(CONFIGURATION.getBytes(StandardCharsets.UTF_8));
          }
        });
    muster.start();
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var builder =
        new ProcessBuilder(
            java,
            "-XX:TieredStopAtLevel=1",
            "-jar",
            MusterProcess.jar().toString(),
            "run",
            "--app=web",
            "--stop-timeout=6",
            "--cache-dir=" + cache,
            "--",
            "sh",
            "-c",
            PROGRAM);
    builder
        .environment()
        .putAll(
            Map.of(
                "MUSTER_URL",
                "http://127.0.0.1:" + muster.getAddress().getPort(),
                "MUSTER_TOKEN",
                "secret",
                "DB_HOST",
                "own",
                "LC_ALL",
                "C.UTF-8"));
    Process wrapper = builder.start();
    try {
      wrapper.outputWriter().append("hello\n").flush();
      assertEquals(
          "hello own //own/größe none", wrapper.inputReader(StandardCharsets.UTF_8).readLine());
      List<ProcessHandle> descendants = wrapper.descendants().toList();
      assertEquals(2, descendants.size());

      wrapper.toHandle().destroy();
      assertEquals(7, wrapper.waitFor());
      descendants.forEach(each -> assertEquals(Optional.empty(), each.info().command()));
    } finally {
      wrapper.destroy();
      muster.stop(0);
    }
  }
}
