package dev.muster.bridge.kubernetes;

import dev.muster.audit.AuditEntry;
import dev.muster.audit.AuditOutcome;
import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.engine.RemoteRegistry.Problem;
import dev.muster.bridge.engine.RemoteRegistry.RejectedCopyException;
import dev.muster.bridge.engine.SyncContext;
import dev.muster.config.application.ApplicationIndex;
import dev.muster.config.change.ChangedItems;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.layer.Layer;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.effective.layer.Viewer;
import dev.muster.config.effective.merge.EffectiveConfig;
import dev.muster.config.effective.search.EncryptedValues;
import dev.muster.config.history.Past;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.secret.TextCipher;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.Property;
import dev.muster.format.edit.PropertyForm;
import dev.muster.outbound.RemoteException;
import dev.muster.outbound.RemoteResponse;
import dev.muster.outbound.RemoteServer;
import dev.muster.store.core.State;
import dev.muster.store.hash.Sha256;
import dev.muster.store.memory.Heap;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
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
  private final TextCipher cipher;
  private final Consumer<AuditEntry> audit;
  private final Ownership ownership = new Ownership();
  private @Nullable CompletableFuture<Round> running;
  private Round last = new Round(new Inputs(List.of(), 0), 0, Outcome.NONE);

  ConfigFiller(
      Supplier<RemoteServer> server,
      String namespacePath,
      EffectiveConfigs configs,
      TextCipher cipher,
      Consumer<AuditEntry> audit) {
    this.server = server;
    this.namespacePath = namespacePath;
    this.configs = configs;
    this.cipher = cipher;
    this.audit = audit;
  }

  /**
   * The state of all objects.
   *
   * @param filled the number of objects that were seen to have their application's configuration
   * @param error why a write failed for a reason that is not specific to its object, or null
   */
  record Outcome(int filled, List<Problem> problems, @Nullable String error) {
    static final Outcome NONE = new Outcome(0, List.of(), null);
  }

  private record Inputs(List<ConfigObject> objects, long configRevision) {}

  /** One finished attempt to fill all objects. */
  private record Round(Inputs inputs, long endMillis, Outcome outcome) {}

  /** Starts a round if an object or an item has changed, or if the last round had a problem. */
  Outcome update(SyncContext context, Bridge bridge, List<ConfigObject> objects) {
    State state = context.store().local();
    long revision = state.tree().subtreeRevision(NamespaceNodes.configs(bridge.namespace()));
    var inputs = new Inputs(objects, objects.isEmpty() ? 0 : revision);
    awaitRound(0);
    boolean isRetryDue =
        (last.outcome.error != null || !last.outcome.problems.isEmpty())
            && context.clock().monotonicMillis() - last.endMillis >= RETRY_MILLIS;
    if (running == null && (isRetryDue || !inputs.equals(last.inputs))) {
      running =
          CompletableFuture.supplyAsync(
              () -> {
                Outcome outcome =
                    objects.isEmpty()
                        ? Outcome.NONE
                        : new Filling(context, bridge, state).fillAll(objects);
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
   * Returns the values that do not come from a secret. A key that a secret overrides is absent, and
   * so is the whole of a list with a secret element.
   */
  private static SortedMap<String, Property> plainValues(EffectiveConfig effective) {
    UnaryOperator<String> listOf = key -> key.replaceFirst("(?s)\\[\\d+].*", "");
    Set<String> secret = new HashSet<>();
    effective
        .properties()
        .forEach((key, setting) -> {
          if (setting.isSecret()) {
            secret.add(listOf.apply(key));
          }
        });
    SortedMap<String, Property> values = effective.values();
    values.keySet().removeIf(key -> secret.contains(listOf.apply(key)));
    return values;
  }

  /** Returns whether a secret has a release that is plain, or was rewritten to encrypt it. */
  private static boolean wasPlain(State state, String namespace, String item) {
    return Past.of(state, namespace, item).stream()
        .map(Past.Entry::node)
        .filter(Configs::isItem)
        .anyMatch(release -> !Content.of(release).isEncrypted() || release.stat().version() > 0);
  }

  /** The work of one round. The failure of an object does not keep the others from being filled. */
  private final class Filling {
    private final SyncContext context;
    private final Bridge bridge;
    private final State state;
    private final Ownership.Writer writer;
    private final List<Problem> problems = new ArrayList<>();

    Filling(SyncContext context, Bridge bridge, State state) {
      this.context = context;
      this.bridge = bridge;
      this.state = state;
      this.writer = Ownership.Writer.of(state, bridge);
    }

    Outcome fillAll(List<ConfigObject> objects) {
      ownership.retain(objects);
      int filled = 0;
      String error = null;
      for (ConfigObject object : objects) {
        try {
          requireAllowed(object.application());
          ownership.check(writer, object);
          fillOrEmpty(object);
          filled++;
        } catch (RejectedCopyException | MusterException rejected) {
          report(object, describe(rejected));
        } catch (RuntimeException failure) {
          error = error != null ? error : SyncContext.describe(failure);
          if (failure instanceof CompletionException) {
            break; // The store is unavailable, and each further object would wait for it.
          }
        }
      }
      return new Outcome(filled, problems, error);
    }

    private void report(ConfigObject object, String detail) {
      problems.add(new Problem(object.kind().text, object.name(), detail));
    }

    private void requireAllowed(String application) {
      if (!bridge.settings().kubernetes().fills(application)) {
        throw new RejectedCopyException(
            "The bridge's 'applications' do not include " + application + ".");
      }
    }

    /**
     * Fills an object. If its configuration is broken, the object keeps its content, unless it is a
     * ConfigMap that may have the values of an item that has since become a secret.
     */
    private void fillOrEmpty(ConfigObject object) {
      Set<String> secrets = new TreeSet<>();
      Viewer viewer =
          item -> {
            secrets.add(item);
            return true; // A ConfigMap needs them to know which of the other values they override.
          };
      try {
        fill(object, viewer);
      } catch (MusterException broken) {
        byte[] empty = {};
        if (object.kind() != ConfigObject.Kind.SECRET
            && !object.bridge().isEmpty()
            && !object.checksum().equals(Sha256.hex(empty))
            && secrets.stream().anyMatch(item -> wasPlain(state, bridge.namespace(), item))) {
          write(object, empty, List.of());
        }
        throw broken;
      }
    }

    /** Writes an object unless it is up to date, and reports what it lacks. */
    private void fill(ConfigObject object, Viewer viewer) {
      String application = object.application();
      PropertyForm form = object.form();
      Layers layers = configs.layers(state, object.client(bridge.namespace()), viewer);
      if (object.kind() == ConfigObject.Kind.SECRET) {
        layers = EncryptedValues.decrypt(layers, cipher, viewer);
      }
      Set<String> items = layers.revisions().keySet();
      if (layers.layers().stream().allMatch(Layer::isInactive)) {
        throw new RejectedCopyException("No item applies to the application " + application + ".");
      }
      ApplicationIndex index = ApplicationIndex.of(state, bridge.namespace());
      // With the profile "admin", the application "cart" reads the files of "cart-admin".
      index.applications().stream()
          .filter(other -> other.name().startsWith(application + "-"))
          .filter(other -> !Collections.disjoint(other.items(), items))
          .forEach(other -> requireAllowed(other.name()));

      // Spring and Quarkus resolve references in their own formats, also from the pod's
      // environment.
      boolean resolves = form == PropertyForm.TYPED || form == PropertyForm.ENV;
      EffectiveConfig effective = EffectiveConfig.of(layers, resolves);
      boolean lacksSecrets =
          object.kind() != ConfigObject.Kind.SECRET
              && layers.layers().stream().anyMatch(Layer::isSecret);
      SortedMap<String, Property> values =
          lacksSecrets ? plainValues(effective) : effective.values();
      if (effective.unresolved().stream()
          .anyMatch(reference -> values.containsKey(reference.key()))) {
        throw MusterException.field(
            ConfigObject.KEY,
            "A value has a ${reference} to a missing key, which the program would get as text. Define the key, or give the reference a default. The effective configuration lists it as 'unresolved'.");
      }
      byte[] content = object.content(values);
      if (!writer.hasFilled(object) || !object.checksum().equals(Sha256.hex(content))) {
        write(object, content, layers.layers());
      }
      if (lacksSecrets) {
        report(
            object,
            "It lacks the values of secret items. Label a Secret instead, and enable 'secrets'.");
      }
      if (index.find(application) == null) {
        report(
            object,
            "Muster knows no application %s, so it has only the shared values. Check the name, or publish an item for it."
                .formatted(application));
      }
    }

    /** Sends the content, and audits the write unless the API server has refused it. */
    private void write(ConfigObject object, byte[] content, List<Layer> layers) {
      if (!context.isCurrent(bridge)) {
        throw new RemoteException("The leader or the bridge's settings have changed");
      }
      try {
        Heap.FETCHES.run(() -> apply(object, object.patch(writer, content)));
      } catch (RemoteException failure) {
        if (failure.status() / 100 != 4) {
          audit(object, content, layers, AuditOutcome.UNKNOWN);
        }
        throw failure;
      }
      ownership.recordWrite(object);
      audit(object, content, layers, AuditOutcome.DONE);
    }

    private void audit(
        ConfigObject object, byte[] content, List<Layer> layers, AuditOutcome outcome) {
      String subject = "namespaces/%s/bridges/%s".formatted(bridge.namespace(), bridge.name());
      Map<String, String> facts =
          Map.of(
              "kind", object.kind().text,
              "object", bridge.settings().remoteNamespace() + "/" + object.name(),
              "application", object.application(),
              "profiles", object.profiles(),
              "bytes", Integer.toString(content.length));
      List<String> items =
          layers.stream()
              .map(layer -> ChangedItems.resource(bridge.namespace(), layer.item()))
              .distinct()
              .toList();
      audit.accept(
          new AuditEntry(
              "", "", "", "", "bridge.fill", subject, "", outcome, null, 0, facts, items));
    }
  }

  private void apply(ConfigObject object, String patch) {
    String path =
        RemoteServer.encode(
            "/%s/%s?fieldManager=muster&force=true", object.kind().resource, object.name());
    RemoteResponse response =
        server
            .get()
            .send("PATCH", namespacePath + path, "application/apply-patch+yaml", patch, Map.of());
    switch (response.status()) {
      case 404, 409 -> throw new RejectedCopyException("It changed while it was being written.");
      case 403 ->
          throw new RejectedCopyException(
              "Kubernetes forbids the change (403). Check the admission policies, and the permission to patch "
                  + object.kind().resource
                  + ".");
      case 400, 413, 422 ->
          throw new RejectedCopyException(
              "Kubernetes rejects the change. Check the admission policies, that the object is not immutable, that its key is valid, and that it stays below 1 MiB.");
      default -> response.requireSuccess();
    }
  }
}
