package dev.muster.canary;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.canary.Application.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Pushes four bad commits and their corrections through three nodes to real applications: one with
 * the starter, one with the Quarkus extension, and an unmodified Spring Cloud Config client. The
 * logs are in {@code target}.
 */
class BadCommitsIT {
  private static final Map<String, String> GOOD =
      Map.of(
          "version",
          "first",
          "lanes",
          "1",
          "password",
          "secret",
          "zone",
          "Europe/Paris",
          "fails",
          "false");

  /**
   * A bad value and its correction.
   *
   * @param cause a pattern for the reason of the halt
   */
  private record Mistake(String key, String bad, String corrected, String cause) {}

  private static final List<Mistake> MISTAKES =
      List.of(
          new Mistake("lanes", "many", "2", "failed to apply|could not start"),
          new Mistake("password", "secert", "secret", "unhealthy"),
          new Mistake("zone", "Europe/Romee", "Europe/Rome", "failed to start|could not start"),
          new Mistake("fails", "true", "false", "The metric is|requests with the change"));

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void aBadCommitReachesAtMostOneInstanceAndItsCorrectionReachesAll() throws IOException {
    var threads = Executors.newScheduledThreadPool(2 * Kind.values().length);
    try (var servers = new Servers()) {
      List<Application> applications =
          Stream.of(Kind.values()).map(kind -> new Application(servers, kind)).toList();
      servers.start(ports(applications, false), ports(applications, true));
      List<Future<Boolean>> runs =
          applications.stream()
              .map(application -> {
                var _ =
                    threads.scheduleWithFixedDelay(
                        application::sendTraffic, 0, 250, TimeUnit.MILLISECONDS);
                return threads.submit(() -> makeMistakes(application));
              })
              .toList();
      assertAll(runs.stream().map(run -> run::get));
    } finally {
      threads.shutdownNow();
    }
  }

  private static List<Integer> ports(List<Application> applications, boolean ofQuarkus) {
    return applications.stream()
        .filter(each -> (each.kind == Kind.QUARKUS) == ofQuarkus)
        .flatMap(each -> each.ports.stream())
        .toList();
  }

  private static boolean makeMistakes(Application application) throws IOException {
    Map<String, String> values = new HashMap<>(GOOD);
    application.deploy(values);
    for (Mistake mistake : MISTAKES) {
      String bad = "bad-" + mistake.key;
      values.put(mistake.key, mistake.bad);
      // A process that waits for a restart would serve a new version without using the bad zone.
      if (!mistake.key.equals("zone")) {
        values.put("version", bad);
      }
      application.commit(values);
      JsonNode halted = operate(application, mistake.key);
      String why = halted.at("/rollout/why").asText();
      System.out.println(application.kind + ", " + bad + ": " + why);
      assertEquals("halted", halted.path("state").asText(), halted::toString);
      assertTrue(why.matches(".*(" + mistake.cause + ").*"), halted::toString);

      Set<Integer> crashed = application.reachedBy("none");
      values.put(mistake.key, mistake.corrected);
      values.put("version", "corrected-" + mistake.key);
      application.commit(values);
      JsonNode published = operate(application, mistake.key);
      assertEquals("published", published.path("state").asText(), published::toString);
      assertEquals(false, published.path("untried").asBoolean(), published::toString);
      if (application.kind == Kind.CONFIG_CLIENT) {
        application.ports.forEach(application::refresh);
      }
      application.awaitHealthy("corrected-" + mistake.key);
      long reached =
          Stream.concat(crashed.stream(), application.reachedBy(bad).stream()).distinct().count();
      assertTrue(reached <= 1, application.kind + ": " + bad + " reached " + reached);
    }
    publishDespiteFailures(application, values);
    return true;
  }

  /** A good commit is published although its canary is killed and the database pauses. */
  private static void publishDespiteFailures(Application application, Map<String, String> values)
      throws IOException {
    values.put("version", "last");
    application.commit(values);
    application.updateRollout("steps=10:45s,100");
    if (application.kind == Kind.CONFIG_CLIENT) {
      application.awaitNews("");
      application.refresh(application.ports.get(0));
    }
    Servers.until("a canary serves the commit", () -> !application.reachedBy("last").isEmpty());
    int canary = application.reachedBy("last").iterator().next();
    application.pauseDatabase(Duration.ofSeconds(18));
    application.kill(canary);
    assertEquals("running", application.progress().path("state").asText());
    application.restart(canary);
    Servers.until(
        "the canary is back",
        () -> Servers.get("http://127.0.0.1:" + canary + "/work").status() == 200);

    JsonNode published = operate(application, "version");
    assertEquals("published", published.path("state").asText(), published::toString);
    assertEquals(false, published.path("untried").asBoolean(), published::toString);
  }

  /** Restarts a process whenever the rollout asks for that, and returns how the rollout ends. */
  private static JsonNode operate(Application application, String key) {
    int port = application.ports.get(0);
    boolean refreshes = application.kind == Kind.CONFIG_CLIENT && !key.matches("zone|lanes");
    JsonNode progress = application.progress();
    while (progress.path("state").asText().equals("running")) {
      String why = progress.at("/rollout/why").asText();
      System.out.println(application.kind + ", " + key + " waits: " + why);
      boolean asksForRestart = why.contains("Restart ") || why.contains("Start or restart ");
      if (asksForRestart && refreshes) {
        application.refresh(port);
      } else if (asksForRestart) {
        application.restart(port);
      }
      progress = application.awaitNews(why);
    }
    return progress;
  }
}
