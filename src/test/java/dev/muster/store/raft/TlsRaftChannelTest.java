package dev.muster.store.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.Await;
import dev.muster.store.raft.log.LogOptions;
import dev.muster.store.raft.tls.MemberTlsFiles;
import dev.muster.store.raft.tls.TestAuthority;
import dev.muster.store.raft.tls.TestAuthority.CertificateSpec;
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
class TlsRaftChannelTest {
  private static final TestAuthority CA = new TestAuthority("members");

  @TempDir Path directory;
  private final Map<String, RaftConfig> configs = new LinkedHashMap<>();
  private final Map<String, RaftChannel> channels = new LinkedHashMap<>();
  private final Map<String, RecordingStateMachine> machines = new LinkedHashMap<>();
  private final List<String> written = new ArrayList<>();
  private final List<AutoCloseable> others = new ArrayList<>();

  @BeforeEach
  void start() throws Exception {
    LoopbackMembers.three(directory)
        .forEach((name, config) ->
            configs.put(
                name, with(config, CA.issue(directory.resolve("certificates").resolve(name)))));
    for (String name : configs.keySet()) {
      open(name);
    }
    channels.values().parallelStream().forEach(TlsRaftChannelTest::connect);
    LoopbackMembers.leader(channels.values());
    Await.until(
        "all vote", () -> channels.values().stream().noneMatch(s -> s.status().abstaining()));
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable other : others) {
      other.close();
    }
    channels.values().forEach(RaftChannel::close);
  }

  @Test
  void replicatesAndLetsMemberRejoin() throws Exception {
    write(50);
    String absent = follower();
    channels.remove(absent).close();
    write(50);
    connect(open(absent));
    Await.until(
        "the member has caught up", () -> machines.get(absent).texts().containsAll(written));
  }

  @Test
  @Tag("gate")
  void rejectsNodesWithoutTrustedCertificate() throws Exception {
    TestAuthority another = new TestAuthority("members"); // Same name, different key.
    for (MemberTlsFiles files :
        new MemberTlsFiles[] {
          null, another.issue(directory.resolve("stranger"), CertificateSpec.MEMBER, another, CA)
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
      RaftChannel nonMember = open(config, new RecordingStateMachine());
      others.add(nonMember);
      connect(nonMember);
      write(50);
      assertEquals(1, nonMember.channel().getView().size());
      assertEquals(0, NonMemberProcess.messagesReceived(nonMember));
      Await.until(
          "the view contains only the members",
          () ->
              channels.values().stream()
                  .allMatch(channel -> channel.channel().getView().size() == 3));
    }
  }

  /** Simulates a frozen process, whose kernel accepts connections that are never served. */
  @Test
  void continuesWhileMemberStallsHandshake() throws Exception {
    String absent = follower();
    channels.remove(absent).close();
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
    List<RecordingStateMachine> present = channels.keySet().stream().map(machines::get).toList();
    LoopbackMembers.write(channels.values(), present, texts);
  }

  private String follower() throws Exception {
    RaftChannel leader = LoopbackMembers.leader(channels.values());
    return channels.keySet().stream()
        .filter(name -> channels.get(name) != leader)
        .findFirst()
        .orElseThrow();
  }

  private RaftChannel open(String name) throws Exception {
    RecordingStateMachine machine = new RecordingStateMachine();
    RaftChannel channel = open(configs.get(name), machine);
    machines.put(name, machine);
    channels.put(name, channel);
    return channel;
  }

  private static RaftChannel open(RaftConfig config, RecordingStateMachine machine)
      throws Exception {
    return RaftChannel.open(
        config,
        LogOptions.defaults().withFsync(false).withSegmentBytes(1 << 20),
        machine,
        (reason, message, cause) -> cause.printStackTrace(),
        (leader, term) -> {});
  }

  private static RaftConfig with(RaftConfig config, MemberTlsFiles tls) {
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

  private static void connect(RaftChannel channel) {
    try {
      channel.connect();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}
