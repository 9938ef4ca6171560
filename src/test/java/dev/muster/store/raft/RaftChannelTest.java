package dev.muster.store.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.store.raft.log.LogOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jgroups.Address;
import org.jgroups.View;
import org.jgroups.protocols.pbcast.GMS;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the JGroups stacks that production uses. */
@Tag("extended")
class RaftChannelTest {
  @TempDir Path directory;
  private final AtomicReference<String> halted = new AtomicReference<>();
  private final List<RaftChannel> open = new ArrayList<>();

  @AfterEach
  void close() {
    open.forEach(RaftChannel::close);
    assertNull(halted.get());
  }

  private RaftChannel open(RaftConfig config, RecordingStateMachine machine) throws Exception {
    RaftChannel channel =
        RaftChannel.open(
            config,
            LogOptions.defaults().withFsync(false).withSegmentBytes(1 << 20),
            machine,
            (reason, message, cause) -> {
              cause.printStackTrace();
              halted.set(reason + ": " + message);
            },
            (leader, term) -> {});
    open.add(channel);
    return channel;
  }

  private static boolean propose(RaftChannel channel, String text) {
    return channel.propose(text.getBytes(UTF_8), channel.status().term());
  }

  @Test
  void singleMemberLeadsAndRecoversItsEntries() throws Exception {
    RaftConfig config = RaftConfig.single("a", directory);
    RecordingStateMachine machine = new RecordingStateMachine();
    RaftChannel channel = open(config, machine);
    channel.connect();
    Await.until("the member leads", () -> channel.status().leader());
    assertTrue(propose(channel, "one"));
    assertTrue(propose(channel, "two"));
    Await.until("applied", () -> machine.size() == 2);
    long at = channel.requestSnapshot().get();
    assertEquals(machine.lines().get(1).index(), at);
    assertTrue(propose(channel, "three"));
    Await.until("applied", () -> machine.size() == 3);
    channel.close();
    assertFalse(propose(channel, "late"));

    RecordingStateMachine recovered = new RecordingStateMachine();
    RaftChannel restarted = open(config, recovered);
    restarted.connect();
    Await.until("the member leads", () -> restarted.status().leader());
    Await.until("applied again", () -> recovered.size() == 3);
    assertEquals(List.of("one", "two", "three"), recovered.texts());
  }

  @Test
  void replicatesAndReplacesDepartedLeader() throws Exception {
    List<Integer> ports = LoopbackMembers.freePorts(3);
    List<String> hosts = LoopbackMembers.hosts(ports);
    List<RecordingStateMachine> machines = new ArrayList<>();
    List<RaftChannel> channels = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      RecordingStateMachine machine = new RecordingStateMachine();
      machines.add(machine);
      channels.add(open(config(i, ports, hosts), machine));
    }
    channels.parallelStream().forEach(RaftChannelTest::connect);
    LoopbackMembers.write(channels, machines, texts("entry", 100));

    RaftChannel leader = LoopbackMembers.leader(channels);
    leader.close();
    LoopbackMembers.leader(channels.stream().filter(s -> s != leader).toList());

    int returning = channels.indexOf(leader);
    RecordingStateMachine machine = new RecordingStateMachine();
    RaftChannel rejoined = open(config(returning, ports, hosts), machine);
    rejoined.connect();
    RecordingStateMachine another = machines.get((returning + 1) % 3);
    Await.until(
        "the restarted member has caught up", () -> machine.lines().equals(another.lines()));
  }

  @Test
  void replicatesToMemberOutsideView() throws Exception {
    List<Integer> ports = LoopbackMembers.freePorts(3);
    List<String> hosts = LoopbackMembers.hosts(ports);
    List<RecordingStateMachine> machines = new ArrayList<>();
    List<RaftChannel> channels = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      RecordingStateMachine machine = new RecordingStateMachine();
      machines.add(machine);
      channels.add(open(config(i, ports, hosts), machine));
    }
    channels.parallelStream().forEach(RaftChannelTest::connect);
    int tries = 1; // A slow machine can cause an unrelated election.
    while (!replicatesWithoutElection(channels, machines, "try " + tries)) {
      assertTrue(++tries <= 3, "the excluded member causes elections");
    }
  }

  private static boolean replicatesWithoutElection(
      List<RaftChannel> channels, List<RecordingStateMachine> machines, String text)
      throws Exception {
    awaitOneView(channels);
    RaftChannel leader = LoopbackMembers.leader(channels);
    RaftChannel excluded = channels.stream().filter(s -> s != leader).findFirst().orElseThrow();
    List<RaftChannel> others = channels.stream().filter(s -> s != excluded).toList();
    long term = leader.status().term();

    // As after a pause: two members have excluded the third, which does not know it.
    List<Address> remaining = new ArrayList<>(leader.channel().getView().getMembers());
    remaining.remove(excluded.channel().getAddress());
    View view =
        new View(remaining.get(0), leader.channel().getView().getViewId().getId() + 1, remaining);
    for (RaftChannel channel : others) {
      GMS gms = channel.channel().getProtocolStack().findProtocol(GMS.class);
      gms.installView(view);
    }
    LoopbackMembers.write(channels, machines, texts(text, 50));
    Await.until(
        "the excluded member is reachable",
        () ->
            excluded.status().term() != term
                || (leader.status().reachable().size() == 3
                    && excluded.status().leaderId() != null));
    return leader.status().leader() && excluded.status().term() == term;
  }

  @Test
  void retriesDuplicateJoinAndSendsSnapshotInChunks() throws Exception {
    List<Integer> ports = LoopbackMembers.freePorts(4);
    List<String> hosts = LoopbackMembers.hosts(ports);
    List<RecordingStateMachine> machines = new ArrayList<>();
    List<RaftChannel> channels = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      RecordingStateMachine machine = new RecordingStateMachine();
      machines.add(machine);
      channels.add(open(config(i, ports, hosts), machine));
    }
    channels.parallelStream().forEach(RaftChannelTest::connect);
    RaftChannel leader = LoopbackMembers.leader(channels);
    Await.until(
        "all vote", () -> channels.stream().noneMatch(channel -> channel.status().abstaining()));
    awaitOneView(channels); // Elections do not need views, which may merge later.
    int absent = channels.get(2) == leader ? 1 : 2;

    // The stock connect() throws while the previous process is in the view (docs/internals/raft.md,
    // fault
    // 10).
    RaftConfig second =
        new RaftConfig(
            RaftConfig.CLUSTER,
            "n" + absent,
            List.of("n0", "n1", "n2"),
            "127.0.0.1",
            ports.get(3),
            hosts,
            directory.resolve("second"),
            RaftConfig.SNAPSHOT_LOG_BYTES);
    RecordingStateMachine machine = new RecordingStateMachine();
    RaftChannel rejoined = open(second, machine);
    assertThrows(SecurityException.class, () -> rejoined.channel().connect("muster"));
    Thread joining = new Thread(() -> connect(rejoined));
    joining.start();
    channels.get(absent).close();
    joining.join(60_000);
    assertFalse(joining.isAlive());
    Await.until("the member votes", () -> !rejoined.status().abstaining());
    rejoined.close();

    channels.remove(absent);
    machines.remove(absent);
    String megabyte = "x".repeat(1 << 20);
    for (int i = 0; i < 24; i++) {
      LoopbackMembers.write(channels, machines, List.of(i + megabyte));
    }
    for (RaftChannel channel : channels) { // Any of them may be the leader later.
      channel.requestSnapshot().get();
    }
    RecordingStateMachine late = new RecordingStateMachine();
    RaftChannel behind = open(config(absent, ports, hosts), late);
    behind.connect();
    Await.until("the snapshot is installed", () -> behind.status().snapshotBytes() > 24 << 20);
    machines.add(late);
    LoopbackMembers.write(channels, machines, List.of("next"));
    Await.until("the entries are equal", () -> late.lines().equals(machines.get(0).lines()));
  }

  @Test
  void ignoresSameNamedMemberOfAnotherCluster() throws Exception {
    List<Integer> ports = LoopbackMembers.freePorts(2);
    List<String> hosts = LoopbackMembers.hosts(ports);
    RaftChannel here = open(config(0, ports, hosts), new RecordingStateMachine());
    here.connect();
    RaftConfig elsewhere =
        new RaftConfig(
            "another",
            "n0",
            List.of("n0", "n1", "n2"),
            "127.0.0.1",
            ports.get(1),
            hosts,
            directory.resolve("another"),
            RaftConfig.SNAPSHOT_LOG_BYTES);
    RaftChannel foreign = open(elsewhere, new RecordingStateMachine());
    // Within one cluster, the duplicate name would be rejected.
    foreign.channel().connect(elsewhere.cluster());
    assertEquals(1, foreign.channel().getView().size());
    assertEquals(1, here.channel().getView().size());
  }

  private static List<String> texts(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + " " + i).toList();
  }

  private static void awaitOneView(List<RaftChannel> channels) throws Exception {
    Await.until(
        "all are in one view",
        () -> channels.stream().allMatch(s -> s.channel().getView().size() == channels.size()));
  }

  private RaftConfig config(int i, List<Integer> ports, List<String> hosts) {
    return new RaftConfig(
        RaftConfig.CLUSTER,
        "n" + i,
        List.of("n0", "n1", "n2"),
        "127.0.0.1",
        ports.get(i),
        hosts,
        directory.resolve("n" + i),
        RaftConfig.SNAPSHOT_LOG_BYTES);
  }

  private static void connect(RaftChannel channel) {
    try {
      channel.connect();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}
