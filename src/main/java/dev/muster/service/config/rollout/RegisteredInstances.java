package dev.muster.service.config.rollout;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.access.AccessNodes;
import dev.muster.access.permission.Address;
import dev.muster.access.permission.Verb;
import dev.muster.access.role.Authorizer;
import dev.muster.config.application.process.Credential;
import dev.muster.config.application.process.ProcessRecord.Identity;
import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.rights.ProcessCredentials;
import dev.muster.discovery.Registrant;
import dev.muster.discovery.catalog.Failover;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.history.ServiceRecord;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.service.Addresses;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.memory.Heap;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** Supplies a service's instances to the join with configuration clients. */
public final class RegisteredInstances implements RegisteredInstance.Decoder {
  /** The metadata entry in which an instance can name its configuration client. */
  private static final String CLIENT_KEY = "muster.client";

  private static final Authorizer AUTHORIZER = new Authorizer();

  private static final int CACHED_INSTANCES_MAX = 200_000;

  /** Keyed by the identity of a service's node, so that only changed services are decoded. */
  private static final Cache<Node, List<RegisteredInstance>> DECODED =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .weakKeys()
          .maximumWeight(Heap.scaled(CACHED_INSTANCES_MAX))
          .weigher((Node service, List<RegisteredInstance> instances) -> 1 + instances.size())
          .build();

  @Override
  public List<RegisteredInstance> instances(String service, Node node) {
    return DECODED.get(
        node,
        key ->
            Failover.OWN.instances(node).entrySet().stream()
                .map(child -> decode(service, child.getKey(), child.getValue()))
                .toList());
  }

  /**
   * Trusts the copies of a bridge, which an administrator has set up, and the services that the
   * process may register itself. The rights of an unknown or revoked credential restrict nothing,
   * so that a process keeps its instance while its token is rotated.
   */
  @Override
  public BiPredicate<Identity, RegisteredInstance> trust(State state, String namespace) {
    Map<List<?>, Boolean> allowed = new HashMap<>();
    var services = state.tree().children(NamespaceNodes.services(namespace));
    return (process, instance) -> {
      Credential credential = process.credential();
      if (credential == null || credential.name().isEmpty()) {
        return true;
      }
      Node service = services.get(instance.service());
      Node node = service == null ? null : InstanceKey.instances(service).get(instance.id());
      return (node != null && Copies.isCopy(node))
          || allowed.computeIfAbsent(
              List.of(credential, instance.service()),
              any ->
                  mayRegister(state, credential, Addresses.service(namespace, instance.service())));
    };
  }

  private static boolean mayRegister(State state, Credential credential, Address service) {
    // Expiry is ignored, because the join must depend only on the state.
    var caller = ProcessCredentials.identity(state, credential, 0);
    return caller == null || AUTHORIZER.isAllowedAtOrBelow(state, caller, Verb.REGISTER, service);
  }

  @Override
  public @Nullable Long lastEventMillis(State state, String namespace, String service) {
    return ServiceRecord.lastWriteMillis(
        state, NamespaceNodes.services(namespace).trustedChild(service));
  }

  @Override
  public long trustRevision(State state) {
    Node access = state.tree().find(AccessNodes.PATH);
    return access == null ? 0 : access.stat().subtreeRevision();
  }

  private static RegisteredInstance decode(String service, String id, Node node) {
    Health health = InstanceStatus.health(node);
    Long since =
        health != Health.CRITICAL
            ? null
            : InstanceStatus.of(node).components().values().stream()
                .filter(component -> component.health() == Health.CRITICAL)
                .map(InstanceStatus.Component::sinceMillis)
                .min(Long::compare)
                .orElse(null);
    Registrant registrant = Registrant.of(node);
    String declared = declaredClient(node);
    return new RegisteredInstance(
        service,
        id,
        StoredInstance.scanAddress(node),
        ports(node),
        registrant == null ? null : registrant.address(),
        declared == null && registrant != null ? registrant.client() : declared,
        health.text(),
        since == null ? null : InstanceStatus.reason(node),
        Registrant.restarts(node),
        since,
        since != null && InstanceStatus.of(node).isLeaseExpired(),
        InstanceStatus.isDraining(node) || InstanceStatus.isInMaintenance(node),
        node.stat().createdRevision(),
        node.stat().createdMillis());
  }

  /** Decodes the instance only if it may have more than its main port. */
  private static List<Integer> ports(Node node) {
    List<Integer> ports = new ArrayList<>(List.of(StoredInstance.scanPort(node)));
    String json = node.data().utf8();
    if (json.contains("\"ports\"") || json.contains(Instance.MANAGEMENT_PORT_KEY)) {
      Instance instance = StoredInstance.of(node).instance();
      instance.ports().forEach(named -> ports.add(named.number()));
      instance.managementPortInMetadata().ifPresent(ports::add);
    }
    return List.copyOf(ports);
  }

  /** Decodes the metadata only if it may have the entry. */
  private static @Nullable String declaredClient(Node node) {
    return node.data().utf8().contains(CLIENT_KEY)
        ? StoredInstance.of(node).instance().metadata().get(CLIENT_KEY)
        : null;
  }
}
