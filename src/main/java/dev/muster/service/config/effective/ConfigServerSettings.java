package dev.muster.service.config.effective;

import dev.muster.config.effective.layer.ConfigServerRules;
import dev.muster.config.secret.TextCipher;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The node's settings for reading items as Spring Cloud Config Server does.
 *
 * @param searchPaths the folders to search after the root, with Config Server's placeholders
 * @param defaultLabel replaces {@code {label}} in a search path if the client names no label
 * @param overrides properties that override every application's files
 */
public record ConfigServerSettings(
    List<String> searchPaths,
    String defaultLabel,
    Map<String, String> overrides,
    TextCipher cipher) {

  /** Returns the rules for one client, whose names replace the placeholders in the search paths. */
  public ConfigServerRules rules(List<String> apps, List<String> profiles, @Nullable String label) {
    Set<String> paths = new LinkedHashSet<>();
    for (String path : searchPaths) {
      for (String profile : profiles) {
        for (String app : apps) {
          paths.add(
              path.replace("{application}", app)
                  .replace("{profile}", profile)
                  .replace("{label}", label == null ? defaultLabel : label));
        }
      }
    }
    return new ConfigServerRules(List.copyOf(paths), cipher);
  }
}
