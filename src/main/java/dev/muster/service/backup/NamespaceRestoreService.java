package dev.muster.service.backup;

import dev.muster.access.permission.Address;
import dev.muster.backup.Backup;
import dev.muster.backup.BackupFormat;
import dev.muster.config.item.ConfigPages;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.schema.Schemas;
import dev.muster.config.secret.SecretException;
import dev.muster.config.secret.Secrets;
import dev.muster.config.transfer.Bundle;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.ConcurrencyLimit;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.config.WriteResults;
import dev.muster.service.config.transfer.Transfer;
import dev.muster.service.config.transfer.TransferOptions;
import dev.muster.service.config.transfer.TransferService;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Precondition;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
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
    var restore = new SettingsRestore(store, namespace, options.change());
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
    Bundle bundle = bundle(state, backup, part, notes);

    Runnable prepare =
        () -> {
          if (missing) {
            WriteResults.accepted(namespaces.put(namespace, "", new Precondition.Absent()).join());
          }
        };
    Versioned<Transfer> result =
        TransferService.atVersion(
                state,
                version,
                options,
                at -> transfers.apply(call, at, namespace, part.prefix(), bundle, options, prepare))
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

  private Bundle bundle(State current, Backup backup, Backup.Part part, List<String> notes) {
    SortedMap<String, Bundle.Item> items = new TreeMap<>();
    for (ConfigPages.Item saved :
        ConfigPages.page(backup.state(), part.namespace(), part.prefix(), "", Integer.MAX_VALUE)
            .items()) {
      Bundle.Item item = decrypt(backup.state(), part.namespace(), saved.name(), saved.node());
      items.put(item.name(), reuseStoredIfUnchanged(current, part.namespace(), item));
    }
    List<Bundle.SkippedFile> retainedSecrets =
        Bundle.of(current, part.namespace(), part.prefix()).skipped().stream()
            .filter(secret -> !items.containsKey(secret.file()))
            .map(
                secret ->
                    new Bundle.SkippedFile(
                        secret.file(), "is a secret that is not in the backup, and is kept"))
            .toList();
    return new Bundle(
        items, retainedSecrets, notes, List.of(), "the backup of " + backup.createdAt());
  }

  /**
   * Returns an unchanged secret as it is stored now, so that the import does not publish it again.
   * The planner would compare it only for a caller with the reveal permission.
   */
  private Bundle.Item reuseStoredIfUnchanged(State current, String namespace, Bundle.Item item) {
    Node node = Configs.find(current, namespace, item.name());
    try {
      return node != null && decrypt(current, namespace, item.name(), node).equals(item)
          ? new Bundle.Item(item.name(), Content.of(node), item.metadata())
          : item;
    } catch (SecretException unreadable) {
      return item; // The restore repairs it.
    }
  }

  private Bundle.Item decrypt(State state, String namespace, String name, Node node) {
    Content stored = Content.of(node);
    Content plain =
        stored.isEncrypted()
            ? stored.withData(secrets.decrypt(state, namespace, name, stored.data()), false)
            : stored;
    return new Bundle.Item(name, plain, ItemMetadata.of(node.attributes()));
  }
}
