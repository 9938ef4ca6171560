package dev.muster.service.discovery;

import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.Registrant;
import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.registration.DeclaredStatus;
import dev.muster.discovery.registration.InstanceDrains;
import dev.muster.discovery.registration.InstanceRegistry;
import dev.muster.discovery.registration.Registration;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.RetryLoop;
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
  private final InstanceDrains drains;
  private final AddressPolicy policy;

  InstanceUpdateService(
      ReplicatedStore store,
      InstanceRegistry registry,
      InstanceDrains drains,
      AddressPolicy policy) {
    this.store = store;
    this.registry = registry;
    this.drains = drains;
    this.policy = policy;
  }

  public sealed interface Update {
    /** Stores a leased or persistent registration and its status in one revision. */
    record Store(Registration registration, DeclaredStatus status) implements Update {
      public Store by(Registrant registrant) {
        return new Store(registration.by(registrant), status);
      }
    }

    /** Starts or cancels a drain, and leaves the rest alone. */
    record Drain(boolean draining) implements Update {}
  }

  /**
   * Reads an instance and updates it, retrying if it changes in between.
   *
   * @param decide receives null if the instance is not registered, or is a bridge's copy
   */
  public Uni<Versioned<InstanceKey>> update(
      Call call, Action action, InstanceKey key, Function<@Nullable InstanceView, Update> decide) {
    return call.perform(action, ServiceKey.addressOf(key))
        .submit(
            () ->
                RetryLoop.<Long>run(
                    DiscoveryLimits.ATTEMPTS_MAX,
                    InstanceUpdateService::contention,
                    () ->
                        store
                            .linearizable()
                            .thenCompose(
                                state -> attempt(key, decide.apply(find(state, key)), state))),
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
        .run(
            () -> {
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

  /** Returns the revision of the change, or null after a conflict. */
  private CompletableFuture<@Nullable Long> attempt(InstanceKey key, Update update, State state) {
    if (update instanceof Update.Store store) {
      return registry
          .tryRegister(key, store.registration.with(store.status), state)
          .thenApply(done -> done == null ? null : done.revision());
    }
    return (((Update.Drain) update).draining ? drains.begin(key) : drains.end(key))
        .thenApply(InstanceDrains.Drain::revision);
  }

  static MusterException contention() {
    return new MusterException(ErrorCode.CONTENTION, "The instance keeps changing. Try again.");
  }

  private static @Nullable InstanceView find(State state, InstanceKey key) {
    Node node = Copies.findOriginal(state, key);
    return node == null ? null : InstanceView.asRegistered(state, key.id(), node);
  }
}
