package dev.muster.config.effective.merge;

import dev.muster.config.effective.merge.EffectiveConfig.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Compares two effective configurations. */
public final class EffectiveDiff {
  private EffectiveDiff() {}

  /** A changed key. {@code before} is null if it was added, {@code after} if it was removed. */
  public record KeyChange(String key, @Nullable Setting before, @Nullable Setting after) {}

  /** Returns the changes in key order. A value that only moved to another layer is not a change. */
  public static List<KeyChange> between(EffectiveConfig before, EffectiveConfig after) {
    TreeSet<String> keys = new TreeSet<>(before.properties().keySet());
    keys.addAll(after.properties().keySet());
    List<KeyChange> changes = new ArrayList<>();
    for (String key : keys) {
      Setting old = before.properties().get(key);
      Setting current = after.properties().get(key);
      if (old == null || current == null || !old.property().hasSameValue(current.property())) {
        changes.add(new KeyChange(key, old, current));
      }
    }
    return changes;
  }
}
