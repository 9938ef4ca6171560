package dev.muster.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks what {@code muster run} passes between its own process and the program. */
@Tag("extended")
@Timeout(120)
class RunSignalsIT {
  private static final String CONFIGURATION =
      """
      {"layers": [{"item": "web.yaml", "revision": 1},
        {"item": "web.env", "revision": 1, "envText": "COPY=${MUSTER_TOKEN:-none}"}], "ignored": [], "properties": [
        {"key": "db.host", "value": "shared", "kind": "string", "item": "web.yaml"},
        {"key": "url", "value": "//shared/größe", "raw": "//${db.host}/größe", "kind": "string",
         "item": "web.yaml"}]}
      """;

  private static final String PROGRAM =
      """
      trap 'exit 7' TERM
      for name in HUP USR1 USR2 ALRM WINCH TTIN TTOU; do trap "echo $name" $name; done
      read -r input
      (trap "$ON_TERM" TERM; echo "$input $DB_HOST $URL ${MUSTER_TOKEN:-none} $COPY $JAVA_OPTS"; exec sleep 300) &
      while kill -0 $!; do wait; done
      """;

  @TempDir Path cache;
  private HttpServer muster;
  private Process wrapper;
  private List<ProcessHandle> descendants = List.of();

  @BeforeEach
  void serve() throws IOException {
    muster = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    muster.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.getResponseHeaders().add("ETag", "\"1\"");
            exchange.getResponseHeaders().add("Muster-Revision", "1");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(CONFIGURATION.getBytes(StandardCharsets.UTF_8));
          }
        });
    muster.start();
  }

  @AfterEach
  void stop() {
    wrapper.destroyForcibly();
    descendants.forEach(ProcessHandle::destroyForcibly);
    muster.stop(0);
  }

  /** Starts the wrapper with an option. The program's subprocess can ignore SIGTERM. */
  private void start(String option, boolean ignoresSigterm) throws IOException {
    // A build in the background passes these signals on as ignored, and a shell cannot undo that.
    String reset = "$SIG{$_} = 'DEFAULT' for qw(HUP INT TTIN TTOU); exec @ARGV";
    var builder =
        new ProcessBuilder(
            "perl",
            "-e",
            reset,
            "sh",
            "src/main/dist/bin/muster",
            "run",
            "--app=web",
            "--cache-dir=" + cache,
            option,
            "--",
            "sh",
            "-c",
            PROGRAM);
    builder
        .environment()
        .putAll(
            Map.of(
                "JAVA_HOME",
                System.getProperty("java.home"),
                "SERVER_JAR",
                MusterProcess.jar().toString(),
                "JAVA_OPTS",
                "-Xprogram",
                "MUSTER_JAVA_OPTS",
                "",
                "ON_TERM",
                ignoresSigterm ? "" : "-",
                "MUSTER_URL",
                "http://127.0.0.1:" + muster.getAddress().getPort(),
                "MUSTER_TOKEN",
                "secret",
                "DB_HOST",
                "own",
                "LC_ALL",
                "C.UTF-8"));
    wrapper = builder.start();
    wrapper.outputWriter().append("hello\n").flush();
    assertEquals("hello own //own/größe none none -Xprogram", readLine());
    descendants = wrapper.descendants().toList();
    assertEquals(3, descendants.size(), "the program, its subprocess and the wrapper's shell");
  }

  private String readLine() throws IOException {
    return wrapper.inputReader(StandardCharsets.UTF_8).readLine();
  }

  private void send(String signal) throws Exception {
    assertEquals(
        0,
        new ProcessBuilder("sh", "-c", "kill -s " + signal + " " + wrapper.pid())
            .start()
            .waitFor());
  }

  private void awaitNoDescendant() {
    Await.until(
        "the descendants end",
        () -> descendants.stream().allMatch(each -> each.info().command().isEmpty()));
  }

  @ParameterizedTest
  @CsvSource({"TERM, true", "INT, false", "HUP, false"})
  void aStopEndsAllProcessesAndPassesOnTheExitCode(String signal, boolean ignoresSigterm)
      throws Exception {
    start("--stop-timeout=6", ignoresSigterm);

    send(signal);

    assertEquals(7, wrapper.waitFor());
    awaitNoDescendant();
  }

  @Test
  void otherSignalsReachTheProgramAndSigkillLeavesNoOrphan() throws Exception {
    start("--forward-sighup", true);
    for (String signal : List.of("HUP", "USR1", "USR2", "ALRM", "WINCH", "TTIN", "TTOU")) {
      send(signal);
      assertEquals(signal, readLine());
    }
    send("QUIT");
    assertTrue(
        wrapper
            .inputReader(StandardCharsets.UTF_8)
            .lines()
            .anyMatch(line -> line.startsWith("Full thread dump")));
    Await.until(
        "the wrapper has seen the program start", () -> !RunCacheTest.valueFiles(cache).isEmpty());

    send("KILL");

    awaitNoDescendant();
  }
}
