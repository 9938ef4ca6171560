package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Pauses a lock holder mid-write for longer than its TTL, and resumes it after another session has
 * acquired the lock. The fence must reject its writes.
 */
@Timeout(180)
class PausedHolderIT {
  private static final int ATTEMPTS = 20;

  @TempDir private Path directory;
  private List<String> output;
  private MusterNode node;
  private Process holder;

  @BeforeEach
  void start() throws Exception {
    node = new MusterNode(directory.resolve("node")).start();
    try (Muster client = client()) {
      client.createNamespace();
    }
  }

  private void startHolder(int seconds) throws Exception {
    holder =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-cp",
                classpathEntry(Muster.class)
                    + File.pathSeparator
                    + classpathEntry(PausedHolder.class),
                PausedHolder.class.getName(),
                node.uri().toString(),
                Integer.toString(seconds))
            .redirectError(directory.resolve("holder.log").toFile())
            .start();
    Runtime.getRuntime().addShutdownHook(new Thread(holder::destroyForcibly));
    List<String> collected = new CopyOnWriteArrayList<>();
    output = collected;
    BufferedReader lines = holder.inputReader(StandardCharsets.UTF_8);
    Thread listener = new Thread(() -> collect(lines, collected));
    listener.setDaemon(true);
    listener.start();
  }

  private static Path classpathEntry(Class<?> type) throws URISyntaxException {
    return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
  }

  private static void collect(BufferedReader from, List<String> collected) {
    try (BufferedReader lines = from) {
      lines.lines().forEach(collected::add);
    } catch (IOException | UncheckedIOException ended) {
      // The process has exited.
    }
  }

  @AfterEach
  void stop() throws Exception {
    if (holder != null) {
      holder.destroyForcibly(); // This also kills a stopped process.
      assertTrue(holder.waitFor(20, TimeUnit.SECONDS));
    }
    node.close();
  }

  private Muster client() {
    return Muster.builder().server(node.uri()).namespace("shop").build();
  }

  private void signal(String name) throws Exception {
    Process kill =
        new ProcessBuilder("kill", "-" + name, Long.toString(holder.pid())).inheritIO().start();
    assertEquals(0, kill.waitFor());
  }

  private boolean hasLost() {
    return !holder.isAlive() || output.contains("lost unknown-session");
  }

  private void awaitOutput(String line, int times) throws InterruptedException {
    Await.until(
        times + " times '" + line + "', and not " + output,
        () -> output.stream().filter(line::equals).count() >= times);
  }

  @Test
  void neverWritesAfterItsSuccessor() throws Exception {
    startHolder(2);
    Await.until("the holder has written", () -> output.size() > 2 * ATTEMPTS || hasLost());
    if (hasLost()) { // The machine stalled for longer than the TTL.
      holder.destroyForcibly().waitFor();
      startHolder(20);
    }
    awaitOutput("held put", ATTEMPTS);
    awaitOutput("blindly 200", ATTEMPTS);
    signal("STOP");
    try (Muster client = client()) {
      Session session = client.openSession(Duration.ofSeconds(30));
      Held held = session.lock("orders").acquire(Duration.ofMinutes(1)).orElseThrow();
      Written written =
          client.put(
              PausedHolder.ITEM,
              "the successor's",
              "text/plain",
              Precondition.none().behind(held.fence()));
      int before = output.size();

      signal("CONT");
      awaitOutput("lost unknown-session", 1);
      awaitOutput("not-held refused 0 stale-token", ATTEMPTS);
      awaitOutput("blindly 412", ATTEMPTS);

      Config config = client.get(PausedHolder.ITEM);
      assertEquals("the successor's", config.text());
      assertEquals(written.revision(), config.revision());
      assertEquals(written.revision(), newestRelease());
      // A stream reads one snapshot of the list, which still grows.
      List<String> after = output.stream().skip(before).toList();
      // One response from before the pause may be printed after it.
      assertTrue(after.stream().filter(line -> line.endsWith("200")).count() <= 1, after::toString);
      assertTrue(after.stream().filter(line -> line.endsWith("put")).count() <= 1, after::toString);
      assertTrue(held.isHeld());
    }
  }

  private long newestRelease() {
    Map<String, Object> history =
        new Curl(node.uri()).get("namespaces/shop/history/" + PausedHolder.ITEM);
    Map<?, ?> newest = (Map<?, ?>) ((List<?>) history.get("releases")).get(0);
    return (Long) newest.get("revision");
  }
}
