package dev.muster.bridge.follow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.bridge.consul.ConsulKeys;
import dev.muster.bridge.engine.ConfigSettings;
import dev.muster.bridge.follow.FollowStatus.FollowState;
import dev.muster.config.WriteResult;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.NamespaceQuota;
import dev.muster.config.change.SchemaWriter;
import dev.muster.config.change.request.ChangeRequests;
import dev.muster.config.history.Retention;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.schema.Schemas;
import dev.muster.config.secret.Secrets;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.outbound.OutboundHttp;
import dev.muster.outbound.OutboundPolicy;
import dev.muster.outbound.RemoteServer;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Reply;
import dev.muster.store.leader.GuardedStore;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.peer.MemoryPeers;
import dev.muster.store.replicated.write.Precondition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows a real Consul into an in-memory store. Polls run on the test's thread. */
@Tag("extended")
class FollowConsulTest {
  private static final String NS = "shop";
  private static final Precondition NONE = new Precondition.None();
  private static final FollowPlan.Target TARGET =
      new FollowPlan.Target(NS, "old", "id", 1, true, new ConfigSettings(List.of(), 1, null));
  private static final ChangeRequests.Actor REVIEWER = new ChangeRequests.Actor("ann", any -> {});

  private static ConsulAgent consul;
  private static OutboundHttp http;

  private long nowMillis = System.currentTimeMillis();
  private final LocalStore store = new LocalStore(() -> nowMillis, Runnable::run);
  private final Secrets secrets = new Secrets(TestMasterKeys.of("a"));
  private final DirectChanges items = new DirectChanges(store, secrets);
  private Follower follower;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    consul = new ConsulAgent(directory);
    http = OutboundHttp.pooled(OutboundPolicy.of("127.0.0.1/32"));
  }

  @AfterAll
  static void stop() {
    http.close();
    consul.close();
  }

  @BeforeEach
  void reset() {
    consul.delete("?recurse");
    done(new Namespaces(store).put(NS, "", NONE));
    elect(ConsulAgent.TOKEN);
  }

  @AfterEach
  void closeStore() {
    store.close();
  }

  @Test
  void followsValuesFlagsAndOddNames() {
    consul.put("app/db.json?flags=18446744073709551615", "{broken");
    consul.put("app/", "");
    consul.put("app/a%20b%3F%25", "1");
    assertEquals(FollowState.SYNCED, poll().state());
    assertEquals("{broken", content("app/db.json"));
    assertEquals(
        Map.of("consul.flags", "18446744073709551615"),
        ItemMetadata.of(node("app/db.json").attributes()).labels());
    assertEquals("", content("app/~"));
    assertIdle();

    consul.put("app/db.json", "{}");
    consul.delete("app/a%20b%3F%25");
    assertEquals(2, poll().keys());
    assertEquals("application/json", Configs.contentType(node("app/db.json")));
    assertEquals(Map.of(), ItemMetadata.of(node("app/db.json").attributes()).labels());
    assertNull(content("app/a b?%"));
    assertIdle();
  }

  @Test
  void detectsDeepChangesWithoutReadingValues() {
    consul.put("a/b/c", "1");
    var keys = keys(ConsulAgent.TOKEN, "a/");
    keys.list(store.local(), NS);
    assertFalse(keys.hasChanged());
    consul.put("a/b/c", "2");
    assertTrue(keys.hasChanged());
    keys.list(store.local(), NS);
    consul.delete("a/b/c");
    assertTrue(keys.hasChanged());
  }

  @Test
  void deletesOnlyFollowedItems() {
    edit("own", "1");
    edit("imported", "1");
    List.of("imported", "kept", "other/unselected").forEach(key -> consul.put(key, "1"));
    poll();
    elect(ConsulAgent.TOKEN, "imported", "kept", "own");
    consul.delete("imported");
    consul.delete("other/unselected");
    assertEquals(FollowState.SYNCED, poll().state());
    assertNull(content("imported"));
    assertEquals("1", content("own"));
    assertEquals("1", content("other/unselected"));
  }

  @Test
  void keepsEditsOnMusterUntilForced() {
    edit("earlier", "mine");
    List.of("earlier", "edited", "deleted", "orphan", "plain").forEach(key -> consul.put(key, "1"));
    poll();
    edit("edited", "mine");
    edit("orphan", "mine");
    done(items.delete(NS, "deleted", Publication.ANONYMOUS, NONE));
    List.of("earlier", "edited", "deleted", "plain").forEach(key -> consul.put(key, "2"));
    consul.delete("orphan");
    elect(ConsulAgent.TOKEN);
    assertEquals(List.of("deleted", "earlier", "edited", "orphan"), problems(poll()));
    List.of("earlier", "edited", "orphan").forEach(item -> assertEquals("mine", content(item)));
    assertNull(content("deleted"));
    assertEquals("2", content("plain"));
    assertIdle();

    edit("edited", "2");
    poll();
    consul.put("edited", "3");
    force();
    edit("plain", "after the request to force");
    assertEquals(List.of("plain"), problems(poll()));
    assertEquals("3", content("edited"));
    assertEquals("2", content("earlier"));
    assertEquals("2", content("deleted"));
    assertNull(content("orphan"));

    edit("earlier", "mine again");
    assertEquals(List.of("earlier", "plain"), problems(poll()));
  }

  @Test
  void keepsKeysThatTheTokenMayNoLongerRead() {
    List.of("a/1", "a/2", "b/1").forEach(key -> consul.put(key, "1"));
    poll();
    elect(token("key_prefix \\\"a/\\\" { policy = \\\"read\\\" }"));
    assertEquals(List.of("b/1"), problems(poll()));
    elect("");
    force();
    assertEquals(List.of("a/1", "a/2", "b/1"), problems(poll()));
    elect("unknown-hunter2");
    assertEquals(FollowState.FAILED, poll().state());
    assertFalse(poll().error().contains("hunter2"));
    assertIdle();
    assertEquals("1", content("b/1"));
    elect(ConsulAgent.TOKEN);
    assertEquals(FollowState.SYNCED, poll().state());
  }

  @Test
  void holdsMassDeletionUntilForced() {
    for (int first = 0; first < 1_200; first += 60) {
      consul.call(
          "PUT",
          "/v1/txn",
          IntStream.range(first, first + 60)
              .mapToObj("{\"KV\": {\"Verb\": \"set\", \"Key\": \"k/%d\"}}"::formatted)
              .collect(Collectors.joining(",", "[", "]")));
    }
    assertEquals(1_200, poll().keys());
    consul.delete("?recurse");
    assertEquals(1_200, poll().problemCount());
    consul.put("k/0", "the first key of an emptied server");
    assertEquals(1_199, poll().problemCount());
    assertEquals("", content("k/1199"));
    force();
    assertEquals(FollowState.SYNCED, poll().state());
    assertNull(content("k/1199"));
  }

  @Test
  void skipsLocks() {
    consul.put("taken", "config");
    poll();
    String session =
        consul.call("PUT", "/v1/session/create", "{\"Checks\": []}").json().path("ID").asText();
    consul.put("taken?acquire=" + session, "host-1");
    consul.put("released?acquire=" + session, "host-1");
    consul.put("released?release=" + session, "");
    consul.put("semaphore/.lock?flags=16210313421097356768", "{}");
    assertEquals(3, poll().locks());
    assertEquals("config", content("taken"));
    assertNull(content("released"));
    assertNull(content("semaphore/.lock"));
  }

  @Test
  void reportsRejectedKeysAndFollowsTheRest() {
    var secret = new MetadataChange(null, null, null, true);
    var empty = new Content("application/json", Bytes.utf8("{}"));
    done(items.put(NS, "app/secret.json", empty, secret, Publication.ANONYMOUS, NONE));
    Bytes schema = Bytes.utf8("{\"properties\": {\"pool\": {\"enum\": [1, 2]}}}");
    done(new SchemaWriter(store).put(NS, "app", Schemas.Scope.PREFIX, schema, true, NONE));
    consul.put("app/secret.json", "{}");
    poll();
    consul.put("app/secret.json", "{\"pool\": hunter2}");
    consul.put("app/bad.json", "{\"pool\": 3}");
    consul.put("app/good.json", "{\"pool\": 1}");
    consul.put("d/".repeat(40) + "deep", "1");
    FollowStatus status = poll();
    assertEquals(3, status.problemCount(), status::toString);
    assertFalse(status.toString().contains("hunter2"));
    assertEquals("{\"pool\": 1}", content("app/good.json"));
    assertIdle();

    consul.put("app/secret.json", "{\"pool\": 2}");
    assertEquals(2, poll().problemCount());
    assertTrue(Content.of(node("app/secret.json")).isEncrypted());
  }

  @Test
  void waitsForFreeze() {
    setRule(0, new ChangeRule.Freeze(0, Long.MAX_VALUE, "sale"));
    consul.put("a", "1");
    assertEquals(FollowState.BLOCKED, poll().state());
    assertIdle();
    assertNull(content("a"));
    setRule(0);
    assertEquals(FollowState.SYNCED, poll().state());
    assertEquals("1", content("a"));
  }

  @Test
  void keepsOneChangeRequestAcrossLeaders() {
    var requests = new ChangeRequests(store, secrets);
    setRule(1);
    consul.put("a", "1");
    assertEquals(1, poll().request());
    elect(ConsulAgent.TOKEN);
    assertIdle();
    consul.put("b", "1");
    assertEquals(2, poll().pending());
    assertEquals(2, ChangeRequest.find(store.local(), NS, 1).version());

    done(requests.withdraw(NS, 1, REVIEWER));
    elect(ConsulAgent.TOKEN);
    assertEquals(FollowState.REJECTED, poll().state());
    assertIdle();

    consul.put("a", "2");
    assertEquals(2, poll().request());
    ChangeRequest second = ChangeRequest.find(store.local(), NS, 2);
    write(List.of(new Change.SetAttributes(ChangeRequest.path(NS, 2), second.approved("ann", 1))));
    done(requests.publish(NS, 2, REVIEWER, null));
    consul.put("a", "3"); // Before the follower has seen the publication.
    assertEquals(List.of(), problems(poll()));
    assertEquals(3, poll().request());
    assertEquals("2", content("a"));

    consul.put("a", "2");
    assertEquals(FollowState.SYNCED, poll().state());
    assertEquals("withdrawn", ChangeRequest.find(store.local(), NS, 3).state());
  }

  @Test
  void deposedLeaderWritesNothing() {
    Follower deposed = follower;
    elect(ConsulAgent.TOKEN);
    consul.put("a", "1");
    assertTrue(GuardedStore.isInterruption(assertThrows(RuntimeException.class, deposed::poll)));
    assertNull(content("a"));
  }

  private void elect(String token, String... prefixes) {
    var term =
        new LeaderTerm(
            write(
                List.of(
                    new Change.Ensure(LeaderTerm.PATH.parent(), NodeLifetime.persistent()),
                    new Change.Put(LeaderTerm.PATH, Bytes.EMPTY, Change.attributes(Map.of())))));
    follower =
        new Follower(
            new GuardedStore(store, term.fence()),
            secrets,
            TARGET,
            () -> keys(token, prefixes),
            () -> nowMillis,
            new RegionLag(store, new MemoryPeers("local")));
  }

  private static ConsulKeys keys(String token, String... prefixes) {
    return new ConsulKeys(RemoteServer.consul(http, consul.url(), token), "", List.of(prefixes));
  }

  private static String token(String rules) {
    consul.call("PUT", "/v1/acl/policy", "{\"Name\": \"some\", \"Rules\": \"" + rules + "\"}");
    return consul
        .call("PUT", "/v1/acl/token", "{\"Policies\": [{\"Name\": \"some\"}]}")
        .json()
        .path("SecretID")
        .asText();
  }

  private FollowStatus poll() {
    follower.poll();
    return FollowRecord.find(store.local(), "id").status(1);
  }

  private void force() {
    write(FollowRecord.find(store.local(), "id").putTrigger(true));
  }

  /** Asserts that neither a poll nor a full read writes anything. */
  private void assertIdle() {
    poll();
    long revision = store.local().revision();
    poll();
    nowMillis += Follower.FULL_READ_MILLIS;
    poll();
    assertEquals(revision, store.local().revision());
  }

  private static List<String> problems(FollowStatus status) {
    return status.problems().stream().map(KeyProblem::item).toList();
  }

  private Node node(String item) {
    return Configs.find(store.local(), NS, item);
  }

  private String content(String item) {
    return node(item) == null ? null : node(item).data().utf8();
  }

  private void edit(String item, String content) {
    done(items.put(NS, item, "text/plain", Bytes.utf8(content), Publication.ANONYMOUS, NONE));
  }

  private void setRule(int approvals, ChangeRule.Freeze... freezes) {
    var rule = new ChangeRule.Update(approvals, List.of(freezes));
    var update =
        new Namespaces.NamespaceUpdate(
            null, Retention.Update.NONE, null, NamespaceQuota.Update.NONE, rule, null);
    done(new Namespaces(store).put(NS, update, NONE));
  }

  private long write(List<Change> changes) {
    return ((Reply.Done) store.submit(new Command.Transact(List.of(), changes)).join()).revision();
  }

  private static void done(CompletableFuture<WriteResult> write) {
    assertFalse(write.join() instanceof WriteResult.Rejected, write.join()::toString);
  }
}
