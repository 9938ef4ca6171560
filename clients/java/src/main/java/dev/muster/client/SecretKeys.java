package dev.muster.client;

import dev.muster.client.internal.agent.Verdict;
import dev.muster.client.internal.agent.Verdict.UnreadKey;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Keeps the keys of secret items out of reports, because a typing error can make a value part of a
 * key. A key stays secret after its removal, which is when it is most likely to be reported. Not
 * thread-safe.
 */
final class SecretKeys {
  /** What frameworks respell: a Quarkus profile, list indexes and punctuation. */
  private static final Pattern SPELLING = Pattern.compile("^%[^.]*\\.|\\[\\d+]|[^\\p{L}\\p{N}]");

  private static final Pattern WORD = Pattern.compile("\\S+");

  private final Set<String> keys = new HashSet<>();

  /** Notes the keys of a version, whether or not the application will accept it. */
  void addFrom(EffectiveConfig config) {
    config
        .properties()
        .forEach((key, property) -> {
          if (property.layer().isSecret()) {
            keys.add(canonical(key));
          }
        });
  }

  Verdict removeFrom(Verdict verdict) {
    return new Verdict(
        verdict.failure(),
        verdict.isFailedStart(),
        verdict.needsRestart(),
        verdict.isOverridden(),
        verdict.isBuildOnly(),
        removeFrom(verdict.restartKeys()),
        removeFrom(verdict.overriddenKeys()),
        mask(verdict.buildKeys()),
        verdict.unreadKeys().stream()
            .filter(unread -> !contains(unread.key()))
            .map(unread -> contains(unread.similar()) ? new UnreadKey(unread.key(), "") : unread)
            .toList());
  }

  /** Removes the secret keys, but leaves a sign that there were some. */
  private List<String> mask(List<String> reported) {
    List<String> kept = removeFrom(reported);
    return kept.equals(reported)
        ? kept
        : Stream.concat(kept.stream(), Stream.of(Verdict.MORE)).toList();
  }

  private List<String> removeFrom(List<String> reported) {
    return reported.stream().filter(key -> !contains(key)).toList();
  }

  /** Replaces the secret keys in the reason for a rejection. */
  String redact(String reason) {
    return WORD.matcher(reason)
        .replaceAll(word ->
            contains(word.group())
                ? "(a key in a secret item)"
                : Matcher.quoteReplacement(word.group()));
  }

  private boolean contains(String key) {
    return keys.contains(canonical(key));
  }

  private static String canonical(String key) {
    return SPELLING.matcher(key).replaceAll("").toLowerCase(Locale.ROOT);
  }
}
