package dev.muster.service.discovery;

import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.instance.Actor;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceLimits;
import dev.muster.discovery.registration.InstanceOverrides;
import dev.muster.discovery.registration.InstanceRegistry;
import dev.muster.discovery.registration.Presence;
import dev.muster.discovery.registration.Registered;
import dev.muster.discovery.registration.Registration;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.ServiceOperation;
import dev.muster.service.Versioned;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Edits the overrides that operators set on instances, and applies them at registration. */
@Singleton
public class OverrideService {
  private final ReplicatedStore store;
  private final InstanceRegistry registry;
  private final InstanceLimits limits;

  OverrideService(ReplicatedStore store, InstanceRegistry registry, InstanceLimits limits) {
    this.limits = limits;
    this.store = store;
    this.registry = registry;
  }

  /** Changes the overrides of some instances of a service, each one atomically. */
  public Uni<Versioned<ServiceKey>> edit(
      Call call,
      ServiceKey service,
      List<InstanceKey> keys,
      InstanceOverrides.Edit edit,
      Map<String, String> auditDetails) {
    recordAuditDetails(call, service, keys, auditDetails);
    return call.perform(Action.INSTANCE_UPDATE, service.address())
        .submit(
            () ->
                CompletableFuture.allOf(
                    keys.stream()
                        .map(key ->
                            InstanceOverrides.edit(
                                Actor.attributing(store, call.actor()), limits, key, edit))
                        .toArray(CompletableFuture[]::new)),
            done -> Versioned.at(store.local().revision(), service));
  }

  /** Registers an instance that does not depend on a connection. */
  public Uni<Versioned<InstanceKey>> register(
      Call call, InstanceKey key, Overridable instance, Presence presence) {
    return startRegistration(
            call, new ServiceKey(key.namespace(), key.service()), Map.of(key, instance))
        .submit(
            () -> store(call, key, instance, presence), done -> Versioned.at(done.revision(), key));
  }

  /** Starts an operation that is audited if it takes an instance out of traffic or puts it back. */
  ServiceOperation startRegistration(
      Call call, ServiceKey service, Map<InstanceKey, ? extends Overridable> instances) {
    State state = store.local();
    var switched =
        instances.entrySet().stream()
            .filter(entry -> switchesTraffic(state, entry.getKey(), entry.getValue()))
            .toList();
    if (switched.isEmpty()) {
      return call.perform(Action.INSTANCE_PUT, service.address());
    }
    recordAuditDetails(
        call,
        service,
        switched.stream().map(Map.Entry::getKey).toList(),
        switched.get(0).getValue().auditDetails());
    return call.perform(Action.INSTANCE_UPDATE, service.address());
  }

  /** Registers an instance with its override. The caller has been authorized. */
  CompletableFuture<Registered> store(
      Call call, InstanceKey key, Overridable instance, Presence presence) {
    return registry.registerWithOverride(
        key,
        override ->
            new Registration(instance.withOverride(override), presence)
                .with(instance.safeguards())
                .by(call.registrant()));
  }

  private static boolean switchesTraffic(State state, InstanceKey key, Overridable instance) {
    Node stored = state.tree().find(key.path());
    return instance.withOverride(Map.of()).weight() == 0
        || (stored != null
            && StoredInstance.of(stored).instance().weight() == 0
            && instance.withOverride(InstanceOverrides.find(state, key)).weight() > 0);
  }

  private static void recordAuditDetails(
      Call call, ServiceKey service, List<InstanceKey> keys, Map<String, String> details) {
    Map<String, String> facts = new HashMap<>(details);
    facts.put("instances", keys.stream().map(InstanceKey::id).collect(Collectors.joining(",")));
    call.recordAuditDetails(
        Action.INSTANCE_UPDATE, String.join("/", service.address().segments()), facts);
  }
}
