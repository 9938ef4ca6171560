package dev.muster.protocol.consul.kv;

import static dev.muster.protocol.consul.kv.ConsulApi.expect;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.audit.AuditEntry;
import dev.muster.audit.AuditOutbox;
import dev.muster.cluster.Await;
import dev.muster.compat.consul.kv.SessionReaper;
import dev.muster.coordination.PrimitiveKey;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.leader.MemoryHeartbeats;
import dev.muster.store.replicated.ReplicatedStore;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.path.json.JsonPath;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@QuarkusTest
class ConsulSessionTest {
  private static final String NO_DELAY = "{'LockDelay':0}";

  @Inject ReplicatedStore store;
  @Inject MemoryHeartbeats heartbeats;

  private ConsulApi api;
  private JobRunner reaper;

  @BeforeEach
  void createNamespace() {
    api = ConsulApi.inNewNamespace();
    reaper = new JobRunner(store, Runnable::run, SessionReaper::new);
    reaper.begin(new LeaderTerm(submit(Change.Create.persistent(LeaderTerm.PATH, Bytes.EMPTY))));
  }

  @AfterEach
  void deleteNamespace() {
    submit(new Change.Delete(LeaderTerm.PATH));
    api.rest("PUT", "", "{'approvals':0}");
    api.rest("DELETE", "?force=true", "");
  }

  @Test
  void oneContenderHoldsALockAndLockingPublishesNothing() {
    api.put("kv/lock", "v");
    List<String> sessions =
        IntStream.range(0, 10).mapToObj(i -> api.createSession(NO_DELAY)).toList();
    String path = "/ns/" + api.namespace() + "/v1/kv/lock?acquire=";
    var attempts = sessions.stream().map(id -> api.sendAsync("PUT", path + id, "v")).toList();
    List<String> won = attempts.stream().map(attempt -> expect(200, attempt.join())).toList();
    assertEquals(1, Collections.frequency(won, "true"));
    String holder = sessions.get(won.indexOf("true"));
    String other = sessions.get(won.indexOf("false"));
    assertEquals(holder, holder("lock"));
    assertEquals("false", api.put("kv/lock?release=" + other, "v"));
    var released = api.startBlockingQuery("kv/?recurse");
    assertEquals("true", api.put("kv/lock?release=" + holder, "v"));
    assertNull(JsonPath.from(released.join().body()).get("[0].Session"));
    assertEquals("true", api.put("kv/lock?acquire=" + other, "v"));
    assertEquals(2, api.json("kv/lock").getInt("[0].LockIndex"));
    assertEquals(1, JsonPath.from(api.rest("GET", "/history/lock", "")).getList("releases").size());
  }

  @Test
  void anExpiredSessionDeletesItsKeys() {
    String session = api.createSession("{'TTL':'1h','Behavior':'delete'}");
    api.put("kv/lock?acquire=" + session, "v");
    api.put("session/renew/" + session, "");
    var deleted = api.startBlockingQuery("kv/lock");
    List<Long> lease =
        store.local().sessions().values().stream()
            .filter(each -> each.owner().endsWith(session))
            .map(each -> each.id())
            .toList();
    assertTrue(heartbeats.renewed().contains(lease.get(0)));
    store.submit(new Command.CloseSessions(List.of(), lease)).join();
    expect(404, api.send("PUT", "session/renew/" + session, ""));
    reaper.tick(0);
    expect(404, deleted.join());
    assertEquals("[]", api.get("session/info/" + session));
    assertTrue(
        expect(500, api.send("PUT", "kv/k?acquire=" + session, "")).startsWith("invalid session"));
    assertEquals("false", api.put("kv/lock?acquire=" + api.createSession(""), "v"), "lock delay");
  }

  @Test
  void aCriticalServiceCheckEndsTheSession() {
    api.put("agent/service/register", "{'Name':'web','Check':{'TTL':'5m'}}");
    String request = "{'Checks':['serfHealth','service:web']}";
    assertTrue(expect(400, api.send("PUT", "session/create", request)).contains("critical"));
    api.put("agent/check/pass/service:web", "");
    String session = api.createSession(request);
    assertEquals("service:web", api.json("session/node/127.0.0.1").get("[0].ServiceChecks[0].ID"));
    var ended = api.startBlockingQuery("session/info/" + session);
    api.put("agent/check/fail/service:web", "");
    reaper.tick(0);
    assertEquals("[]", ended.join().body());
    api.put("agent/service/deregister/web", "");
  }

  @Test
  void destroyingASessionDeletesAllOfItsManyKeys() {
    String session = api.createSession("{'Behavior':'delete'}");
    expect(
        200,
        api.txn(
            IntStream.range(0, 128)
                .mapToObj(i -> "'Verb':'lock','Key':'k/" + i + "','Session':'" + session + "'")
                .toList()));
    api.put("kv/k?acquire=" + session, "");
    api.put("session/destroy/" + session, "");
    assertEquals("[]", api.get("kv/?keys"));
    assertEquals("[]", api.get("session/list"));
  }

  @Test
  void requiredReviewsBlockValuesButNotLocks() {
    api.put("kv/lock", "v");
    api.rest("PUT", "", "{'approvals':1}");
    String session = api.createSession("{'Behavior':'delete'}");
    expect(409, api.send("PUT", "kv/lock?acquire=" + session, "changed"));
    expect(409, api.send("PUT", "kv/new?acquire=" + session, "v"));
    expect(409, api.send("PUT", "kv/lock?flags=1", "v"));
    expect(409, api.send("DELETE", "kv/?recurse", ""));
    assertEquals("true", api.put("kv/lock?acquire=" + session, "v"));
    api.put("session/destroy/" + session, "");
    assertNull(holder("lock"));
  }

  @Test
  void deletingTheItemEndsItsLock() {
    String session = api.createSession("{'Behavior':'delete'}");
    for (String key : List.of("recreated", "gone")) {
      api.put("kv/" + key + "?acquire=" + session, "v");
      api.rest("DELETE", "/configs/" + key, "");
    }
    api.rest("PUT", "/configs/recreated", "v");
    assertNull(holder("recreated"));
    api.put("session/destroy/" + session, "");
    assertEquals("v", api.get("kv/recreated?raw"));

    reaper.tick(Duration.ofMinutes(1).toMillis());
    Path locks = PrimitiveKey.parentPath(api.namespace(), "consul-locks");
    Await.until(
        "the orphaned lock is removed",
        () -> store.local().tree().find(locks).children().keySet().equals(Set.of("recreated")));
  }

  @Test
  void auditsEachKeyThatASessionDeletesOrReleases() {
    api.put("agent/service/register", "{'Name':'web','Check':{'TTL':'5m','Status':'passing'}}");
    String destroyed = api.createSession("{'Behavior':'delete'}");
    String failed = api.createSession("{'Checks':['service:web']}");
    api.put("kv/a?acquire=" + destroyed, "v");
    api.put("kv/b?acquire=" + destroyed, "v");
    api.put("kv/c?acquire=" + failed, "v");

    api.put("session/destroy/" + destroyed, "");
    api.put("agent/service/deregister/web", "");
    reaper.tick(0);
    Await.until("both sessions have ended", () -> api.get("session/list").equals("[]"));

    String configs = "namespaces/" + api.namespace() + "/configs/";
    assertEquals(
        List.of(
            "config.delete b destroyed 127.0.0.1 " + destroyed,
            "config.delete a destroyed 127.0.0.1 " + destroyed,
            "config.unlock c check-failed  " + failed),
        auditEvents().stream()
            .filter(event -> event.subject().startsWith(configs))
            .map(event ->
                String.join(
                    " ",
                    event.action(),
                    event.subject().substring(configs.length()),
                    event.facts().get("cause"),
                    event.from(),
                    event.facts().get("session")))
            .toList());
  }

  /** Returns the events that the leader would write to its audit log. */
  private List<AuditEntry> auditEvents() {
    List<AuditEntry> events = new CopyOnWriteArrayList<>();
    JobRunner outbox =
        new JobRunner(
            store,
            Runnable::run,
            leadership ->
                new AuditOutbox(
                    leadership,
                    batch -> {
                      events.addAll(batch);
                      return CompletableFuture.completedFuture(null);
                    }));
    outbox.begin(
        new LeaderTerm(store.local().tree().find(LeaderTerm.PATH).stat().createdRevision()));
    Await.until(
        "the outbox is empty",
        () -> {
          outbox.tick(0);
          Node waiting = store.local().tree().find(Path.of("/muster/audit/outbox"));
          return waiting == null || waiting.children().isEmpty();
        });
    return events;
  }

  private long submit(Change change) {
    return ((Reply.Done) store.submit(new Command.Transact(List.of(), List.of(change))).join())
        .revision();
  }

  private String holder(String key) {
    return api.json("kv/" + key).getString("[0].Session");
  }
}
