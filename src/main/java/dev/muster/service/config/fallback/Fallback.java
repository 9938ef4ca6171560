package dev.muster.service.config.fallback;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A list of candidate items, of which the first that exists is served.
 *
 * @param pointer an item whose content names the candidates' folder, or null if the candidates are
 *     full names. If that item is missing, nothing is served.
 * @param ignoresCase whether to match case-insensitively if the exact name does not exist
 */
public record Fallback(List<String> candidates, @Nullable String pointer, boolean ignoresCase) {
  public Fallback {
    candidates = candidates.stream().distinct().toList();
  }

  public static Fallback of(List<String> candidates) {
    return new Fallback(candidates, null, false);
  }
}
