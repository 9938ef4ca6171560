package dev.muster.service.config.transfer;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.Verb;
import dev.muster.config.change.Blocker;
import dev.muster.config.change.HarmRule;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.Plan;
import dev.muster.config.change.request.Submission;
import dev.muster.config.history.Origin;
import dev.muster.config.item.Configs;
import dev.muster.config.label.LabelView;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.BundleChanges;
import dev.muster.config.transfer.InvalidFiles;
import dev.muster.config.transfer.TransferHarms;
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
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.State;
import dev.muster.store.memory.Heap;
import dev.muster.store.namespace.NamespaceNodes;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** Exports, imports and copies many items. Only a few transfers run at once, to bound memory. */
@Singleton
public class TransferService {
  private final ConcurrencyLimit limit =
      new ConcurrencyLimit(
          Math.min(RequestLimits.CONCURRENT_TRANSFERS_MAX, Heap.TRANSFERS),
          ErrorCode.TOO_MANY_TRANSFERS,
          "imports, exports and copies");
  private final ChangeService changes;
  private final BlockingQueries queries;

  TransferService(ChangeService changes, BlockingQueries queries) {
    this.changes = changes;
    this.queries = queries;
  }

  /** Returns a zip archive of the items with a prefix. It only names the secrets. */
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
   * Imports a bundle. The caller must be allowed to read and publish each of its items. An import
   * that deletes the other items needs those permissions on its whole destination.
   *
   * @param folder the destination folder, or empty for the whole namespace
   * @param source subscribed to only after authorization, and within the concurrency limit
   */
  public Uni<Versioned<Transfer>> importBundle(
      Call call, String namespace, String folder, Uni<Bundle> source, TransferOptions options) {
    NamespaceChecks.requireName(namespace);
    if (!folder.isEmpty()) {
      Configs.path(namespace, folder); // Rejects an invalid name before the source is read.
    }
    String prefix = folder.isEmpty() ? "" : folder + '/';
    Uni<Versioned<Transfer>> work =
        source.flatMap(bundle ->
            run(
                namespace,
                namespace,
                options,
                state -> {
                  Bundle placed = bundle.inFolder(folder);
                  for (String item : placed.items().keySet()) {
                    call.require(Verb.PUBLISH, Addresses.item(namespace, item));
                    call.require(Verb.READ, Addresses.item(namespace, item));
                  }
                  TransferOptions routed = options.withDefaultRollout(state, namespace);
                  Bundle named =
                      InvalidFiles.checkNames(state, namespace, placed, options.keepInvalid());
                  return apply(
                      call, state, namespace, prefix, named, routed, HarmRule.NONE, () -> {});
                }));
    Address scope =
        folder.isEmpty() ? Addresses.configs(namespace) : Addresses.item(namespace, folder);
    ServiceOperation operation =
        options.mode() == BundleChanges.Mode.MIRROR
            ? operation(call, Action.CONFIG_IMPORT, scope, options)
            : call.perform(actionOf(Action.CONFIG_IMPORT, options))
                .requiringWithin(Verb.PUBLISH, scope)
                .requiringWithin(Verb.READ, scope);
    return operation.run(() -> limit.run(() -> work));
  }

  /** Imports the items with a prefix from another namespace. */
  public Uni<Versioned<Transfer>> copy(
      Call call, String from, String to, String prefix, TransferOptions options) {
    return between(
        from,
        to,
        options,
        () ->
            operation(call, Action.CONFIG_COPY, Addresses.configs(to), options)
                .requiring(Verb.READ, Addresses.configs(from)),
        state -> {
          Bundle bundle = read(state, from, prefix);
          if (!prefix.isEmpty() && bundle.items().isEmpty() && bundle.skipped().isEmpty()) {
            bundle =
                bundle.withWarning(
                    "No item in namespace '%s' has the prefix '%s'.".formatted(from, prefix));
          }
          return apply(
              call,
              state,
              to,
              prefix,
              bundle,
              options.withDefaultRollout(state, to),
              HarmRule.NONE,
              () -> {});
        });
  }

  /**
   * Authorizes and runs a transfer between two namespaces. A dry run's version covers both.
   *
   * @param operation is called once both names are known to be valid
   */
  public Uni<Versioned<Transfer>> between(
      String from,
      String to,
      TransferOptions options,
      Supplier<ServiceOperation> operation,
      Function<State, Uni<Versioned<Transfer>>> work) {
    NamespaceChecks.requireName(to);
    if (!NamespaceNodes.isName(from)) {
      throw MusterException.invalidParameter("from", "must be the name of the source namespace");
    }
    if (from.equals(to)) {
      throw MusterException.invalidParameter("from", "must differ from the destination namespace");
    }
    return operation.get().run(() -> limit.run(() -> run(from, to, options, work)));
  }

  /**
   * Imports a bundle for a service that has already authorized the call. May block.
   *
   * @param rule finds harms in addition to those of every import
   * @param prepare runs after validation and before the first write
   * @throws TransferException listing every file that cannot be imported
   */
  public Uni<Versioned<Transfer>> apply(
      Call call,
      State state,
      String namespace,
      String prefix,
      Bundle source,
      TransferOptions options,
      HarmRule rule,
      Runnable prepare) {
    Bundle bundle = options.keepInvalid() ? InvalidFiles.keep(state, namespace, source) : source;
    List<ItemChange> items =
        new ArrayList<>(BundleChanges.of(state, namespace, prefix, bundle, options.mode()));
    if (options.mode() == BundleChanges.Mode.MIRROR && options.change().write().skipsCanary()) {
      items.addAll(BundleChanges.ofCanaries(state, namespace, prefix, bundle));
    }
    Submission submission =
        changes.prepare(
            call,
            state,
            namespace,
            items,
            Origin.Kind.IMPORT,
            bundle.origin(),
            TransferHarms.of(bundle).and(rule),
            options.change());
    if (options.change().isDirect()) {
      submission.enforceRulesIfUnchanged(); // A restore also changes settings.
    }
    Plan plan = submission.plan();
    if (!options.dryRun() || !bundle.problems().isEmpty() || !plan.problems().isEmpty()) {
      BundleChanges.check(bundle, plan, submission.blockers());
    }
    if (!options.dryRun()) {
      Blocker.throwFirst(submission.blockers());
      submission.check();
      prepare.run();
    }
    var described = new Transfer.Source(bundle.origin(), bundle.skipped(), bundle.warnings());
    return changes.submit(call, submission, described, options.change());
  }

  /** Runs the work if the data has the expected version, and returns it with a dry run. */
  public static Uni<Versioned<Transfer>> atVersion(
      State state,
      long version,
      TransferOptions options,
      Function<State, Uni<Versioned<Transfer>>> work) {
    Long expected = options.expectedVersion();
    if (expected != null && expected != version) {
      throw new MusterException(
              ErrorCode.REVISION_CONFLICT,
              "Items have changed since revision " + expected + ". Repeat the dry run.")
          .with("actual", version)
          .at(state.revision());
    }
    return work.apply(state).map(result -> options.dryRun() ? result.withVersion(version) : result);
  }

  private Uni<Versioned<Transfer>> run(
      String from,
      String to,
      TransferOptions options,
      Function<State, Uni<Versioned<Transfer>>> work) {
    return changes.withLatest(
        to,
        latest -> {
          State state = LabelView.of(latest, from);
          NamespaceChecks.requireExists(state, from);
          return atVersion(
              state, Math.max(version(state, from), version(state, to)), options, work);
        });
  }

  /** Also requires the read permission, because the result discloses existing content. */
  private static ServiceOperation operation(
      Call call, Action action, Address scope, TransferOptions options) {
    return call.perform(actionOf(action, options), scope).requiring(Verb.READ, scope);
  }

  private static Action actionOf(Action action, TransferOptions options) {
    return options.dryRun() ? Action.IMPORT_OR_COPY_DRY_RUN : action;
  }

  private static Bundle read(State state, String namespace, String prefix) {
    NamespaceChecks.requireExists(state, namespace);
    return Bundle.of(state, namespace, prefix);
  }

  private static long version(State state, String namespace) {
    return state.tree().subtreeRevision(NamespaceNodes.configs(namespace));
  }
}
