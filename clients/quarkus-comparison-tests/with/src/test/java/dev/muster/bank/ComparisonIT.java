package dev.muster.bank;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.Await;
import dev.muster.client.MusterNode;
import dev.muster.client.Operator;
import dev.muster.client.Wire;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the same application without and with the extension, and compares what it sees and sends.
 */
class ComparisonIT {
  private final List<AutoCloseable> opened = new ArrayList<>();
  @TempDir Path directory;

  /** The lines that an application has printed, and its requests. */
  private record Run(List<String> output, List<String> requests) {
    List<String> lines(String prefix) {
      return output.stream()
          .filter(line -> line.startsWith(prefix))
          .map(line -> line.substring(prefix.length()))
          .sorted()
          .toList();
    }

    /** Returns each type by which a bean can be injected, except for Muster's own and Object. */
    List<String> types() {
      return lines("type ").stream()
          .filter(line -> !line.matches("(dev\\.muster\\.quarkus\\.|java\\.lang\\.Object ).*"))
          .toList();
    }

    /** The JVM's warnings name jars, which each application has in its own folder. */
    List<String> warnings() {
      return output.stream()
          .filter(line -> line.matches("(WARN|ERROR).*"))
          .map(line -> line.replaceAll("/with(out)?/target/", "/"))
          .toList();
    }

    /** Replaces the random identifiers of the job's trace and of others. */
    List<String> comparableRequests() {
      String trace = lines("trace ").get(0) + "-\\w{16}";
      return requests.stream()
          .map(request -> request.replaceAll(trace, "job").replaceAll("\\w{32}-\\w{16}", "other"))
          .toList();
    }
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  @Test
  void musterChangesNothing() throws Exception {
    MusterNode node = new MusterNode(Files.createDirectory(directory.resolve("node"))).start();
    opened.add(node::close);
    Operator operator = new Operator(node.uri(), "bank").createNamespace().put("bank.yaml", "{}");
    Wire wire = new Wire();
    opened.add(wire);

    Run without = finish("without", start("without", wire), wire);
    Process process =
        start(
            "with",
            wire,
            "-Dmuster.url=" + node.uri(),
            "-Dmuster.namespace=bank",
            "-Dmuster.app=bank",
            "-Dmuster.cache-directory=" + directory.resolve("cache"),
            "-Dmuster.start-timeout-millis=60000",
            "-Dmuster.restart=exit",
            "-Dmuster.registration.enabled=true",
            "-Dmuster.registration.drain-timeout-seconds=0",
            "-Dmuster.registration.readiness-interval-seconds=3600");
    Await.until(
        "the process has registered and opted in to restarts",
        () ->
            operator.get("/services").toString().contains("name=bank")
                && operator.get("/restarts").toString().contains("name=bank"));
    Run with = finish("with", process, wire);

    assertEquals(9, without.requests().size());
    assertTrue(without.comparableRequests().get(0).contains("Traceparent=[00-job-"));
    assertTrue(with.lines("type ").stream().anyMatch(line -> line.contains("dev.muster.quarkus")));
    assertAll(
        () -> assertEquals(without.comparableRequests(), with.comparableRequests()),
        () -> assertEquals(List.of("true"), with.lines("intact ")),
        () -> assertEquals(List.of(), difference(with.types(), without.types()), "added types"),
        () -> assertEquals(List.of(), difference(without.types(), with.types()), "lost types"),
        () -> assertEquals(List.of(), difference(with.warnings(), without.warnings())),
        () -> assertEquals(List.of("1"), with.lines("checks "), "one check serves both"));
  }

  private static List<String> difference(List<String> all, List<String> others) {
    List<String> rest = new ArrayList<>(all);
    others.forEach(rest::remove);
    return rest;
  }

  private Process start(String module, Wire wire, String... settings) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Dwire=" + wire.url()));
    command.addAll(List.of(settings));
    command.addAll(List.of("-jar", "../" + module + "/target/quarkus-app/quarkus-run.jar"));
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(log(module).toFile())
            .start();
    opened.add(process::destroyForcibly);
    return process;
  }

  private static Run finish(String module, Process process, Wire wire) throws Exception {
    process.getOutputStream().close();
    assertTrue(process.waitFor(2, TimeUnit.MINUTES));
    assertEquals(0, process.exitValue(), "see " + log(module));
    return new Run(Files.readAllLines(log(module)), wire.take());
  }

  private static Path log(String module) {
    return Path.of("target", module + ".log");
  }
}
