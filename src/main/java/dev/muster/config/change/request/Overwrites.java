package dev.muster.config.change.request;

import dev.muster.config.change.Planner;
import dev.muster.config.harm.Harm;
import dev.muster.config.harm.HarmFinding;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.review.ChangeRequest.Item;
import dev.muster.format.diff.TextDiff;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Finds the harm {@code overwrite}: what a rebased request discards of later publications. */
final class Overwrites {
  private static final int KEYS_NAMED_MAX = 10;

  private Overwrites() {}

  /**
   * Compares what was published since a request's base with what the request would publish.
   *
   * @param own the item as the request has it
   * @param merged the result of {@link ItemMerge}
   */
  static List<HarmFinding> of(
      Planner planner, State state, String namespace, Item own, Item merged) {
    String name = merged.name();
    Node node = Configs.find(state, namespace, name);
    if (node == null || node.stat().modifiedRevision() == merged.base()) {
      return List.of();
    }
    UnaryOperator<Content> decrypt = stored -> planner.decrypt(state, namespace, name, stored);
    Release base = Releases.createdBy(state, namespace, name, merged.base());
    Content original = base == null ? null : decrypt.apply(base.itemContent());
    Content published = decrypt.apply(Content.of(node));
    Content requested = merged.content() == null ? null : decrypt.apply(merged.content());
    // A rollback is not merged, so it replaces whatever was published.
    Content edited =
        own.content() == null || own.origin() != 0 ? null : decrypt.apply(own.content());
    List<String> lost = new ArrayList<>(lostValues(name, original, published, edited, requested));
    if (requested != null) {
      lost.addAll(
          lostFields(
              base == null ? ItemMetadata.NONE : base.metadata(),
              ItemMetadata.of(node.attributes()),
              merged.metadata()));
    }
    if (lost.isEmpty()) {
      return List.of();
    }
    var finding =
        HarmFinding.of(
            Harm.OVERWRITE,
            "The request would discard a change to {items} that was published after the request was written. To keep that change, edit the request.",
            List.of(name),
            List.of());
    String cause =
        "Both have changed %s."
            .formatted(String.join(", ", lost.stream().limit(KEYS_NAMED_MAX).toList()));
    return List.of(
        Releases.wasSecret(state, namespace, name)
            ? finding
            : finding.quoting(cause, List.of(name)));
  }

  private static List<String> lostValues(
      String name,
      @Nullable Content original,
      Content published,
      @Nullable Content edited,
      @Nullable Content requested) {
    if (hasSameData(published, original) || hasSameData(published, requested)) {
      return List.of();
    }
    Set<String> theirs = ItemMerge.changedKeys(name, original, published);
    Set<String> ours = requested == null ? null : ItemMerge.changedKeys(name, published, requested);
    if (theirs != null && ours != null) {
      return theirs.stream()
          .filter(ours::contains)
          .sorted()
          .map("the key '%s'"::formatted)
          .toList();
    }
    boolean isKept =
        original != null && edited != null && editOtherLines(original, published, edited);
    return isKept ? List.of() : List.of("its content");
  }

  /** Returns whether two edits merge into the same text, whichever of them wins a conflict. */
  private static boolean editOtherLines(Content original, Content published, Content edited) {
    String base = original.text();
    String theirs = published.text();
    String ours = edited.text();
    if (base == null || theirs == null || ours == null) {
      return false;
    }

    String merged = TextDiff.merge(base, ours, theirs);
    return merged != null && merged.equals(TextDiff.merge(base, theirs, ours));
  }

  private static boolean hasSameData(Content content, @Nullable Content other) {
    return other != null && content.data().equals(other.data());
  }

  private static List<String> lostFields(
      ItemMetadata base, ItemMetadata published, ItemMetadata requested) {
    Map<String, Function<ItemMetadata, String>> fields = new TreeMap<>();
    fields.put("its owner", ItemMetadata::owner);
    fields.put("its description", ItemMetadata::description);
    published
        .labels()
        .keySet()
        .forEach(label ->
            fields.put("the label '" + label + "'", each -> each.labels().getOrDefault(label, "")));
    fields
        .values()
        .removeIf(field ->
            field.apply(published).equals(field.apply(base))
                || field.apply(published).equals(field.apply(requested)));
    return List.copyOf(fields.keySet());
  }
}
