package dev.muster.bridge.engine;

import dev.muster.discovery.instance.InstanceLifetime;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.Session;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.session.Sessions;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.pcollections.TreePMap;

/**
 * The leases of other regions' bridges that export to this cluster.
 *
 * <p>The node {@code /muster/regions/{namespace}/{bridge id}} exists as long as the bridge has
 * copies here, and holds its {@code retainSeconds}. Its child {@code alive} belongs to a session
 * that each export renews, so renewals stay out of the Raft log.
 */
final class RegionLeases {
  private static final String ALIVE = "alive";

  private RegionLeases() {}

  static Path path(String namespace, String bridgeId) {
    return NamespaceNodes.REGIONS.child(namespace).child(bridgeId);
  }

  static boolean isAlive(Node lease) {
    return lease.child(ALIVE) != null;
  }

  static long retainMillis(Node lease) {
    return TimeUnit.SECONDS.toMillis(
        Long.parseLong(new String(lease.data().array(), StandardCharsets.UTF_8)));
  }

  /** Renews a lease, or creates it if it is missing or has expired. Blocks. */
  static void renew(ReplicatedStore store, Sessions sessions, Path path, int retainSeconds) {
    Bytes data = Bytes.utf8(Integer.toString(retainSeconds));
    State state = store.local();
    Node lease = state.tree().find(path);
    Session held = InstanceLifetime.sessionOf(state.tree().find(path.child(ALIVE)), state);
    boolean isRenewed = held != null && sessions.renew(held.id()).join();
    if (isRenewed && lease != null && lease.data().equals(data)) {
      return;
    }
    List<Change> changes = new ArrayList<>();
    changes.add(new Change.Ensure(NamespaceNodes.REGIONS, NodeLifetime.persistent()));
    changes.add(new Change.Ensure(path.parent(), NodeLifetime.container()));
    changes.add(new Change.Put(path, data, TreePMap.empty()));
    if (!isRenewed) {
      String owner = "region bridge " + path.name();
      long session = sessions.open(RegionMonitor.SILENCE_MILLIS, owner).join().id();
      var lifetime = new NodeLifetime.Ephemeral(session);
      changes.add(
          new Change.Create(path.child(ALIVE), Bytes.EMPTY, TreePMap.empty(), lifetime, false));
    }
    Reply reply = store.submit(new Command.Transact(List.of(), changes)).join();
    // A concurrent export may have created the lease first.
    if (store.local().tree().find(path.child(ALIVE)) == null) {
      RejectedException.requireDone(reply);
    }
  }
}
