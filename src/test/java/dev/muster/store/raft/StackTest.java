package dev.muster.store.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
class StackTest {
  @TempDir Path directory;
  private final AtomicReference<String> halted = new AtomicReference<>();
  private final List<Stack> open = new ArrayList<>();

  @AfterEach
  void close() {
    open.forEach(Stack::close);
    assertNull(halted.get());
  }

  private Stack open(RaftConfig config, Journal journal) throws Exception {
    Stack stack =
        Stack.open(
            config,
            LogOptions.defaults().withFsync(false).withSegmentBytes(1 << 20),
            journal,
            (reason, message, cause) -> {
              cause.printStackTrace();
              halted.set(reason + ": " + message);
            },
            (leader, term) -> {});
    open.add(stack);
    return stack;
  }

  private static boolean propose(Stack stack, String text) {
    return stack.propose(text.getBytes(UTF_8), stack.status().term());
  }

  @Test
  void aSingleMemberLeadsAtOnceAndKeepsWhatItApplied() throws Exception {
    RaftConfig config = RaftConfig.single("a", directory);
    Journal journal = new Journal();
    Stack stack = open(config, journal);
    stack.connect();
    Await.until("the member leads", () -> stack.status().leader());
    assertTrue(propose(stack, "one"));
    assertTrue(propose(stack, "two"));
    Await.until("applied", () -> journal.size() == 2);
    long at = stack.requestSnapshot().get();
    assertEquals(journal.lines().get(1).index(), at);
    assertTrue(propose(stack, "three"));
    Await.until("applied", () -> journal.size() == 3);
    stack.close();
    assertFalse(propose(stack, "late"));

    Journal again = new Journal();
    Stack restarted = open(config, again);
    restarted.connect();
    Await.until("the member leads", () -> restarted.status().leader());
    Await.until("applied again", () -> again.size() == 3);
    assertEquals(List.of("one", "two", "three"), again.texts());
  }

  @Test
  void threeMembersAgreeAndReplaceALeaderThatLeaves() throws Exception {
    List<Integer> ports = LoopbackMembers.freePorts(3);
    List<String> hosts = LoopbackMembers.hosts(ports);
    List<Journal> journals = new ArrayList<>();
    List<Stack> stacks = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      Journal journal = new Journal();
      journals.add(journal);
      stacks.add(open(config(i, ports, hosts), journal));
    }
    stacks.parallelStream().forEach(StackTest::connect);
    LoopbackMembers.write(stacks, journals, texts("entry", 100));

    Stack leader = LoopbackMembers.leader(stacks);
    leader.close();
    LoopbackMembers.leader(stacks.stream().filter(s -> s != leader).toList());

    int returning = stacks.indexOf(leader);
    Journal journal = new Journal();
    Stack back = open(config(returning, ports, hosts), journal);
    back.connect();
    Journal another = journals.get((returning + 1) % 3);
    Await.until(
        "the restarted member has caught up", () -> journal.lines().equals(another.lines()));
  }

  @Test
  void aMemberThatTheOthersViewDoesNotHaveFollowsAllTheSame() throws Exception {
    List<Integer> ports = LoopbackMembers.freePorts(3);
    List<String> hosts = LoopbackMembers.hosts(ports);
    List<Journal> journals = new ArrayList<>();
    List<Stack> stacks = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      Journal journal = new Journal();
      journals.add(journal);
      stacks.add(open(config(i, ports, hosts), journal));
    }
    stacks.parallelStream().forEach(StackTest::connect);
    int tries = 1; // A slow machine can cause an unrelated election.
    while (!isFollowedWithoutAnElection(stacks, journals, "try " + tries)) {
      assertTrue(++tries <= 3, "the excluded member causes elections");
    }
  }

  private static boolean isFollowedWithoutAnElection(
      List<Stack> stacks, List<Journal> journals, String text) throws Exception {
    awaitOneView(stacks);
    Stack leader = LoopbackMembers.leader(stacks);
    Stack apart = stacks.stream().filter(s -> s != leader).findFirst().orElseThrow();
    List<Stack> others = stacks.stream().filter(s -> s != apart).toList();
    long term = leader.status().term();

    // As after a pause: two members have excluded the third, which does not know it.
    List<Address> left = new ArrayList<>(leader.channel().getView().getMembers());
    left.remove(apart.channel().getAddress());
    View view = new View(left.get(0), leader.channel().getView().getViewId().getId() + 1, left);
    for (Stack stack : others) {
      GMS gms = stack.channel().getProtocolStack().findProtocol(GMS.class);
      gms.installView(view);
    }
    LoopbackMembers.write(stacks, journals, texts(text, 50));
    Await.until(
        "the excluded member is reachable",
        () ->
            apart.status().term() != term
                || (leader.status().inTouch().size() == 3 && apart.status().leaderId() != null));
    return leader.status().leader() && apart.status().term() == term;
  }

  @Test
  void aMemberThatIsFarBehindGetsASnapshotInChunksAndOneIsRefusedWhileItsEarlierLifeIsThere()
      throws Exception {
    List<Integer> ports = LoopbackMembers.freePorts(4);
    List<String> hosts = LoopbackMembers.hosts(ports);
    List<Journal> journals = new ArrayList<>();
    List<Stack> stacks = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      Journal journal = new Journal();
      journals.add(journal);
      stacks.add(open(config(i, ports, hosts), journal));
    }
    stacks.parallelStream().forEach(StackTest::connect);
    Stack leader = LoopbackMembers.leader(stacks);
    Await.until("all vote", () -> stacks.stream().noneMatch(stack -> stack.status().abstaining()));
    awaitOneView(stacks); // Elections do not need views, which may merge later.
    int absent = stacks.get(2) == leader ? 1 : 2;

    // The stock connect() throws while the previous process is in the view (fault 10).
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
    Journal journal = new Journal();
    Stack back = open(second, journal);
    assertThrows(SecurityException.class, () -> back.channel().connect("muster"));
    Thread joining = new Thread(() -> connect(back));
    joining.start();
    stacks.get(absent).close();
    joining.join(60_000);
    assertFalse(joining.isAlive());
    Await.until("the member votes", () -> !back.status().abstaining());
    back.close();

    stacks.remove(absent);
    journals.remove(absent);
    String megabyte = "x".repeat(1 << 20);
    for (int i = 0; i < 24; i++) {
      LoopbackMembers.write(stacks, journals, List.of(i + megabyte));
    }
    for (Stack stack : stacks) { // Any of them may be the leader later.
      stack.requestSnapshot().get();
    }
    Journal late = new Journal();
    Stack behind = open(config(absent, ports, hosts), late);
    behind.connect();
    Await.until("the snapshot is installed", () -> behind.status().snapshotBytes() > 24 << 20);
    journals.add(late);
    LoopbackMembers.write(stacks, journals, List.of("next"));
    Await.until("the entries are equal", () -> late.lines().equals(journals.get(0).lines()));
  }

  @Test
  void aMemberOfAnotherClusterIsAStrangerThoughItsNameIsTheSame() throws Exception {
    List<Integer> ports = LoopbackMembers.freePorts(2);
    List<String> hosts = LoopbackMembers.hosts(ports);
    Stack here = open(config(0, ports, hosts), new Journal());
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
    Stack stranger = open(elsewhere, new Journal());
    // Within one cluster, the duplicate name would be rejected.
    stranger.channel().connect(elsewhere.cluster());
    assertEquals(1, stranger.channel().getView().size());
    assertEquals(1, here.channel().getView().size());
  }

  private static List<String> texts(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + " " + i).toList();
  }

  private static void awaitOneView(List<Stack> stacks) throws Exception {
    Await.until(
        "all are in one view",
        () -> stacks.stream().allMatch(s -> s.channel().getView().size() == stacks.size()));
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

  private static void connect(Stack stack) {
    try {
      stack.connect();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}
