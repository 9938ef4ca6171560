package dev.muster.cluster.robustness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cluster.MusterClient.Response;
import dev.muster.cluster.robustness.ClusterClient.UnknownOutcome;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that a rollout takes each step once and keeps its canaries, that a failure halts it once
 * and for good, and that no acknowledged report is lost.
 */
final class RolloutWorkload extends RoundWorkload {
  private static final String NAMESPACE = "/api/v1/namespaces/rollouts";
  private static final List<String> CLIENTS = List.of("c-1", "c-2", "c-3", "c-4");

  private final AuditWorkload audit;
  private final OutcomeChecker checker;
  private String lastPromoted;

  RolloutWorkload(ClusterClient client, AuditWorkload audit) {
    super(client);
    this.audit = audit;
    this.checker = new OutcomeChecker(client);
  }

  @Override
  void prepare() {
    client.send("PUT", NAMESPACE, null).expect(201);
  }

  @Override
  void play(int round) throws UnknownOutcome {
    String item = "item-" + round;
    long published = client.sendOnce("PUT", config(item), "old").expect(201).modifiedRevision();
    if (round % 2 == 1) {
      promoteInSteps(item);
    } else {
      halt(item, published);
    }
  }

  private void promoteInSteps(String item) throws UnknownOutcome {
    client.sendOnce("PUT", rollout(item) + "?steps=25:1h,100", "new").expect(201);
    Set<String> first = awaitCanaries(item, 1);

    client.sendOnce("POST", rollout(item) + "?steps=25:1s,50:1h,100", null).expect(200);
    ClusterClient.await(item + " takes a step", () -> percent(item), percent -> percent == 50);
    assertEquals(2, planChanges(client.read(plan(item)).json()), "for the new steps and the step");
    audit.expect("rollout.step", rollout(item));
    Set<String> more = awaitCanaries(item, 2);
    assertTrue(more.containsAll(first), first + " and then " + more);

    client.sendOnce("POST", rollout(item) + "?steps=50:1s,100", null).expect(200);
    checker.awaitReleases(NAMESPACE, item, 2);
    audit.expect("rollout.promote", rollout(item));
    lastPromoted = item;
  }

  /**
   * Waits for this many canaries, and returns them. Each read goes to the next node, so the second
   * pass shows that the nodes agree.
   */
  private Set<String> awaitCanaries(String item, int count) {
    Set<String> canaries =
        ClusterClient.await(
            item + " has " + count + " canaries", () -> canaries(item), all -> all.size() == count);
    assertEquals(canaries, canaries(item));
    return canaries;
  }

  /** Reads the item as each client, which also keeps their processes running. */
  private Set<String> canaries(String item) {
    return CLIENTS.stream()
        .filter(name -> read(item, name).text().equals("new"))
        .collect(Collectors.toSet());
  }

  /** The failure races with the first step, and must halt the rollout in either order. */
  private void halt(String item, long published) throws UnknownOutcome {
    report(item, "spared", "revision=" + published);
    ClusterClient.await(
        "a rollout can name its canary",
        () -> {
          read(item, "harmed");
          return client.read(NAMESPACE + "/reports/" + item).json().findValuesAsText("client");
        },
        known -> known.contains("harmed"));
    client
        .sendOnce("PUT", rollout(item) + "?clients=harmed&steps=1:1s,2:1h,100", "new")
        .expect(201);
    Response harmful = read(item, "harmed");
    assertEquals("new", harmful.text());
    report(item, "harmed", "failed=harm&revision=" + harmful.modifiedRevision());

    checker.awaitForGood(rollout(item), json -> json.at("/rollout/state").asText(), "halted");
    assertEquals("old", read(item, "harmed").text());
    checker.awaitForGood(plan(item), RolloutWorkload::planChanges, percent(item) == 1 ? 1 : 2);
    checker.awaitReleases(NAMESPACE, item, 1);
    audit.expect("rollout.halt", rollout(item));
    checker.awaitForGood(
        NAMESPACE + "/reports/" + item,
        RolloutWorkload::reportedResults,
        Map.of(
            "spared", List.of(published + " applied"),
            "harmed", List.of(harmful.modifiedRevision() + " failed")));
  }

  /** Returns what each client has reported. A node records a mere receipt later, if it lives. */
  private static Map<String, List<String>> reportedResults(JsonNode page) {
    return page.path("reports")
        .valueStream()
        .collect(
            Collectors.toMap(
                report -> report.path("client").asText(),
                report ->
                    Stream.concat(Stream.of(report), report.path("earlier").valueStream())
                        .filter(each -> !each.path("result").asText().equals("received"))
                        .map(each -> each.path("revision") + " " + each.path("result").asText())
                        .toList()));
  }

  private Response read(String item, String name) {
    return client.read(config(item), "Muster-Client", name).expect(200);
  }

  private void report(String item, String name, String query) {
    String path = NAMESPACE + "/reports/" + item + "?" + query;
    client.send("PUT", path, null, "Muster-Client", name).expect(200);
  }

  private int percent(String item) {
    return client.read(rollout(item)).expect(200).json().at("/rollout/percent").asInt();
  }

  private static int planChanges(JsonNode stat) {
    return stat.path("attributesVersion").asInt(-1);
  }

  private static String config(String item) {
    return NAMESPACE + "/configs/" + item;
  }

  private static String rollout(String item) {
    return NAMESPACE + "/rollouts/" + item;
  }

  private static String plan(String item) {
    return "/api/v1/tree/muster/rollouts/rollouts/" + item + "?stat=true";
  }

  @Override
  boolean hasPlayedEnough() {
    return lastPromoted != null;
  }

  @Override
  public List<String> violations() {
    return checker.violations();
  }

  @Override
  public boolean breakGuarantee() {
    client.send("PUT", config(lastPromoted), "promoted twice").expect(200);
    return true;
  }
}
