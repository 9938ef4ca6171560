package org.jgroups.protocols.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.raft.membership.Configuration;
import dev.muster.store.raft.spi.RaftStatus;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jgroups.Message;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs members in scripted schedules. Each process has its own clock, which stands still while it
 * is not scheduled, as in a suspended virtual machine.
 */
abstract class ScriptedCluster {
  static final Configuration THREE = founders("a", "b", "c");
  static final Configuration FIVE = founders("a", "b", "c", "d", "e");

  @TempDir Path directory;
  private final List<Node> nodes = new ArrayList<>();
  final List<Message> delayed = new ArrayList<>();
  Predicate<Message> delays = message -> false;

  private int started;

  @AfterEach
  void close() {
    List.copyOf(nodes).forEach(Node::stop);
  }

  static Configuration founders(String... names) {
    return Configuration.initial(List.of(names), name -> name + ":1");
  }

  void awaitVoters(Node... group) {
    runUntil(() -> Arrays.stream(group).noneMatch(node -> node.status().abstaining()), group);
  }

  void commit(String text, Node... group) {
    run(3_000, group);
    runUntil(
        () ->
            Arrays.stream(group)
                .anyMatch(node ->
                    node.harness.guarded().propose(text.getBytes(UTF_8), node.status().term())),
        group);
    runUntil(
        () -> Arrays.stream(group).allMatch(node -> node.harness.machine.texts().contains(text)),
        group);
  }

  void runUntil(BooleanSupplier condition, Node... group) {
    for (int i = 0; !condition.getAsBoolean(); i++) {
      assertTrue(i < 1_000, () -> Arrays.stream(group).map(Node::status).toList().toString());
      run(50, group);
    }
  }

  /** Schedules only these processes. Their messages to any other are lost. */
  void run(long millis, Node... group) {
    for (long elapsed = 0; elapsed < millis; elapsed += 50) {
      for (Node node : group) {
        node.nanos += TimeUnit.MILLISECONDS.toNanos(50);
        node.harness.guarded().post(() -> {});
      }
      deliver(group);
    }
  }

  void deliver(Node... group) {
    while (Arrays.stream(group).anyMatch(node -> !node.harness.sent.isEmpty())) {
      for (Node sender : group) {
        List<Message> sent = List.copyOf(sender.harness.sent);
        sender.harness.sent.clear();
        for (Message message : sent) {
          if (delays.test(message)) {
            delayed.add(message);
          } else {
            Arrays.stream(group)
                .filter(node -> node.harness.getAddress().equals(message.dest()))
                .forEach(node -> node.harness.receive(message.src(), message));
          }
        }
      }
    }
  }

  /** One process of a member. */
  final class Node {
    final Path disk;
    final RaftHarness harness;
    Configuration stored;
    long nanos;

    /** Starts on an empty disk. */
    Node(String name, Configuration members) throws Exception {
      this(name, members, directory.resolve(name + started));
    }

    private Node(String name, Configuration members, Path disk) throws Exception {
      this.disk = disk;
      stored = members;
      Abstention abstention = Abstention.load(disk, disk.resolve("log"));
      harness =
          RaftHarness.guarded(
              RaftHarness.log(disk.resolve("log")),
              abstention,
              RaftHarness.address(name, ++started),
              name,
              members,
              next -> stored = next,
              () -> nanos,
              (leader, term) -> {});
      harness.discovered =
          () ->
              nodes.stream()
                  .collect(Collectors.toMap(node -> node.harness.getAddress(), node -> ""));
      harness.view(1, harness.getAddress());
      nodes.add(this);
    }

    RaftStatus status() {
      return harness.guarded().status();
    }

    Node restart() throws Exception {
      stop();
      return start();
    }

    /** Starts a new process on this stopped one's disk. */
    Node start() throws Exception {
      return new Node(harness.raft.raftId(), stored, disk);
    }

    void stop() {
      nodes.remove(this);
      harness.close();
      assertEquals(List.of(), harness.halts, harness.causes::toString);
    }
  }
}
