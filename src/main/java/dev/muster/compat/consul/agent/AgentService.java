package dev.muster.compat.consul.agent;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.access.permission.Verb;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.health.HealthReports;
import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.registration.InstanceRegistry;
import dev.muster.discovery.registration.Registration;
import dev.muster.discovery.registration.Requester;
import dev.muster.error.ErrorCode;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Errors;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.ReaderTracker;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.discovery.NamespaceView;
import dev.muster.service.discovery.ServiceKey;
import dev.muster.service.discovery.ServiceView;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Node;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serves Consul's agent and catalog APIs, which address instances by node and id alone. */
@Singleton
public class AgentService {
  /** How often a check's output may change without its status, in each {@link #OUTPUT_PERIOD}. */
  private static final int OUTPUT_CHANGES_MAX = 5;

  private static final Duration OUTPUT_PERIOD = Duration.ofMinutes(5);
  private static final int COUNTED_CHECKS_MAX = 50_000;
  private static final Set<Verb> LOCATING_VERBS = Set.of(Verb.READ, Verb.REGISTER);
  private static final Set<ErrorCode> CHANGED_MEANWHILE =
      Set.of(ErrorCode.REVISION_CONFLICT, ErrorCode.UNKNOWN_INSTANCE);

  /**
   * Counts the changes of output alone. A fleet with a timestamp in its output would otherwise
   * write every heartbeat to the log, and wake every blocking query. Consul defers them too.
   */
  private final Cache<InstanceKey, AtomicInteger> outputChanges =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .expireAfterWrite(OUTPUT_PERIOD)
          .maximumSize(COUNTED_CHECKS_MAX)
          .build();

  private final ReplicatedStore store;
  private final HealthReports reports;
  private final InstanceRegistry registry;
  private final InstanceStatusWriter statuses;
  private final BlockingQueries queries;
  private final ReaderTracker readers;

  AgentService(
      ReplicatedStore store,
      InstanceRegistry registry,
      InstanceStatusWriter statuses,
      HealthReports reports,
      BlockingQueries queries,
      ReaderTracker readers) {
    this.store = store;
    this.reports = reports;
    this.registry = registry;
    this.statuses = statuses;
    this.queries = queries;
    this.readers = readers;
  }

  /** Reads or watches the services that the caller may read. The others are left out. */
  public <T> Uni<Versioned<T>> browse(
      Call call,
      String namespace,
      ReadOptions options,
      Function<NamespaceView, Observation<T>> render) {
    return call.perform(Action.BROWSE, Addresses.services(namespace))
        .run(() -> poll(call, namespace, Set.of(Verb.READ), options, render));
  }

  /**
   * Like {@link #browse}, but requires read permission on one service, whether or not it exists.
   */
  public <T> Uni<Versioned<T>> browseService(
      Call call,
      String namespace,
      String service,
      ReadOptions options,
      Function<NamespaceView, Observation<T>> render) {
    return call.perform(Action.READ, Addresses.service(namespace, service))
        .run(() -> {
          Supplier<Uni<Versioned<T>>> read =
              () -> poll(call, namespace, Set.of(Verb.READ), options, render);
          String path = InstanceKey.namespacePath(namespace) + "/" + service;
          boolean waits = !options.timeout().isZero();
          return DiscoveryLimits.isName(service)
              ? readers.trackInstances(call, path, waits, read)
              : read.get();
        });
  }

  /** Returns the service names on this node that differ from the text at most in case. */
  public List<String> namesIgnoringCase(String namespace, String text) {
    return ServiceView.ignoringCase(store.local(), namespace, text).stream()
        .map(ServiceView::name)
        .toList();
  }

  /** Returns whether this server's replica still has the entry as it was read. */
  public boolean isCurrent(ServiceEntry entry) {
    Node node = store.local().tree().find(entry.key().path());
    return node != null && node.stat().modifiedRevision() == entry.stat().modifiedRevision();
  }

  /** Applies {@link NodeView#isAlone} to this server's replica, after the caller's write. */
  public boolean isAlone(Call call, String node, InstanceKey written) {
    var view = new NamespaceView(store.local(), written.namespace(), call, LOCATING_VERBS);
    return NodeView.isAlone(view, node, written);
  }

  public boolean mayRegisterNodes(Call call, String namespace) {
    return call.isAllowed(Verb.REGISTER, Addresses.service(namespace, AgentOptions.NODES_SERVICE));
  }

  /**
   * Searches the services that the caller may read or register in, to find the target of a write.
   * Like the heartbeats that need it, this is not rate-limited.
   */
  public <T> Uni<Versioned<T>> locate(
      Call call, String namespace, ReadOptions options, Function<NamespaceView, T> search) {
    return locate(call, namespace, options, NamespaceView::isLarge, search);
  }

  /** Searches on a worker only if the test finds the search too slow for an event loop. */
  public <T> Uni<Versioned<T>> locate(
      Call call,
      String namespace,
      ReadOptions options,
      Predicate<NamespaceView> isSlow,
      Function<NamespaceView, T> search) {
    return call.perform(Action.INSTANCE_PUT)
        .requiring(null, Addresses.services(namespace))
        .run(() ->
            poll(
                call,
                namespace,
                LOCATING_VERBS,
                options,
                view ->
                    Observation.of(view.version(), () -> search.apply(view))
                        .slowIf(isSlow.test(view))));
  }

  /** Creates or changes a registration as {@link InstanceRegistry#upsert} does. */
  public Uni<Versioned<InstanceKey>> upsert(
      Call call, InstanceKey key, Function<@Nullable Registration, Registration> update) {
    // An operator who only edits a check does not become the instance's registrant.
    Function<@Nullable Registration, Registration> attributed =
        current -> {
          Registration updated = update.apply(current);
          return current != null && current.instance().equals(updated.instance())
              ? updated
              : updated.by(call.registrant());
        };
    return call.perform(Action.INSTANCE_PUT, ServiceKey.addressOf(key))
        .submit(
            () -> registry.upsert(key, attributed),
            done -> Versioned.at(done.revision(), key).createdIf(done.created()));
  }

  /**
   * Creates or changes one of the {@link NodeRecords}. The caller needs permission for its old and
   * its new owner.
   */
  public Uni<Versioned<InstanceKey>> upsertRecord(
      Call call, InstanceKey key, Function<@Nullable Registration, Registration> update) {
    Function<@Nullable Registration, Registration> authorized =
        current -> {
          Registration updated = update.apply(current);
          for (Registration each : current == null ? List.of(updated) : List.of(current, updated)) {
            call.require(Verb.REGISTER, NodeRecords.address(key, each.instance()));
          }
          return updated;
        };
    return call.perform(Action.INSTANCE_PUT)
        .requiring(null, Addresses.services(key.namespace()))
        .submit(() -> registry.upsert(key, authorized), done -> Versioned.at(done.revision(), key));
  }

  /**
   * Renews the lease of an instance or record, and stores what the heartbeat reports for its check.
   *
   * <p>Storing a report costs a linearizable read, so a routine heartbeat only renews the lease. If
   * this node has not yet seen the check change, the next heartbeat corrects it.
   */
  public Uni<Versioned<InstanceKey>> renew(
      Call call, ServiceEntry entry, HealthCheck check, HealthReports.HealthReport report) {
    InstanceKey key = entry.key();
    return call.perform(Action.INSTANCE_PUT, entry.accessAddress())
        .submit(
            () -> registry.renew(key).thenCompose(lease -> record(key, check, report)),
            Versioned::of);
  }

  private CompletableFuture<InstanceKey> record(
      InstanceKey key, HealthCheck check, HealthReports.HealthReport report) {
    boolean replacesOutput =
        check.status() == report.health()
            && !check.output().equals(InstanceStatus.storedOutput(report.output()))
            && outputChanges.get(key, first -> new AtomicInteger()).incrementAndGet()
                <= OUTPUT_CHANGES_MAX;
    return !replacesOutput && check.staysPassing(report.health())
        ? CompletableFuture.completedFuture(key)
        : reports
            .record(
                key,
                new HealthReports.HealthReport(report.health(), report.output(), replacesOutput))
            .thenApply(result -> key);
  }

  public Uni<Versioned<InstanceKey>> remove(Call call, ServiceEntry entry) {
    return call.perform(Action.INSTANCE_DELETE, entry.accessAddress())
        .submit(
            () -> registry.deregister(entry.key(), Requester.ANYONE.by(call.actor())),
            done -> Versioned.at(done.revision(), done.key()));
  }

  /**
   * Removes the {@link Predecessors} of an instance that has just registered through this server.
   * The leader removes their standalone checks.
   */
  public Uni<Void> removePredecessors(Call call, InstanceKey key) {
    return Uni.createFrom()
        .deferred(() -> {
          ServiceView service = ServiceView.at(store.local(), key.namespace(), key.service());
          return Workers.run(service.isLarge(), () -> Predecessors.of(service, key.id()))
              .onItem()
              .transformToMulti(Multi.createFrom()::iterable)
              .call(each -> replace(call, each, ServiceEntry.find(service, key.id()).orElseThrow()))
              .onItem()
              .ignoreAsUni();
        })
        .onFailure(failure -> CHANGED_MEANWHILE.contains(Errors.of(failure).code()))
        .retry()
        .atMost(DiscoveryLimits.ATTEMPTS_MAX);
  }

  /**
   * Removes a predecessor unless it has changed. As in Consul, the successor keeps its health until
   * the first probe, so the address does not leave traffic in between.
   */
  private Uni<?> replace(Call call, ServiceEntry predecessor, ServiceEntry successor) {
    return call.perform(Action.INSTANCE_DELETE, predecessor.accessAddress())
        .submit(
            () ->
                statuses
                    .update(
                        successor.key(),
                        successor.stat().createdRevision(),
                        status -> status.presuming(predecessor.status().health()))
                    .thenCompose(updated ->
                        registry.deregister(
                            predecessor.key(),
                            Requester.ANYONE
                                .by(call.actor())
                                .expecting(predecessor.stat().modifiedRevision()))),
            done -> Versioned.at(done.revision(), done.key()));
  }

  /** Applies a node's standalone checks to its instances without waiting for the leader. */
  public Uni<Void> applyNodeChecks(String namespace, String node) {
    return Workers.resumeOnEventLoop(
            Uni.createFrom()
                .completionStage(() -> NodeCheckPropagation.update(store, namespace, node)))
        .replaceWithVoid();
  }

  private <T> Uni<Versioned<T>> poll(
      Call call,
      String namespace,
      Set<Verb> verbs,
      ReadOptions options,
      Function<NamespaceView, Observation<T>> render) {
    return queries.poll(
        call,
        options,
        WatchPoint.subtree(InstanceKey.namespacePath(namespace)),
        state -> {
          NamespaceChecks.requireExists(state, namespace);
          return render.apply(new NamespaceView(state, namespace, call, verbs));
        });
  }
}
