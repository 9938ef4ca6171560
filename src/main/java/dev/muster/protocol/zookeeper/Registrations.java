package dev.muster.protocol.zookeeper;

import dev.muster.core.Change;
import dev.muster.core.Guard;
import dev.muster.core.Life;
import dev.muster.core.Node;
import dev.muster.core.Path;
import dev.muster.core.State;
import dev.muster.discovery.Discovery;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.Instance;
import dev.muster.discovery.InstanceKey;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/**
 * What one transaction does to the instances of services, which are in the catalog of all. Judged
 * by what this node has applied; what that depends on is demanded where the transaction is.
 */
final class Registrations {
  private final State state;
  private final Demands demands;

  /** Takes what has to hold, and what the client is told if it does not; 0 for what is refused. */
  interface Demands {
    void require(Guard guard, int code);
  }

  Registrations(State state, Demands demands) {
    this.state = state;
    this.demands = demands;
  }

  /**
   * Whether a node is a service without instances, as Curator begins one. It goes by itself if none
   * come.
   */
  boolean isNewService(Path path, byte @Nullable [] data, Life life) {
    if (path.depth() != InstanceKey.SERVICE_DEPTH
        || !path.isAtOrUnder(InstanceKey.SERVICES)
        || !ClientPaths.isNamespace(state, path.segment(1))
        || !life.equals(Life.container())
        || (data != null && data.length > 0)) {
      return false;
    }
    Node services = state.tree().find(InstanceKey.namespacePath(path.segment(1)));
    if (services != null && services.child(path.name()) == null) {
      DiscoveryLimits.demandRoomForService(services);
    }
    return InstanceKey.servicePath(path.segment(1), path.name()).equals(path);
  }

  /** An instance that Curator's discovery registers, as the catalog keeps it. */
  Change.Create create(Path path, byte @Nullable [] data, Life life, boolean sequential) {
    CuratorInstances.Written written = CuratorInstances.read(data);
    String id = sequential ? path.name() + Transaction.FIRST_NUMBER : path.name();
    return new Change.Create(
        path, written.stored(), admitted(path, id, written.instance()), life, sequential);
  }

  /** What becomes of an instance that is there: it may be on another host now. */
  Change change(Path path, byte @Nullable [] data) {
    CuratorInstances.Written written = CuratorInstances.read(data);
    PSortedMap<String, String> attributes = admitted(path, path.name(), written.instance());
    Node node = state.tree().find(path);
    if (node == null || node.attributes().equals(attributes)) {
      return new Change.SetData(path, written.stored());
    }
    demands.require(
        new Guard.AttributesVersion(path, node.stat().attributesVersion()),
        KeeperCode.OPERATION_TIMEOUT);
    return new Change.Put(path, written.stored(), attributes);
  }

  /** The attributes that an instance's node has to have. Clients try again if that changes. */
  private PSortedMap<String, String> admitted(Path path, String id, Instance instance) {
    Discovery.Admission admission =
        Discovery.admit(new InstanceKey(path.segment(1), path.segment(2), id), instance, state);
    demands.require(admission.standing(), KeeperCode.OPERATION_TIMEOUT);
    return admission.attributes();
  }

  /** Clients know another version than the core: see {@link CuratorInstances}. */
  void demandVersion(Path path, int version) {
    Node instance = state.tree().find(path);
    if (instance == null) {
      demands.require(new Guard.Version(path, version), 0);
      return;
    }
    if (CuratorInstances.shown(state, path, instance).stat().version() != version) {
      throw new RequestException(KeeperCode.BAD_VERSION);
    }
    demands.require(new Guard.Version(path, instance.stat().version()), 0);
    demands.require(
        new Guard.AttributesVersion(path, instance.stat().attributesVersion()),
        KeeperCode.BAD_VERSION);
  }
}
