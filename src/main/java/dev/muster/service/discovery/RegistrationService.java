package dev.muster.service.discovery;

import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.health.HealthReports.HealthReport;
import dev.muster.discovery.health.check.CheckHeaders;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.registration.InstanceEdits;
import dev.muster.discovery.registration.InstanceRegistry;
import dev.muster.discovery.registration.Leases;
import dev.muster.discovery.registration.Registered;
import dev.muster.discovery.registration.Registration;
import dev.muster.discovery.registration.Requester;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Errors;
import dev.muster.service.Seconds;
import dev.muster.service.Versioned;
import dev.muster.service.session.KeepAlive;
import dev.muster.service.watch.WaitingCalls;
import dev.muster.store.core.Limits;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.session.SessionId;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Registers, renews and deregisters instances. */
@Singleton
public class RegistrationService {
  private final ReplicatedStore store;
  private final InstanceRegistry registry;
  private final Leases leases;
  private final WaitingCalls waiting;

  RegistrationService(
      ReplicatedStore store, InstanceRegistry registry, Leases leases, WaitingCalls waiting) {
    this.store = store;
    this.registry = registry;
    this.leases = leases;
    this.waiting = waiting;
  }

  public record InstanceRegistered(
      String id, long revision, @Nullable String session, @Nullable Number ttlSeconds) {}

  public record LeaseRenewed(
      String id,
      String session,
      Number ttlSeconds,
      @Nullable Long heldBackSeconds,
      @Nullable Boolean displaced) {}

  public record InstanceRemoved(String id, long revision, @Nullable List<String> warnings) {}

  public sealed interface BulkEntry {
    String service();

    String id();

    record Register(String service, String id, Registration registration) implements BulkEntry {}

    record Renew(String service, String id, @Nullable HealthReport health) implements BulkEntry {}

    record Deregister(String service, String id) implements BulkEntry {}
  }

  /** The result of one entry. If it has an error, nothing else is set. */
  public record BulkOutcome(
      boolean created,
      @Nullable Long revision,
      @Nullable String session,
      @Nullable LeaseRenewed renewal,
      @Nullable MusterException error) {}

  /** Registers an instance. Repeating a registration only renews its lease. */
  public Uni<Versioned<InstanceRegistered>> register(
      Call call, InstanceKey key, Registration registration, Requester requester) {
    return call.perform(Action.INSTANCE_PUT, ServiceKey.addressOf(key))
        .submit(
            () -> store(key, registration.by(call.registrant()), requester), Function.identity());
  }

  /** Changes an instance's weight or labels, and keeps its lifetime. */
  public Uni<Versioned<String>> edit(Call call, InstanceKey key, UnaryOperator<Instance> change) {
    return call.perform(Action.INSTANCE_PUT, ServiceKey.addressOf(key))
        .submit(
            () -> InstanceEdits.edit(store, key, change),
            revision -> Versioned.at(revision, key.id()));
  }

  /** Renews a lease, and records the health that the instance reports, if any. */
  public Uni<Versioned<LeaseRenewed>> renew(
      Call call, InstanceKey key, Requester requester, @Nullable HealthReport health) {
    return call.perform(Action.INSTANCE_PUT, ServiceKey.addressOf(key))
        .submit(() -> heartbeat(key, requester, health), Function.identity());
  }

  /** Renews a lease, and returns a handle that keeps renewing it for an open connection. */
  public Uni<Versioned<KeepAlive>> keepAlive(Call call, InstanceKey key, Requester requester) {
    return call.perform(Action.LEASE_STREAM, ServiceKey.addressOf(key))
        .submit(
            () -> leases.keep(key, requester),
            lease -> Versioned.at(store.local().revision(), new KeepAlive(waiting, call, lease)));
  }

  public Uni<Versioned<InstanceRemoved>> deregister(
      Call call, InstanceKey key, Requester requester) {
    return call.perform(Action.INSTANCE_DELETE, ServiceKey.addressOf(key))
        .submit(
            () -> registry.deregister(key, requester.by(call.actor())),
            removed ->
                Versioned.at(
                    removed.revision(),
                    new InstanceRemoved(
                        key.id(),
                        removed.revision(),
                        DownWarning.of(store.local(), key.servicePath()))));
  }

  /** Runs entries concurrently. They fail independently, also if their supplier throws. */
  public Uni<Versioned<List<BulkOutcome>>> bulk(
      Call call, String namespace, List<? extends Supplier<BulkEntry>> entries) {
    InstanceKey.namespacePath(namespace); // An invalid name fails the whole request.
    Limits.requireBetween(
        "bulk.instances", entries.size(), 1, DiscoveryLimits.BULK_MAX, "instances");
    return call.perform(Action.INSTANCE_PUT, Addresses.services(namespace))
        .submit(
            () -> {
              var results = entries.stream().map(entry -> attempt(call, namespace, entry)).toList();
              return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                  .thenApply(done -> results.stream().map(CompletableFuture::join).toList());
            },
            outcomes -> Versioned.at(store.local().revision(), outcomes));
  }

  private CompletableFuture<BulkOutcome> attempt(
      Call call, String namespace, Supplier<BulkEntry> entry) {
    return CompletableFuture.completedFuture(entry)
        .thenCompose(decode -> apply(call, namespace, decode.get()))
        .exceptionally(failure -> new BulkOutcome(false, null, null, null, Errors.of(failure)));
  }

  private CompletableFuture<BulkOutcome> apply(Call call, String namespace, BulkEntry entry) {
    var key = new InstanceKey(namespace, entry.service(), entry.id());
    var requester = Requester.at(call.caller().address());
    if (entry instanceof BulkEntry.Register register) {
      return store(key, register.registration.by(call.registrant()), requester)
          .thenApply(done ->
              new BulkOutcome(done.created(), done.version(), done.get().session, null, null));
    }
    if (entry instanceof BulkEntry.Renew renew) {
      return heartbeat(key, requester, renew.health)
          .thenApply(
              done -> new BulkOutcome(false, done.version(), done.get().session, done.get(), null));
    }
    return registry
        .deregister(key, requester.by(call.actor()))
        .thenApply(done -> new BulkOutcome(false, done.revision(), null, null, null));
  }

  private CompletableFuture<Versioned<InstanceRegistered>> store(
      InstanceKey key, Registration registration, Requester requester) {
    CheckHeaders.requireUnmasked(registration.checks());
    return registry
        .register(key, registration, requester)
        .thenApply(RegistrationService::registered);
  }

  private static Versioned<InstanceRegistered> registered(Registered done) {
    var value =
        new InstanceRegistered(
            done.key().id(),
            done.modifiedRevision(),
            done.session() == null ? null : SessionId.format(done.session()),
            done.ttlMillis() == null ? null : Seconds.ofMillis(done.ttlMillis()));
    return Versioned.at(done.revision(), value)
        .withVersion(done.modifiedRevision())
        .createdIf(done.created());
  }

  private CompletableFuture<Versioned<LeaseRenewed>> heartbeat(
      InstanceKey key, Requester requester, @Nullable HealthReport health) {
    return leases.renew(key, requester, health).thenApply(done -> renewed(key, done));
  }

  private Versioned<LeaseRenewed> renewed(InstanceKey key, Leases.Heartbeat done) {
    var value =
        new LeaseRenewed(
            key.id(),
            SessionId.format(done.session()),
            Seconds.ofMillis(done.ttlMillis()),
            done.heldBackMillis() > 0 ? (done.heldBackMillis() + 999) / 1_000 : null,
            done.isDisplaced() ? true : null);
    return Versioned.at(store.local().revision(), value).withVersion(done.revision());
  }
}
