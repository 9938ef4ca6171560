package dev.muster.service.config.fallback;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Candidate items, of which the first that exists applies.
 *
 * @param pointer an item whose content names the candidates' folder; null if their names are
 *     complete. If it is missing, no candidate applies.
 * @param ignoresCase whether a name that does not exist may match in another case
 */
public record Fallback(List<String> candidates, @Nullable String pointer, boolean ignoresCase) {
  public Fallback {
    candidates = candidates.stream().distinct().toList();
  }

  public static Fallback of(List<String> candidates) {
    return new Fallback(candidates, null, false);
  }
}
