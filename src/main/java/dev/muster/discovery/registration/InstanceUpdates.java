package dev.muster.discovery.registration;

import dev.muster.discovery.Registrant;
import dev.muster.discovery.instance.DiscoveryErrors;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Attempt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Read-modify-write updates of an instance. Thread-safe and non-blocking. */
public final class InstanceUpdates {
  private final ReplicatedStore store;
  private final InstanceRegistry registry;
  private final InstanceDrains drains;

  public InstanceUpdates(ReplicatedStore store, InstanceRegistry registry, InstanceDrains drains) {
    this.store = store;
    this.registry = registry;
    this.drains = drains;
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
   * Decides on an update in a linearizable state, applies it and returns its revision. Decides
   * again if the instance changed in between, and fails with a contention error after too many
   * attempts.
   */
  public CompletableFuture<Long> apply(
      InstanceKey key, Requester requester, Function<State, Update> decide) {
    return DiscoveryErrors.retryLoop(key)
        .run(() ->
            store
                .linearizable()
                .thenCompose(state -> attempt(key, requester, decide.apply(state), state)));
  }

  private CompletableFuture<Attempt<Long>> attempt(
      InstanceKey key, Requester requester, Update update, State state) {
    if (update instanceof Update.Store put) {
      return registry
          .tryRegister(key, put.registration.with(put.status), requester, state)
          .thenApply(attempt -> attempt.map(Registered::revision));
    }
    return (((Update.Drain) update).draining
            ? drains.begin(key, requester)
            : drains.end(key, requester))
        .thenApply(drain -> Attempt.done(drain.revision()));
  }
}
