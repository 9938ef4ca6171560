package dev.muster.config.harm;

import java.util.Collection;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * One harm that a change would do.
 *
 * @param summary a sentence that quotes no content. {@code {items}} and {@code {applications}}
 *     stand for the names that its reader may see
 * @param items the items that cause the harm or suffer it. Any author of the change may see them
 * @param applications the applications that suffer it
 * @param cause further sentences, which may quote an item or name a credential; may be empty
 * @param showsCause whether a reader may see the cause
 */
public record HarmFinding(
    Harm harm,
    String summary,
    SortedSet<String> items,
    SortedSet<String> applications,
    String cause,
    Predicate<RefusalReader> showsCause) {
  /** Creates a finding without a cause. */
  public static HarmFinding of(
      Harm harm, String summary, Collection<String> items, Collection<String> applications) {
    return new HarmFinding(
        harm, summary, new TreeSet<>(items), new TreeSet<>(applications), "", reader -> false);
  }

  /** Returns a copy that names the running applications that read its items, if there are any. */
  public HarmFinding withReaders(Collection<String> readers) {
    if (readers.isEmpty()) {
      return this;
    }
    String text = summary + " That concerns running processes of {applications}.";
    return new HarmFinding(harm, text, items, new TreeSet<>(readers), cause, showsCause);
  }

  /** Returns a copy with a cause for the readers that pass a test. */
  public HarmFinding withCause(String text, Predicate<RefusalReader> isShown) {
    return new HarmFinding(harm, summary, items, applications, text, isShown);
  }

  /** Returns a copy with a cause for the readers who may see the content of some items. */
  public HarmFinding quoting(String text, Collection<String> sources) {
    return withCause(text, reader -> sources.stream().allMatch(reader::showsContent));
  }
}
