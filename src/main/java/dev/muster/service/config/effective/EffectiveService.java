package dev.muster.service.config.effective;

import dev.muster.config.WriteResult;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.Preview;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.effective.layer.Viewer;
import dev.muster.config.effective.merge.EffectiveConfig;
import dev.muster.config.effective.merge.EffectiveDiff;
import dev.muster.config.effective.merge.EffectiveDiff.KeyChange;
import dev.muster.config.effective.merge.SpringEnvironment;
import dev.muster.config.effective.search.Folders;
import dev.muster.config.item.ItemMetadata;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Errors;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.config.DeliveryTracker;
import dev.muster.service.config.ItemKey;
import dev.muster.service.config.ItemWatches;
import dev.muster.service.config.Renderer;
import dev.muster.service.config.SecretAccess;
import dev.muster.service.config.Tracking;
import dev.muster.service.config.WriteResults;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Merges the items that apply to an application. */
@Singleton
public class EffectiveService {
  private final DirectChanges items;
  private final EffectiveConfigs configs;
  private final BlockingQueries queries;
  private final DeliveryTracker tracker;
  private final SharedSearches searches;

  EffectiveService(
      DirectChanges items,
      EffectiveConfigs configs,
      BlockingQueries queries,
      DeliveryTracker tracker,
      ItemWatches watches) {
    this.searches = new SharedSearches(watches);
    this.items = items;
    this.configs = configs;
    this.queries = queries;
    this.tracker = tracker;
  }

  public record Resolved<R>(R configuration, boolean canary, @Nullable String warning) {}

  public record Previewed(EffectiveConfig effective, Configuration details) {}

  /**
   * Returns the effective configuration to serve to the caller. Needs read permission on each
   * layer, decrypts secrets and records deliveries.
   */
  public <R> Uni<Versioned<Resolved<R>>> resolve(
      Call call,
      AppQuery query,
      boolean withCanaries,
      ReadOptions options,
      Tracking tracking,
      Renderer<EffectiveConfig, R> renderer) {
    String namespace = query.client().namespace();
    var poll =
        new EffectivePoll<>(
            configs,
            searches,
            tracker,
            call,
            query,
            withCanaries,
            options.known(),
            tracking,
            renderer);
    Supplier<Uni<Versioned<Resolved<R>>>> read =
        () ->
            queries
                .poll(call, options, WatchPoint.node(NamespaceNodes.path(namespace)), poll)
                .onTermination()
                .invoke((result, failure, cancelled) -> poll.end(result));
    boolean isStart = withCanaries && tracking.delivers() && options.known().isEmpty();
    return call.perform(Action.BROWSE, Addresses.configs(namespace))
        .run(() -> isStart ? after(tracker.starting(call, query.client()), read) : read.get());
  }

  /** Stays on the calling thread if there is nothing to wait for, which is the usual case. */
  private static <T> Uni<T> after(CompletableFuture<?> first, Supplier<Uni<T>> next) {
    return first.isDone()
        ? next.get()
        : Workers.resumeOnEventLoop(Uni.createFrom().completionStage(first)).chain(next::get);
  }

  /** Fills the placeholders in a Spring client's file from its layers. Records no deliveries. */
  public Uni<String> interpolate(
      Call call, ClientSpec client, Map<String, String> overrides, String text) {
    Renderer<EffectiveConfig, SpringEnvironment> environment =
        (key, merged) -> new SpringEnvironment(merged.get().layers().layers(), overrides);
    return resolve(
            call,
            new AppQuery(client, false, false),
            true,
            ReadOptions.LOCAL,
            new Tracking("", false),
            environment)
        .flatMap(result -> Workers.offload(() -> result.get().configuration().resolve(text)));
  }

  /** Returns the prefixes of the folders in which a Spring client's plain files are looked up. */
  public Uni<List<String>> searchFolders(
      Call call, ClientSpec client, List<String> searchPaths, ReadOptions options) {
    String namespace = client.namespace();
    Function<State, List<String>> search =
        state -> {
          try {
            return new Folders(state, namespace).search(client, searchPaths);
          } catch (EffectiveException e) {
            throw e.at(state.revision());
          }
        };
    return call.perform(Action.BROWSE, Addresses.configs(namespace))
        .run(() -> queries.readOnWorker(call, options, search))
        .map(Versioned::get);
  }

  /**
   * Returns the configuration that edits would produce, without writing them.
   *
   * @param appNamedLayers overrides the namespace setting, unless null
   * @param diff whether to compare the result with the current configuration
   */
  public Uni<Versioned<Previewed>> preview(
      Call call,
      AppQuery query,
      List<Preview.Edit> edits,
      @Nullable Boolean appNamedLayers,
      boolean diff,
      ReadOptions options) {
    String namespace = query.client().namespace();
    Viewer viewer = item -> SecretAccess.tryReveal(call, new ItemKey(namespace, item));
    Function<State, Versioned<Previewed>> preview =
        state -> {
          State edited = apply(state, namespace, edits, appNamedLayers);
          return Versioned.at(state.revision(), merge(state, edited, query, viewer, diff))
              .largeIf(true);
        };
    return call.perform(Action.READ, Addresses.configs(namespace))
        .run(() ->
            queries
                .state(call, options)
                .flatMap(state -> Workers.offload(() -> preview.apply(state))));
  }

  private State apply(
      State state, String namespace, List<Preview.Edit> edits, @Nullable Boolean appNamedLayers) {
    NamespaceChecks.requireExists(state, namespace);
    for (Preview.Edit edit : edits) {
      WriteResult.Rejected rejection =
          edit.content() == null
              ? null
              : items.validate(state, namespace, edit.item(), edit.content(), ItemMetadata.NONE);
      if (rejection != null) {
        throw WriteResults.error(rejection, edit.item()).at(state.revision());
      }
    }
    Preview.PreviewResult edited = Preview.of(state, namespace, edits);
    if (edited.missingItem() != null) {
      throw new MusterException(
              ErrorCode.UNKNOWN_ITEM,
              "Cannot delete item '" + edited.missingItem() + "': it does not exist.")
          .with("item", edited.missingItem())
          .at(state.revision());
    }
    if (edited.rejection() == null && appNamedLayers != null) {
      edited = Preview.withAppNamedLayers(edited.state(), namespace, appNamedLayers);
    }
    if (edited.rejection() != null) {
      throw Errors.of(edited.rejection()).at(state.revision());
    }
    return edited.state();
  }

  private Previewed merge(State state, State edited, AppQuery query, Viewer viewer, boolean diff) {
    EffectiveConfig after;
    try {
      after =
          EffectiveConfig.of(
              query.requireNoWithheldSecrets(
                  configs.layersUncached(edited, query.client(), viewer)),
              query.resolve());
    } catch (EffectiveException e) {
      throw e.at(state.revision());
    }
    List<KeyChange> changes = null;
    String problemBefore = null;
    if (diff) {
      try {
        Layers before = configs.layers(state, query.client(), viewer);
        if (after.layers().withheld().containsAll(before.withheld())) {
          changes = EffectiveDiff.between(EffectiveConfig.of(before, query.resolve()), after);
        } else {
          problemBefore = AppQuery.needsReveal(before); // The edits remove that secret.
        }
      } catch (EffectiveException e) {
        problemBefore = e.detail();
      }
    }
    return new Previewed(
        after, Configuration.of(query.client(), after, state.revision(), changes, problemBefore));
  }
}
