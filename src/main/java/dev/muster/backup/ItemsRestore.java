package dev.muster.backup;

import dev.muster.config.item.ConfigPages;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.EarlierCharsets;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.secret.SecretException;
import dev.muster.config.secret.Secrets;
import dev.muster.config.transfer.Bundle;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Converts a backup's configuration items to a bundle that can be imported. */
public final class ItemsRestore {
  private final Secrets secrets;

  public ItemsRestore(Secrets secrets) {
    this.secrets = secrets;
  }

  /**
   * Returns the items of a part of the backup, with their secrets decrypted. A current secret that
   * the backup lacks is listed as skipped. Fails if a saved secret cannot be decrypted.
   */
  public Bundle bundle(State current, Backup backup, Backup.Part part, List<String> notes) {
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
            .map(secret ->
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
    Bytes plain =
        stored.isEncrypted()
            ? secrets.decrypt(state, namespace, name, stored.data())
            : stored.data();
    Content current =
        state.settings().declaresCharsets() ? stored : EarlierCharsets.declare(name, stored, plain);
    return new Bundle.Item(
        name, current.withData(plain, false), ItemMetadata.of(node.attributes()));
  }
}
