package dev.muster.bridge.follow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.engine.BridgeKey;
import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.BridgeWriter;
import dev.muster.bridge.engine.ConfigSettings;
import dev.muster.bridge.engine.KubernetesSettings;
import dev.muster.config.WriteResult;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.ItemEdits;
import dev.muster.config.change.ItemVersion.Validation;
import dev.muster.config.change.NamespaceQuota;
import dev.muster.config.change.Rollback;
import dev.muster.config.change.request.ChangePipeline;
import dev.muster.config.change.request.ChangeRequests;
import dev.muster.config.history.Retention;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.secret.Credentials;
import dev.muster.config.secret.Secrets;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.outbound.RemoteException;
import dev.muster.service.config.rollout.plan.PlannedRollout;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.peer.MemoryPeers;
import dev.muster.store.replicated.write.Precondition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;

/** Two regions in memory, with different master keys and clocks. Polls run on the test's thread. */
abstract class RegionFixture {
  static final String NS = "shop";
  static final Precondition NONE = new Precondition.None();
  static final BridgeKey KEY = new BridgeKey(NS, "primary");

  private final List<Region> regions = new ArrayList<>();
  long nowMillis = System.currentTimeMillis();
  final Region primary = new Region("a", -3_600_000);
  final Region standby = new Region("b", 0);

  @AfterEach
  void closeStores() {
    regions.forEach(region -> region.store.close());
  }

  final class Region {
    final LocalStore store;
    final MemoryPeers peers = new MemoryPeers("leader");
    Secrets secrets;
    RegionLag lag;
    boolean isReachable = true;
    boolean reveals = true;
    private Region source;
    private Follower follower;

    Region(String masterKey, long skewMillis) {
      store = new LocalStore(() -> nowMillis + skewMillis, Runnable::run);
      secrets = new Secrets(TestMasterKeys.of(masterKey));
      lag = new RegionLag(store, peers);
      done(new Namespaces(store).put(NS, "", NONE));
      regions.add(this);
    }

    void follow(Region other, PlannedRollout rollout, String... prefixes) {
      source = other;
      putBridge(new ConfigSettings(List.of(prefixes), 1, rollout));
      elect();
    }

    void putBridge(ConfigSettings config) {
      var settings =
          new BridgeSettings(
              BridgeSettings.Type.MUSTER,
              "http://127.0.0.1:1",
              BridgeSettings.Direction.BOTH,
              List.of("*"),
              300,
              "",
              "",
              "",
              config,
              "",
              KubernetesSettings.NONE);
      new BridgeWriter(store, new Credentials(secrets)).put(KEY, settings, null).join();
    }

    /** Replaces the follower, as a new leader does. */
    void elect() {
      FollowPlan.Target target = FollowedServers.target(store.local(), bridge());
      follower =
          new Follower(
              store,
              secrets,
              target,
              () -> new Keys(source, target.config().prefixes()),
              () -> nowMillis,
              lag);
    }

    Bridge bridge() {
      return KEY.require(store.local());
    }

    FollowStatus poll() {
      follower.poll();
      return FollowedServers.status(store.local(), bridge());
    }

    FollowStatus force() {
      new TriggerWriter(store).put(KEY, true).join();
      return poll();
    }

    Long lagMillis() {
      return lag.millis(store.local(), bridge());
    }

    /** Asserts that neither a poll, a full read nor a new leader writes anything. */
    void assertIdle() {
      FollowStatus status = poll();
      long revision = store.local().revision();
      poll();
      nowMillis += Follower.FULL_READ_MILLIS;
      poll();
      elect();
      assertEquals(status, poll());
      assertEquals(revision, store.local().revision());
    }

    /**
     * Publishes pairs of a name and a content as one change, and returns its revision. A null
     * content deletes the item, and a name that starts with "secret" makes it secret.
     */
    long publish(String... pairs) {
      List<ItemChange> changes = new ArrayList<>();
      for (int i = 0; i < pairs.length; i += 2) {
        var metadata = new MetadataChange(null, null, null, pairs[i].startsWith("secret"));
        changes.add(
            new ItemChange(
                pairs[i],
                pairs[i + 1] == null
                    ? ItemEdits.DELETE
                    : ItemEdits.put(text(pairs[i + 1]), metadata, Validation.STRICT)));
      }
      return publish(changes);
    }

    private long publish(List<ItemChange> changes) {
      var route = new ChangePipeline.Route(ChangePipeline.ReviewMode.NEVER, null, "ann", 0);
      return new ChangePipeline(new ChangeRequests(store, secrets))
          .prepare(store.local(), new ChangeSet(NS, changes, Publication.ANONYMOUS), route)
          .run()
          .join()
          .revision();
    }

    /** Rolls back the change that last wrote an item. */
    void rollBack(String item) {
      publish(new Rollback(store.local(), NS).undo(revision(item)));
    }

    void setRule(int approvals, ChangeRule.Freeze... freezes) {
      var rule = new ChangeRule.Update(approvals, List.of(freezes));
      var update =
          new Namespaces.NamespaceUpdate(
              null, Retention.Update.NONE, null, NamespaceQuota.Update.NONE, rule, null);
      done(new Namespaces(store).put(NS, update, NONE));
    }

    Node node(String item) {
      return Configs.find(store.local(), NS, item);
    }

    long revision(String item) {
      return node(item).stat().modifiedRevision();
    }

    /** Returns the plain texts of some items, separated by spaces. A missing item is "-". */
    String contents(String... items) {
      List<String> texts = new ArrayList<>();
      for (String item : items) {
        Node node = node(item);
        texts.add(
            node == null
                ? "-"
                : Content.of(node).isEncrypted()
                    ? secrets.decrypt(store.local(), NS, item, node.data()).utf8()
                    : node.data().utf8());
      }
      return String.join(" ", texts);
    }
  }

  /** Reads another region without HTTP. */
  static final class Keys implements RegionKeys {
    private final Region region;
    private final List<String> prefixes;
    private String version = "";

    Keys(Region region, List<String> prefixes) {
      this.region = region;
      this.prefixes = prefixes.isEmpty() ? List.of("") : prefixes;
    }

    private SnapshotReader reader() {
      if (!region.isReachable) {
        throw new RemoteException("Connection refused");
      }
      return new SnapshotReader(region.store.local(), NS, prefixes);
    }

    @Override
    public ConfigSnapshot snapshot() {
      ConfigSnapshot snapshot = reader().read(region.secrets, item -> region.reveals);
      version = snapshot.version();
      return snapshot;
    }

    @Override
    public boolean hasChanged() {
      return !reader().versionOnly().version().equals(version);
    }

    @Override
    public NamespaceSetup.LabelSnapshot label(String name) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void announcePromotion(String id) {
      throw new UnsupportedOperationException();
    }
  }

  static Content text(String content) {
    return new Content("text/plain", Bytes.utf8(content));
  }

  /** Asserts the state and the items that have a problem. */
  static FollowStatus assertStatus(String state, FollowStatus status, String... problems) {
    assertEquals(state, status.state().text(), status::toString);
    assertEquals(List.of(problems), status.problems().stream().map(KeyProblem::item).toList());
    return status;
  }

  static void done(CompletableFuture<WriteResult> write) {
    assertFalse(write.join() instanceof WriteResult.Rejected, write.join()::toString);
  }
}
