package dev.muster.format;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Compares the spellings of keys. Spring binds {@code newCheckout}, {@code new-checkout} and {@code
 * new_checkout} to one setting, so a second spelling in a file may have no effect.
 */
public final class KeySpelling {
  private static final Pattern WORD_BREAK = Pattern.compile("(?<=[a-z\\d])(?=[A-Z])|_");

  private KeySpelling() {}

  /** Returns the key if it exists, or else the only one that has its words in another style. */
  public static Optional<String> find(Set<String> keys, String key) {
    if (keys.contains(key)) {
      return Optional.of(key);
    }
    List<String> alike = alike(keys, key);
    return alike.stream()
        .filter(other -> alike.size() == 1 && !other.equalsIgnoreCase(key))
        .filter(other -> kebab(other).equals(kebab(key)))
        .findFirst();
  }

  /**
   * Returns the keys that Spring takes for this one. Other readers tell them apart, and so may
   * their author, as with {@code users.Ann} and {@code users.ann}.
   */
  public static List<String> alike(Set<String> keys, String key) {
    String wanted = uniform(key);
    return keys.stream().filter(other -> uniform(other).equals(wanted)).toList();
  }

  /** Returns a key in Spring's canonical style, such as {@code orders.new-checkout}. */
  public static String kebab(String key) {
    return mapNames(key, name -> WORD_BREAK.matcher(name).replaceAll("-"));
  }

  private static String uniform(String key) {
    return mapNames(key, name -> name.replace("-", "").replace("_", ""));
  }

  /** Maps each name and puts it in lower case. Brackets and profile prefixes are literal. */
  private static String mapNames(String key, UnaryOperator<String> change) {
    return PropertyKey.split(key).stream()
        .map(name ->
            name.startsWith("[") || name.startsWith("%")
                ? name
                : change.apply(name).toLowerCase(Locale.ROOT))
        .reduce("", PropertyKey::join);
  }
}
