package dev.muster.bridge.follow;

import static dev.muster.bridge.follow.RegionFixture.NONE;
import static dev.muster.bridge.follow.RegionFixture.NS;
import static dev.muster.bridge.follow.RegionFixture.assertStatus;
import static dev.muster.bridge.follow.RegionFixture.done;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.bridge.follow.OldPrimary.OldPrimaryState;
import dev.muster.config.NamespaceAttributes;
import dev.muster.config.WriteResult;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.MetricServerWriter;
import dev.muster.config.change.NamespaceQuota;
import dev.muster.config.change.RolloutWriter;
import dev.muster.config.change.SchemaWriter;
import dev.muster.config.history.Retention;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.restart.Restarts;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.DefaultRollout;
import dev.muster.config.rollout.MetricServer;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.schema.Schemas;
import dev.muster.config.secret.Credentials;
import dev.muster.config.secret.Encryptor;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.error.ErrorCode;
import dev.muster.gitsource.SourceSettings;
import dev.muster.outbox.EventType;
import dev.muster.outbox.Notification;
import dev.muster.outbox.Outbox;
import dev.muster.outbox.Webhook;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.StandbyNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Promotes a standby, lets the old primary return, and goes back. */
class FailoverTest {
  private static final RolloutPlan CANARY =
      new SourceSettings.Canary("10:1h,100", "", 0, "").toPlan();

  private final Standby east = Standby.create("a", NS, -3_600_000);
  private final Standby west = Standby.create("b", NS, 0);

  @BeforeEach
  void publish() {
    done(put(east, "cart.json", "1"));
  }

  @AfterEach
  void closeStores() {
    east.store.close();
    west.store.close();
  }

  @Test
  void theGatesWaitForThePromotionAndLeaveWithTheWayBack() {
    done(put(east, "pay.json", "1"));
    var freeze = new ChangeRule.Freeze(0, Long.MAX_VALUE / 2, "Sale");
    var update =
        new Namespaces.NamespaceUpdate(
            "The shop",
            new Retention.Update(7, null, null),
            null,
            new NamespaceQuota.Update(1L, null),
            new ChangeRule.Update(2, List.of(freeze)),
            false,
            CANARY);
    done(new Namespaces(east.store).put(NS, update, NONE));
    assertStatus("synced", west.follow(east, true, true));
    assertEquals("1", west.content("pay.json"));
    assertEquals("The shop", Namespaces.description(settings(west)));
    assertEquals(false, NamespaceAttributes.hasAppNamedLayers(settings(west)));
    assertEquals(List.of("settings"), west.gaps());

    var primary = settings(east).attributes();
    west.promote();
    assertEquals(ChangeRule.of(settings(east)), ChangeRule.of(settings(west)));
    assertEquals(CANARY, DefaultRollout.setting(settings(west)));
    assertEquals(NamespaceQuota.of(settings(east)), NamespaceQuota.of(settings(west)));
    assertEquals(Retention.of(settings(east)), Retention.of(settings(west)));

    assertStatus("synced", east.follow(west, true, true));
    assertNull(ChangeRule.rejection(east.store.local(), NS));
    assertNull(DefaultRollout.setting(settings(east)));
    east.promote();
    assertEquals(primary, settings(east).attributes());
    assertEquals(OldPrimaryState.SUPERSEDED, east.upkeep().state());
    assertStatus("synced", west.follow(east, true, true));
    assertNull(ChangeRule.rejection(west.store.local(), NS));
  }

  @Test
  void aConnectionToPrometheusIsAGapUntilTheStandbyHasItsOwn() {
    west.follow(east, true, true);
    assertEquals(List.of(), west.gaps());

    connect(east, "https://metrics.test");
    west.follow(east, true, true);
    assertEquals(List.of("prometheus https://metrics.test"), west.gaps());
    connect(west, "https://other.test");
    assertEquals(List.of("prometheus https://metrics.test"), west.gaps());
    connect(west, "https://metrics.test/");
    assertEquals(List.of(), west.gaps());
  }

  private static void connect(Standby region, String url) {
    done(
        new MetricServerWriter(region.store, new Credentials(region.secrets))
            .put(NS, "", none -> new MetricServer(url, none, "shop", "", 10)));
  }

  @Test
  void aPromotionPausesRestarts() {
    west.follow(east, true, true);
    assertNull(new Restarts(west.store.local(), NS).paused());
    west.promote();
    assertEquals(Restarts.Pause.FAILOVER, new Restarts(west.store.local(), NS).paused());
  }

  @Test
  void theOldPrimarysCanariesEndWhenItFollows() {
    done(put(east, "pay.json", "1"));
    west.follow(east, true, true);
    for (String item : List.of("cart.json", "pay.json")) {
      done(
          new RolloutWriter(east.store)
              .put(NS, item, RegionFixture.text("2"), CANARY, 0, Publication.ANONYMOUS, NONE));
    }
    west.promote();
    west.upkeep();
    done(put(west, "cart.json", "3"));

    east.follow(west, true, true);
    assertStatus("synced", east.force());
    assertEquals("3 1", east.content("cart.json") + " " + east.content("pay.json"));
    assertEquals(List.of(), ChangeRollout.list(east.store.local(), NS));
  }

  @Test
  void theOldPrimaryRefusesChangesUntilAnOperatorResumesThem() {
    done(put(east, "pay.json", "1"));
    west.follow(east, true, false);
    done(put(east, "cart.json", "2"));
    east.isReachable = false;
    west.promote();
    done(put(west, "pay.json", "2"));
    assertEquals(OldPrimary.UNREACHABLE, west.upkeep());

    east.isReachable = true;
    assertEquals(
        new OldPrimary(OldPrimaryState.SUPERSEDED, 1, List.of("cart.json")), west.upkeep());
    done(new Namespaces(east.store).put(NS, "Other settings keep it", NONE));
    assertEquals(
        ErrorCode.FROZEN, ((WriteResult.Rejected) put(east, "cart.json", "3").join()).code());
    State state = east.store.local();
    assertEquals(
        1, ChangeRule.of(state, NS).rejections(state, NS, ChangeRule.ReviewStatus.FORCED).size());

    east.roles.resume(NS).join();
    done(put(west, "cart.json", "2"));
    assertEquals(new OldPrimary(OldPrimaryState.RESUMED, 0, List.of()), west.upkeep());
    done(put(east, "cart.json", "3"));
  }

  @Test
  void aTokenWithoutConsentCannotStopThePrimary() {
    east.consents = false;
    west.follow(east, true, false);
    assertEquals(List.of("namespace", "old-primary"), west.gaps());
    west.promote();
    assertEquals(OldPrimaryState.WRITABLE, west.upkeep().state());
    done(put(east, "cart.json", "2"));
  }

  @Test
  void aFormerPrimaryThatStopsFollowingRefusesChangesAgain() {
    west.follow(east, true, false);
    west.promote();
    east.follow(west, true, false);
    assertEquals(OldPrimaryState.FOLLOWING, west.upkeep().state());
    east.bridges.delete(east.key, true).join();
    east.upkeep();
    assertTrue(StandbyNodes.isSuperseded(east.store.local(), NS));
  }

  @Test
  void namesTheNamespacesWithoutAStandby() {
    new Namespaces(east.store).ensure("bank").join();
    new Namespaces(west.store).ensure("bank").join();
    var bank = new Standby(east.store, east.secrets, "bank");
    done(put(bank, "rates.json", "1"));
    west.follow(east, true, false);
    assertEquals(List.of("namespace bank"), west.gaps());
    new Standby(west.store, west.secrets, "bank").follow(bank, true, false);
    assertEquals(List.of(), west.gaps());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void refusesAnotherHistoryAtANewUrl(boolean recreatesBridge) {
    west.follow(east, true, false);
    Standby restored = Standby.create("c", NS, -7_200_000);
    restored.url = "http://127.0.0.1:2";
    done(put(restored, "cart.json", "0"));
    if (recreatesBridge) {
      Follower.write(west.store, List.of(new Change.DeleteSubtree(west.key.path())));
      west.upkeep();
    }
    assertStatus("failed", west.follow(restored, true, false));
    assertEquals("1", west.content("cart.json"));

    east.url = "http://127.0.0.1:3";
    assertStatus("synced", west.follow(east, true, false));
    west.follow(restored, true, false);
    assertStatus("synced", west.force());
    assertEquals("0", west.content("cart.json"));
    restored.store.close();
  }

  @Test
  void copiesAnItemThatIsOlderThanItsSchema() {
    done(put(east, "app/old.json", "{}"));
    putSchema("{\"required\": [\"port\"]}");
    assertStatus("synced", west.follow(east, true, false));
    assertEquals("{}", west.content("app/old.json"));
    assertNotNull(Schemas.find(west.store.local(), NS, "app"));

    // The same order of writes between two reads of a running standby.
    done(put(east, "app/old.json", "{\"port\": 1}"));
    putSchema("{\"required\": [\"host\"]}");
    assertStatus("synced", west.poll());
    assertEquals("{\"port\": 1}", west.content("app/old.json"));
    assertTrue(Schemas.find(west.store.local(), NS, "app").node().data().utf8().contains("host"));
  }

  @Test
  void webhooksAreDormantInWhicheverRegionIsTheStandby() {
    putWebhook("signed", "whsec");
    putWebhook("plain", "");
    west.follow(east, true, false);
    assertEquals(List.of("webhook signed"), west.gaps());
    west.follow(east, true, true);
    assertEquals(List.of(), west.gaps());
    assertEquals(0, receivers(west));

    west.promote();
    assertEquals(2, receivers(west));
    String stored = Webhook.find(west.store.local(), NS, "signed").settings().encryptedSecret();
    String owner = Webhook.credentialOwner("signed", "secret");
    assertEquals(
        "whsec", new Credentials(west.secrets).decrypt(west.store.local(), NS, owner, stored));

    east.follow(west, true, true);
    assertEquals(0, receivers(east));
    east.promote();
    assertEquals(2, receivers(east));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aStandbyFollowsAnEncryptedUrlWithoutConsentAndEncryptsItOnceItCan(boolean hasKey) {
    String url = "http://127.0.0.1/hunter2";
    String owner = Webhook.credentialOwner("ci", "url");
    List<Change> changes = new ArrayList<>();
    String encrypted =
        new Credentials(east.secrets)
            .encrypt(east.store.local(), NS, owner, url, new ArrayList<>(), changes);
    var settings =
        new Webhook.Settings("http://127.0.0.1", Webhook.Format.STANDARD, List.of(), encrypted, "");
    changes.add(new Change.Ensure(NamespaceNodes.webhooks(NS), NodeLifetime.persistent()));
    changes.add(new Change.Put(Webhook.path(NS, "ci"), Bytes.EMPTY, settings.attributes()));
    Follower.write(east.store, changes);

    Standby standby = hasKey ? west : new Standby(west.store, new Secrets(MasterKeys.NONE), NS);
    standby.follow(east, true, false);
    assertEquals(List.of(), standby.gaps());
    assertEquals(!hasKey, dormant().contains("hunter2"));
    var credentials = new Credentials(west.secrets);
    assertTrue(
        new Encryptor(west.store, TestMasterKeys.of("b"), List.of(new DormantUrls(credentials)))
            .catchUp());
    String stored = dormant();
    assertFalse(stored.contains("hunter2"));
    west.follow(east, true, false);
    assertEquals(stored, dormant());

    west.promote();
    String promoted = Webhook.find(west.store.local(), NS, "ci").settings().encryptedUrl();
    assertEquals(url, credentials.decrypt(west.store.local(), NS, owner, promoted));
  }

  private String dormant() {
    return String.valueOf(new StandbyRecord(west.store.local(), NS).dormant());
  }

  /** Counts the queues that get an event. */
  private static long receivers(Standby region) {
    var event = new Notification(EventType.WEBHOOK_TEST, NS, "", Map.of());
    return Outbox.emit(region.store.local(), event).stream()
        .filter(Change.Create.class::isInstance)
        .map(Change::path)
        .distinct()
        .count();
  }

  private void putWebhook(String name, String secret) {
    List<Change> changes = new ArrayList<>();
    String owner = Webhook.credentialOwner(name, "secret");
    String encrypted =
        secret.isEmpty()
            ? ""
            : new Credentials(east.secrets)
                .encrypt(east.store.local(), NS, owner, secret, new ArrayList<>(), changes);
    var settings =
        new Webhook.Settings(
            "http://127.0.0.1/", Webhook.Format.STANDARD, List.of(), "", encrypted);
    changes.add(new Change.Ensure(NamespaceNodes.webhooks(NS), NodeLifetime.persistent()));
    changes.add(new Change.Put(Webhook.path(NS, name), Bytes.EMPTY, settings.attributes()));
    Follower.write(east.store, changes);
  }

  private void putSchema(String json) {
    done(
        new SchemaWriter(east.store)
            .put(NS, "app", Schemas.Scope.PREFIX, Bytes.utf8(json), true, NONE));
  }

  private static Node settings(Standby region) {
    return NamespaceNodes.find(region.store.local(), NS);
  }

  private static CompletableFuture<WriteResult> put(Standby region, String item, String json) {
    return new DirectChanges(region.store)
        .put(
            region.namespace,
            item,
            "application/json",
            Bytes.utf8(json),
            Publication.ANONYMOUS,
            NONE);
  }
}
