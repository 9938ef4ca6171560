package dev.muster.service.config.delivery;

import dev.muster.access.permission.Verb;
import dev.muster.config.WriteResult;
import dev.muster.config.delivery.Deliveries;
import dev.muster.config.delivery.Deliveries.DeliveryRecord;
import dev.muster.config.delivery.Deliveries.Recipient;
import dev.muster.config.delivery.Deliveries.Result;
import dev.muster.config.delivery.DeliveryRecorder;
import dev.muster.config.delivery.KeyDisclosure;
import dev.muster.config.delivery.ServedItem;
import dev.muster.config.delivery.UnreadKey;
import dev.muster.config.delivery.UnusedKeys;
import dev.muster.config.item.Configs;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.CallGroup;
import dev.muster.service.Cursor;
import dev.muster.service.Errors;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.config.ItemKey;
import dev.muster.service.config.ProcessTracker;
import dev.muster.service.config.WriteResults;
import dev.muster.service.config.denial.ProcessOwnership;
import dev.muster.service.config.rollout.ProcessNames;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.StateQuery;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Records and lists whether clients applied the revisions that they received. */
@Singleton
public class ReportService {
  private final ReplicatedStore store;
  private final DeliveryRecorder deliveries;
  private final BlockingQueries queries;
  private final ProcessTracker processes;
  private final ProcessOwnership ownership;

  ReportService(
      ReplicatedStore store,
      DeliveryRecorder deliveries,
      BlockingQueries queries,
      ProcessTracker processes,
      ProcessOwnership ownership) {
    this.ownership = ownership;
    this.store = store;
    this.processes = processes;
    this.deliveries = deliveries;
    this.queries = queries;
  }

  public record ReportRecorded(
      String name, String client, long revision, @Nullable List<String> warnings) {}

  /**
   * A client's verdict on one revision of an item. It has a failure unless the revision is valid.
   */
  public record Report(
      ItemKey key,
      long revision,
      boolean needsRestart,
      @Nullable String failure,
      boolean isFailedStart,
      UnusedKeys keys) {}

  /** The result of several reports. Those that are not listed have been recorded. */
  public record ReportsRecorded(
      int recorded, List<RejectedReport> rejected, @Nullable List<String> warnings) {}

  public record RejectedReport(String name, long revision, String code, String detail) {}

  /**
   * The status of one revision at a client: {@code received}, {@code applied}, {@code
   * needs-restart}, {@code overridden} or {@code failed}.
   */
  public record DeliveryStatus(
      long revision, String result, @Nullable String failure, String reported) {
    static DeliveryStatus of(DeliveryRecord delivery) {
      return new DeliveryStatus(
          delivery.revision(),
          delivery.isOverridden() ? "overridden" : delivery.result().text(),
          delivery.failure().isEmpty() ? null : delivery.failure(),
          Instant.ofEpochMilli(delivery.millis()).toString());
    }
  }

  /** A client's latest delivery, followed by its earlier ones. */
  public record ClientReport(
      String client,
      @Nullable String instance,
      long revision,
      String result,
      @Nullable String failure,
      List<String> restartKeys,
      List<String> overriddenKeys,
      List<String> buildKeys,
      List<UnreadKey> unreadKeys,
      String reported,
      boolean behind,
      List<DeliveryStatus> earlier) {}

  /** Client counts for one revision. {@code received} includes the others. */
  public record RevisionCounts(
      long revision, int received, int applied, int needsRestart, int overridden, int failed) {
    static RevisionCounts of(DeliveryRecord delivery) {
      return new RevisionCounts(
          delivery.revision(),
          1,
          delivery.result() == Result.APPLIED && !delivery.isOverridden() ? 1 : 0,
          delivery.result() == Result.NEEDS_RESTART ? 1 : 0,
          delivery.isOverridden() ? 1 : 0,
          delivery.result() == Result.FAILED ? 1 : 0);
    }

    RevisionCounts plus(RevisionCounts other) {
      return new RevisionCounts(
          revision,
          received + other.received,
          applied + other.applied,
          needsRestart + other.needsRestart,
          overridden + other.overridden,
          failed + other.failed);
    }
  }

  /** A page of reports, and totals over all clients. {@code ofRollout} is the canary revision. */
  public record ReportPage(
      String name,
      long current,
      @Nullable Long ofRollout,
      List<RevisionCounts> revisions,
      int clients,
      int failed,
      int behind,
      List<ClientReport> reports,
      @Nullable String next,
      long revision) {}

  /** Selects reports. Without a revision, {@code failed} refers to a client's latest delivery. */
  public record ReportFilter(@Nullable Long revision, boolean failed, boolean behind) {
    boolean matches(Recipient recipient, boolean isBehind) {
      Stream<DeliveryRecord> candidates =
          revision == null
              ? Stream.of(recipient.last())
              : recipient.records().stream()
                  .filter(each -> Objects.equals(revision, each.revision()));
      return (!behind || isBehind)
          && candidates.anyMatch(each -> !failed || each.result() == Result.FAILED);
    }
  }

  /**
   * Records that a client applied a revision, needs a restart to apply it or, with a reason, failed
   * to. Fails with 403 if the client's name is that of another's process.
   */
  public Uni<Versioned<ReportRecorded>> report(Call call, String client, Report report) {
    ItemKey key = report.key;
    long revision = report.revision;
    key.path(); // Validates the name.
    return call.perform(Action.DELIVERY_REPORT_PUT, key.address())
        .submit(
            () -> {
              ownership.require(call, key.namespace(), client);
              return record(client, report);
            },
            outcome -> {
              long written = WriteResults.written(outcome).revision();
              processes.reported(call, key, revision);
              return Versioned.at(
                  written, new ReportRecorded(key.name(), client, revision, warnings(report)));
            });
  }

  private CompletableFuture<WriteResult> record(String client, Report report) {
    String namespace = report.key.namespace();
    String item = report.key.name();
    if (report.failure == null) {
      return deliveries.recordValid(
          namespace, item, client, report.revision, report.needsRestart, report.keys);
    }
    return report.isFailedStart
        ? deliveries.recordFailedStart(namespace, item, client, report.revision, report.failure)
        : deliveries.recordReport(namespace, item, client, report.revision, report.failure);
  }

  /**
   * Warns of a revision that no client is served. It may be that of an ended canary, which leaves
   * no history, so such a report cannot be refused.
   */
  private @Nullable List<String> warnings(Report report) {
    State state = store.local();
    ItemKey key = report.key;
    long published = Configs.revision(state, key.path());
    Rollout canary = Rollouts.find(state, key.namespace(), key.name());
    if (report.revision == published || (canary != null && report.revision == canary.revision())) {
      return null;
    }
    if (!new ServedItem(state, key.path()).isBehind(report.revision)) {
      return null;
    }
    return List.of(
        ("The process counts as behind, because '%s' has revision %d and not %d. For an effective"
                + " configuration, report the revision of each layer instead of the ETag.")
            .formatted(key.name(), published, report.revision));
  }

  /**
   * Records each report on its own, so that a rejected one does not affect the others. Fails only
   * if sending them again may help.
   */
  public Uni<Versioned<ReportsRecorded>> reportAll(
      Call call, String namespace, String client, List<Report> reports) {
    CallGroup group = new CallGroup(call);
    return call.perform(Action.DELIVERY_REPORT_PUT)
        .requiringWithin(Verb.READ, Addresses.configs(namespace))
        .run(() ->
            Uni.join()
                .all(
                    reports.stream()
                        .map(each -> tryReport(group.newEntry(), client, each))
                        .toList())
                .andFailFast()
                .map(results ->
                    Versioned.at(store.local().revision(), summarize(reports, results))));
  }

  /** Combines the results of reports, which are in the same order. */
  private ReportsRecorded summarize(List<Report> reports, List<Optional<RejectedReport>> results) {
    List<RejectedReport> rejected = results.stream().flatMap(Optional::stream).toList();
    List<String> warnings =
        IntStream.range(0, reports.size())
            .filter(i -> results.get(i).isEmpty())
            .mapToObj(i -> warnings(reports.get(i)))
            .filter(Objects::nonNull)
            .flatMap(List::stream)
            .toList();
    return new ReportsRecorded(
        reports.size() - rejected.size(), rejected, warnings.isEmpty() ? null : warnings);
  }

  private Uni<Optional<RejectedReport>> tryReport(Call entry, String client, Report report) {
    return Uni.createFrom()
        .deferred(() -> report(entry, client, report))
        .replaceWith(Optional.<RejectedReport>empty())
        .onFailure()
        .recoverWithItem(failure -> {
          MusterException error = Errors.of(failure);
          if (error.status() >= 500 || error.code() == ErrorCode.CONTENTION) {
            throw error;
          }
          return Optional.of(
              new RejectedReport(
                  report.key.name(), report.revision, error.code().text(), error.detail()));
        });
  }

  public Uni<Versioned<ReportPage>> list(
      Call call, ItemKey key, ReportFilter filter, Cursor cursor, ReadOptions options) {
    Path item = key.path();
    Path reports = Deliveries.of(key.namespace(), key.name());
    StateQuery<ReportPage> query =
        new StateQuery<>() {
          @Override
          public Observation<ReportPage> observe(State state) {
            NamespaceChecks.requireExists(state, key.namespace());
            long current = Configs.revision(state, item);
            long writtenOrDeleted = current == 0 ? state.tree().subtreeRevision(item) : current;
            long version =
                Math.max(
                    writtenOrDeleted,
                    Math.max(
                        lastChange(state, reports),
                        lastChange(state, Rollouts.path(key.namespace()))));
            return Observation.of(version, () -> page(call, state, key, filter, cursor, version))
                .slowIf(true);
          }

          @Override
          public List<WatchPoint> dependencies() {
            return List.of(
                WatchPoint.node(item),
                WatchPoint.subtree(Rollouts.path(key.namespace(), key.name())));
          }
        };
    return call.perform(Action.READ, key.address())
        .run(() -> queries.poll(call, options, WatchPoint.subtree(reports), query));
  }

  private static long lastChange(State state, Path path) {
    Node node = state.tree().find(path);
    return node == null ? 0 : node.stat().subtreeRevision();
  }

  private static ReportPage page(
      Call call, State state, ItemKey key, ReportFilter filter, Cursor cursor, long version) {
    long current = Configs.revision(state, key.path());
    List<Recipient> recipients = Deliveries.recipients(state, key.namespace(), key.name());
    NavigableMap<String, Recipient> byClient = new TreeMap<>();
    recipients.forEach(each -> byClient.put(each.client(), each));
    var served = new ServedItem(state, key.path());
    Predicate<DeliveryRecord> isBehind = last -> served.isBehind(last.revision());
    List<DeliveryRecord> latest = recipients.stream().map(Recipient::last).toList();
    Rollout rollout = Rollouts.find(state, key.namespace(), key.name());
    KeyDisclosure disclosure = new KeyDisclosure(state, key.namespace(), key.name());
    var names = new ProcessNames(call, state, key.namespace());
    return cursor.<Recipient, ClientReport, ReportPage>page(
        byClient,
        (client, each) ->
            filter.matches(each, isBehind.test(each.last()))
                ? describe(
                    each, names, disclosure.filter(each.last().keys()), isBehind.test(each.last()))
                : null,
        (page, next) ->
            new ReportPage(
                key.name(),
                current,
                rollout == null ? null : rollout.revision(),
                countByRevision(recipients),
                recipients.size(),
                (int) latest.stream().filter(last -> last.result() == Result.FAILED).count(),
                (int) latest.stream().filter(isBehind).count(),
                page,
                next,
                version));
  }

  private static ClientReport describe(
      Recipient recipient, ProcessNames names, UnusedKeys keys, boolean isBehind) {
    DeliveryStatus last = DeliveryStatus.of(recipient.last());
    return new ClientReport(
        recipient.client(),
        names.instanceOf(recipient.client()),
        last.revision,
        last.result,
        last.failure,
        keys.restart(),
        keys.overridden(),
        keys.build(),
        keys.unread(),
        last.reported,
        isBehind,
        recipient.records().stream().skip(1).map(DeliveryStatus::of).toList());
  }

  private static List<RevisionCounts> countByRevision(List<Recipient> all) {
    TreeMap<Long, RevisionCounts> counts = new TreeMap<>(Comparator.reverseOrder());
    for (Recipient recipient : all) {
      for (DeliveryRecord delivery : recipient.records()) {
        counts.merge(delivery.revision(), RevisionCounts.of(delivery), RevisionCounts::plus);
      }
    }
    return List.copyOf(counts.values());
  }
}
