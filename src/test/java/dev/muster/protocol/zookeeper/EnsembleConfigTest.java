package dev.muster.protocol.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.compat.zookeeper.EnsembleConfig;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Reply;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.ClusterMembership.Role;
import dev.muster.store.replicated.ClusterStatus.Member;
import java.io.ByteArrayInputStream;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.curator.framework.imps.EnsembleTracker;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.server.quorum.flexible.QuorumMaj;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class EnsembleConfigTest {
  private static final Member A = member("127.0.0.1:7801", Role.VOTER);
  private static final Member B = member("[::1]:7802", Role.VOTER);
  private static final Member C = member("::1:7803", Role.REPLICA);

  private LocalZooKeeperAdapter server;
  private ZooKeeper client;
  private JobRunner task;
  private List<Member> members;
  private long nowMillis;

  private static Member member(String address, Role role) {
    return new Member(address, address, role, true, 0L);
  }

  @BeforeEach
  void start() throws Exception {
    server = new LocalZooKeeperAdapter();
    client = server.connect();
    var claim =
        new Command.Transact(
            List.of(), List.of(new Change.Ensure(LeaderTerm.PATH, NodeLifetime.persistent())));
    task =
        new JobRunner(
            server.store,
            Runnable::run,
            leadership -> new EnsembleConfig(leadership, () -> members));
    task.begin(new LeaderTerm(((Reply.Done) server.store.submit(claim).join()).revision()));
  }

  @AfterEach
  void stop() {
    server.close();
  }

  /** Changes the members, waits for the client's watch and parses the result as Curator does. */
  private QuorumMaj change(Member... newMembers) throws Exception {
    var notified = new AtomicBoolean();
    client.getConfig(event -> notified.set(true), null);
    members = List.of(newMembers);
    Await.until(
        "the watch fires",
        () -> {
          nowMillis += 1_000;
          task.tick(nowMillis);
          return notified.get();
        });
    var properties = new Properties();
    properties.load(new ByteArrayInputStream(client.getConfig(false, null)));
    return new QuorumMaj(properties);
  }

  @Test
  void tracksMembershipWithStableIds() throws Exception {
    QuorumMaj first = change(A, B);
    assertEquals(Set.of(1L, 2L), first.getVotingMembers().keySet());

    QuorumMaj second = change(C, B);
    assertEquals(Map.of(2L, first.getVotingMembers().get(2L)), second.getVotingMembers());
    assertEquals(
        "[0:0:0:0:0:0:0:1]:7803:0:observer", second.getObservingMembers().get(3L).toString());
    assertTrue(second.getVersion() > first.getVersion());

    change(B);
    assertEquals(0, client.getConfig(false, null).length);
    assertEquals(3, client.exists("/zookeeper/config", false).getVersion());
  }

  @Test
  void givesCuratorNoConnectStringToSwitchTo() throws Exception {
    assertEquals("", EnsembleTracker.configToConnectionString(change(A, B, C)));
  }
}
