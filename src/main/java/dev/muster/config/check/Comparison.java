package dev.muster.config.check;

import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.ConfigSize;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.effective.merge.PartialConfig;
import dev.muster.config.rollout.Rollout;
import dev.muster.error.MusterException;
import dev.muster.format.diff.MovedEntries;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One configuration before and after a change. The harms, the warnings and the plan all ask this
 * class what happens to a reader. The earlier side is loaded only if an answer needs it.
 */
final class Comparison {
  private static final Layers NO_LAYERS =
      new Layers(List.of(), List.of(), List.of(), 0, ConfigSize.NONE);

  /**
   * The values that differ.
   *
   * @param edits the same as {@code keys}, for people to read: without the {@link MovedEntries}
   */
  record Values(List<ValueChange> keys, List<ValueChange> edits) {
    static final Values NONE = new Values(List.of(), List.of());
  }

  final ClientSpec client;
  final Load after;
  private final LayerSource sourceBefore;
  private final Predicate<Rollout> canaries;
  private @Nullable Load before;

  /** Compares a configuration with the content of the selected canaries. */
  Comparison(
      LayerSource before, LayerSource after, ClientSpec client, Predicate<Rollout> canaries) {
    this.client = client;
    this.after = new Load(after, client, canaries);
    this.sourceBefore = before;
    this.canaries = canaries;
  }

  Load before() {
    if (before == null) {
      before = new Load(sourceBefore, client, canaries);
    }
    return before;
  }

  /** Returns the items that either search has read or missed, and that a result may disclose. */
  Set<String> items() {
    Set<String> items = new HashSet<>(after.items);
    items.addAll(before().items);
    return items;
  }

  /** Returns why the configuration does not load after the change, or null if it does. */
  Verdict.@Nullable Failure failure() {
    MusterException error = after.failure();
    return error == null
        ? null
        : new Verdict.Failure(client, error, items(), after.quotableSecrets(error));
  }

  /** Returns whether the configuration loads before the change, but not after it. */
  boolean breaks() {
    return after.isBroken() && before().failure() == null;
  }

  /**
   * Returns the deleted files that a configuration misses, because they have given it a value that
   * is different now. The files that one of them included or activated count as a part of it. The
   * configuration must load after the change.
   */
  Set<String> missed(Set<String> deleted) {
    if (deleted.isEmpty()
        || Collections.disjoint(before().items, deleted)
        || before().failure() != null) {
      return Set.of();
    }
    Set<String> lost = before().layerItems();
    lost.removeAll(after.layerItems());
    Set<String> missed = lost.stream().filter(deleted::contains).collect(Collectors.toSet());
    return !missed.isEmpty() && before().config().losesValueOf(lost, after.config())
        ? missed
        : Set.of();
  }

  /**
   * Compares the values of a configuration that loads after the change. If it failed before, it
   * counts as empty then, so a fix lists all of its keys.
   */
  Values values() {
    PartialConfig old =
        before().failure() == null ? before().config() : new PartialConfig(NO_LAYERS);
    PartialConfig now = after.config();
    Set<String> compared = old.keysThatMayDiffer(now);
    Map<String, String> oldValues = values(old, compared);
    Map<String, String> newValues = values(now, compared);
    List<ValueChange> keys = ValueChange.between(oldValues, newValues);
    var moved = MovedEntries.between(oldValues, newValues);
    oldValues.keySet().removeAll(moved.before());
    newValues.keySet().removeAll(moved.after());
    sourceBefore.budget.merged(old.processed().plus(now.processed()));
    return new Values(keys, ValueChange.between(oldValues, newValues));
  }

  private static Map<String, String> values(PartialConfig config, Set<String> keys) {
    Map<String, String> values = new HashMap<>();
    keys.forEach(key -> values.computeIfAbsent(key, config::value));
    return values;
  }
}
