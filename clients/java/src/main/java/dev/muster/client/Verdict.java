package dev.muster.client;

import dev.muster.client.internal.codec.Json;
import dev.muster.client.internal.codec.Texts;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * What a client reports about one revision of an item.
 *
 * @param failure null if the revision is valid
 * @param isOverridden whether the revision changed one of the overridden keys
 */
record Verdict(
    @Nullable String failure,
    boolean needsRestart,
    boolean isOverridden,
    List<String> restartKeys,
    List<String> overriddenKeys) {
  static final Verdict APPLIED = new Verdict(null, false, false, List.of(), List.of());

  /** The size of each list of keys in a request. The servers store a little less. */
  private static final int KEYS_BYTES_MAX = 512;

  static Verdict failed(String reason) {
    String text = Texts.truncate(reason.isBlank() ? "Rejected" : reason, Limits.OUTPUT_BYTES_MAX);
    return new Verdict(text, false, false, List.of(), List.of());
  }

  /** Ranks a failure above a needed restart, and that above success, which is 0. */
  int severity() {
    return failure != null ? 2 : needsRestart ? 1 : 0;
  }

  /** Returns whether it has fields that version 0.4.0 of the server refuses. */
  boolean hasKeys() {
    return isOverridden || !restartKeys.isEmpty() || !overriddenKeys.isEmpty();
  }

  /** Returns the members of a JSON report, each after a comma. */
  String toJson(boolean withKeys) {
    if (failure != null) {
      return ",\"failed\":" + Json.quote(failure);
    }
    String keys =
        (isOverridden ? ",\"overridden\":true" : "")
            + member("restartKeys", restartKeys)
            + member("overriddenKeys", overriddenKeys);
    return (needsRestart ? ",\"restart\":true" : "") + (withKeys ? keys : "");
  }

  private static String member(String name, List<String> keys) {
    StringJoiner array = new StringJoiner(",", ",\"" + name + "\":[", "]").setEmptyValue("");
    for (String key : keys) {
      if (Texts.utf8(array + Json.quote(key)).length > KEYS_BYTES_MAX) {
        return array.add("\"…\"").toString();
      }
      array.add(Json.quote(key));
    }
    return array.toString();
  }
}
