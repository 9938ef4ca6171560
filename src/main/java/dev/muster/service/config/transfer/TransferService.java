package dev.muster.service.config.transfer;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.Verb;
import dev.muster.config.WriteResult;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.BundleImporter;
import dev.muster.config.transfer.InvalidFiles;
import dev.muster.config.transfer.TransferPlan;
import dev.muster.config.transfer.archive.MusterArchive;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.ConcurrencyLimit;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.RequestLimits;
import dev.muster.service.ServiceOperation;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.config.PublishWarnings;
import dev.muster.service.config.WriteResults;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.State;
import dev.muster.store.memory.Heap;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import jakarta.inject.Singleton;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Exports, imports and copies many items. Only a few transfers run at once, to bound memory. */
@Singleton
public class TransferService {
  private final ConcurrencyLimit limit =
      new ConcurrencyLimit(
          Math.min(RequestLimits.CONCURRENT_TRANSFERS_MAX, Heap.TRANSFERS),
          ErrorCode.TOO_MANY_TRANSFERS,
          "imports, exports and copies");
  private final BundleImporter transfers;
  private final ReplicatedStore store;
  private final BlockingQueries queries;
  private final PublishWarnings warnings;

  TransferService(
      BundleImporter transfers,
      ReplicatedStore store,
      BlockingQueries queries,
      PublishWarnings warnings) {
    this.transfers = transfers;
    this.store = store;
    this.queries = queries;
    this.warnings = warnings;
  }

  /** Returns a zip archive of the items with a prefix, without secrets. */
  public Uni<Versioned<byte[]>> export(
      Call call, String namespace, String prefix, ReadOptions options) {
    Function<State, byte[]> reader =
        state ->
            MusterArchive.write(
                read(state, namespace, prefix), namespace, version(state, namespace));
    return call.perform(Action.READ, Addresses.configs(NamespaceChecks.requireName(namespace)))
        .run(() -> limit.run(() -> queries.readOnWorker(call, options, reader)));
  }

  /**
   * Validates a bundle, then publishes each item unless it was changed concurrently.
   *
   * @param folder the destination folder, or empty for the whole namespace
   * @param source subscribed to only after authorization, and within the concurrency limit
   */
  public Uni<Versioned<Transfer>> importBundle(
      Call call, String namespace, String folder, Uni<Bundle> source, TransferOptions options) {
    var job = new Job(call, namespace, folder.isEmpty() ? "" : folder + '/', options);
    if (!folder.isEmpty()) {
      Configs.path(namespace, folder); // Rejects an invalid name before the source is read.
    }
    Uni<Versioned<Transfer>> work =
        source.flatMap(bundle -> job.run(state -> bundle.inFolder(folder), state -> 0));
    return job.operation(Action.CONFIG_IMPORT).run(() -> limit.run(() -> work));
  }

  /** Imports the items with a prefix from another namespace. The version covers both. */
  public Uni<Versioned<Transfer>> copy(
      Call call, String from, String to, String prefix, TransferOptions options) {
    var job = new Job(call, to, prefix, options);
    if (!NamespaceNodes.isName(from)) {
      throw MusterException.invalidParameter("from", "must be the name of the source namespace");
    }
    if (from.equals(to)) {
      throw MusterException.invalidParameter("from", "must differ from the destination namespace");
    }
    Uni<Versioned<Transfer>> work =
        job.run(state -> read(state, from, prefix), state -> version(state, from));
    return job.operation(Action.CONFIG_COPY)
        .requiring(Verb.READ, Addresses.configs(from))
        .run(() -> limit.run(() -> work));
  }

  /**
   * Imports a bundle for a service that has already authorized the call. May block.
   *
   * @param version the version that a dry run returns and that the expected version must match
   * @param prepare runs after validation and before the first write
   */
  public Uni<Versioned<Transfer>> apply(
      Call call,
      State state,
      long version,
      String namespace,
      String prefix,
      Bundle bundle,
      TransferOptions options,
      Runnable prepare) {
    var job = new Job(call, namespace, prefix, options);
    job.checkVersion(state, version);
    return job.apply(state, version, bundle, prepare);
  }

  private static Bundle read(State state, String namespace, String prefix) {
    NamespaceChecks.requireExists(state, namespace);
    return Bundle.of(state, namespace, prefix);
  }

  private static Map<String, Content> contents(TransferPlan plan) {
    Map<String, Content> contents = new LinkedHashMap<>();
    for (TransferPlan.Step step : plan.steps()) {
      if (step.after() != null && !step.isSecret()) {
        contents.put(step.name(), step.after().content());
      }
    }
    return contents;
  }

  private static long version(State state, String namespace) {
    return state.tree().subtreeRevision(NamespaceNodes.configs(namespace));
  }

  private final class Job {
    private final Call call;
    private final String namespace;
    private final String prefix;
    private final TransferOptions options;
    private final Publication publication;

    Job(Call call, String namespace, String prefix, TransferOptions options) {
      this.call = call;
      this.namespace = NamespaceChecks.requireName(namespace);
      this.prefix = prefix;
      this.options = options;
      this.publication = call.publication();
    }

    /** Also requires the read permission, because the result discloses existing content. */
    ServiceOperation operation(Action action) {
      Address configs = Addresses.configs(namespace);
      return call.perform(options.dryRun() ? Action.IMPORT_OR_COPY_DRY_RUN : action, configs)
          .requiring(Verb.READ, configs);
    }

    Uni<Versioned<Transfer>> run(
        Function<State, Bundle> source, ToLongFunction<State> sourceVersion) {
      return Uni.createFrom()
          .completionStage(store::linearizable)
          .emitOn(Infrastructure.getDefaultWorkerPool())
          .flatMap(
              state -> {
                NamespaceChecks.requireExists(state, namespace);
                long version =
                    Math.max(version(state, namespace), sourceVersion.applyAsLong(state));
                checkVersion(state, version);
                return apply(state, version, source.apply(state), () -> {});
              });
    }

    private void checkVersion(State state, long actual) {
      Long expected = options.expectedVersion();
      if (expected != null && expected != actual) {
        throw new MusterException(
                ErrorCode.REVISION_CONFLICT,
                "Items have changed since revision " + expected + ". Repeat the dry run.")
            .with("actual", actual)
            .at(state.revision());
      }
    }

    private Uni<Versioned<Transfer>> apply(
        State state, long version, Bundle source, Runnable prepare) {
      Bundle bundle = options.keepInvalid() ? InvalidFiles.keep(state, namespace, source) : source;
      TransferPlan plan = transfers.plan(state, namespace, prefix, bundle, options.mode());
      if (options.dryRun()) {
        List<String> found = warnings.ofContents(contents(plan));
        Transfer planned = Transfer.of(namespace, bundle, plan, options, List.of(), found);
        return Uni.createFrom()
            .item(Versioned.at(state.revision(), planned).withVersion(version).largeIf(true));
      }
      WriteResult.Rejected blocked = ChangeRule.rejection(state, namespace);
      if (blocked != null) {
        throw WriteResults.error(blocked).at(state.revision());
      }
      prepare.run();
      Publication described =
          publication.message().isEmpty() && !bundle.origin().isEmpty()
              ? new Publication(publication.author(), "from " + bundle.origin())
              : publication;
      return Uni.createFrom()
          .completionStage(() -> transfers.run(namespace, plan, described))
          .flatMap(writes -> Workers.offload(() -> report(bundle, plan, writes)));
    }

    private Versioned<Transfer> report(
        Bundle bundle, TransferPlan plan, List<BundleImporter.StepResult> writes) {
      State state = store.local();
      Set<String> items =
          plan.steps().stream().map(TransferPlan.Step::name).collect(Collectors.toSet());
      List<String> found = warnings.find(call, state, namespace, items);
      Transfer transfer = Transfer.of(namespace, bundle, plan, options, writes, found);
      long failed =
          writes.stream().filter(write -> write.outcome() instanceof WriteResult.Rejected).count();
      if (failed > 0) {
        throw new MusterException(
                ErrorCode.INCOMPLETE_TRANSFER,
                "%s of %s items were not written. Repeat the request to write the rest."
                    .formatted(failed, writes.size()))
            .with("transfer", transfer)
            .at(state.revision());
      }
      return Versioned.at(state.revision(), transfer).largeIf(true);
    }
  }
}
