package dev.muster.service;

import dev.muster.config.change.ChangedItems;
import dev.muster.config.item.Configs;
import dev.muster.config.rollout.Rollouts;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** The secrets that the result of one operation contains. Thread-safe. */
final class Reveals {
  private record ItemName(String namespace, String name) {
    String resource() {
      return ChangedItems.resource(namespace, name);
    }
  }

  /**
   * The items that the operation has asked to reveal, in whichever version the caller is served.
   */
  private final Set<ItemName> permitted = new HashSet<>();

  private final SortedSet<String> decrypted = new TreeSet<>();
  private final SortedSet<String> ciphertexts = new TreeSet<>();

  private boolean isMasked;

  synchronized void markMasked() {
    isMasked = true;
  }

  /** Returns whether the result shows only the keys of these secrets. */
  synchronized boolean isMasked() {
    return isMasked;
  }

  synchronized void addPermitted(String namespace, String item) {
    permitted.add(new ItemName(namespace, item));
  }

  synchronized void addDecrypted(String namespace, String item, Bytes ciphertext) {
    String resource = ChangedItems.resource(namespace, item);
    decrypted.add(resource);
    ciphertexts.add(resource + "#" + ciphertext.hashCode());
  }

  /** Returns the items whose content was decrypted for the caller. */
  synchronized List<String> decrypted() {
    return List.copyOf(decrypted);
  }

  synchronized List<String> all() {
    SortedSet<String> all = new TreeSet<>(decrypted);
    permitted.forEach(item -> all.add(item.resource()));
    return List.copyOf(all);
  }

  /**
   * Returns a text that changes with each release and canary of these secrets.
   *
   * @param readRevision the revision of the result, which may be older than the state
   */
  synchronized String versions(State state, long readRevision) {
    SortedSet<String> versions = new TreeSet<>(ciphertexts);
    for (ItemName item : permitted) {
      Path path = Configs.path(item.namespace, item.name);
      long revision = Math.max(Configs.revision(state, path), Rollouts.revision(state, path));
      // An older result must not pass for the reveal of a version that it does not contain.
      boolean isOlder = readRevision != Versioned.NONE && readRevision < revision;
      versions.add(item.resource() + "@" + (isOlder ? readRevision : revision));
    }
    return String.join("\n", versions);
  }
}
