package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.Cli;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Adds, promotes, replaces and removes members with the CLI, as docs/operations/cluster.md
 * describes.
 */
@Tag("extended")
class MembershipIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final String ITEM = "/api/v1/namespaces/shop/configs/greeting";

  private final MusterClient client = new MusterClient(Duration.ofSeconds(30));
  private final List<MusterProcess> all = new ArrayList<>();
  private final List<MusterProcess> members = new ArrayList<>();
  private final Map<MusterProcess, String> addresses = new HashMap<>();
  private final MusterCluster cluster = new MusterCluster(members);
  private Workload workload;

  @TempDir Path data;

  @AfterEach
  void close() {
    all.forEach(MusterProcess::close);
  }

  @Test
  void oneNodeGrowsToFiveAndShrinksUnderLoadWhileLeadersAreKilled() throws Exception {
    MusterProcess first = createNode().start().awaitReady();
    members.add(first);
    client.putJson(first.uri(), "/api/v1/namespaces/shop", Map.of()).expect(201);
    client.put(first.uri(), ITEM, "hello").expect(201);
    var rejected =
        client.putJson(first.uri(), "/api/v1/cluster/members/n2", Map.of("address", "127.0.0.1:1"));
    assertEquals("no-cluster-port", rejected.expect(409).json().path("reason").asText());
    first.stop();
    join(first).awaitReady();
    add();
    add();

    workload = new Workload(cluster.uris(), Soak.SEED);
    workload.start();
    cli("make-voter", "n2");
    thenKillLeader(() -> cli("promote", "n3"));
    thenKillLeader(this::add);
    thenKillLeader(() -> {
      cli("promote", "n4");
      cli("promote", add().name());
    });
    assertEquals(3, status().path("quorum").asInt());
    thenKillLeader(() -> {
      cli("replace", "n4", add().name());
      awaitRemoval(all.get(3));
    });
    cli("transfer", "n5");
    cli("remove", "n5");
    awaitRemoval(all.get(4));
    workload.awaitProgress(20, TIMEOUT);

    long last = workload.finish();
    assertEquals(List.of(), new WorkloadChecker(workload).violations(cluster.uris(), last));
    assertEquals(1, cluster.digests().size());
    assertEquals(
        List.of("n1", "n2", "n3", "n6"), status().path("members").findValuesAsText("name"));
    assertEquals("hello", client.get(all.get(5).uri(), ITEM).expect(200).text());

    // A node confirms its own removal before it exits.
    client.delete(first.uri(), "/api/v1/cluster/members/n1").expect(200);
    awaitRemoval(first);
    assertNotEquals(0, first.start().awaitExit());
    assertTrue(first.output().contains("removed"), first::output);
  }

  private void thenKillLeader(Runnable change) {
    workload.nextPhase();
    workload.throttleDuring(() -> {
      change.run();
      cluster.leader().kill();
      cluster.start();
    });
    workload.awaitProgress(20, TIMEOUT);
  }

  private MusterProcess createNode() {
    String name = "n" + (all.size() + 1);
    var node =
        new MusterProcess(
            name, data.resolve(name), Path.of("target", "cluster-logs", "MembershipIT"));
    all.add(node);
    addresses.put(node, "127.0.0.1:" + Ports.free());
    return node;
  }

  private MusterProcess join(MusterProcess node) {
    String seeds =
        Stream.concat(members.stream(), Stream.of(node))
            .distinct()
            .map(each -> each.name() + "@" + addresses.get(each))
            .collect(Collectors.joining(","));
    return node.set("muster.cluster.join", "true").set("muster.cluster.members", seeds).start();
  }

  private MusterProcess add() {
    MusterProcess node = join(createNode());
    cli("add", node.name(), addresses.get(node));
    members.add(node);
    return node.awaitReady();
  }

  private void awaitRemoval(MusterProcess node) {
    assertEquals(0, node.awaitExit(), node::output);
    members.remove(node);
  }

  private JsonNode status() throws IOException {
    return client.get(cluster.leader().uri(), "/api/v1/cluster").expect(200).json();
  }

  /** Repeats the command while members are catching up. */
  private void cli(String... command) {
    String[] arguments =
        Stream.concat(
                Stream.of("--url", all.get(0).uri().toString(), "cluster"), Stream.of(command))
            .toArray(String[]::new);
    Await.until(TIMEOUT, () -> String.join(" ", command), () -> Cli.run(() -> {}, arguments) == 0);
  }
}
