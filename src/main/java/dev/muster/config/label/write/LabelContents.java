package dev.muster.config.label.write;

import dev.muster.config.item.ConfigPages;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.label.SharedLabel;
import dev.muster.store.core.State;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Everything that clients get for one label.
 *
 * @param commit the commit's id, or null if the label has none yet
 * @param refNames the names by which clients can ask for the label
 * @param files by item name
 */
public record LabelContents(
    String label, @Nullable String commit, List<String> refNames, SortedMap<String, File> files) {
  /**
   * One item.
   *
   * @param content that of a secret is plain text, or the ciphertext that the label has now
   */
  public record File(Content content, ItemMetadata metadata) {}

  public static LabelContents of(State state, SharedLabel label) {
    return new LabelContents(
        label.label(), label.commit(), label.refNames(), filesOf(state, label.namespace()));
  }

  /** Returns a modifiable copy of a namespace's items, whether or not it shares them. */
  public static SortedMap<String, File> filesOf(State state, String namespace) {
    SortedMap<String, File> files = new TreeMap<>();
    for (var item : ConfigPages.page(state, namespace, "", "", Integer.MAX_VALUE).items()) {
      files.put(
          item.name(),
          new File(Content.of(item.node()), ItemMetadata.of(item.node().attributes())));
    }
    return files;
  }

  /** Returns a copy in which these items are secrets, if they exist. */
  public LabelContents withSecrets(Collection<String> items) {
    SortedMap<String, File> changed = new TreeMap<>(files);
    for (String item : items) {
      changed.computeIfPresent(
          item, (name, file) -> new File(file.content, file.metadata.withSecret(true)));
    }
    return new LabelContents(label, commit, refNames, changed);
  }
}
