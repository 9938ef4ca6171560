package dev.muster.bridge.kubernetes;

import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.engine.RemoteRegistry.Problem;
import dev.muster.bridge.engine.RemoteRegistry.RejectedCopyException;
import dev.muster.bridge.engine.SyncContext;
import dev.muster.config.ConfigLimits;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.effective.layer.Viewer;
import dev.muster.config.effective.merge.EffectiveConfig;
import dev.muster.config.history.Releases;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.edit.PropertyForm;
import dev.muster.outbound.RemoteException;
import dev.muster.outbound.RemoteResponse;
import dev.muster.outbound.RemoteServer;
import dev.muster.store.core.State;
import dev.muster.store.hash.Sha256;
import dev.muster.store.memory.Heap;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps ConfigMaps and Secrets filled with published configuration. It works on a thread of its
 * own, so that a slow admission webhook cannot delay the instances. One thread at a time may call
 * it.
 */
final class ConfigFiller {
  /** How long a pass waits for the objects, before its status says that they are being written. */
  private static final long WAIT_MILLIS = 100;

  private static final long RETRY_MILLIS = 5_000;

  private final Supplier<RemoteServer> server;
  private final String namespacePath;
  private final EffectiveConfigs configs;
  private @Nullable CompletableFuture<Round> running;
  private Round last = new Round(new Inputs(List.of(), 0), 0, new Outcome(0, List.of(), null));

  ConfigFiller(Supplier<RemoteServer> server, String namespacePath, EffectiveConfigs configs) {
    this.server = server;
    this.namespacePath = namespacePath;
    this.configs = configs;
  }

  /**
   * The state of all objects.
   *
   * @param filled the number of objects that were seen to have their application's configuration
   * @param error why the API server accepts no writes, or null if it does
   */
  record Outcome(int filled, List<Problem> problems, @Nullable String error) {}

  private record Inputs(List<ConfigObject> objects, long configRevision) {}

  /** One finished attempt to fill all objects. */
  private record Round(Inputs inputs, long endMillis, Outcome outcome) {}

  /**
   * Starts a round if an object or an item has changed, or if the last round left an object out.
   */
  Outcome update(SyncContext context, Bridge bridge, List<ConfigObject> objects) {
    State state = context.store().local();
    long revision = state.tree().subtreeRevision(NamespaceNodes.configs(bridge.namespace()));
    var inputs = new Inputs(objects, objects.isEmpty() ? 0 : revision);
    awaitRound(0);
    boolean isRetryDue =
        last.outcome.filled < objects.size()
            && context.clock().monotonicMillis() - last.endMillis >= RETRY_MILLIS;
    if (running == null && (isRetryDue || !inputs.equals(last.inputs))) {
      running =
          CompletableFuture.supplyAsync(
              () -> {
                Outcome outcome = fillAll(context, bridge, state, objects);
                return new Round(inputs, context.clock().monotonicMillis(), outcome);
              },
              context.threads());
      awaitRound(WAIT_MILLIS);
    }
    if (inputs.equals(last.inputs)) {
      return last.outcome;
    }
    List<Problem> problems = new ArrayList<>(last.outcome.problems);
    problems.add(new Problem("ConfigMaps and Secrets", "*", "They are being updated."));
    return new Outcome(0, problems, last.outcome.error);
  }

  private void awaitRound(long waitMillis) {
    if (running != null) {
      Round round =
          running.copy().completeOnTimeout(last, waitMillis, TimeUnit.MILLISECONDS).join();
      if (round != last) {
        last = round;
        running = null;
      }
    }
  }

  private Outcome fillAll(
      SyncContext context, Bridge bridge, State state, List<ConfigObject> objects) {
    int filled = 0;
    List<Problem> problems = new ArrayList<>();
    for (ConfigObject object : objects) {
      try {
        Layers layers = fillOrEmpty(context, bridge, state, object);
        filled++;
        if (!layers.withheld().isEmpty()) {
          problems.add(
              new Problem(
                  object.kind().text,
                  object.name(),
                  "It lacks the values of secret items. Label a Secret instead, and enable 'secrets'."));
        }
      } catch (RejectedCopyException | MusterException rejected) {
        problems.add(new Problem(object.kind().text, object.name(), describe(rejected)));
      } catch (RuntimeException failure) {
        return new Outcome(filled, problems, SyncContext.describe(failure));
      }
    }
    return new Outcome(filled, problems, null);
  }

  /**
   * Describes a problem by its code unless it is with the object. The status is shown to callers
   * who may not read items, and other messages can quote them.
   */
  private static String describe(RuntimeException rejected) {
    return rejected instanceof MusterException failure && failure.code() != ErrorCode.INVALID_FIELD
        ? "The application's configuration cannot be written: " + failure.code().text() + "."
        : String.valueOf(rejected.getMessage());
  }

  /**
   * Fills an object. If its configuration is broken, the object keeps its content, unless it is a
   * ConfigMap that may have the values of an item that has since become a secret.
   */
  private Layers fillOrEmpty(SyncContext context, Bridge bridge, State state, ConfigObject object) {
    List<String> secrets = new ArrayList<>();
    boolean mayReveal = object.kind() == ConfigObject.Kind.SECRET;
    Viewer viewer =
        item -> {
          secrets.add(item);
          return mayReveal;
        };
    try {
      return fill(context, bridge, state, object, viewer);
    } catch (MusterException broken) {
      byte[] empty = {};
      if (!mayReveal
          && !object.bridge().isEmpty()
          && !object.checksum().equals(Sha256.hex(empty))
          && secrets.stream().anyMatch(item -> wasPlain(state, bridge.namespace(), item))
          && context.isCurrent(bridge)) {
        Heap.FETCHES.run(() -> apply(object, object.patch(object.bridge(), empty)));
      }
      throw broken;
    }
  }

  private static boolean wasPlain(State state, String namespace, String item) {
    return Releases.page(state, namespace, item, Long.MAX_VALUE, ConfigLimits.RETAINED_RELEASES_MAX)
        .entries()
        .stream()
        .anyMatch(at -> at.action() != Releases.Action.DELETED && !at.metadata().isSecret());
  }

  /** Writes an object unless it is up to date, and returns the layers that it has. */
  private Layers fill(
      SyncContext context, Bridge bridge, State state, ConfigObject object, Viewer viewer) {
    String writer = bridge.namespace() + "/" + bridge.name();
    if (!object.bridge().isEmpty() && !object.bridge().equals(writer)) {
      throw new RejectedCopyException(
          "The bridge %s fills it. Remove the annotation %s to hand it over."
              .formatted(object.bridge(), ConfigObject.BRIDGE));
    }
    PropertyForm form = object.form();
    Layers layers = configs.layers(state, object.client(bridge.namespace()), viewer);
    if (layers.layers().isEmpty() && layers.withheld().isEmpty()) {
      throw new RejectedCopyException(
          "No item applies to the application " + object.application() + ".");
    }
    // Spring and Quarkus resolve references in their own formats, also from the pod's environment.
    boolean resolves = form == PropertyForm.TYPED || form == PropertyForm.ENV;
    byte[] content = object.content(EffectiveConfig.of(layers, resolves).values());
    if (object.bridge().isEmpty() || !object.checksum().equals(Sha256.hex(content))) {
      if (!context.isCurrent(bridge)) {
        throw new RemoteException("The leader or the bridge's settings have changed");
      }
      Heap.FETCHES.run(() -> apply(object, object.patch(writer, content)));
    }
    return layers;
  }

  private void apply(ConfigObject object, String patch) {
    String path =
        RemoteServer.encode(
            "/%s/%s?fieldManager=muster&force=true", object.kind().resource, object.name());
    RemoteResponse response =
        server.get().send("PATCH", namespacePath + path, "application/apply-patch+yaml", patch);
    switch (response.status()) {
      case 404, 409 -> throw new RejectedCopyException("It changed while it was being written.");
      case 400, 413, 422 ->
          throw new RejectedCopyException(
              "Kubernetes rejects the change. Check that the object is not immutable, that its key is valid, and that it stays below 1 MiB.");
      default -> response.requireSuccess();
    }
  }
}
