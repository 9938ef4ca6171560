package dev.muster.service.config.rollout;

import dev.muster.config.WriteResult;
import dev.muster.config.change.RolloutWriter;
import dev.muster.config.delivery.CanaryKeys;
import dev.muster.config.delivery.UnreadKey;
import dev.muster.config.item.Content;
import dev.muster.config.item.Publication;
import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.Audience.Recipient;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.DefaultRollout;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.config.rollout.Rollouts;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.Deleted;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Payload;
import dev.muster.service.RequestLimits;
import dev.muster.service.Versioned;
import dev.muster.service.Visibility;
import dev.muster.service.Workers;
import dev.muster.service.WriteOptions;
import dev.muster.service.config.ItemKey;
import dev.muster.service.config.ItemWritten;
import dev.muster.service.config.PublishWarnings;
import dev.muster.service.config.SecretAccess;
import dev.muster.service.config.VisibleApplications;
import dev.muster.service.config.WriteReport;
import dev.muster.service.config.WriteResults;
import dev.muster.service.namespace.NamespaceQueries;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.StateQuery;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.Segments;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.subscription.ClusterSubscriptions;
import dev.muster.subscription.ListenerStatus;
import dev.muster.subscription.SubscriptionListing;
import dev.muster.supervision.controller.CanaryProgress;
import dev.muster.supervision.run.Runs;
import dev.muster.supervision.run.Use;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Manages canary rollouts. An item stands for its rollout, which may cover a whole change.
 * Preconditions apply to the rollout, not to the item.
 */
@Singleton
public class RolloutService {
  private final ReplicatedStore store;
  private final RolloutWriter rollouts;
  private final BlockingQueries queries;
  private final NamespaceQueries lists;
  private final ClusterSubscriptions listeners;
  private final SecretAccess secrets;
  private final PublishWarnings warnings;
  private final ClusterClock clock;

  RolloutService(
      ReplicatedStore store,
      RolloutWriter rollouts,
      BlockingQueries queries,
      NamespaceQueries lists,
      ClusterSubscriptions listeners,
      SecretAccess secrets,
      PublishWarnings warnings,
      ClusterClock clock) {
    this.store = store;
    this.rollouts = rollouts;
    this.queries = queries;
    this.lists = lists;
    this.listeners = listeners;
    this.secrets = secrets;
    this.warnings = warnings;
    this.clock = clock;
  }

  /**
   * A rollout with its content, unless that is a secret that the caller may not reveal. {@code
   * given} is whether it targets the queried client.
   */
  public record RolloutDetail(
      String namespace,
      RolloutSummary rollout,
      List<String> targets,
      int received,
      int applied,
      int needsRestart,
      int failed,
      List<CanaryApplication> applications,
      List<String> buildKeys,
      List<UnreadKey> unreadKeys,
      @Nullable String content,
      @Nullable String contentBase64,
      @Nullable Boolean given,
      @Nullable String why,
      long revision) {}

  public record RolloutPage(
      String namespace,
      List<RolloutSummary> rollouts,
      @Nullable String next,
      long revision,
      @Nullable Boolean filtered) {}

  public record NamespacedRollout(String namespace, RolloutSummary rollout) {}

  public record AllRolloutsPage(
      List<NamespacedRollout> rollouts, @Nullable String next, @Nullable Boolean filtered) {}

  public Uni<Versioned<RolloutPage>> list(
      Call call, String namespace, Cursor cursor, ReadOptions options) {
    NamespaceQueries.PageReader<RolloutPage> reader =
        (state, version, visibility) -> {
          var page =
              Rollouts.page(
                  state,
                  namespace,
                  cursor.after(),
                  cursor.limit(),
                  item -> visibility.includesItem(namespace, item));
          var found =
              page.entries().stream()
                  .map(each -> RolloutSummary.of(call, state, namespace, each))
                  .toList();
          String next = page.next(last -> cursor.next(last.item()));
          return new RolloutPage(namespace, found, next, version, visibility.flag());
        };
    return call.list(Addresses.configs(namespace))
        .run(() -> lists.poll(call, options, namespace, Rollouts::path, reader));
  }

  public Uni<Versioned<AllRolloutsPage>> listAll(
      Call call, @Nullable RolloutStatus status, Cursor cursor, ReadOptions options) {
    NamespaceQueries.EntryReader<NamespacedRollout> reader =
        new NamespaceQueries.EntryReader<>() {
          @Override
          public boolean isVisible(
              Visibility visibility, String namespace, Node parent, String name) {
            return visibility.includesItem(namespace, Segments.decode(name));
          }

          @Override
          public @Nullable NamespacedRollout read(
              State state, String namespace, Node parent, String name) {
            Rollout rollout = Rollouts.read(parent, name);
            return rollout == null || (status != null && rollout.plan().status() != status)
                ? null
                : new NamespacedRollout(
                    namespace, RolloutSummary.of(call, state, namespace, rollout));
          }
        };
    return call.list(Addresses.NAMESPACES)
        .run(() ->
            lists.pollAll(
                call, options, Rollouts.ALL, List.of(), cursor, reader, AllRolloutsPage::new));
  }

  /** Returns an item's rollout and, if a client is given, whether the rollout targets it. */
  public Uni<Versioned<RolloutDetail>> get(
      Call call, ItemKey key, @Nullable Recipient client, ReadOptions options) {
    WatchPoint point = WatchPoint.subtree(Rollouts.path(key.namespace(), key.name()));
    StateQuery<RolloutDetail> query =
        state -> {
          NamespaceChecks.requireExists(state, key.namespace());
          Rollout rollout = Rollouts.find(state, key.namespace(), key.name());
          if (rollout == null) {
            return Observation.absent(() -> Rollouts.notFound(key.name()).toException());
          }
          long version = rollout.node().stat().modifiedRevision();
          return Observation.of(version, () -> detail(call, state, key, rollout, client))
              .slowIf(true);
        };
    return call.perform(Action.READ, key.address())
        .run(() -> queries.poll(call, options, point, query));
  }

  /** Starts or replaces a rollout. Fails if {@code base} is neither 0 nor the item's revision. */
  public Uni<Versioned<ItemWritten>> put(
      Call call,
      ItemKey key,
      Content content,
      RolloutSpec spec,
      long base,
      Precondition precondition,
      WriteOptions options) {
    return writePlan(
        call,
        Action.ROLLOUT_PUT,
        key,
        options,
        spec,
        (writer, resolved, watchers) -> {
          Publication publication = call.publication(options);
          RolloutPlan fallback = DefaultRollout.of(store.local(), key.namespace());
          if (fallback == null && !spec.hasTargets()) {
            throw noTargets();
          }
          RolloutPlan plan = resolved.initialPlan(fallback, watchers, publication.message());
          return writer.put(
              key.namespace(), key.name(), content, plan, base, publication, precondition);
        });
  }

  public Uni<Versioned<ItemWritten>> update(
      Call call, ItemKey key, RolloutSpec spec, Precondition precondition) {
    if (spec.isEmpty()) {
      throw noTargets();
    }
    String message = call.publication().message();
    return writePlan(
        call,
        Action.ROLLOUT_CHANGE,
        key,
        WriteOptions.NONE,
        spec,
        (writer, resolved, watchers) ->
            writer.updatePlan(
                key.namespace(),
                key.name(),
                plan -> resolved.applyTo(plan, watchers, message),
                precondition));
  }

  public Uni<Versioned<ItemWritten>> promote(
      Call call, ItemKey key, Precondition precondition, WriteOptions options) {
    return write(
        call,
        Action.ROLLOUT_PROMOTE,
        key,
        options,
        writer ->
            Uni.createFrom()
                .completionStage(() ->
                    writer.promote(
                        key.namespace(),
                        key.name(),
                        call.publication(options),
                        precondition,
                        CanaryProgress.trialCheck(new RegisteredInstances()))));
  }

  /** Returns all clients to the published content. */
  public Uni<Versioned<Deleted>> abort(Call call, ItemKey key, Precondition precondition) {
    return call.perform(Action.ROLLOUT_DELETE, key.address())
        .submit(
            () ->
                writer(call, key)
                    .abort(key.namespace(), key.name(), call.publication(), precondition),
            result -> WriteResults.deleted(result, key.name()));
  }

  /** Returns a writer with the call's fences, which needs its permission for all of the items. */
  private RolloutWriter writer(Call call, ItemKey key) {
    return call.fenced(rollouts, rollouts::withStore)
        .withAuthorizer(call.publishAuthorizer(key.namespace()));
  }

  /** Writes a plan, given its changes with the clients' own names, and the item's watchers. */
  private interface PlanWrite {
    CompletionStage<WriteResult> run(
        RolloutWriter writer, RolloutSpec resolved, List<String> watchers);
  }

  private Uni<Versioned<ItemWritten>> writePlan(
      Call call,
      Action action,
      ItemKey key,
      WriteOptions options,
      RolloutSpec spec,
      PlanWrite write) {
    Uni<List<String>> watchers =
        spec.count() == null && spec.clients() == null
            ? Uni.createFrom().item(List.of())
            : Uni.createFrom()
                .completionStage(
                    () -> listeners.listeners(key.path(), RequestLimits.PAGE_ITEMS_MAX))
                .map(RolloutService::shuffledNames);
    return write(
        call,
        action,
        key,
        options,
        writer ->
            watchers.flatMap(names ->
                resolve(call, key, spec, names)
                    .flatMap(resolved ->
                        Uni.createFrom().completionStage(write.run(writer, resolved, names)))));
  }

  private Uni<RolloutSpec> resolve(
      Call call, ItemKey key, RolloutSpec spec, List<String> watchers) {
    SortedSet<String> names = spec.clients();
    return names == null
        ? Uni.createFrom().item(spec)
        : Uni.createFrom()
            .completionStage(store::linearizable)
            .flatMap(state ->
                Workers.offload(() ->
                    spec.withClients(
                        new ProcessNames(call, state, key.namespace())
                            .select(names, key.name(), watchers))));
  }

  private Uni<Versioned<ItemWritten>> write(
      Call call,
      Action action,
      ItemKey key,
      WriteOptions options,
      Function<RolloutWriter, Uni<WriteResult>> write) {
    var report = new WriteReport(call, options, store.local(), key.namespace(), warnings);
    return call.perform(action, key.address())
        .auditing(options)
        .run(() ->
            write
                .apply(writer(call, key).withInitiator(report))
                .map(result -> report.written(key, result, false)));
  }

  private static List<String> shuffledNames(SubscriptionListing<ListenerStatus> watchers) {
    // Names are stored as a comma-separated list.
    List<String> names =
        watchers.entries().stream()
            .map(watcher -> watcher.status().identity().client())
            .filter(name -> name != null && !name.contains(","))
            .distinct()
            .collect(Collectors.toCollection(ArrayList::new));
    Collections.shuffle(names, ThreadLocalRandom.current());
    return names;
  }

  private RolloutDetail detail(
      Call call, State state, ItemKey key, Rollout rollout, @Nullable Recipient client) {
    Content stored = Content.of(rollout.content());
    Payload payload =
        rollout.isDeletion() || (stored.isEncrypted() && !SecretAccess.tryReveal(call, key))
            ? Payload.NONE
            : Payload.of(secrets.decryptIfSecret(call, state, key, stored).data());
    List<Use> uses =
        new Runs(state, key.namespace(), new RegisteredInstances())
            .uses(key.name(), rollout.revision());
    var names = new ProcessNames(call, state, key.namespace());
    Audience.Targeting targeting =
        client == null ? null : rollout.evaluate(withClientName(client, names, key.name()));
    CanaryKeys keys = CanaryKeys.of(state, key.namespace(), List.of(rollout));
    return new RolloutDetail(
        key.namespace(),
        RolloutSummary.of(call, state, key.namespace(), rollout),
        rollout.plan().audience().clients().stream().map(names::nameOf).toList(),
        (int) uses.stream().filter(use -> !use.isReported()).count(),
        (int) uses.stream().filter(Use::isApplied).count(),
        Collections.frequency(uses, Use.NEEDS_RESTART),
        Collections.frequency(uses, Use.REJECTED),
        applications(call, state, key),
        keys.build(),
        keys.unread(),
        payload.content(),
        payload.contentBase64(),
        targeting == null ? null : targeting.isTargeted(),
        targeting == null ? null : targeting.reason(),
        rollout.node().stat().modifiedRevision());
  }

  private static Recipient withClientName(Recipient asked, ProcessNames names, String item) {
    List<String> named =
        asked.client() == null ? List.of() : names.clientsNamed(asked.client(), item);
    return named.isEmpty() ? asked : new Recipient(named.get(0), asked.address(), asked.labels());
  }

  private List<CanaryApplication> applications(Call call, State state, ItemKey key) {
    ChangeRollout change =
        Objects.requireNonNull(ChangeRollout.find(state, key.namespace(), key.name()));
    return CanaryApplication.allOf(
        CanaryProgress.of(state, change, new RegisteredInstances(), clock),
        new VisibleApplications(call, state, key.namespace()));
  }

  private static MusterException noTargets() {
    return MusterException.invalidParameter(
        "percent",
        "or one of 'where', 'clients', 'count', 'addresses' and 'steps' is required to select"
            + " the target clients");
  }
}
