package dev.muster.compat.zookeeper.write;

import dev.muster.compat.zookeeper.model.CuratorInstances;
import dev.muster.compat.zookeeper.model.KeeperCode;
import dev.muster.compat.zookeeper.model.ZnodeException;
import dev.muster.compat.zookeeper.model.ZnodePaths;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.Registrant;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.registration.Admission;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.subscription.Protocols;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/**
 * Turns writes to instance nodes into catalog changes. Decisions use this node's state, and guards
 * verify them when the command is applied.
 */
final class Registrations {
  private final State state;
  private final CommandBuilder command;

  Registrations(State state, CommandBuilder command) {
    this.state = state;
    this.command = command;
  }

  /** Returns whether this is the empty container that Curator creates for a service. */
  boolean isNewService(Path path, byte @Nullable [] data, NodeLifetime lifetime) {
    if (path.depth() != InstanceKey.SERVICE_DEPTH
        || !path.isAtOrUnder(InstanceKey.SERVICES)
        || !ZnodePaths.isNamespace(state, path.segment(1))
        || !lifetime.equals(NodeLifetime.container())
        || (data != null && data.length > 0)) {
      return false;
    }
    Node services = state.tree().find(InstanceKey.namespacePath(path.segment(1)));
    if (services != null && services.child(path.name()) == null) {
      DiscoveryLimits.checkServiceLimit(services);
    }
    return InstanceKey.servicePath(path.segment(1), path.name()).equals(path);
  }

  Change.Create create(
      Path path, byte @Nullable [] data, NodeLifetime lifetime, boolean sequential) {
    CuratorInstances.Parsed parsed = CuratorInstances.read(data);
    String id = sequential ? path.name() + ZnodePaths.SEQUENCE_PLACEHOLDER : path.name();
    var attributes =
        new Registrant(Protocols.ZOOKEEPER, null, null).writeTo(admit(path, id, parsed.instance()));
    return new Change.Create(path, parsed.stored(), attributes, lifetime, sequential);
  }

  /**
   * Fails if the node is a bridge's copy, which no client may change or delete. If a registration
   * has replaced it by the time of the commit, the client gets a retryable error.
   */
  void rejectCopy(Path path) {
    Node node = InstanceKey.isInstance(path) ? state.tree().find(path) : null;
    if (node != null && Copies.isCopy(node)) {
      command.require(
          new Guard.Created(path, node.stat().createdRevision()), KeeperCode.OPERATION_TIMEOUT);
      throw new ZnodeException(KeeperCode.NO_NODE);
    }
  }

  /** Updates an instance. Its attributes update too if it has moved to another host. */
  Change update(Path path, byte @Nullable [] data) {
    Node node = state.tree().find(path);
    CuratorInstances.Parsed parsed = CuratorInstances.read(data);
    PSortedMap<String, String> attributes = admit(path, path.name(), parsed.instance());
    if (node == null || node.attributes().equals(attributes)) {
      return new Change.SetData(path, parsed.stored());
    }
    command.require(
        new Guard.AttributesVersion(path, node.stat().attributesVersion()),
        KeeperCode.OPERATION_TIMEOUT);
    return new Change.Put(path, parsed.stored(), attributes);
  }

  /**
   * Admits the instance and returns its attributes. If they are stale at commit, the client gets a
   * retryable error.
   */
  private PSortedMap<String, String> admit(Path path, String id, Instance instance) {
    Admission admission =
        Admission.admit(new InstanceKey(path.segment(1), path.segment(2), id), instance, state);
    admission.guards().forEach(guard -> command.require(guard, KeeperCode.OPERATION_TIMEOUT));
    admission.replacedCopies().forEach(command::add);
    return admission.attributes();
  }

  /**
   * Checks the version that {@link CuratorInstances#render} reports, which is not the stored one.
   */
  void requireVersion(Path path, int version) {
    Node instance = state.tree().find(path);
    if (instance == null) {
      command.require(new Guard.Version(path, version));
      return;
    }
    if (CuratorInstances.render(state, path, instance).stat().version() != version) {
      throw new ZnodeException(KeeperCode.BAD_VERSION);
    }
    command.require(new Guard.Version(path, instance.stat().version()));
    command.require(
        new Guard.AttributesVersion(path, instance.stat().attributesVersion()),
        KeeperCode.BAD_VERSION);
  }
}
