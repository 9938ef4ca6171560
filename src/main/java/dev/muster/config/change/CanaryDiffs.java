package dev.muster.config.change;

import dev.muster.config.history.ChangeRecord;
import dev.muster.config.history.ItemDiff;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Rollout;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Compares canaries with the published items, so that the timeline shows what was tried. */
public final class CanaryDiffs {
  /** Bounds the time that an abort spends on comparing. */
  private static final int COMPARED_BYTES_MAX = 64 << 10;

  /** Bounds the names and diffs in the record of one aborted change. */
  private static final int KEPT_CHARS_MAX = 8 << 10;

  /** JSON can take six bytes for a character. */
  private static final int KEPT_BYTES_MAX = 6 * KEPT_CHARS_MAX;

  private CanaryDiffs() {}

  public static ItemDiff of(State state, String namespace, Rollout canary) {
    Node before = Configs.find(state, namespace, canary.item());
    Node after = Configs.asItem(canary.content());
    return ItemDiff.between(
        canary.item(),
        before == null ? null : Content.of(before),
        after == null ? null : Content.of(after));
  }

  /**
   * Returns the diffs for the record of a rollout that ends unpublished, without those that exceed
   * the limits. Returns null if the data budget has no room for them.
   */
  static @Nullable Map<String, ItemDiff> toKeep(State state, ChangeRollout rollout) {
    if (!ChangeRecord.hasRoom(state, KEPT_BYTES_MAX)) {
      return null;
    }
    Map<String, ItemDiff> diffs = new TreeMap<>();
    int bytesLeft = COMPARED_BYTES_MAX;
    int charsLeft = KEPT_CHARS_MAX;
    for (Rollout part : rollout.items()) {
      Node published = Configs.find(state, rollout.namespace(), part.item());
      int bytes =
          part.content().data().length() + (published == null ? 0 : published.data().length());
      if (bytes > bytesLeft) {
        continue;
      }
      bytesLeft -= bytes;
      ItemDiff diff = of(state, rollout.namespace(), part);
      int chars = part.item().length() + diff.chars();
      if (chars <= charsLeft) {
        charsLeft -= chars;
        diffs.put(part.item(), diff);
      }
    }
    return diffs;
  }
}
