package dev.muster.service.backup;

import dev.muster.access.permission.Address;
import dev.muster.backup.Backup;
import dev.muster.backup.BackupFormat;
import dev.muster.backup.ItemsRestore;
import dev.muster.backup.SettingsRestore;
import dev.muster.config.NamespaceAttributes;
import dev.muster.config.change.HarmRule;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.schema.Schemas;
import dev.muster.config.secret.Secrets;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.TransferHarms;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.ConcurrencyLimit;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.config.transfer.Transfer;
import dev.muster.service.config.transfer.TransferOptions;
import dev.muster.service.config.transfer.TransferService;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Restores one namespace from a backup, with ordinary writes to the running cluster. Items are
 * imported first, then schemas and settings, which could otherwise reject them. Repeating a restore
 * completes one that was interrupted.
 */
@Singleton
public class NamespaceRestoreService {
  private static final String SETTINGS_POSTPONED =
      "Schemas and settings are not restored yet. Repeat the restore after the change request is"
          + " published.";

  private final ConcurrencyLimit limit =
      new ConcurrencyLimit(1, ErrorCode.TOO_MANY_TRANSFERS, "namespace restore");
  private final ReplicatedStore store;
  private final Namespaces namespaces;
  private final Secrets secrets;
  private final TransferService transfers;

  NamespaceRestoreService(
      ReplicatedStore store, Namespaces namespaces, Secrets secrets, TransferService transfers) {
    this.store = store;
    this.namespaces = namespaces;
    this.secrets = secrets;
    this.transfers = transfers;
  }

  /**
   * Restores a namespace, creating it if necessary. Only a cluster administrator may do so: the
   * backup can hold the secrets of an earlier namespace with the same name.
   *
   * @param prefix if not empty, restores only these items, and no schemas or settings
   * @param file subscribed to only after authorization
   */
  public Uni<Versioned<Transfer>> restore(
      Call call, String namespace, String prefix, Uni<byte[]> file, TransferOptions options) {
    var part = new Backup.Part(NamespaceChecks.requireName(namespace), prefix);
    Uni<Versioned<Transfer>> work =
        file.flatMap(bytes -> Workers.offload(() -> run(call, part, decode(bytes, part), options)));
    return call.perform(
            options.dryRun() ? Action.ADMIN_READ : Action.NAMESPACE_RESTORE, Address.ALL)
        .run(() -> limit.run(() -> work));
  }

  private static Backup decode(byte[] bytes, Backup.Part part) {
    try {
      return BackupFormat.read(new ByteArrayInputStream(bytes))
          .extract(part.namespace(), part.prefix());
    } catch (IOException e) {
      throw new MusterException(ErrorCode.INVALID_ARCHIVE, String.valueOf(e.getMessage()));
    }
  }

  private Versioned<Transfer> run(
      Call call, Backup.Part part, Backup backup, TransferOptions options) {
    String namespace = part.namespace();
    State state = store.linearizable().join();
    long version = version(state, namespace);
    var restore =
        new SettingsRestore(store, namespace, !options.change().isDirect(), call.publication());
    List<SettingsRestore.Step> steps =
        part.prefix().isEmpty() ? restore.plan(state, backup.state(), options.mode()) : List.of();
    boolean missing = !NamespaceNodes.exists(state, namespace);
    List<String> notes = new ArrayList<>();
    if (missing) {
      notes.add("Creates the namespace.");
    }
    if (part.prefix().isEmpty()) {
      notes.addAll(restore.warnings(state, backup.state()));
    }
    Bundle bundle = new ItemsRestore(secrets).bundle(state, backup, part, notes);

    Runnable prepare =
        () -> {
          if (missing) {
            Node saved = Objects.requireNonNull(NamespaceNodes.find(backup.state(), namespace));
            boolean appNamedLayers = NamespaceAttributes.hasAppNamedLayers(saved);
            namespaces.createUnfilled(namespace, appNamedLayers).join().orThrow();
          }
        };
    HarmRule rule = TransferHarms.ofRestore(part.prefix());
    Versioned<Transfer> result =
        TransferService.atVersion(
                state,
                version,
                options,
                at ->
                    transfers.apply(
                        call, at, namespace, part.prefix(), bundle, options, rule, prepare))
            .await()
            .indefinitely();
    Transfer items = result.get();
    if (items.opensRequest() && !steps.isEmpty()) {
      return result.map(each -> each.withNotes(List.of(SETTINGS_POSTPONED)));
    }
    List<String> settings = steps.stream().map(SettingsRestore.Step::description).toList();
    if (!options.dryRun() && !items.opensRequest()) {
      steps.forEach(step -> step.write().run());
      result = Versioned.at(store.local().revision(), items).largeIf(true);
    }
    return result.map(each -> each.withNotes(settings));
  }

  private static long version(State state, String namespace) {
    return Stream.of(
            NamespaceNodes.path(namespace),
            NamespaceNodes.configs(namespace),
            Schemas.path(namespace))
        .map(state.tree()::find)
        .filter(Objects::nonNull)
        .mapToLong(node -> node.stat().subtreeRevision())
        .max()
        .orElse(Versioned.ABSENT);
  }
}
