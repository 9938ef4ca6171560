package dev.muster.bridge.engine;

import dev.muster.bridge.engine.RegionExport.Exported;
import dev.muster.bridge.engine.RegionExport.RemovedCopy;
import dev.muster.bridge.engine.RemoteRegistry.Problem;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.instance.InstanceLimits;
import dev.muster.discovery.instance.OriginMark;
import dev.muster.error.MusterException;
import dev.muster.store.core.Guard;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.Path;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.session.Sessions;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Stores the copies that another region's bridge exports to this cluster. It runs on any node.
 *
 * <p>The sender planned its writes from a listing that may be out of date. So they are planned
 * again here, against the current instances, and are written like the imports of a local bridge.
 */
@Singleton
public class RegionImporter {
  private final ReplicatedStore store;
  private final Sessions sessions;
  private final InstanceLimits limits;

  public RegionImporter(ReplicatedStore store, Sessions sessions, InstanceLimits limits) {
    this.store = store;
    this.sessions = sessions;
    this.limits = limits;
  }

  /** Renews the bridge's lease and writes its copies. An invalid copy becomes a problem. Blocks. */
  public Exported write(String namespace, RegionExport export) {
    Path lease = RegionLeases.path(namespace, export.bridgeId());
    RegionLeases.renew(store, sessions, lease, export.retainSeconds());
    Set<RemovedCopy> removed = new HashSet<>(export.remove());
    List<Problem> problems = new ArrayList<>();
    Set<RemovedCopy> rejected = new HashSet<>();
    Map<String, List<Entry>> originals = new HashMap<>();
    for (RegionInstance sent : export.put()) {
      try {
        Entry original = original(sent, export.bridgeId());
        originals.computeIfAbsent(sent.service(), service -> new ArrayList<>()).add(original);
      } catch (MusterException | LimitExceededException invalid) {
        problems.add(new Problem(sent.service(), sent.id(), String.valueOf(invalid.getMessage())));
        // The old copy can no longer follow the original's health, so it must not stay.
        rejected.add(new RemovedCopy(sent.service(), sent.id()));
      }
    }
    Set<String> services = new TreeSet<>(originals.keySet());
    removed.addAll(rejected);
    removed.forEach(copy -> services.add(copy.service()));

    // The names of local bridges have no '@'.
    var owner =
        new CopyOwner(
            namespace,
            "region@" + export.bridgeId(),
            export.bridgeId(),
            BridgeSettings.Type.MUSTER,
            List.of(new Guard.Exists(lease)));
    SyncResult result =
        new ImportWriter(store, limits, store.clock(), owner)
            .writeOnly(
                services,
                (service, local) ->
                    CopyPlan.of(
                            originals.getOrDefault(service, List.of()),
                            local,
                            original -> Objects.requireNonNull(OriginMark.of(original.instance())),
                            RemoteRegistry::defaultCopyIds)
                        .removingOnly(id ->
                            removed.contains(new RemovedCopy(service, id))
                                || rejected.contains(
                                    new RemovedCopy(service, id.replaceFirst("@[^@]*$", "")))));
    problems.addAll(result.problems);
    long version = store.local().tree().subtreeRevision(NamespaceNodes.services(namespace));
    return new Exported(version, result.copies, problems);
  }

  private static Entry original(RegionInstance sent, String bridgeId) {
    DiscoveryLimits.checkName("service", sent.service());
    RemoteInstance decoded = sent.toRemote();
    OriginMark mark = OriginMark.of(decoded.instance());
    if (mark == null || !mark.bridgeId().equals(bridgeId)) {
      throw new InvalidInstanceException("metadata", "must have the bridge's " + OriginMark.KEY);
    }
    return new Entry(
        sent.id(),
        decoded.instance(),
        sent.health(),
        sent.drained(),
        sent.kind() == RegionInstance.Kind.DEAD ? Entry.Role.DEAD_ORIGINAL : Entry.Role.ORIGINAL,
        "",
        decoded.payload());
  }
}
