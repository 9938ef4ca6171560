package dev.muster.store.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.store.raft.log.LogOptions;
import dev.muster.store.raft.tls.MemberFiles;
import dev.muster.store.raft.tls.TestAuthority;
import dev.muster.store.raft.tls.TestAuthority.Wish;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests members that use mutual TLS, next to nodes without TLS or a trusted certificate. */
@Tag("extended")
class SecureStackTest {
  private static final TestAuthority CA = new TestAuthority("members");

  @TempDir Path directory;
  private final Map<String, RaftConfig> configs = new LinkedHashMap<>();
  private final Map<String, Stack> stacks = new LinkedHashMap<>();
  private final Map<String, Journal> journals = new LinkedHashMap<>();
  private final List<String> written = new ArrayList<>();
  private final List<AutoCloseable> others = new ArrayList<>();

  @BeforeEach
  void start() throws Exception {
    LoopbackMembers.three(directory)
        .forEach(
            (name, config) ->
                configs.put(
                    name, with(config, CA.issue(directory.resolve("certificates").resolve(name)))));
    for (String name : configs.keySet()) {
      open(name);
    }
    stacks.values().parallelStream().forEach(SecureStackTest::connect);
    LoopbackMembers.leader(stacks.values());
    Await.until("all vote", () -> stacks.values().stream().noneMatch(s -> s.status().abstaining()));
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable other : others) {
      other.close();
    }
    stacks.values().forEach(Stack::close);
  }

  @Test
  void membersAgreeAndOneThatLeftComesBack() throws Exception {
    write(50);
    String absent = follower();
    stacks.remove(absent).close();
    write(50);
    connect(open(absent));
    Await.until(
        "the member has caught up", () -> journals.get(absent).texts().containsAll(written));
  }

  @Test
  void strangersStayAlone() throws Exception {
    TestAuthority another = new TestAuthority("members"); // Same name, different key.
    for (MemberFiles files :
        new MemberFiles[] {
          null, another.issue(directory.resolve("stranger"), Wish.MEMBER, another, CA)
        }) {
      RaftConfig member = configs.get("n1");
      RaftConfig config =
          new RaftConfig(
              member.cluster(),
              "stranger",
              List.of("stranger", "n1", "n2"),
              "127.0.0.1",
              LoopbackMembers.freePorts(1).get(0),
              member.initialHosts(),
              directory.resolve("stranger-" + others.size()),
              RaftConfig.SNAPSHOT_LOG_BYTES,
              files,
              false);
      Stack stranger = open(config, new Journal());
      others.add(stranger);
      connect(stranger);
      write(50);
      assertEquals(1, stranger.channel().getView().size());
      assertEquals(0, Stranger.answers(stranger));
      Await.until(
          "the view contains only the members",
          () -> stacks.values().stream().allMatch(stack -> stack.channel().getView().size() == 3));
    }
  }

  /** Simulates a frozen process, whose kernel accepts connections that are never served. */
  @Test
  void aMemberThatNeverShakesHandsStopsNobody() throws Exception {
    String absent = follower();
    stacks.remove(absent).close();
    ServerSocket frozen =
        new ServerSocket(configs.get(absent).port(), 50, InetAddress.getLoopbackAddress());
    others.add(frozen);
    frozen.setSoTimeout(60_000);
    others.add(frozen.accept()); // A member is now waiting for the handshake.
    write(50);
  }

  private void write(int entries) throws Exception {
    List<String> texts =
        IntStream.range(0, entries).mapToObj(i -> "entry " + (written.size() + i)).toList();
    written.addAll(texts);
    List<Journal> present = stacks.keySet().stream().map(journals::get).toList();
    LoopbackMembers.write(stacks.values(), present, texts);
  }

  private String follower() throws Exception {
    Stack leader = LoopbackMembers.leader(stacks.values());
    return stacks.keySet().stream()
        .filter(name -> stacks.get(name) != leader)
        .findFirst()
        .orElseThrow();
  }

  private Stack open(String name) throws Exception {
    Journal journal = new Journal();
    Stack stack = open(configs.get(name), journal);
    journals.put(name, journal);
    stacks.put(name, stack);
    return stack;
  }

  private static Stack open(RaftConfig config, Journal journal) throws Exception {
    return Stack.open(
        config,
        LogOptions.defaults().withFsync(false).withSegmentBytes(1 << 20),
        journal,
        (reason, message, cause) -> cause.printStackTrace(),
        (leader, term) -> {});
  }

  private static RaftConfig with(RaftConfig config, MemberFiles tls) {
    return new RaftConfig(
        config.cluster(),
        config.raftId(),
        config.members(),
        config.bindAddress(),
        config.port(),
        config.initialHosts(),
        config.directory(),
        config.snapshotLogBytes(),
        tls,
        false);
  }

  private static void connect(Stack stack) {
    try {
      stack.connect();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}
