package dev.muster.config.change;

import dev.muster.config.application.process.EnvFileReaders;
import dev.muster.config.change.Plan.Step;
import dev.muster.config.effective.parse.ParsedItem;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.harm.Harm;
import dev.muster.config.harm.HarmFinding;
import dev.muster.config.item.Content;
import java.util.List;
import java.util.Objects;

/** Finds the harm {@code empty}: the items that a plan leaves without content or without keys. */
final class EmptiedItems {
  private EmptiedItems() {}

  static List<HarmFinding> in(Plan plan) {
    // A stored request no longer shows whether an edit was partial. It was judged when it opened.
    if (plan.changeSet().request() != 0) {
      return List.of();
    }
    List<String> items =
        plan.changedSteps().stream().filter(step -> empties(plan, step)).map(Step::item).toList();
    String summary = "The change would replace the content of {items} with nothing.";
    return items.isEmpty()
        ? List.of()
        : List.of(HarmFinding.of(Harm.EMPTY, summary, items, List.of()));
  }

  private static boolean empties(Plan plan, Step step) {
    if (step.before() == null || step.after() == null || step.isRollback()) {
      return false;
    }
    String item = step.item();
    Content before = Content.of(step.before());
    Content after = step.after().content();
    if (after.isEncrypted() || after.equals(before)) {
      return false;
    }
    // Whoever names the keys to remove may remove the last one.
    if (step.change().edit().isPartial()) {
      return isNull(item, after);
    }
    long keys = keyCount(plan, step, after);
    if (keys <= 0 && isNothing(item, after)) {
      return !isNothing(item, before);
    }
    // A secret counts as having keys, so that the verdict tells nothing about its content.
    return keys == 0 && (before.isEncrypted() || keyCount(plan, step, before) > 0);
  }

  private static boolean isNothing(String item, Content content) {
    return !content.isEncrypted() && (content.isBlank() || isNull(item, content));
  }

  /**
   * For a missing key, tools such as jq print "null", which as a merge patch replaces everything.
   */
  private static boolean isNull(String item, Content content) {
    return content.data().length() <= "null\r\n".length()
        && Objects.requireNonNullElse(content.text(), "").strip().equals("null")
        && content.format(item).isPatchable();
  }

  /** Returns -1 for content that is no mapping of keys to values, such as a text or a list. */
  private static long keyCount(Plan plan, Step step, Content content) {
    String item = step.item();
    boolean isEnvFile = EnvFileReaders.isEnvFile(plan.state(), plan.namespace(), item);
    if (!isEnvFile && !content.requiredFormat(item).isStructured()) {
      return -1;
    }
    // The rest of the check needs the same result. The cache must not keep a secret, though.
    ParsedItem parsed =
        isEnvFile
            ? ParsedItem.ofEnvFile(content)
            : step.isSecret()
                ? ParsedItemCache.SHARED.parse(item, content)
                : ParsedItemCache.SHARED.get(item, content.toNode());
    return parsed.error() == null ? parsed.size().properties() : -1;
  }
}
