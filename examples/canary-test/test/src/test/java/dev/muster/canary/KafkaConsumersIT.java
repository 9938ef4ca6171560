package dev.muster.canary;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.canary.Application.Kind;
import dev.muster.canary.Consumers.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Changes the settings of Spring Boot and Quarkus consumers that have no health check, and that let
 * Muster restart them. The broker and the supervisor's log decide.
 *
 * <p>{@code -Dscenarios=quarkus-port,silent} runs the scenarios whose names contain one of these
 * texts. The logs are in {@code target}.
 */
class KafkaConsumersIT {
  private static final int REQUESTED = 75;

  private static final List<Kind> KINDS = List.of(Kind.STARTER, Kind.QUARKUS);

  private record Scenario(String name, int processes, int partitions, Consumer<Consumers> steps) {}

  /** The bad changes come first, because each idles through a doubt of five minutes. */
  private final List<Scenario> scenarios =
      List.of(
          new Scenario("direct", 2, 2, KafkaConsumersIT::stopsUntilContinued),
          new Scenario("deserializer", 2, 2, each -> halts(each, Values::withWrongDeserializer)),
          new Scenario("port", 2, 2, each -> halts(each, Values::withWrongPort)),
          new Scenario("topic", 2, 2, each -> halts(each, Values::withMisspeltTopic)),
          new Scenario("few-partitions", 3, 2, KafkaConsumersIT::arrivesWithMessages),
          new Scenario("one-partition", 2, 1, KafkaConsumersIT::arrivesWithMessages),
          new Scenario("silent", 2, 2, KafkaConsumersIT::arrives));

  private final ExecutorService threads = Executors.newCachedThreadPool();

  @AfterEach
  void stop() {
    threads.shutdownNow();
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void goodChangesArriveAndBadOnesStopAtOneProcess() throws Exception {
    List<Consumers> deployed = new ArrayList<>();
    try (var servers = new Servers();
        var broker = new Broker(servers)) {
      servers.startMuster(1);
      String readiness = servers.nodes.get(0) + "/q/health/ready";
      Servers.until("Muster is ready", () -> Servers.get(readiness).status() == 200);
      KINDS.parallelStream()
          .forEach(kind -> {
            try (var consumers = new Consumers(servers, broker, kind, kind.module())) {
              consumers.train();
            }
          });
      List<Future<?>> runs = new ArrayList<>();
      for (Scenario scenario : scenarios) {
        for (Kind kind : KINDS) {
          String name = kind.module() + "-" + scenario.name;
          if (Stream.of(System.getProperty("scenarios", "").split(",", -1))
              .anyMatch(name::contains)) {
            var consumers = new Consumers(servers, broker, kind, name);
            deployed.add(consumers);
            // More first starts at once would starve each other.
            consumers.deploy(scenario.processes, scenario.partitions);
            runs.add(threads.submit(() -> run(consumers, scenario)));
          }
        }
      }
      assertFalse(runs.isEmpty(), "No scenario matches -Dscenarios");
      assertAll(runs.stream().map(run -> run::get));
    } finally {
      deployed.forEach(Consumers::close);
    }
  }

  private static void run(Consumers consumers, Scenario scenario) {
    try (consumers) {
      consumers.awaitReports();
      scenario.steps.accept(consumers);
      consumers.log("PASSED: exits " + consumers.exits());
    } catch (RuntimeException | AssertionError e) {
      consumers.log("FAILED: " + e);
      throw e;
    }
  }

  private static void halts(Consumers consumers, UnaryOperator<Values> mistake) {
    Values bad = mistake.apply(consumers.first);
    consumers.feed();
    consumers.rollOut(bad.changed());
    consumers.until("a doubt", () -> !state(consumers).equals("running") || isInDoubt(consumers));
    assertEquals("running", state(consumers));
    consumers.awaitProgress();
    assertEquals(List.of(List.of(REQUESTED)), consumers.exits(), "the peer has consumed alone");

    consumers.until("the rollout stops", () -> !state(consumers).equals("running"));
    assertEquals("halted", state(consumers));
    assertMentions(
        consumers.rollout().path("why").asText(),
        reported(consumers.first),
        reported(bad),
        "muster -n " + consumers.name + " rollout resume --requests ignore till.yml");
    consumers.awaitAllUse(consumers.first);
    assertEquals(List.of(List.of(REQUESTED, REQUESTED)), consumers.exits());
  }

  private static void stopsUntilContinued(Consumers consumers) {
    consumers.feed();
    Values renamed = consumers.first.withMisspeltTopic().changed();
    consumers.write(renamed);
    consumers.until(
        "the restarts stop",
        () -> {
          assertTrue(consumers.exits().size() <= 1, "the peer keeps running");
          return consumers.haveRestartsStopped();
        });
    assertMentions(
        consumers.restarts().findPath("why").asText(),
        reported(consumers.first),
        reported(renamed),
        "muster -n " + consumers.name + " restarts continue till");
    consumers.awaitProgress();
    consumers.send("POST", "/restarts/till/continue", "");
    consumers.awaitAllUse(renamed);
  }

  private static void arrivesWithMessages(Consumers consumers) {
    consumers.feed();
    arrives(consumers);
    consumers.awaitProgress();
  }

  private static void arrives(Consumers consumers) {
    consumers.rollOut(consumers.first.changed());
    consumers.until("the rollout ends", () -> !state(consumers).equals("running"));
    assertEquals("published", state(consumers));
    consumers.awaitAllUse(consumers.first.changed());
    assertEquals(Set.of(List.of(REQUESTED)), Set.copyOf(consumers.exits()));
    assertFalse(consumers.haveRestartsStopped(), "the restarts never stop");
  }

  private static String state(Consumers consumers) {
    return consumers.rollout().path("state").asText("published");
  }

  private static boolean isInDoubt(Consumers consumers) {
    return consumers.rollout().path("why").asText().contains(reported(consumers.first));
  }

  /** Returns a topic's name as Kafka's metrics spell it. */
  private static String reported(Values values) {
    return "`" + values.topic().replace('.', '_') + "`";
  }

  private static void assertMentions(String why, String... parts) {
    assertTrue(Stream.of(parts).allMatch(why::contains), why);
  }
}
