package dev.muster.bridge.kubernetes;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.PodBinding;
import dev.muster.bridge.engine.RemoteInstance;
import dev.muster.bridge.engine.RemoteRegistry.Problem;
import dev.muster.bridge.engine.SyncContext;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.catalog.TrafficStatus;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceAddresses;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.instance.OriginMark;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Ends the traffic to unready and stopping pods that have registered themselves, without waiting
 * for their leases.
 *
 * <p>An instance with a lease or session, in a selected service and at a selected pod's address, is
 * bound to that pod by an attribute, so that a later leader, too, can tell the pod from one that
 * reuses the address. The instance is in maintenance while its pod is not ready or terminates, and
 * is removed once the pod no longer has the address. One thread at a time may use this class.
 */
final class PodRegistrations {
  /** The UID in the binding of an instance that has registered again after its pod was deleted. */
  private static final String DELETED = "deleted";

  /**
   * How long a deleted pod's process may keep running. One that runs for longer is not the pod's.
   */
  private static final Duration SHUTDOWN_MAX = Duration.ofMinutes(10);

  /** Matches the end of a pod's DNS name, after its host name and subdomain. */
  private final Pattern domain;

  /**
   * The instances that were removed recently. The process of a deleted pod may still be running.
   */
  private final Cache<List<String>, Boolean> removed =
      Caffeine.newBuilder().expireAfterWrite(SHUTDOWN_MAX).maximumSize(10_000).build();

  /**
   * The UIDs of the pods that have been endpoints of a listed Service. A terminating pod is no
   * longer listed.
   */
  private final Set<String> listedPods = new HashSet<>();

  PodRegistrations(String kubernetesNamespace) {
    domain = Pattern.compile("\\." + Pattern.quote(kubernetesNamespace) + "\\.svc(\\..*)?$");
  }

  record ServicePod(String service, String podUid) {}

  /**
   * The result of a pass.
   *
   * @param registered the service and the pod's UID of each instance at a pod's address whose lease
   *     has not expired
   * @param isComplete false if a write conflicted or was left to the next pass
   */
  record Outcome(Set<ServicePod> registered, List<Problem> problems, boolean isComplete) {}

  /** Brings the instances of the bridge's namespace in line with its pods. Blocks. */
  Outcome update(
      SyncContext context,
      Bridge bridge,
      List<Pod> pods,
      List<Service> services,
      List<RemoteInstance> endpoints) {
    endpoints.forEach(endpoint -> listedPods.add(endpoint.handle()));
    listedPods.retainAll(pods.stream().map(Pod::uid).collect(Collectors.toSet()));
    var plan = new Plan(context, bridge, pods, services);
    bridge
        .services(plan.state)
        .forEach((service, node) ->
            InstanceKey.instances(node).forEach((id, instance) -> plan.add(service, id, instance)));
    // A pod that has become ready gets traffic before the one that it replaces stops. The writes
    // are
    // separate, so that a conflict with a pod that is starting does not delay those that stop.
    boolean hasResumed = PodBinding.commit(context, bridge, plan.resumes);
    boolean hasStopped = PodBinding.commit(context, bridge, plan.stops);
    boolean hasBound = PodBinding.commit(context, bridge, plan.others);
    return new Outcome(plan.registered, plan.problems, hasResumed && hasStopped && hasBound);
  }

  /** Collects the writes of one pass, each as the changes of one instance. */
  private final class Plan {
    final State state;
    final Set<ServicePod> registered = new HashSet<>();
    final List<Problem> problems = new ArrayList<>();
    final List<List<Change>> resumes = new ArrayList<>();
    final List<List<Change>> stops = new ArrayList<>();
    final List<List<Change>> others = new ArrayList<>();
    private final ClusterClock clock;
    private final BridgeSettings settings;
    private final String namespace;
    private final String owner;
    private final Set<String> otherOwners = new HashSet<>();
    private final Map<String, Pod> byAddress = new HashMap<>();

    /** The Services whose pods must find each other to become ready. */
    private final Set<String> publishingUnready;

    Plan(SyncContext context, Bridge bridge, List<Pod> pods, List<Service> services) {
      publishingUnready =
          services.stream()
              .filter(Service::publishesUnready)
              .map(Service::name)
              .collect(Collectors.toSet());
      state = context.store().local();
      clock = context.clock();
      settings = bridge.settings();
      namespace = bridge.namespace();
      owner = PodBinding.ownerOf(bridge);
      otherOwners.addAll(PodBinding.owners(state, namespace));
      otherOwners.remove(owner);
      for (Pod pod : pods) {
        pod.addresses()
            .forEach(address -> byAddress.merge(address, pod, BinaryOperator.maxBy(Pod.BY_CLAIM)));
      }
    }

    void add(String service, String id, Node node) {
      PodBinding stored = PodBinding.of(node);
      if (Copies.isCopy(node) || (stored != null && otherOwners.contains(stored.owner()))) {
        return;
      }
      Instance instance = StoredInstance.of(node).instance();
      String endpoint = OriginMark.endpoint(instance);
      String boundUid =
          stored != null && stored.owner().equals(owner) && stored.endpoint().equals(endpoint)
              ? stored.uid()
              : null;
      Pod pod = podAt(instance);
      List<String> registration = List.of(service, id, endpoint);
      Path path = InstanceKey.SERVICES.child(namespace).child(service).child(id);

      boolean isReplaced = boundUid != null && !boundUid.equals(pod == null ? DELETED : pod.uid());
      if (pod != null && !isReplaced && !InstanceStatus.of(node).isLeaseExpired()) {
        registered.add(new ServicePod(service, pod.uid()));
      }
      boolean isSelected =
          settings.selects(service) && (pod == null || boundUid != null || selects(pod));
      if (!isSelected || !node.stat().lifetime().isEphemeral()) {
        bind(path, node, null, null);
        if (isSelected
            && pod != null
            && isUnready(service, pod)
            && !TrafficStatus.of(ServiceSettings.of(state.tree().find(path.parent())), id, node)
                .isOut()) {
          problems.add(
              new Problem(
                  service,
                  id,
                  "Its pod is not ready, but it gets traffic. Register it with a lease, or give it a health check that fails."));
        }
      } else if (isReplaced) {
        removed.put(registration, true);
        stops.add(List.of(new Change.Require(Guard.asRead(path, node)), new Change.Delete(path)));
      } else if (pod != null) {
        bind(path, node, new PodBinding(owner, pod.uid(), endpoint), stopping(service, pod));
      } else if ((boundUid != null || removed.getIfPresent(registration) != null)
          && clock.ageMillis(node.stat().createdMillis()) < SHUTDOWN_MAX.toMillis()) {
        // Removing it again would only make the process register again.
        bind(path, node, new PodBinding(owner, DELETED, endpoint), "The pod has been deleted.");
      } else if (stored != null) {
        bind(path, node, null, null);
      }
    }

    /**
     * Returns the pod that has an instance's address, if any. A pod can take any machine's name, so
     * a host name outside the Kubernetes namespace's domain counts only if the instance also
     * reports the pod's IP address, as Eureka's clients do.
     */
    private @Nullable Pod podAt(Instance instance) {
      String address = InstanceAddresses.canonical(instance.address());
      Matcher inDomain = domain.matcher(address);
      if (inDomain.find()) {
        return byAddress.get(inDomain.replaceFirst(Pod.DNS_SUFFIX));
      }
      if (!address.contains(":") && address.chars().anyMatch(Character::isLetter)) {
        Pod pod = byAddress.get(instance.metadata().getOrDefault("eureka.ipAddr", ""));
        return pod != null && pod.hasShortName(address) ? pod : null;
      }
      return byAddress.getOrDefault(OriginMark.endpoint(instance), byAddress.get(address));
    }

    /** Returns why a pod must not receive a service's traffic, or null if it may. */
    private @Nullable String stopping(String service, Pod pod) {
      if (pod.isTerminating()) {
        return "The pod " + pod.name() + " is terminating.";
      }
      return isUnready(service, pod) ? InstanceStatus.NOT_READY : null;
    }

    private boolean isUnready(String service, Pod pod) {
      return !pod.isReady() && !publishingUnready.contains(service);
    }

    private boolean selects(Pod pod) {
      return settings.kubernetes().labelSelector().isBlank() || listedPods.contains(pod.uid());
    }

    private void bind(
        Path path, Node node, @Nullable PodBinding binding, @Nullable String stopping) {
      if (Objects.equals(binding, PodBinding.of(node))
          && Objects.equals(stopping, InstanceStatus.stopping(node))) {
        return;
      }
      List<Change> write = PodBinding.write(path, node, binding, stopping);
      if (stopping == null) {
        (InstanceStatus.stopping(node) == null ? others : resumes).add(write);
      } else {
        (stopping.equals(InstanceStatus.NOT_READY) ? others : stops).add(write);
      }
    }
  }
}
