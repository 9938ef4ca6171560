package dev.muster.client;

import dev.muster.client.EffectivePoll.Version;
import dev.muster.client.internal.framework.FrameworkApplier.Unused;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What the server needs to know about a process's configuration before it restarts the process.
 *
 * @param isNeeded whether a restart would put a value to use
 * @param losesKeys whether a restart would take away a value that the process got from Muster
 */
record RestartFacts(boolean startedWithCanary, boolean isNeeded, boolean losesKeys) {
  /** A profile prefix, list indexes and separators, in which spellings of one key differ. */
  private static final Pattern SPELLING = Pattern.compile("^%[^.]*\\.|\\[\\d+]|[-_.\\[\\]\"]");

  /**
   * Compares the version that a process started with, if any, with the one that it has accepted
   * last.
   */
  static RestartFacts of(@Nullable Version start, EffectiveConfig latest, Unused unused) {
    Set<String> pending =
        unused.restart().keySet().stream()
            .filter(key -> !unused.build().contains(key))
            .map(RestartFacts::normalize)
            .collect(Collectors.toSet());
    boolean losesKeys =
        start != null
            && !pending.isEmpty()
            && !withValue(pending, latest).containsAll(withValue(pending, start.config()));
    return new RestartFacts(start != null && start.isCanary(), !pending.isEmpty(), losesKeys);
  }

  private static Set<String> withValue(Set<String> keys, EffectiveConfig config) {
    return config.properties().entrySet().stream()
        .filter(property -> !property.getValue().value().isEmpty())
        .map(property -> normalize(property.getKey()))
        .filter(keys::contains)
        .collect(Collectors.toSet());
  }

  private static String normalize(String key) {
    return SPELLING.matcher(key).replaceAll("").toLowerCase(Locale.ROOT);
  }
}
