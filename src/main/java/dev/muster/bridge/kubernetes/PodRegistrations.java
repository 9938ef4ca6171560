package dev.muster.bridge.kubernetes;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.engine.SyncContext;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.GuardedWrites;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceAddresses;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.instance.OriginMark;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Ends the traffic to pods that have registered themselves, without waiting for their leases.
 *
 * <p>An instance at a pod's address is bound to that pod by an attribute, so that a later leader,
 * too, can tell the pod from one that reuses the address. The instance is in maintenance while its
 * pod terminates, and is removed once the pod no longer has the address. One thread at a time may
 * use this class.
 */
final class PodRegistrations {
  private static final String ATTRIBUTE = "pod";

  /** The UID in the binding of an instance that has registered again after its pod was deleted. */
  private static final String DELETED = "deleted";

  private static final int TRANSACTION_INSTANCES_MAX = 250;

  /** Matches the end of a pod's DNS name, after its host name and subdomain. */
  private final Pattern domain;

  /**
   * The instances that were removed recently. The process of a deleted pod may still be running.
   */
  private final Cache<List<String>, Boolean> removed =
      Caffeine.newBuilder().expireAfterWrite(Duration.ofMinutes(10)).maximumSize(10_000).build();

  PodRegistrations(String kubernetesNamespace) {
    domain = Pattern.compile("\\." + Pattern.quote(kubernetesNamespace) + "(\\.svc(\\..*)?)?$");
  }

  /**
   * The result of a pass.
   *
   * @param registered the service and the pod's UID of each bound instance whose lease has not
   *     expired
   * @param isComplete false if a write conflicted or was left to the next pass
   */
  record Outcome(Set<List<String>> registered, boolean isComplete) {}

  /**
   * The value of the attribute.
   *
   * @param owner the bridge that watches the pod
   * @param endpoint the instance's address and port at the time. An instance that changes them is
   *     another process.
   */
  private record Binding(String owner, String uid, String endpoint) {
    static @Nullable Binding of(Node instance) {
      String text = instance.attributes().get(ATTRIBUTE);
      String[] parts = text == null ? null : text.split(" ", 3);
      return parts == null ? null : new Binding(parts[0], parts[1], parts[2]);
    }

    String text() {
      return String.join(" ", owner, uid, endpoint);
    }
  }

  /** Brings the instances of the bridge's namespace in line with its pods. Blocks. */
  Outcome update(SyncContext context, Bridge bridge, List<Pod> pods) {
    var plan = new Plan(context.store().local(), bridge, pods);
    bridge
        .services(plan.state)
        .forEach(
            (service, node) ->
                InstanceKey.instances(node)
                    .forEach((id, instance) -> plan.add(service, id, instance)));
    // A conflict with a pod that is starting must not delay the pods that are stopping.
    boolean hasStopped = commit(context, bridge, plan.stops);
    boolean hasBound = commit(context, bridge, plan.others);
    return new Outcome(plan.registered, hasStopped && hasBound);
  }

  private static boolean commit(SyncContext context, Bridge bridge, List<List<Change>> writes) {
    List<Change> changes =
        writes.stream().limit(TRANSACTION_INSTANCES_MAX).flatMap(List::stream).toList();
    return changes.isEmpty()
        || (context.commit(bridge, changes) && writes.size() <= TRANSACTION_INSTANCES_MAX);
  }

  private static String owner(Bridge bridge) {
    return bridge.definition().id() + "/" + bridge.definition().target().generation();
  }

  /** Collects the writes of one pass, each as the changes of one instance. */
  private final class Plan {
    final State state;
    final Set<List<String>> registered = new HashSet<>();
    final List<List<Change>> stops = new ArrayList<>();
    final List<List<Change>> others = new ArrayList<>();
    private final String namespace;
    private final String owner;
    private final Set<String> otherOwners = new HashSet<>();
    private final Map<String, Pod> byAddress = new HashMap<>();

    Plan(State state, Bridge bridge, List<Pod> pods) {
      this.state = state;
      namespace = bridge.namespace();
      owner = owner(bridge);
      Bridge.list(state, namespace).forEach(each -> otherOwners.add(owner(each)));
      otherOwners.remove(owner);
      for (Pod pod : pods) {
        pod.addresses()
            .forEach(address -> byAddress.merge(address, pod, BinaryOperator.maxBy(Pod.BY_CLAIM)));
      }
    }

    void add(String service, String id, Node node) {
      Binding stored = Binding.of(node);
      if (Copies.isCopy(node) || (stored != null && otherOwners.contains(stored.owner))) {
        return;
      }
      Instance instance = StoredInstance.of(node).instance();
      String endpoint = OriginMark.endpoint(instance);
      String boundUid =
          stored != null && stored.owner.equals(owner) && stored.endpoint.equals(endpoint)
              ? stored.uid
              : null;
      Pod pod = podAt(instance, node.stat().lifetime().isEphemeral());
      List<String> registration = List.of(service, id, endpoint);
      Path path = InstanceKey.SERVICES.child(namespace).child(service).child(id);

      if (boundUid != null && !boundUid.equals(pod == null ? DELETED : pod.uid())) {
        removed.put(registration, true);
        stops.add(
            List.of(
                new Change.Require(GuardedWrites.unchanged(path, node)), new Change.Delete(path)));
      } else if (pod != null) {
        bind(
            path,
            node,
            new Binding(owner, pod.uid(), endpoint),
            pod.isTerminating() ? "The pod " + pod.name() + " is terminating." : null);
        if (!InstanceStatus.of(node).isLeaseExpired()) {
          registered.add(List.of(service, pod.uid()));
        }
      } else if (boundUid != null || removed.getIfPresent(registration) != null) {
        // Removing it again would only make the process register again.
        bind(path, node, new Binding(owner, DELETED, endpoint), "The pod has been deleted.");
      } else if (stored != null) {
        bind(path, node, null, null);
      }
    }

    /**
     * Returns the pod that has an instance's address, if any. A host name counts only for an
     * instance with a lease or session, because an operator's entry for {@code db-0.db} is meant to
     * outlive the pod.
     */
    private @Nullable Pod podAt(Instance instance, boolean isEphemeral) {
      String address = InstanceAddresses.canonical(instance.address());
      boolean isHostName = !address.contains(":") && address.chars().anyMatch(Character::isLetter);
      if (isHostName) {
        return isEphemeral ? byAddress.get(domain.matcher(address).replaceFirst("")) : null;
      }
      return byAddress.getOrDefault(OriginMark.endpoint(instance), byAddress.get(address));
    }

    private void bind(Path path, Node node, @Nullable Binding binding, @Nullable String stopping) {
      if (Objects.equals(binding, Binding.of(node))
          && Objects.equals(stopping, InstanceStatus.stopping(node))) {
        return;
      }
      var attributes =
          binding == null
              ? node.attributes().minus(ATTRIBUTE)
              : node.attributes().plus(ATTRIBUTE, binding.text());
      attributes = InstanceStatus.withStopping(attributes, stopping);
      (stopping == null ? others : stops)
          .add(
              List.of(
                  new Change.Require(GuardedWrites.unchanged(path, node)),
                  new Change.SetAttributes(path, attributes)));
    }
  }
}
