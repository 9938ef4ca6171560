package dev.muster.service.config.effective;

import dev.muster.access.permission.Address;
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
import dev.muster.format.json.Json;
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
import dev.muster.service.config.SecretAccess;
import dev.muster.service.config.Tracking;
import dev.muster.service.config.WriteResults;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.Read;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.Views;
import dev.muster.service.watch.Watch;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.State;
import dev.muster.store.memory.Heap;
import dev.muster.store.namespace.NamespaceNodes;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Merges the items that apply to an application. */
@Singleton
public class EffectiveService {
  private static final Duration MERGE_PATIENCE = Duration.ofSeconds(10);

  private final DirectChanges items;
  private final EffectiveConfigs configs;
  private final BlockingQueries queries;
  private final DeliveryTracker tracker;
  private final MergeBudget merges = new MergeBudget(Heap.MERGE_BYTES, MERGE_PATIENCE);
  private final SecretMasks masks = new SecretMasks();
  private final EffectiveQuery.Shared shared;

  EffectiveService(
      DirectChanges items,
      EffectiveConfigs configs,
      BlockingQueries queries,
      Views views,
      DeliveryTracker tracker,
      ItemWatches watches) {
    this.items = items;
    this.configs = configs;
    this.queries = queries;
    this.tracker = tracker;
    this.shared = new EffectiveQuery.Shared(configs, views, watches, merges, tracker);
  }

  /** An encoded configuration. Callers share the array, so it must not be changed. */
  @SuppressWarnings("ArrayRecordComponent")
  public record Resolved(byte[] configuration, boolean canary, @Nullable String warning) {}

  public record Previewed(EffectiveConfig effective, Configuration details) {}

  /**
   * Reads the effective configuration to serve to a caller. Needs read permission on each layer,
   * decrypts secrets and records deliveries.
   *
   * @param render converts the configuration on any thread
   */
  public <T> Read<T> resolve(EffectiveRead read, Function<Resolved, T> render) {
    String namespace = read.query().client().namespace();
    Address address = Addresses.configs(namespace);
    WatchPoint point = WatchPoint.node(NamespaceNodes.path(namespace));
    return new Read<>(
        queries,
        (call, options) -> call.perform(Action.BROWSE, address),
        (call, options) -> {
          var query = new EffectiveQuery<>(shared, call, read, options.known(), render);
          return new Watch<>(call, options, point, query.subscription, query)
              .after(options.known().isEmpty() ? seat(call, read) : null);
        });
  }

  /** Returns a read for a person, as JSON with masked secrets. It is no delivery and no reveal. */
  public EffectiveRead masked(EffectiveRead read) {
    ClientSpec client = read.query().client();
    var json =
        new Encoding(
            "masked", merged -> Json.encode(masks.apply(Configuration.of(client, merged))));
    return new EffectiveRead(
        read.query(),
        read.asApplication(),
        read.withCanaries(),
        new Tracking("", false),
        () -> json,
        true);
  }

  /** Returns the decision whether a starting process is a canary, or null if none is pending. */
  private @Nullable Uni<?> seat(Call call, EffectiveRead read) {
    if (!read.withCanaries() || !read.tracking().delivers() || read.asApplication()) {
      return null;
    }
    CompletableFuture<?> decided = tracker.starting(call, read.query().client());
    return decided.isDone() ? null : Uni.createFrom().completionStage(decided);
  }

  /** Fills the placeholders in a Spring client's file from its layers. Records no deliveries. */
  public Uni<String> interpolate(
      Call call, ClientSpec client, Map<String, String> overrides, String text) {
    var query = new AppQuery(client, false, false);
    Function<State, String> fill =
        state -> {
          NamespaceChecks.requireExists(state, client.namespace());
          var caller = Recipient.of(state, call, query, call.caller().recipient().isIdentified());
          return merges.run(memory -> {
            var search =
                new SearchTrace(caller, item -> memory.addItem(state, client.namespace(), item));
            Layers layers = query.requireNoWithheldSecrets(configs.layers(state, client, search));
            return new SpringEnvironment(layers.layers(), overrides).resolve(text);
          });
        };
    return call.perform(Action.BROWSE, Addresses.configs(client.namespace()))
        .run(() -> queries.readOnWorker(call, ReadOptions.LOCAL, fill))
        .map(Versioned::get);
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

    Function<State, Versioned<Previewed>> preview =
        state -> {
          State edited = apply(state, namespace, edits, appNamedLayers);
          Previewed previewed =
              merges.run(memory ->
                  merge(state, edited, query, viewer(call, edited, namespace, memory), diff));
          return Versioned.at(state.revision(), previewed).largeIf(true);
        };
    return call.perform(Action.READ, Addresses.configs(namespace))
        .run(() ->
            queries
                .state(call, options)
                .flatMap(state -> Workers.offload(() -> preview.apply(state))));
  }

  /** Returns the viewer of a preview, which gets no canaries and may read all items. */
  private static Viewer viewer(Call call, State state, String namespace, MergeBudget.Share memory) {
    return new Viewer() {
      @Override
      public boolean mayReveal(String item) {
        return SecretAccess.tryReveal(call, new ItemKey(namespace, item));
      }

      @Override
      public void checkRead(String item) {
        memory.addItem(state, namespace, item);
      }
    };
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
