package dev.muster.canary;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Changes three copies each of a Node.js and a Python program under {@code muster run}, with nobody
 * at the keyboard. The logs are in {@code target}.
 */
class WrappedProgramsIT {
  private static final String PROGRAMS = "src/test/programs";

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void aGoodValueReachesEachCopyInTurnAndABadOneOnlyOne() throws Exception {
    ExecutorService threads = Executors.newCachedThreadPool();
    try (var servers = new Servers()) {
      var cluster = new SecureCluster(servers);
      cluster.start();
      var node =
          new Copies(
              servers,
              cluster,
              "node",
              "cart.env",
              "npm",
              "start",
              "--no-update-notifier",
              "--prefix",
              PROGRAMS);
      var python =
          new Copies(servers, cluster, "python", "cart.yml", "python3", PROGRAMS + "/cart.py");
      var runs =
          threads.invokeAll(List.<Callable<Copies>>of(() -> change(node), () -> change(python)));
      assertAll(runs.stream().map(run -> run::get));
    } finally {
      threads.shutdownNow();
    }
  }

  private static Copies change(Copies copies) throws IOException {
    copies.deploy("1");

    copies.put("/rollouts/" + copies.item + "?steps=10:20s,100", "2");
    copies.awaitAllServing("2");
    copies.assertStarts("2", "2", "2");
    copies.awaitSettled();

    for (String bad : List.of("many", "0")) {
      copies.put("/rollouts/" + copies.item + "?steps=10:1m,100", bad);
      copies.await(
          "the rollout halts",
          () -> copies.read("/rollouts/" + copies.item, "/rollout/state").equals("halted"));
      copies.awaitAllServing("2");
      copies.awaitSettled();
      copies.assertStarts(bad, "2");
      copies.send("DELETE", "/rollouts/" + copies.item, "");
    }

    copies.put("/configs/" + copies.item, "few");
    copies.await("the restarts stop", () -> copies.restartState().equals("stopped"));
    copies.awaitAllServing("2");
    copies.put("/configs/" + copies.item, "2");
    copies.awaitSettled();
    copies.assertStarts("few", "2");
    return copies;
  }

  /** Three copies of a program in their own namespace. They write to one log. */
  private static final class Copies {
    private final Servers servers;
    private final SecureCluster cluster;
    private final String namespace;
    private final String item;
    private final List<String> program;
    private final List<Integer> ports = Stream.generate(Servers::freePort).limit(3).toList();
    private int checkedStarts;

    Copies(
        Servers servers, SecureCluster cluster, String namespace, String item, String... program) {
      this.servers = servers;
      this.cluster = cluster;
      this.namespace = namespace;
      this.item = item;
      this.program = List.of(program);
    }

    void deploy(String pool) throws IOException {
      send("PUT", "", "{}");
      put("/configs/" + item, pool);
      String token = cluster.createToken(namespace);
      for (int port : ports) {
        List<String> command =
            new ArrayList<>(List.of("env", "PORT=" + port, "MUSTER_TOKEN=" + token));
        command.addAll(Servers.javaCommand(Servers.MUSTER_JAR, List.of()));
        command.addAll(
            List.of(
                "run",
                "--url=" + String.join(",", cluster.urls),
                "--ca-file=" + cluster.certificate,
                "--namespace=" + namespace,
                "--cache-dir=" + servers.directory.resolve("cache-" + port),
                "--app=cart",
                "--port=" + port,
                "--health=/healthz",
                "--restart"));
        if (isEnvFile()) {
          command.add("--env-file=" + item);
        }
        command.add("--");
        command.addAll(program);
        servers.launch(namespace, command);
      }
      Servers.until(namespace + " is registered", () -> passing() == ports.size());
      awaitSettled();
      assertStarts(pool, pool, pool);
    }

    void put(String path, String pool) {
      send("PUT", path, (isEnvFile() ? "export POOL='%s' # per host" : "pool: %s").formatted(pool));
    }

    private boolean isEnvFile() {
      return item.endsWith(".env");
    }

    JsonNode send(String method, String path, String body) {
      return cluster.send(method, "namespaces/" + namespace + path, body);
    }

    String read(String path, String pointer) {
      return send("GET", path, "").at(pointer).asText();
    }

    String restartState() {
      return read("/restarts", "/applications/0/state");
    }

    private int passing() {
      return send("GET", "/services/cart/instances?health=passing", "").path("instances").size();
    }

    private List<String> responses() {
      return ports.stream()
          .map(port -> Servers.get("http://127.0.0.1:" + port))
          .filter(response -> response.status() == 200)
          .map(Servers.Response::body)
          .toList();
    }

    /** Waits for a condition, and fails if two copies are down together meanwhile. */
    void await(String what, Callable<Boolean> condition) {
      Servers.until(
          namespace + ": " + what,
          () -> {
            assertTrue(responses().size() >= ports.size() - 1, namespace + ": two copies are down");
            return condition.call();
          });
      System.out.printf("%tT %s: %s%n", System.currentTimeMillis(), namespace, what);
    }

    void awaitAllServing(String pool) {
      await(
          "all copies serve " + pool,
          () ->
              responses().equals(Collections.nCopies(ports.size(), pool))
                  && passing() == ports.size());
    }

    void awaitSettled() {
      await("no restart is left", () -> restartState().matches("|idle"));
    }

    /** Checks the values with which the program has started since the last check. */
    void assertStarts(String... pools) throws IOException {
      List<String> starts =
          Files.readAllLines(servers.directory.resolve(namespace + ".log")).stream()
              .filter(line -> line.startsWith("start "))
              .map(line -> line.substring("start ".length()))
              .skip(checkedStarts)
              .toList();
      assertEquals(List.of(pools), starts, namespace);
      checkedStarts += starts.size();
    }
  }
}
