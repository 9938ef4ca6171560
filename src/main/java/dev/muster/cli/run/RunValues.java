package dev.muster.cli.run;

import dev.muster.cli.reader.EffectiveResponse;
import dev.muster.client.internal.agent.Agent;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * One version of a configuration, as a program's environment variables.
 *
 * @param response the same version, parsed
 * @param revisions those of the items that give variables
 * @param variables those that Muster adds to the real environment
 * @param keys the state of each key in the configuration, by its variable
 * @param problem why no program can get this version, in which case it has no variables or keys
 */
record RunValues(
    Agent.Effective version,
    EffectiveResponse response,
    Map<String, Long> revisions,
    Map<String, String> variables,
    SortedMap<String, Key> keys,
    @Nullable String problem) {

  /**
   * A key's value and origin.
   *
   * @param isOverridden whether the real environment has its variable, so that the value is unused
   */
  record Key(String name, String value, String item, boolean isSecret, boolean isOverridden) {}

  boolean hasVariablesOf(@Nullable RunValues other) {
    return other != null
        && problem == null
        && other.problem == null
        && variables.equals(other.variables);
  }

  /** Returns the items with another revision than in an earlier version. */
  List<String> itemsChangedSince(RunValues earlier) {
    Map<String, Long> before =
        response.cluster().equals(earlier.response.cluster()) ? earlier.revisions : Map.of();
    return revisions.entrySet().stream()
        .filter(item -> !item.getValue().equals(before.get(item.getKey())))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns whether a value of an earlier version is now missing or empty. A list may shrink. */
  boolean losesKeysOf(RunValues earlier) {
    return problem == null
        && earlier.keys.entrySet().stream()
            .filter(each -> !each.getValue().isOverridden && !each.getValue().value.isEmpty())
            .anyMatch(each -> {
              Key key = keys.get(each.getKey());
              return key == null
                  ? !each.getValue().name.matches(".*\\[[1-9]\\d*].*")
                  : key.value.isEmpty();
            });
  }
}
