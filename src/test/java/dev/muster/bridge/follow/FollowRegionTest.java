package dev.muster.bridge.follow;

import static java.util.stream.Collectors.toMap;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.RolloutWriter;
import dev.muster.config.change.SchemaWriter;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.schema.Schemas;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.SecretException;
import dev.muster.config.secret.Secrets;
import dev.muster.service.config.rollout.plan.PlannedRollout;
import dev.muster.store.core.Bytes;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What reaches a region that follows another without a review or canary of its own. */
class FollowRegionTest extends RegionFixture {
  private static final String NEEDS_PORT = "{\"required\": [\"port\"]}";

  @BeforeEach
  void follow() {
    standby.follow(primary, null);
  }

  @Test
  void publishesAChangeAtOneRevisionWithItsMetadata() {
    primary.publish("a", "1", "gone", "1");
    standby.publish("own", "1");
    assertEquals(2, assertStatus("synced", standby.poll()).keys());
    primary.publish("a", "2", "b/c", "2", "gone", null);
    var metadata = new MetadataChange("ann", "text", new TreeMap<>(Map.of("team", "x")), null);
    done(
        new DirectChanges(primary.store)
            .put(NS, "a", text("3"), metadata, Publication.ANONYMOUS, NONE));

    assertEquals(2, assertStatus("synced", standby.poll()).keys());
    assertEquals("3 2 - 1", standby.contents("a", "b/c", "gone", "own"));
    assertEquals(standby.revision("a"), standby.revision("b/c"));
    assertEquals(primary.node("a").attributes(), standby.node("a").attributes());
    standby.assertIdle();

    primary.publish("a", null, "b/c", null);
    assertStatus("synced", standby.poll());
    assertEquals("- -", standby.contents("a", "b/c"));
  }

  @Test
  void publishesMoreThanARequestHoldsAtOnceButNeverSplits() {
    primary.publish(items("a", 1_100));
    assertStatus("synced", standby.poll());
    assertEquals(standby.revision("a0"), standby.revision("a1099"));

    // The primary accepts these one by one, but the standby has to take them together.
    String large = "x".repeat(1_000_000);
    IntStream.range(0, 17).forEach(i -> primary.publish("large" + i, large));
    FollowStatus status = assertStatus("blocked", standby.poll());
    assertTrue(status.error().contains("transaction.bytes"), status.error());
    assertEquals("- -", standby.contents("large0", "large16"));
  }

  private static String[] items(String prefix, int count) {
    return IntStream.range(0, count)
        .boxed()
        .flatMap(i -> Stream.of(prefix + i, "1"))
        .toArray(String[]::new);
  }

  @Test
  void aCanaryArrivesOnlyOnceItIsPromoted() {
    long base = primary.publish("a", "1");
    var rollouts = new RolloutWriter(primary.store, primary.secrets);
    var plan = new PlannedRollout("10:1h,100", null, null, null).toPlan("rollout");
    done(rollouts.put(NS, "a", text("2"), plan, base, Publication.ANONYMOUS, NONE));
    assertStatus("synced", standby.poll());
    assertEquals("1", standby.contents("a"));

    done(rollouts.promote(NS, "a", Publication.ANONYMOUS, NONE, (state, rollout) -> true));
    standby.poll();
    assertEquals("2", standby.contents("a"));
  }

  @Test
  void encryptsSecretsWithItsOwnKey() {
    primary.publish("secret", "hunter2");
    assertStatus("synced", standby.poll());
    assertEquals("hunter2", standby.contents("secret"));
    Bytes stored = standby.node("secret").data();
    assertThrows(
        SecretException.class,
        () -> primary.secrets.decrypt(standby.store.local(), NS, "secret", stored));
    standby.assertIdle();
  }

  @Test
  void keepsAndReportsASecretThatItMayNotRead() {
    primary.publish("a", "1", "secret", "1");
    standby.poll();
    primary.reveals = false;
    primary.publish("secret", "2");
    primary.publish("a", "2");
    FollowStatus status = assertStatus("incomplete", standby.poll(), "secret");
    assertTrue(status.problems().get(0).reason().contains("reveal"));
    assertEquals("2 1", standby.contents("a", "secret"));

    // Later changes to both items do not hide that one change included both.
    primary.publish("a", "3", "secret", "3");
    primary.publish("a", "4");
    primary.publish("secret", "4");
    assertStatus("blocked", standby.poll(), "a", "secret");
    assertEquals("2 1", standby.contents("a", "secret"));
    standby.assertIdle();

    primary.reveals = true;
    nowMillis += Follower.FULL_READ_MILLIS;
    assertStatus("synced", standby.poll());
    assertEquals("4 4", standby.contents("a", "secret"));
  }

  @Test
  void reportsSecretsWithoutAMasterKey() {
    standby.secrets = new Secrets(MasterKeys.NONE);
    standby.elect();
    primary.publish("secret", "1");
    primary.publish("a", "1");
    FollowStatus status = assertStatus("incomplete", standby.poll(), "secret");
    assertTrue(status.problems().get(0).reason().contains("master key"), status::toString);
    assertEquals("1 -", standby.contents("a", "secret"));
    assertNull(standby.lagMillis());
  }

  @Test
  void anEditHoldsBackTheWholeChangeUntilItIsForced() {
    primary.publish("a", "1", "b", "1");
    standby.poll();
    standby.publish("b", "hotfix");
    primary.publish("a", "2");
    assertStatus("incomplete", standby.poll(), "b");
    primary.publish("a", "3", "b", "3");
    assertStatus("blocked", standby.poll(), "a", "b");
    assertEquals("2 hotfix", standby.contents("a", "b"));
    assertStatus("synced", standby.force());
    assertEquals("3 3", standby.contents("a", "b"));
  }

  @Test
  void followsSchemasAndKeepsItsOwn() {
    putSchema(standby, "own", "{}");
    putSchema(primary, "app", NEEDS_PORT);
    primary.publish("app/a.json", "{\"port\": 1}");
    assertStatus("synced", standby.poll());
    assertEquals(NEEDS_PORT, schema("app"));
    standby.assertIdle();

    // The item is valid only without the schema, whose deletion is read at the same time.
    done(new SchemaWriter(primary.store).delete(NS, "app", NONE));
    primary.publish("app/a.json", "{\"host\": \"a\"}");
    assertStatus("synced", standby.poll());
    assertNull(schema("app"));
    assertNotNull(schema("own"));

    putSchema(primary, "own", NEEDS_PORT);
    assertStatus("incomplete", standby.poll(), "schema:own");
    assertStatus("synced", standby.force());
    assertEquals(NEEDS_PORT, schema("own"));
  }

  @Test
  void aSchemaEnforcesFormatsOnlyIfItsOriginalDoes() {
    String ip = "{\"properties\": {\"ip\": {\"format\": \"ipv4\"}}}";
    putSchema(primary, "new", ip);
    done(
        new SchemaWriter(primary.store)
            .copy(NS, "old", Schemas.Scope.PREFIX, Bytes.utf8(ip), false, NONE));
    primary.publish("old/a.json", "{\"ip\": \"nope\"}");

    assertStatus("synced", standby.poll());

    assertEquals(
        Map.of("new", true, "old", false),
        Schemas.page(standby.store.local(), NS, "", 10, target -> true).entries().stream()
            .collect(toMap(Schemas.Schema::target, Schemas.Schema::enforcesFormats)));
  }

  @Test
  void anInvalidSecretStopsItsChangeAndIsNotQuoted() {
    putSchema(standby, "secret", "{\"properties\": {\"key\": {\"enum\": [1]}}}");
    primary.publish("a", "1", "secret/a.json", "{\"key\": \"hunter2\"}");
    FollowStatus status = assertStatus("blocked", standby.poll(), "a", "secret/a.json");
    assertFalse(status.toString().contains("hunter2") || status.toString().contains("/key"));
    assertEquals("-", standby.contents("a"));
  }

  private static void putSchema(Region region, String folder, String json) {
    done(
        new SchemaWriter(region.store)
            .put(NS, folder, Schemas.Scope.PREFIX, Bytes.utf8(json), false, NONE));
  }

  private String schema(String target) {
    Schemas.Schema schema = Schemas.find(standby.store.local(), NS, target);
    return schema == null ? null : schema.node().data().utf8();
  }

  @Test
  void aRegionThatMayHaveLostDataIsFollowedOnlyByForce() {
    primary.publish("a", "1");
    putSchema(primary, "app", NEEDS_PORT);
    standby.poll();
    primary.store.restoreFromBackup();
    assertTrue(assertStatus("failed", standby.poll()).error().contains("restored"));
    assertStatus("synced", standby.force());

    Region rebuilt = new Region("c", 0);
    rebuilt.publish("b", "1");
    standby.follow(rebuilt, null);
    assertStatus("failed", standby.poll());
    assertEquals("1 -", standby.contents("a", "b"));
    assertEquals(NEEDS_PORT, schema("app"));
    assertStatus("synced", standby.force());
    assertEquals("- 1", standby.contents("a", "b"));
  }

  @Test
  void refusesACycleUntilOneRegionCutsOver() {
    primary.publish("a", "1");
    Region third = new Region("c", 0);
    third.follow(standby, null);
    standby.poll();
    assertStatus("synced", third.poll());
    assertEquals("1", third.contents("a"));

    primary.follow(third, null);
    Stream.of(primary, standby, third, primary).forEach(Region::poll);
    for (Region region : new Region[] {primary, standby, third}) {
      assertTrue(region.poll().error().contains("follow each other"));
    }
    primary.putBridge(null);
    assertStatus("synced", standby.poll());
    assertStatus("synced", third.poll());
  }

  @Test
  void regionsMayFollowDifferentFoldersOfEachOther() {
    standby.follow(primary, null, "a/");
    primary.follow(standby, null, "b/");
    primary.publish("a/x", "1");
    standby.publish("b/x", "2");
    Stream.of(primary, standby).forEach(Region::poll);
    for (Region region : new Region[] {primary, standby}) {
      assertStatus("synced", region.poll());
      assertEquals("1 2", region.contents("a/x", "b/x"));
    }
  }

  @Test
  void theWayBackReportsWhatTheFailoverLostBeforeOverwritingIt() {
    primary.publish("kept", "1", "lost", "1", "gone", "1");
    standby.poll();
    primary.publish("lost", "2");
    standby.putBridge(null);
    standby.publish("new", "1", "gone", null);

    primary.follow(standby, null);
    assertStatus("blocked", primary.poll(), "gone", "lost", "new");
    assertStatus("synced", primary.force());
    assertEquals("1 1 - 1", primary.contents("kept", "lost", "gone", "new"));

    primary.putBridge(null);
    standby.follow(primary, null);
    assertStatus("synced", standby.poll());
    primary.publish("new", "2");
    assertStatus("synced", standby.poll());
    assertEquals("2", standby.contents("new"));
  }
}
