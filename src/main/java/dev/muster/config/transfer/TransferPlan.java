package dev.muster.config.transfer;

import dev.muster.config.item.ConfigPages;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The changes that an import makes to a namespace at a revision, sorted by item name. */
public record TransferPlan(long revision, List<Step> steps) {
  /** How to treat existing items that the bundle lacks. */
  public enum Mode {
    /** Keeps them. */
    MERGE,
    /** Deletes them, except for secrets, which exports omit. */
    MIRROR
  }

  public enum Action {
    CREATE,
    REPLACE,
    UNCHANGED,
    DELETE
  }

  /** A change to one item. {@code before} is null on creation, and {@code after} on deletion. */
  public record Step(
      String name, Action action, @Nullable Node before, Bundle.@Nullable Item after) {
    /** Returns whether the item is or becomes a secret. */
    public boolean isSecret() {
      return (before != null && Content.of(before).isEncrypted())
          || (after != null && after.metadata().isSecret());
    }
  }

  /**
   * Compares items with a namespace.
   *
   * @param prefix limits the existing items that {@link Mode#MIRROR} deletes
   * @param items must have valid names
   */
  static TransferPlan of(
      State state, String namespace, String prefix, List<Bundle.Item> items, Mode mode) {
    SortedMap<String, Node> present = new TreeMap<>();
    ConfigPages.page(state, namespace, prefix, "", Integer.MAX_VALUE)
        .items()
        .forEach(
            item -> {
              if (!Content.of(item.node()).isEncrypted()) {
                present.put(item.name(), item.node());
              }
            });

    List<Step> steps = new ArrayList<>();
    for (Bundle.Item item : items) {
      Node before = Configs.find(state, namespace, item.name());
      Action action =
          before == null ? Action.CREATE : isSame(before, item) ? Action.UNCHANGED : Action.REPLACE;
      steps.add(new Step(item.name(), action, before, item));
      present.remove(item.name());
    }
    if (mode == Mode.MIRROR) {
      present.forEach((name, node) -> steps.add(new Step(name, Action.DELETE, node, null)));
    }
    steps.sort(Comparator.comparing(Step::name));
    return new TransferPlan(state.revision(), steps);
  }

  /** Returns a warning for each plain item that becomes a secret. */
  public List<String> warnings() {
    return steps.stream()
        .filter(
            step ->
                step.isSecret() && step.before != null && !Content.of(step.before).isEncrypted())
        .map(
            step ->
                "'%s' becomes a secret, but its earlier releases stay readable. Rotate its credentials."
                    .formatted(step.name))
        .toList();
  }

  private static boolean isSame(Node node, Bundle.Item item) {
    return Content.of(node).equals(item.content())
        && ItemMetadata.of(node.attributes()).equals(item.metadata());
  }
}
