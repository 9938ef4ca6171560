package dev.muster.bridge.follow;

import dev.muster.bridge.consul.ConsulKeys;
import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.engine.BridgeKey;
import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.BridgeWriter;
import dev.muster.bridge.engine.ConfigSettings;
import dev.muster.bridge.engine.KubernetesSettings;
import dev.muster.cluster.Await;
import dev.muster.concurrent.Threads;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.secret.Credentials;
import dev.muster.config.secret.Secrets;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.outbound.RemoteServer;
import dev.muster.outbound.StubServer;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Reply;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.peer.MemoryPeers;
import dev.muster.store.replicated.write.Precondition;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class FollowJobTest {
  /** Less than a request's timeout, which would free a slot. */
  private static final Duration WITHIN = Duration.ofSeconds(9);

  private final LocalStore store = new LocalStore(System::currentTimeMillis, Runnable::run);
  private final Secrets secrets = new Secrets(TestMasterKeys.of("a"));
  private long termMillis;

  @Test
  void unreachableServersLeaveSlotsForTheOthers() throws IOException {
    var hangs = new AtomicBoolean();
    var hanging = new AtomicInteger();
    var polls = new AtomicInteger();
    try (store;
        var server =
            new StubServer(request -> {
              if (request.contains("/good/")) {
                polls.incrementAndGet();
                return "[]";
              }
              if (hangs.get()) {
                hanging.incrementAndGet();
                new CountDownLatch(1).await();
              }
              return "not JSON";
            })) {
      var leader =
          FollowJob.runner(
              store,
              secrets,
              (state, bridge) ->
                  new ConsulKeys(
                      RemoteServer.consul(server.http, bridge.settings().url(), ""), "", List.of()),
              new RegionLag(store, new MemoryPeers("local")),
              Threads.perTask("follow"));
      leader.begin(elect());
      for (int i = 0; i < 16; i++) {
        follow("bad" + i, server.url());
      }
      tickUntil(
          leader,
          "all have failed",
          () -> Bridge.list(store.local()).stream().allMatch(this::hasFailed));
      hangs.set(true);
      tickUntil(leader, "the servers hang", () -> hanging.get() >= 8);
      for (int i = 0; i < 3; i++) {
        leader.tick(termMillis += 1_000);
      }
      follow("good", server.url() + "/good");
      tickUntil(leader, "the healthy server is polled repeatedly", () -> polls.get() >= 3);
    }
  }

  private boolean hasFailed(Bridge bridge) {
    FollowStatus status = FollowedServers.status(store.local(), bridge);
    return status != null && status.error() != null;
  }

  private void tickUntil(JobRunner leader, String what, BooleanSupplier condition) {
    Await.until(
        WITHIN,
        () -> what,
        () -> {
          leader.tick(termMillis += 1_000);
          return condition.getAsBoolean();
        });
  }

  private LeaderTerm elect() {
    List<Change> changes =
        List.of(
            new Change.Ensure(LeaderTerm.PATH.parent(), NodeLifetime.persistent()),
            new Change.Put(LeaderTerm.PATH, Bytes.EMPTY, Change.attributes(Map.of())));
    return new LeaderTerm(
        ((Reply.Done) store.submit(new Command.Transact(List.of(), changes)).join()).revision());
  }

  private void follow(String namespace, String url) {
    new Namespaces(store).put(namespace, "", new Precondition.None()).join();
    var settings =
        new BridgeSettings(
            BridgeSettings.Type.CONSUL,
            url,
            BridgeSettings.Direction.BOTH,
            List.of("*"),
            300,
            "",
            "",
            "",
            new ConfigSettings(List.of(), 1, null),
            "",
            KubernetesSettings.NONE);
    new BridgeWriter(store, new Credentials(secrets))
        .put(new BridgeKey(namespace, "old"), settings, null)
        .join();
  }
}
