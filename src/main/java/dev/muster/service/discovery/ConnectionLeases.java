package dev.muster.service.discovery;

import dev.muster.access.permission.Verb;
import dev.muster.discovery.instance.Actor;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.registration.InstanceEdits;
import dev.muster.discovery.registration.Presence;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.service.session.KeepAlive;
import dev.muster.service.watch.WaitingCalls;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.session.Sessions;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Binds the instances that a client registers over one connection to one session. */
@Singleton
public class ConnectionLeases {
  private final ReplicatedStore store;
  private final OverrideService overrides;
  private final Sessions sessions;
  private final WaitingCalls waiting;

  ConnectionLeases(
      ReplicatedStore store, OverrideService overrides, Sessions sessions, WaitingCalls waiting) {
    this.store = store;
    this.overrides = overrides;
    this.sessions = sessions;
    this.waiting = waiting;
  }

  /** Creates a lease. Its session is opened by the first registration. */
  public Lease create(String owner, long ttlMillis) {
    return new Lease(owner, ttlMillis);
  }

  /**
   * One connection's registrations. A newer connection takes an instance over by registering the
   * same id, after which this lease can no longer remove it. Call it from one thread.
   */
  public final class Lease {
    private final String owner;
    private final long ttlMillis;
    private final Map<ServiceKey, Set<InstanceKey>> registered = new ConcurrentHashMap<>();

    /** Writes run one after another, in the order of their requests. */
    private CompletableFuture<?> lastWrite = CompletableFuture.completedFuture(null);

    private volatile @Nullable OpenSession session;
    private volatile boolean lastRenewalSucceeded = true;

    private record OpenSession(Presence.Bound presence, KeepAlive keepAlive) {}

    private Lease(String owner, long ttlMillis) {
      this.owner = owner;
      this.ttlMillis = ttlMillis;
    }

    /** Replaces this connection's instances of a service, and returns their number. */
    public Uni<Versioned<Integer>> replace(
        Call call, ServiceKey service, Map<InstanceKey, Overridable> instances) {
      return (instances.isEmpty()
              ? call.perform(Action.INSTANCE_DELETE, service.address())
              : overrides.startRegistration(call, service, instances))
          .submit(
              () -> {
                var write =
                    lastWrite
                        .thenCompose(previous -> open(call))
                        .thenCompose(presence -> write(call, presence, service, instances));
                lastWrite = write.exceptionally(failure -> null);
                return write.thenApply(done -> instances.size());
              },
              count -> Versioned.at(store.local().revision(), count));
    }

    /**
     * Renews the session. Returns false if the client must register again, because the session
     * expired, the last renewal failed, an instance was removed or a permission was revoked.
     */
    public boolean renew(Supplier<Call> client) {
      OpenSession open = session;
      if (open == null) {
        return true;
      }
      if (!lastRenewalSucceeded
          || open.keepAlive.hasEnded()
          || (lastWrite.isDone() && !isStillRegistered(client.get()))) {
        return false;
      }
      var _ = open.keepAlive.renew().thenAccept(recorded -> lastRenewalSucceeded = recorded);
      return true;
    }

    /** Removes the instances that this lease still owns, once pending writes have finished. */
    public void end() {
      lastWrite =
          lastWrite.thenRun(() -> {
            OpenSession open = session;
            if (open != null) {
              open.keepAlive.endAfterDisconnect();
            }
          });
    }

    private boolean isStillRegistered(Call call) {
      State state = store.local();
      return registered.entrySet().stream()
          .allMatch(entry -> {
            Node service = state.tree().find(entry.getKey().path());
            return call.isAllowed(Verb.REGISTER, entry.getKey().address())
                && service != null
                && entry.getValue().stream().allMatch(key -> service.child(key.id()) != null);
          });
    }

    private CompletableFuture<Presence.Bound> open(Call call) {
      OpenSession open = session;
      if (open != null) {
        return CompletableFuture.completedFuture(open.presence);
      }
      return sessions
          .open(ttlMillis, owner)
          .thenApply(opened -> {
            var presence = new Presence.Bound(opened.id(), opened.secret());
            session =
                new OpenSession(
                    presence, new KeepAlive(waiting, call, sessions.keep(opened.id(), ttlMillis)));
            return presence;
          });
    }

    /** Registers before it deregisters, so that consumers never see an empty service in between. */
    private CompletableFuture<Void> write(
        Call call,
        Presence.Bound presence,
        ServiceKey service,
        Map<InstanceKey, Overridable> instances) {
      Set<InstanceKey> keys =
          registered.computeIfAbsent(service, absent -> ConcurrentHashMap.newKeySet());
      List<InstanceKey> obsolete =
          keys.stream().filter(key -> !instances.containsKey(key)).toList();
      return forAll(
              instances.entrySet(),
              entry ->
                  InstanceEdits.takeOver(store, entry.getKey(), presence.session(), owner)
                      .thenCompose(moved ->
                          overrides.store(call, entry.getKey(), entry.getValue(), presence))
                      .thenRun(() -> keys.add(entry.getKey())))
          .thenCompose(added ->
              forAll(
                  obsolete,
                  key ->
                      InstanceEdits.removeIfOwned(
                              Actor.attributing(store, call.actor()), key, presence.session())
                          .thenRun(() -> keys.remove(key))))
          .whenComplete((done, failure) -> registered.remove(service, Set.of()));
    }
  }

  private static <T> CompletableFuture<Void> forAll(
      Collection<T> items, Function<T, CompletableFuture<?>> action) {
    return CompletableFuture.allOf(items.stream().map(action).toArray(CompletableFuture[]::new));
  }
}
