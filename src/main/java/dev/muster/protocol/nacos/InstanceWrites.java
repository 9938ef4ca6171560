package dev.muster.protocol.nacos;

import dev.muster.compat.nacos.NacosFields;
import dev.muster.compat.nacos.NacosInstances;
import dev.muster.compat.nacos.ServiceId;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.NacosMetadata;
import dev.muster.discovery.instance.Safeguards;
import dev.muster.discovery.registration.Presence;
import dev.muster.discovery.registration.Requester;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.service.discovery.InstanceUpdateService;
import dev.muster.service.discovery.InstanceView;
import dev.muster.service.discovery.Overridable;
import dev.muster.service.discovery.OverrideService;
import dev.muster.service.discovery.RegistrationService;
import dev.muster.service.namespace.DefaultNamespaces;
import dev.muster.store.core.Limits;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Writes instances that are not bound to a connection. Nacos identifies such an instance by its
 * address and port, so a heartbeat or deregistration finds it even if the request names the wrong
 * cluster.
 */
@Singleton
class InstanceWrites {
  private final RegistrationService registrations;
  private final InstanceUpdateService updates;
  private final OverrideService overrides;
  private final DefaultNamespaces namespaces;
  private final Safeguards safeguards;

  InstanceWrites(
      RegistrationService registrations,
      InstanceUpdateService updates,
      OverrideService overrides,
      DefaultNamespaces namespaces,
      NacosConfig config) {
    this.registrations = registrations;
    this.updates = updates;
    this.overrides = overrides;
    this.namespaces = namespaces;
    this.safeguards = config.safeguards();
  }

  /** Registers an instance, which moves it if it was in another cluster. */
  Uni<?> register(Call call, ServiceId service, NacosFields instance, Presence presence) {
    InstanceKey key = NacosInstances.key(service, instance);
    Overridable decoded = NacosInstances.decode(instance, safeguards);
    return namespaces
        .ensureIfPermitted(call, service.namespace())
        .chain(() -> overrides.register(call, key, decoded, presence))
        .call(() -> removeFromOtherClusters(call, service, instance));
  }

  /** Renews a lease and returns the instance. A heartbeat also clears {@code healthy=false}. */
  Uni<Instance> renew(Call call, ServiceId service, NacosFields instance) {
    return updates
        .renew(call, NacosInstances.key(service, instance))
        .onFailure(NacosErrors.is(ErrorCode.UNKNOWN_INSTANCE))
        .recoverWithUni(unknown ->
            inOtherClusters(call, service, instance)
                .chain(keys ->
                    keys.isEmpty()
                        ? Uni.createFrom().failure(unknown)
                        : updates.renew(call, keys.get(0))))
        .map(Versioned::get)
        .chain(view -> {
          Instance renewed = view.instance();
          return view.session() == null || NacosMetadata.isHealthy(renewed)
              ? Uni.createFrom().item(renewed)
              : registrations
                  .edit(
                      call,
                      service.instance(view.id()),
                      current -> NacosInstances.withHealthy(current, true))
                  .replaceWith(renewed);
        });
  }

  /** Removes an instance. Succeeds if it does not exist. */
  Uni<?> deregister(Call call, ServiceId service, NacosFields instance) {
    return remove(call, NacosInstances.key(service, instance))
        .call(() -> removeFromOtherClusters(call, service, instance));
  }

  /** Changes the override of the instance that the request names. */
  Uni<?> override(Call call, NacosFields request, OverrideEdit edit) {
    ServiceId service = ServiceId.of(request);
    return overrides.edit(
        call,
        service.key(),
        List.of(NacosInstances.key(service, request)),
        edit,
        edit.auditFacts());
  }

  /** Sets an instance's health. Fails for one that a check keeps unhealthy, as Nacos does. */
  Uni<?> setHealth(Call call, NacosFields request) {
    OverrideEdit edit = OverrideEdit.health(request);
    if (!request.flag("healthy", true)) {
      return override(call, request, edit);
    }
    ServiceId service = ServiceId.of(request);
    String id = NacosInstances.key(service, request).id();
    return updates
        .find(call, Action.INSTANCE_PUT, service.key(), "")
        .chain(found -> {
          if (found.get().stream().anyMatch(view -> view.id().equals(id) && failsCheck(view))) {
            throw MusterException.invalidParameter(
                "healthy", "cannot be true while the instance fails its health check");
          }
          return override(call, request, edit);
        });
  }

  private static boolean failsCheck(InstanceView view) {
    return view.session() == null && view.health() == Health.CRITICAL;
  }

  /** Overrides the listed instances, or all if none is listed. Returns those that exist. */
  Uni<List<InstanceView>> overrideAll(Call call, NacosFields request, OverrideEdit edit) {
    ServiceId service = ServiceId.of(request);
    Set<String> listed =
        request.text("instances").isEmpty()
            ? Set.of()
            : request.list("instances", DiscoveryLimits.BULK_MAX).stream()
                .map(instance -> NacosInstances.key(service, instance).id())
                .collect(Collectors.toSet());
    return updates
        .find(call, Action.INSTANCE_PUT, service.key(), "")
        .map(all ->
            all.get().stream()
                .filter(view -> listed.isEmpty() || listed.contains(view.id()))
                .toList())
        .invoke(found ->
            Limits.requireAtMost(
                "nacos.instances", found.size(), DiscoveryLimits.BULK_MAX, "instances"))
        .call(found ->
            overrides.edit(
                call,
                service.key(),
                found.stream().map(view -> service.instance(view.id())).toList(),
                edit,
                edit.auditFacts()));
  }

  private Uni<?> removeFromOtherClusters(Call call, ServiceId service, NacosFields instance) {
    return inOtherClusters(call, service, instance)
        .onItem()
        .transformToMulti(keys -> Multi.createFrom().iterable(keys))
        .call(key -> remove(call, key))
        .collect()
        .asList();
  }

  private Uni<List<InstanceKey>> inOtherClusters(
      Call call, ServiceId service, NacosFields instance) {
    String id = NacosInstances.key(service, instance).id();
    String endpoint = NacosInstances.endpoint(instance);
    String host = endpoint.substring(0, endpoint.lastIndexOf(':'));
    return updates
        .find(call, Action.INSTANCE_PUT, service.key(), host + ":")
        .map(found ->
            found.get().stream()
                .map(InstanceView::id)
                .filter(other -> !other.equals(id) && (other + "@").startsWith(endpoint + "@"))
                .map(service::instance)
                .toList());
  }

  private Uni<?> remove(Call call, InstanceKey key) {
    return registrations
        .deregister(call, key, Requester.ANYONE)
        .onFailure(NacosErrors.isAbsent(ErrorCode.UNKNOWN_INSTANCE))
        .recoverWithNull();
  }
}
