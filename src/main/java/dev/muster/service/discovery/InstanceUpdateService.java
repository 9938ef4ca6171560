package dev.muster.service.discovery;

import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.registration.InstanceRegistry;
import dev.muster.discovery.registration.InstanceUpdates;
import dev.muster.discovery.registration.InstanceUpdates.Update;
import dev.muster.discovery.registration.Registration;
import dev.muster.discovery.registration.Requester;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Performs read-modify-write updates of instances. The caller needs no read permission. */
@Singleton
public class InstanceUpdateService {
  private final ReplicatedStore store;
  private final InstanceRegistry registry;
  private final InstanceUpdates updates;
  private final AddressPolicy policy;

  InstanceUpdateService(
      ReplicatedStore store,
      InstanceRegistry registry,
      InstanceUpdates updates,
      AddressPolicy policy) {
    this.store = store;
    this.registry = registry;
    this.updates = updates;
    this.policy = policy;
  }

  /**
   * Reads an instance and updates it, retrying if it changes in between.
   *
   * @param decide receives null if the instance is not registered, or is a bridge's copy
   */
  public Uni<Versioned<InstanceKey>> update(
      Call call, Action action, InstanceKey key, Function<@Nullable InstanceView, Update> decide) {
    // A routine registration is the instance's own act, and stays a single change.
    var requester =
        action == Action.INSTANCE_PUT ? Requester.ANYONE : Requester.ANYONE.by(call.actor());
    return call.perform(action, ServiceKey.addressOf(key))
        .submit(
            () -> updates.apply(key, requester, state -> decide.apply(find(state, key))),
            revision -> Versioned.at(revision, key));
  }

  /** Renews an instance's lease, unless it is persistent, and returns the instance. */
  public Uni<Versioned<InstanceView>> renew(Call call, InstanceKey key) {
    return call.perform(Action.INSTANCE_PUT, ServiceKey.addressOf(key))
        .submit(
            () -> {
              State state = store.local();
              InstanceView instance = find(state, key);
              return instance != null && instance.session() == null
                  ? CompletableFuture.completedFuture(state)
                  : registry.renew(key).thenApply(renewed -> store.local());
            },
            state ->
                Versioned.at(
                    state.revision(),
                    Optional.ofNullable(find(state, key))
                        .orElseThrow(() -> CatalogService.unknownInstance(key))));
  }

  /** Returns a service's instances whose ids start with a prefix, without the bridges' copies. */
  public Uni<Versioned<List<InstanceView>>> find(
      Call call, Action action, ServiceKey key, String idPrefix) {
    return call.perform(action, key.address())
        .run(() -> {
          State state = store.local();
          var service = ServiceView.at(state, key.namespace(), key.name());
          return Uni.createFrom()
              .item(
                  Versioned.at(
                      state.revision(),
                      service.withIdPrefix(idPrefix).filter(view -> !view.isCopy()).toList()));
        });
  }

  /** Returns whether this server may run the registration's health checks. */
  public boolean allowsChecks(Registration registration) {
    try {
      policy.checkRegistration(registration.instance().address(), registration.checks());
      return true;
    } catch (InvalidInstanceException denied) {
      return false;
    }
  }

  private static @Nullable InstanceView find(State state, InstanceKey key) {
    InstanceView view = InstanceView.find(state, key);
    return view == null || view.isCopy() ? null : view;
  }
}
