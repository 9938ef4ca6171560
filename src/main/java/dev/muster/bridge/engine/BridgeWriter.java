package dev.muster.bridge.engine;

import dev.muster.bridge.engine.Bridge.Definition;
import dev.muster.bridge.engine.Bridge.Retired;
import dev.muster.bridge.engine.Bridge.Target;
import dev.muster.config.secret.Credentials;
import dev.muster.service.NamespaceChecks;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.store.replicated.write.WriteDecision;
import dev.muster.store.replicated.write.WriteQueues;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import jakarta.inject.Singleton;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Stores the definitions of bridges and marks them as deleted. It runs on any node and never
 * contacts the other registry. The leader notices each change, and then writes or removes the
 * copies.
 */
@Singleton
public class BridgeWriter {
  public static final int PER_NAMESPACE_MAX = 8;
  public static final int PER_CLUSTER_MAX = 128;

  /** How many retired registries of one bridge may be waiting for the removal of their copies. */
  public static final int RETIRED_MAX = 4;

  private final OptimisticWriter writer;
  private final Credentials credentials;

  public BridgeWriter(ReplicatedStore store, Credentials credentials) {
    this.writer = new OptimisticWriter(store, new WriteQueues());
    this.credentials = credentials;
  }

  /** The revision of a stored definition, and whether the write created the bridge. */
  public record Written(long revision, boolean created) {}

  /** The revision of a deletion, and the URLs of the registries in which it abandons copies. */
  public record Deletion(long revision, List<String> abandoned) {}

  /**
   * Creates a bridge or replaces its settings, which the caller must have validated. If the
   * settings address another registry, the current one is retired, and the leader removes the
   * copies from it.
   *
   * <p>Fails if the namespace does not exist, a limit is reached, or the credential cannot be kept
   * or encrypted.
   *
   * @param credential null to keep the stored credential, or empty for none
   */
  public CompletableFuture<Written> put(
      BridgeKey key, BridgeSettings settings, @Nullable String credential) {
    return put(key, settings, credential, (state, before) -> List.of());
  }

  /**
   * Like {@link #put(BridgeKey, BridgeSettings, String)}.
   *
   * @param alongside gets the bridge that is replaced, and returns further changes or throws
   */
  public CompletableFuture<Written> put(
      BridgeKey key,
      BridgeSettings settings,
      @Nullable String credential,
      BiFunction<State, Bridge, List<Change>> alongside) {
    return write(
        state -> put(state, key, settings.inNamespace(key.namespace()), credential, alongside));
  }

  private WriteDecision<Written> put(
      State state,
      BridgeKey key,
      BridgeSettings settings,
      @Nullable String credential,
      BiFunction<State, Bridge, List<Change>> alongside) {
    NamespaceChecks.requireExists(state, key.namespace());
    Bridge before = key.find(state);
    Bridge active = key.findActive(state);
    List<Guard> guards = new ArrayList<>();
    guards.add(new Guard.Exists(NamespaceNodes.path(key.namespace())));
    guards.add(unchanged(state, key, before));
    List<Change> changes = new ArrayList<>();
    changes.add(
        new Change.Ensure(NamespaceNodes.bridges(key.namespace()), NodeLifetime.persistent()));
    if (active != null) {
      changes.addAll(alongside.apply(state, active));
    }
    String encrypted;
    if (credential == null) {
      encrypted = keptCredential(active, settings);
    } else {
      String owner = Bridge.credentialOwner(key.name());
      encrypted =
          credential.isEmpty()
              ? ""
              : credentials.encrypt(state, key.namespace(), owner, credential, guards, changes);
    }

    String id = before == null ? newId() : before.definition().id();
    int generation = before == null ? 1 : before.definition().target().generation();
    if (before == null) {
      checkCount(state, key);
    } else if (active == null || !active.settings().hasSameRemote(settings)) {
      generation++;
      List<Change> retirement = retire(state, before);
      if (!retirement.isEmpty()) {
        Limits.requireAtMost(
            "bridge.cleanups", before.retired().size() + 1L, RETIRED_MAX, "registries");
      }
      changes.addAll(retirement);
      if (before.isRestored(state)) {
        // The old id belongs to the cluster that made the backup, which may still be running.
        id = newId();
      }
    }
    ConfigSettings config =
        settings.type() == BridgeSettings.Type.MUSTER ? settings.config() : null;
    BridgeSettings complete =
        config == null
            ? settings
            : settings.withConfig(
                config.replacing(active == null ? null : active.settings().config()));
    var definition = new Definition(id, new Target(complete, encrypted, generation), false);
    if (before != null && before.definition().equals(definition) && !before.isRestored(state)) {
      return new WriteDecision.Return<>(new Written(before.revision(), false));
    }
    changes.add(Bridge.putDefinition(key.namespace(), key.name(), definition));
    return new WriteDecision.Submit<>(
        new Command.Transact(guards, changes),
        done -> new Written(done.revision(), active == null));
  }

  /**
   * Returns the plaintext credential that the bridge would use after {@link #put}, and stores
   * nothing. Fails where {@code put} would, for example without a master key. May block.
   *
   * @param credential null for the stored credential, or empty for none
   */
  public String previewCredential(
      State state, BridgeKey key, BridgeSettings settings, @Nullable String credential) {
    String owner = Bridge.credentialOwner(key.name());
    if (credential == null) {
      String kept = keptCredential(key.findActive(state), settings);
      return credentials.decryptIfSet(state, key.namespace(), owner, kept);
    }
    if (!credential.isEmpty()) {
      // The result is discarded. Encrypting only shows that a master key is available.
      credentials.encrypt(
          state, key.namespace(), owner, credential, new ArrayList<>(), new ArrayList<>());
    }
    return credential;
  }

  /**
   * Returns the stored, encrypted credential for a write that omits it. Fails if the settings reach
   * anything that the stored ones do not.
   */
  private static String keptCredential(@Nullable Bridge before, BridgeSettings settings) {
    if (before == null || before.definition().target().credential().isEmpty()) {
      return "";
    }
    before.settings().credentialScope(settings).check("credential");
    return before.definition().target().credential();
  }

  private static void checkCount(State state, BridgeKey key) {
    Limits.requireAtMost(
        "namespace.bridges",
        Bridge.list(state, key.namespace()).size() + 1L,
        PER_NAMESPACE_MAX,
        "bridges");
    Limits.requireAtMost(
        "cluster.bridges", Bridge.list(state).size() + 1L, PER_CLUSTER_MAX, "bridges");
  }

  /**
   * Marks a bridge as deleted. The leader then removes its copies, and finally the bridge itself.
   * Fails if the bridge does not exist.
   *
   * @param abandon whether to leave the exported copies in the other registries. A restored bridge
   *     always leaves them.
   */
  public CompletableFuture<Deletion> delete(BridgeKey key, boolean abandon) {
    return delete(key, abandon, new Precondition.None());
  }

  /** Like {@link #delete(BridgeKey, boolean)}, with a condition on the bridge's definition. */
  public CompletableFuture<Deletion> delete(
      BridgeKey key, boolean abandon, Precondition precondition) {
    return write(state -> {
      precondition.require("the bridge '" + key.name() + "'", key.require(state).node());
      return delete(state, key, abandon);
    });
  }

  private static WriteDecision<Deletion> delete(State state, BridgeKey key, boolean abandon) {
    Bridge bridge = key.require(state);
    Definition before = bridge.definition();
    List<Change> changes = new ArrayList<>();
    List<String> abandoned = new ArrayList<>();
    if (abandon || bridge.isRestored(state)) {
      for (Retired retired : bridge.retired()) {
        changes.add(new Change.Delete(bridge.retiredPath(retired.target())));
        abandoned.add(retired.target().settings().url());
      }
      if (mayHaveExports(bridge)) {
        abandoned.add(bridge.settings().url());
      }
      if (!abandoned.isEmpty() && !bridge.isRestored(state)) {
        changes.addAll(AbandonedBridges.add(state, bridge));
      }
    } else if (before.deleted()) {
      return new WriteDecision.Return<>(new Deletion(bridge.revision(), List.of()));
    } else {
      changes.addAll(retire(state, bridge));
    }
    changes.add(
        Bridge.putDefinition(
            key.namespace(), key.name(), new Definition(before.id(), before.target(), true)));
    return new WriteDecision.Submit<>(
        new Command.Transact(List.of(unchanged(state, key, bridge)), changes),
        done -> new Deletion(done.revision(), abandoned));
  }

  /**
   * Returns the change that makes the leader remove the copies from the bridge's current registry.
   * Returns no change if the bridge has exported nothing there, or was restored from a backup.
   */
  private static List<Change> retire(State state, Bridge bridge) {
    Retired retired =
        new Retired(
            bridge.definition().target(), state.plausibleMillis(System.currentTimeMillis()), "");
    return mayHaveExports(bridge) && !bridge.isRestored(state)
        ? List.of(bridge.putRetired(retired))
        : List.of();
  }

  private static boolean mayHaveExports(Bridge bridge) {
    return !bridge.definition().deleted()
        && bridge.status().exportGeneration() == bridge.definition().target().generation();
  }

  /**
   * Returns a guard against concurrent changes of the bridge. For a new bridge, the guard covers
   * all bridges of the cluster, so that concurrent creations cannot exceed a limit together.
   */
  private static Guard unchanged(State state, BridgeKey key, @Nullable Bridge bridge) {
    return bridge == null && state.tree().find(NamespaceNodes.BRIDGES) == null
        ? new Guard.Absent(NamespaceNodes.BRIDGES)
        : new Guard.Unchanged(
            bridge == null ? NamespaceNodes.BRIDGES : key.path(), state.revision());
  }

  private static String newId() {
    return HexFormat.of().toHexDigits(new SecureRandom().nextLong());
  }

  private <T> CompletableFuture<T> write(Function<State, WriteDecision<T>> decide) {
    return writer.run(NamespaceNodes.BRIDGES, Infrastructure.getDefaultWorkerPool(), decide);
  }
}
