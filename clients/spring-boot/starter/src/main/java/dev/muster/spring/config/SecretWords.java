package dev.muster.spring.config;

import dev.muster.client.EffectiveConfig.Source;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Tells whether a message may quote a secret. It compares single words, because a parser often
 * quotes only a part of a value.
 *
 * <p>A word is secret if it is in a secret item, in the value of a key that is named like a
 * credential, or in what a placeholder or a decryption has added to one of Muster's values.
 */
final class SecretWords {
  private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}]+");
  private static final Pattern CREDENTIAL = Pattern.compile("pass|secret|token|credential|key$");

  /** A shorter word would be found within most messages, so it counts only by itself. */
  private static final int EMBEDDED_CHARS_MIN = 4;

  private final Set<String> secrets = new HashSet<>();

  SecretWords(List<Source> documents, Values resolved) {
    Set<String> plain = new HashSet<>();
    Set<String> added = new HashSet<>();
    for (Source document : documents) {
      boolean isSecret = document.layer() == null || document.layer().isSecret();
      document
          .values()
          .forEach((key, value) -> {
            (isSecret ? secrets : plain).addAll(words(value.toString()));
            added.addAll(words(resolved.text(ConfigurationPropertyName.adapt(key, '.'))));
            if (isSecret && value.toString().isEmpty()) {
              secrets.addAll(words(key)); // A missing separator makes the value part of its key.
            }
          });
    }
    added.removeAll(plain);
    secrets.addAll(added);
    resolved.names().stream()
        .filter(name -> CREDENTIAL.matcher(name.toString()).find())
        .forEach(name -> secrets.addAll(words(resolved.text(name))));
  }

  boolean mayBeQuotedIn(String message) {
    List<String> words = words(message);
    String all = String.join(" ", words);
    return secrets.stream()
        .anyMatch(
            each -> each.length() < EMBEDDED_CHARS_MIN ? words.contains(each) : all.contains(each));
  }

  private static List<String> words(String text) {
    return WORD.matcher(text.toLowerCase(Locale.ROOT)).results().map(MatchResult::group).toList();
  }
}
