package dev.muster.config.application;

import dev.muster.config.effective.parse.ParsedItem;
import java.util.Map;

/**
 * The plain text of the secret env files that a change edits, as far as its author may reveal them.
 * An analysis uses it to name changed keys, and never shows its values.
 *
 * <p>A program's {@code .env} file usually has all of its settings and its passwords, so a plan
 * that skipped it would show nothing. Unlike other secrets, it cannot select further layers.
 *
 * @param before the files before the change, by item name
 * @param after the same files after the change
 */
public record RevealedEnvFiles(Map<String, ParsedItem> before, Map<String, ParsedItem> after) {
  public static final RevealedEnvFiles NONE = new RevealedEnvFiles(Map.of(), Map.of());

  public boolean contains(String item) {
    return after.containsKey(item);
  }
}
