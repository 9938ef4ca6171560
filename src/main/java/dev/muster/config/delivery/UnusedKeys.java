package dev.muster.config.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.config.DisplayText;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a valid revision whose values a client does not use.
 *
 * @param restart those that it uses after a restart
 * @param overridden those for which it has a higher source, such as its environment
 * @param overridesChange whether the revision changed an overridden key. Nothing that the client
 *     does can put that value to use, so a trial does not wait for it
 */
public record UnusedKeys(List<String> restart, List<String> overridden, boolean overridesChange) {
  public static final UnusedKeys NONE = new UnusedKeys(List.of(), List.of(), false);

  /** The encoded size of each list. Both together are as large as the longest failure reason. */
  private static final int LIST_BYTES_MAX = 384;

  /** Ends a list from which keys are missing. */
  private static final String MORE = "…";

  /** Sanitizes the lists of a report, and cuts them to what a record holds. */
  public static UnusedKeys of(
      @Nullable List<@Nullable String> restart,
      @Nullable List<@Nullable String> overridden,
      boolean overridesChange) {
    return new UnusedKeys(bounded(restart), bounded(overridden), overridesChange);
  }

  private static List<String> bounded(@Nullable List<@Nullable String> keys) {
    List<String> kept = new ArrayList<>();
    for (int i = 0; keys != null && i < keys.size(); i++) {
      kept.add(DisplayText.oneLine(Objects.toString(keys.get(i), ""), LIST_BYTES_MAX));
      if (join(kept).length() + join(List.of("", MORE)).length() > LIST_BYTES_MAX) {
        kept.set(i, MORE);
        break;
      }
    }
    return kept;
  }

  /** Keeps the matching keys. A list that loses any ends like one that was cut. */
  UnusedKeys retain(Predicate<String> matches) {
    return new UnusedKeys(retain(restart, matches), retain(overridden, matches), overridesChange);
  }

  private static List<String> retain(List<String> keys, Predicate<String> matches) {
    List<String> kept = keys.stream().filter(matches).toList();
    return kept.equals(keys)
        ? keys
        : Stream.concat(kept.stream(), Stream.of(MORE)).distinct().toList();
  }

  String encode() {
    return equals(NONE) ? "" : join(restart) + " " + join(overridden) + " " + overridesChange;
  }

  static UnusedKeys parse(String text) {
    String[] parts = text.split(" ", -1);
    return text.isEmpty()
        ? NONE
        : new UnusedKeys(split(parts[0]), split(parts[1]), Boolean.parseBoolean(parts[2]));
  }

  private static String join(List<String> keys) {
    return String.join(",", keys.stream().map(key -> URLEncoder.encode(key, UTF_8)).toList());
  }

  private static List<String> split(String text) {
    return Stream.of(text.split(",", -1))
        .filter(key -> !key.isEmpty())
        .map(key -> URLDecoder.decode(key, UTF_8))
        .toList();
  }
}
