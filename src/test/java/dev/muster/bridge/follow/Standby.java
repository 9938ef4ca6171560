package dev.muster.bridge.follow;

import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.engine.BridgeKey;
import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.BridgeWriter;
import dev.muster.bridge.engine.ConfigSettings;
import dev.muster.bridge.engine.KubernetesSettings;
import dev.muster.config.change.Planner;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.secret.Credentials;
import dev.muster.config.secret.Secrets;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.gitsource.SourceCopies;
import dev.muster.outbound.OutboundPolicy;
import dev.muster.outbound.RemoteException;
import dev.muster.store.core.Node;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.peer.MemoryPeers;
import java.util.List;

/**
 * A namespace in one of two regions, which can follow the other. Its work runs on the test's
 * thread.
 */
public final class Standby {
  private static final OutboundPolicy LOOPBACK = OutboundPolicy.of("127.0.0.1/32");

  public final LocalStore store;
  public final Secrets secrets;
  final String namespace;
  final BridgeKey key;
  final RoleChanges roles;
  final BridgeWriter bridges;

  /** Whether this region's administrators trust the other's bridge. */
  boolean consents = true;

  boolean isReachable = true;
  String url = "http://127.0.0.1:1";

  private final SourceCopies sources;
  private final RegionLag lag;
  private Standby other;

  public Standby(LocalStore store, Secrets secrets, String namespace) {
    this.store = store;
    this.secrets = secrets;
    this.namespace = namespace;
    this.key = new BridgeKey(namespace, "other");
    this.sources = new SourceCopies(new Credentials(secrets), LOOPBACK);
    this.bridges = new BridgeWriter(store, new Credentials(secrets));
    this.roles = new RoleChanges(store, bridges, sources);
    this.lag = new RegionLag(store, new MemoryPeers("leader"));
  }

  /** Creates a cluster with a namespace. The offset of its clock tells it from other clusters. */
  public static Standby create(String masterKey, String namespace, long skewMillis) {
    var store = new LocalStore(() -> System.currentTimeMillis() + skewMillis, Runnable::run);
    new Namespaces(store).ensure(namespace).join();
    return new Standby(store, new Secrets(TestMasterKeys.of(masterKey)), namespace);
  }

  public FollowStatus follow(Standby primary, boolean labels, boolean access) {
    other = primary;
    put(new ConfigSettings(List.of(), 1, null, labels, access, null));
    return poll();
  }

  public void promote() {
    put(null);
  }

  private void put(ConfigSettings config) {
    var settings =
        new BridgeSettings(
            BridgeSettings.Type.MUSTER,
            other.url,
            BridgeSettings.Direction.IMPORT,
            List.of("*"),
            0,
            "",
            other.namespace,
            "",
            config,
            "",
            KubernetesSettings.NONE);
    roles.putBridge(key, settings, null, replaced -> {}).join();
  }

  private Bridge bridge() {
    return key.require(store.local());
  }

  private RemoteKeys keys() {
    return new SnapshotKeys(
        () -> {
          if (!other.isReachable) {
            throw new RemoteException("Connection refused");
          }
          var rights = SnapshotKeys.rights(other.consents, bridge().settings().followsAccess());
          return new SetupReader(
              other.store.local(), other.namespace, other.secrets, other.sources, rights);
        },
        id -> other.roles.supersede(other.namespace, id).join());
  }

  /** Syncs as a new leader does. */
  public FollowStatus poll() {
    var target = FollowedServers.target(store.local(), bridge());
    new Follower(store, secrets, target, this::keys, System::currentTimeMillis, lag).poll();
    return FollowedServers.status(store.local(), bridge());
  }

  public FollowStatus force() {
    new TriggerWriter(store).put(key, true).join();
    return poll();
  }

  /** Does what the leader does for a namespace that has stopped following. */
  public OldPrimary upkeep() {
    var upkeep = new StandbyUpkeep(store, secrets, (state, bridge) -> keys(), namespace);
    upkeep.poll();
    upkeep.poll();
    Bridge bridge = key.find(store.local());
    return bridge == null ? null : new FailoverGaps(store.local(), bridge).oldPrimary();
  }

  /** Returns the kind and name of each gap. */
  public List<String> gaps() {
    return new FailoverGaps(store.local(), bridge())
        .list(sources, LOOPBACK, System.currentTimeMillis()).stream()
            .map(gap -> (gap.kind() + " " + gap.name()).strip())
            .toList();
  }

  /** Returns the text of an item, or null if it does not exist. */
  public String content(String item) {
    Node node = Configs.find(store.local(), namespace, item);
    return node == null
        ? null
        : new Planner(secrets)
            .decrypt(store.local(), namespace, item, Content.of(node))
            .data()
            .utf8();
  }
}
