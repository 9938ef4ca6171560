package dev.muster.bridge.service;

import static dev.muster.concurrent.Blocking.await;
import static dev.muster.concurrent.Blocking.runOnWorker;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.Verb;
import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.engine.BridgeKey;
import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.BridgeWriter;
import dev.muster.bridge.engine.BridgeWriter.Deletion;
import dev.muster.bridge.engine.ConfigSettings;
import dev.muster.bridge.follow.FollowedServers;
import dev.muster.bridge.follow.RegionLag;
import dev.muster.bridge.follow.RoleChanges;
import dev.muster.bridge.follow.TriggerWriter;
import dev.muster.bridge.service.BridgeView.BridgeList;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.outbound.OutboundPolicy;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Deleted;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.ServiceOperation;
import dev.muster.service.StateWait;
import dev.muster.service.Versioned;
import dev.muster.service.cluster.ClusterService;
import dev.muster.service.namespace.NamespaceBridges;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Precondition;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads, stores, syncs and deletes bridges on behalf of a caller. */
@Singleton
public class BridgeService implements NamespaceBridges {
  /**
   * How long a write waits for the leader to act on it, before it responds with the current status.
   */
  public static final int WAIT_SECONDS = 5;

  private static final Duration WAIT = Duration.ofSeconds(WAIT_SECONDS);

  private final ReplicatedStore store;
  private final BridgeWriter writer;
  private final RoleChanges roles;
  private final TriggerWriter triggers;
  private final BlockingQueries queries;
  private final OutboundPolicy outbound;
  private final RegionLag lag;

  BridgeService(
      ReplicatedStore store,
      BridgeWriter writer,
      RoleChanges roles,
      TriggerWriter triggers,
      BlockingQueries queries,
      OutboundPolicy outbound,
      RegionLag lag) {
    this.store = store;
    this.writer = writer;
    this.roles = roles;
    this.triggers = triggers;
    this.queries = queries;
    this.outbound = outbound;
    this.lag = lag;
  }

  public record BridgeSyncStarted(String name, long revision) {}

  public Uni<Versioned<BridgeList>> list(Call call, String namespace, ReadOptions options) {
    return read(
        call,
        NamespaceChecks.requireName(namespace),
        options,
        state -> {
          NamespaceChecks.requireExists(state, namespace);
          return new BridgeList(
              Bridge.list(state, namespace).stream()
                  .map(bridge -> BridgeView.of(call, state, bridge, lag))
                  .toList());
        });
  }

  public Uni<Versioned<BridgeView>> get(Call call, BridgeKey key, ReadOptions options) {
    return read(call, key.namespace(), options, state -> view(call, state, key));
  }

  /**
   * Stores a bridge, and returns it once the leader has finished a pass or {@link #WAIT_SECONDS}
   * have passed. The bridge is stored even if the other server is down. Fails if a setting is
   * invalid, or if the caller lacks a permission for something that the bridge reads or writes.
   *
   * @param credential null to keep the stored credential, or empty for none
   */
  public Uni<Versioned<BridgeView>> put(
      Call call, BridgeKey key, BridgeSettings requested, @Nullable String credential) {
    BridgeSettings settings = withDefaultLabels(call, requested);
    ServiceOperation operation = authorize(call, Action.BRIDGE_PUT, key, settings);
    // Changing or promoting a bridge that has consent decides which tokens stay valid here.
    Consumer<BridgeSettings> authorizeChange =
        replaced -> {
          if (replaced.followsAccess()) {
            call.require(Verb.ADMIN, FailoverService.ACCESS);
          }
        };
    return operation.runBlocking(() -> {
      runOnWorker(() -> BridgeRules.check(settings, credential, outbound));
      // Only now, because the rules reject a URL with a password, which must not be audited.
      audit(call, Action.BRIDGE_PUT, key, auditDetails(settings));
      var written = await(roles.putBridge(key, settings, credential, authorizeChange));
      awaitPass(key, written.revision());
      return await(queries.read(call, ReadOptions.LOCAL, state -> view(call, state, key)))
          .createdIf(written.created());
    });
  }

  private BridgeView view(Call call, State state, BridgeKey key) {
    return BridgeView.of(call, state, key.require(state), lag);
  }

  /**
   * A standby of a whole namespace follows its labels if the caller may create their namespaces.
   */
  private BridgeSettings withDefaultLabels(Call call, BridgeSettings settings) {
    ConfigSettings config = FollowedServers.region(settings);
    return config != null
            && config.labels() == null
            && config.prefixes().isEmpty()
            && call.isAllowed(Verb.ADMIN, Addresses.NAMESPACES)
        ? settings.withConfig(
            new ConfigSettings(
                config.prefixes(),
                config.intervalSeconds(),
                config.rollout(),
                true,
                config.access(),
                config.overtaking()))
        : settings;
  }

  private static Map<String, String> auditDetails(BridgeSettings settings) {
    return Map.of(
        "type", settings.type().text(),
        "url", settings.url(),
        "direction", settings.direction().text(),
        "config", Boolean.toString(settings.config() != null),
        "access", Boolean.toString(settings.followsAccess()),
        "secrets", Boolean.toString(settings.kubernetes().secrets()));
  }

  private void awaitPass(BridgeKey key, long revision) {
    StateWait.until(
        store,
        key.path(),
        WAIT,
        state -> {
          Bridge bridge = key.find(state);
          return bridge == null || bridge.status().revision() >= revision;
        });
  }

  /**
   * Asks the leader to sync the bridge's configuration, and does not wait for the sync. Fails if
   * the bridge follows no configuration.
   *
   * @param force whether to overwrite the edits made on Muster so far, and confirm a mass deletion
   */
  public Uni<Versioned<BridgeSyncStarted>> sync(Call call, BridgeKey key, boolean force) {
    return administer(call, Action.BRIDGE_SYNC, key)
        .requiring(Verb.PUBLISH, Addresses.configs(key.namespace()))
        .submit(
            () -> {
              audit(call, Action.BRIDGE_SYNC, key, Map.of("force", Boolean.toString(force)));
              return triggers.put(key, force);
            },
            at -> Versioned.at(at, new BridgeSyncStarted(key.name(), at)).acceptedIf(true));
  }

  /**
   * Deletes a bridge, and waits up to {@link #WAIT_SECONDS} for the removal of its copies. If the
   * bridge still exists then, the result is marked as accepted, and warns of the registries that
   * still hold copies.
   *
   * @param force whether to leave the copies in the other registry
   */
  public Uni<Versioned<Deleted>> delete(
      Call call, BridgeKey key, boolean force, Precondition precondition) {
    audit(call, Action.BRIDGE_DELETE, key, Map.of("force", Boolean.toString(force)));
    return administer(call, Action.BRIDGE_DELETE, key)
        .runBlocking(() -> {
          Deletion deletion = await(writer.delete(key, force, precondition));
          StateWait.until(store, key.path(), WAIT, state -> isSettled(state, key));
          return result(store.local(), key, deletion);
        });
  }

  @Override
  public void deleteAll(String namespace) {
    List<BridgeKey> keys =
        Bridge.list(store.local(), namespace).stream()
            .map(bridge -> new BridgeKey(namespace, bridge.name()))
            .toList();
    keys.forEach(key -> await(writer.delete(key, false)));
    StateWait.until(
        store,
        NamespaceNodes.bridges(namespace),
        WAIT,
        state -> keys.stream().allMatch(key -> isSettled(state, key)));
    List<String> names = Bridge.list(store.local(), namespace).stream().map(Bridge::name).toList();
    if (!names.isEmpty()) {
      throw new MusterException(
          ErrorCode.NAMESPACE_HAS_BRIDGES,
          "Namespace '%s' still exists, because the deleted bridges %s have not removed all their copies yet. Retry, or delete them with ?force=true to leave the copies."
              .formatted(namespace, names));
    }
  }

  /**
   * Returns whether a deleted bridge is gone, or a registry has failed so that waiting is
   * pointless.
   */
  private static boolean isSettled(State state, BridgeKey key) {
    Bridge bridge = key.find(state);
    return bridge == null
        || bridge.retired().stream().anyMatch(retired -> !retired.error().isEmpty());
  }

  private static Versioned<Deleted> result(State state, BridgeKey key, Deletion deletion) {
    List<String> warnings = new ArrayList<>();
    deletion.abandoned().forEach(url -> warnings.add("The copies at " + url + " were left there."));
    Bridge remaining = key.find(state);
    for (Bridge.Retired retired :
        remaining == null ? List.<Bridge.Retired>of() : remaining.retired()) {
      warnings.add(
          "The copies at %s are still being removed. %s"
              .formatted(retired.target().settings().url(), retired.error())
              .strip());
    }
    Deleted deleted =
        new Deleted(
            key.name(),
            deletion.revision(),
            remaining == null ? "deleted" : "deleting",
            warnings.isEmpty() ? null : warnings);
    return Versioned.at(state.revision(), deleted).acceptedIf(remaining != null);
  }

  private <T> Uni<Versioned<T>> read(
      Call call, String namespace, ReadOptions options, Function<State, T> reader) {
    return call.perform(Action.READ, Addresses.services(namespace))
        .run(() -> queries.read(call, options, reader));
  }

  /**
   * Returns an operation that requires the permissions for everything that a bridge with these
   * settings reads and writes.
   */
  static ServiceOperation authorize(
      Call call, Action action, BridgeKey key, BridgeSettings settings) {
    ServiceOperation operation = administer(call, action, key);
    if (settings.imports()) {
      operation.requiring(Verb.REGISTER, Addresses.services(key.namespace()));
    }
    operation.requiring(Verb.READ, Addresses.services(key.namespace()));
    if (settings.type() == BridgeSettings.Type.KUBERNETES && settings.url().isEmpty()) {
      // The pod's service account serves the whole cluster, and may reach other teams' objects.
      operation.requiring(Verb.ADMIN, ClusterService.CLUSTER);
    }
    if (settings.kubernetes().configMaps() || settings.kubernetes().secrets()) {
      operation.requiring(Verb.READ, Addresses.configs(key.namespace()));
    }
    if (settings.kubernetes().secrets()) {
      operation.requiring(Verb.REVEAL, Addresses.configs(key.namespace()));
    }
    if (settings.config() != null && settings.config().followsLabels()) {
      operation.requiring(Verb.ADMIN, Addresses.NAMESPACES);
    }
    if (settings.followsAccess()) {
      operation.requiring(Verb.ADMIN, FailoverService.ACCESS);
    }
    if (settings.config() != null) {
      // The result shows whether a key equals its item, which would confirm a guess of a secret.
      List.of(Verb.PUBLISH, Verb.READ, Verb.REVEAL)
          .forEach(verb -> operation.requiring(verb, Addresses.configs(key.namespace())));
    }
    return operation;
  }

  /** Returns an operation on the bridge's namespace, whose audit event names the bridge. */
  private static ServiceOperation administer(Call call, Action action, BridgeKey key) {
    return call.withAuditSubject(address(key))
        .perform(action, Addresses.namespace(key.namespace()));
  }

  private static void audit(Call call, Action action, BridgeKey key, Map<String, String> details) {
    call.recordAuditDetails(action, String.join("/", address(key).segments()), details);
  }

  private static Address address(BridgeKey key) {
    return Addresses.namespace(key.namespace(), "bridges", key.name());
  }
}
