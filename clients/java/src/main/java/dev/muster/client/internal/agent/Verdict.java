package dev.muster.client.internal.agent;

import dev.muster.client.Limits;
import dev.muster.client.internal.codec.Json;
import dev.muster.client.internal.codec.Texts;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a client reports about one revision of an item.
 *
 * @param failure null if the revision is valid
 * @param isFailedStart whether the failure is that the application could not start
 * @param isOverridden whether the revision changed one of the overridden keys
 * @param isBuildOnly whether all keys that need a restart also need a build
 * @param buildKeys those of the restart keys that only a build applies
 */
public record Verdict(
    @Nullable String failure,
    boolean isFailedStart,
    boolean needsRestart,
    boolean isOverridden,
    boolean isBuildOnly,
    List<String> restartKeys,
    List<String> overriddenKeys,
    List<String> buildKeys,
    List<UnreadKey> unreadKeys) {
  public static final Verdict APPLIED = withoutKeys(null, false);

  /** Stands for the keys that are missing from a list. */
  public static final String MORE = "…";

  /** The size of each list of keys in a request. The servers store a little less. */
  private static final int KEYS_BYTES_MAX = 512;

  /** A changed key that nothing has read, with a similar one that is read or an empty string. */
  public record UnreadKey(String key, String similar) {
    private String toJson() {
      return "{\"key\":"
          + Json.quote(key)
          + (similar.isEmpty() ? "" : ",\"similar\":" + Json.quote(similar))
          + "}";
    }
  }

  public static Verdict failed(String reason) {
    return withoutKeys(shortened(reason), false);
  }

  /** Creates the verdict on a valid revision, of which the application may not use some keys. */
  public static Verdict valid(
      boolean needsRestart,
      boolean isOverridden,
      List<String> restartKeys,
      List<String> overriddenKeys) {
    return new Verdict(
        null,
        false,
        needsRestart,
        isOverridden,
        false,
        restartKeys,
        overriddenKeys,
        List.of(),
        List.of());
  }

  public static Verdict failedStart(String reason) {
    return withoutKeys(shortened(reason), true);
  }

  private static String shortened(String reason) {
    return Texts.truncate(reason.isBlank() ? "Rejected" : reason, Limits.OUTPUT_BYTES_MAX);
  }

  private static Verdict withoutKeys(@Nullable String failure, boolean isFailedStart) {
    return new Verdict(
        failure, isFailedStart, false, false, false, List.of(), List.of(), List.of(), List.of());
  }

  /** Ranks a failure above a needed restart, and that above success, which is 0. */
  public int severity() {
    return failure != null ? 2 : needsRestart ? 1 : 0;
  }

  /** Returns whether its report says more than the result, and so needs a JSON body. */
  public boolean needsBody() {
    return isFailedStart
        || isOverridden
        || !Stream.of(restartKeys, overriddenKeys, buildKeys, unreadKeys).allMatch(List::isEmpty);
  }

  /** Returns the members of a JSON report, each after a comma. */
  public String toJson() {
    if (failure != null) {
      return ",\"failed\":" + Json.quote(failure) + (isFailedStart ? ",\"failedStart\":true" : "");
    }
    return (needsRestart ? ",\"restart\":true" : "")
        + (isOverridden ? ",\"overridden\":true" : "")
        + member("restartKeys", restartKeys, MORE, Json::quote)
        + member("overriddenKeys", overriddenKeys, MORE, Json::quote)
        + (isBuildOnly ? ",\"buildOnly\":true" : "")
        + member("buildKeys", buildKeys, MORE, Json::quote)
        + member("unreadKeys", unreadKeys, new UnreadKey(MORE, ""), UnreadKey::toJson);
  }

  private static <T> String member(String name, List<T> keys, T more, Function<T, String> toJson) {
    StringJoiner array = new StringJoiner(",", ",\"" + name + "\":[", "]").setEmptyValue("");
    for (T key : keys) {
      if (Texts.utf8(array + toJson.apply(key)).length > KEYS_BYTES_MAX) {
        return array.add(toJson.apply(more)).toString();
      }
      array.add(toJson.apply(key));
    }
    return array.toString();
  }
}
