package dev.muster.config.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.config.DisplayText;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a valid revision whose values a client does not use.
 *
 * @param restart those that it uses after a restart
 * @param overridden those for which it has a higher source, such as its environment
 * @param overridesChange whether the revision changed an overridden key. Nothing that the client
 *     does can put that value to use, so a trial does not wait for it
 * @param build those of the restart keys that only a new build applies. Hiding them never empties
 *     the list
 * @param isBuildOnly whether all restart keys need a build, so that a restart alone applies nothing
 * @param unread the changed keys that nothing has read so far
 */
public record UnusedKeys(
    List<String> restart,
    List<String> overridden,
    boolean overridesChange,
    List<String> build,
    boolean isBuildOnly,
    List<UnreadKey> unread) {
  public static final UnusedKeys NONE = new UnusedKeys(List.of(), List.of(), false);

  /** The encoded size of all lists together, which is that of the longest failure reason. */
  private static final int BYTES_MAX = 768;

  /** Ends a list from which keys are missing. */
  private static final String MORE = "…";

  private static final UnreadKey MORE_UNREAD = new UnreadKey(MORE, null);
  private static final Pattern PUNCTUATION = Pattern.compile("\\p{Punct}");

  public UnusedKeys(List<String> restart, List<String> overridden, boolean overridesChange) {
    this(restart, overridden, overridesChange, List.of(), false, List.of());
  }

  /** Sanitizes the lists of a report, and cuts them to what a record holds. */
  public static UnusedKeys of(
      @Nullable List<@Nullable String> restart,
      @Nullable List<@Nullable String> overridden,
      boolean overridesChange) {
    return new UnusedKeys(sanitized(restart), sanitized(overridden), overridesChange).bounded();
  }

  /** Adds a report's build keys, which are sanitized and cut like the others. */
  public UnusedKeys withBuild(@Nullable List<@Nullable String> keys, boolean isOnly) {
    List<String> named = sanitized(keys);
    List<String> all = isOnly && named.isEmpty() ? List.of(MORE) : named;
    return new UnusedKeys(restart, overridden, overridesChange, all, isOnly, unread).bounded();
  }

  /** Adds a report's unread keys, which are sanitized and cut like the others. */
  public UnusedKeys withUnread(@Nullable List<@Nullable UnreadKey> keys) {
    List<UnreadKey> all = new ArrayList<>();
    for (int i = 0; keys != null && i < Math.min(keys.size(), BYTES_MAX); i++) {
      UnreadKey each = keys.get(i);
      if (each != null && !oneLine(each.key()).isEmpty()) {
        String similar = oneLine(each.similar());
        all.add(new UnreadKey(oneLine(each.key()), similar.isEmpty() ? null : similar));
      }
    }
    return new UnusedKeys(restart, overridden, overridesChange, build, isBuildOnly, all).bounded();
  }

  /** Returns whether some value stays unused however often the client restarts. */
  public boolean needsBuild() {
    return !build.isEmpty();
  }

  private static List<String> sanitized(@Nullable List<@Nullable String> keys) {
    List<String> all = new ArrayList<>();
    for (int i = 0; keys != null && i < Math.min(keys.size(), BYTES_MAX); i++) {
      all.add(oneLine(keys.get(i)));
    }
    return all;
  }

  private static String oneLine(@Nullable String key) {
    return DisplayText.oneLine(Objects.toString(key, ""), BYTES_MAX);
  }

  /** Gives each list that has keys an equal share of the space, and at most half of it. */
  private UnusedKeys bounded() {
    long lists =
        Stream.of(restart, overridden, build, unread).filter(each -> !each.isEmpty()).count();
    long share = BYTES_MAX / Math.max(2, lists);
    return new UnusedKeys(
        cut(restart, share, MORE, UnusedKeys::escape),
        cut(overridden, share, MORE, UnusedKeys::escape),
        overridesChange,
        cut(build, share, MORE, UnusedKeys::escape),
        isBuildOnly,
        cut(unread, share, MORE_UNREAD, UnusedKeys::escapePair));
  }

  private static <T> List<T> cut(List<T> keys, long bytesMax, T more, Function<T, String> encoder) {
    int bytes = encoder.apply(more).length();
    for (int i = 0; i < keys.size(); i++) {
      bytes += encoder.apply(keys.get(i)).length() + 1;
      if (bytes > bytesMax) {
        return endWith(more, keys.subList(0, i));
      }
    }
    return keys;
  }

  private static <T> List<T> endWith(T more, List<T> keys) {
    return Stream.concat(keys.stream(), Stream.of(more)).distinct().toList();
  }

  /** Removes the name of every key, and keeps what a trial needs to know. */
  UnusedKeys withoutNames() {
    return new UnusedKeys(
        List.of(),
        List.of(),
        overridesChange,
        needsBuild() ? List.of(MORE) : List.of(),
        isBuildOnly,
        List.of());
  }

  /** Keeps the matching keys. A list that loses any ends like one that was cut. */
  UnusedKeys retain(Predicate<String> matches) {
    return new UnusedKeys(
        retain(restart, MORE, matches),
        retain(overridden, MORE, matches),
        overridesChange,
        retain(build, MORE, matches),
        isBuildOnly,
        retain(unread, MORE_UNREAD, each -> matches.test(each.key())).stream()
            .map(each -> retainSimilar(each, matches))
            .toList());
  }

  private static <T> List<T> retain(List<T> keys, T more, Predicate<T> matches) {
    List<T> kept = keys.stream().filter(matches).toList();
    return kept.equals(keys) ? keys : endWith(more, kept);
  }

  /**
   * A similar key also stays if it has the same letters as the unread one, which is shown anyway.
   */
  private static UnreadKey retainSimilar(UnreadKey unread, Predicate<String> matches) {
    String similar = unread.similar();
    return similar == null
            || matches.test(similar)
            || letters(similar).equalsIgnoreCase(letters(unread.key()))
        ? unread
        : new UnreadKey(unread.key(), null);
  }

  private static String letters(String key) {
    return PUNCTUATION.matcher(key).replaceAll("");
  }

  /** New fields go at the end: {@link #parse} defaults missing ones, and ignores unknown ones. */
  String encode() {
    return equals(NONE)
        ? ""
        : String.join(
            " ",
            join(restart, UnusedKeys::escape),
            join(overridden, UnusedKeys::escape),
            Boolean.toString(overridesChange),
            join(build, UnusedKeys::escape),
            Boolean.toString(isBuildOnly),
            join(unread, UnusedKeys::escapePair));
  }

  static UnusedKeys parse(String text) {
    if (text.isEmpty()) {
      return NONE;
    }
    String[] fields = text.split(" ", -1);
    IntFunction<String> field = index -> index < fields.length ? fields[index] : "";
    return new UnusedKeys(
        split(field.apply(0), UnusedKeys::unescape),
        split(field.apply(1), UnusedKeys::unescape),
        Boolean.parseBoolean(field.apply(2)),
        split(field.apply(3), UnusedKeys::unescape),
        Boolean.parseBoolean(field.apply(4)),
        split(field.apply(5), UnusedKeys::unescapePair));
  }

  private static <T> String join(List<T> keys, Function<T, String> encoder) {
    return String.join(",", keys.stream().map(encoder).toList());
  }

  private static <T> List<T> split(String text, Function<String, T> decoder) {
    return Stream.of(text.split(",", -1)).filter(key -> !key.isEmpty()).map(decoder).toList();
  }

  private static String escape(String key) {
    return URLEncoder.encode(key, UTF_8);
  }

  private static String unescape(String text) {
    return URLDecoder.decode(text, UTF_8);
  }

  private static String escapePair(UnreadKey unread) {
    String similar = unread.similar();
    return escape(unread.key()) + (similar == null ? "" : "=" + escape(similar));
  }

  private static UnreadKey unescapePair(String text) {
    String[] pair = text.split("=", 2);
    return new UnreadKey(unescape(pair[0]), pair.length == 1 ? null : unescape(pair[1]));
  }
}
