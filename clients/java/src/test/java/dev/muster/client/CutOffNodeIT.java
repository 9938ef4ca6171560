package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Splits a real cluster of three under a client that only watches. Members ignore those with
 * another cluster name, which partitions them without privileges.
 */
class CutOffNodeIT {
  private final List<MusterNode> nodes = new ArrayList<>();

  @AfterEach
  void stop() throws InterruptedException {
    for (MusterNode node : nodes) {
      node.close();
    }
  }

  @Test
  void staysServedAndThenMovesToTheMajority(@TempDir Path data) throws Exception {
    StringJoiner members = new StringJoiner(",");
    MusterBuilder builder = Muster.builder().namespace("shop").pollWait(Duration.ofSeconds(60));
    for (String name : List.of("n1", "n2", "n3")) {
      MusterNode node = new MusterNode(data.resolve(name)).set("muster.node.name", name);
      nodes.add(node);
      members.add(name + "@127.0.0.1:" + MusterNode.freePort());
      builder.server(node.uri());
    }
    for (MusterNode node : nodes) {
      node.set("muster.cluster.members", members.toString()).launch();
    }
    for (MusterNode node : nodes) {
      node.awaitReady();
    }
    new Operator(nodes.get(0).uri(), "shop").createNamespace().put("till.properties", "v=1");
    nodes.get(1).kill();
    nodes.get(2).kill(); // Leaves the client only the first node to start with.
    List<String> seen = new CopyOnWriteArrayList<>();
    try (Muster client = builder.build()) {
      client.listen("till.properties", config -> seen.add(config.text()));
      EffectiveWatch effective =
          client.watchEffective(
              EffectiveQuery.ofApp("till"),
              config -> seen.add("effective " + config.properties().get("v").value()));
      ServiceWatch stock = client.watch("stock");
      Await.until("both have a value", () -> seen.size() == 2);
      Await.until("the value is stale", () -> client.get("till.properties").isStale());
      Await.until(
          "the watches say why",
          () -> effective.failure().isPresent() && stock.failure().isPresent());

      nodes.get(1).set("muster.cluster.name", "majority").launch();
      nodes.get(2).set("muster.cluster.name", "majority").start();
      new Operator(nodes.get(1).awaitReady().uri(), "shop").put("till.properties", "v=2");

      Await.until("the client has moved", () -> seen.containsAll(List.of("v=2", "effective 2")));
      Await.until("the list is current", () -> !stock.instances().isStale());
      assertFalse(client.get("till.properties").isStale());
    }
  }
}
