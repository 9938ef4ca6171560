package dev.muster.service.timeline;

import dev.muster.config.change.ChangeTimeline;
import dev.muster.error.SuggestedCommand;
import java.util.Collection;
import java.util.Comparator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Something that can have changed an application's behavior. Equal events in quick succession are
 * one entry.
 *
 * @param revision that of its last event, or 0 if that was not recorded
 * @param firstMillis the time of its first event
 * @param millis the time of its last event
 * @param actor empty if nobody caused it, or if that is not known
 * @param service null unless it comes from a service's history
 * @param before the state that it replaced; null if that is not known, or is a change's content
 * @param undo null unless it can be undone now
 * @param change null unless its kind is {@link EntryKind#CHANGE}
 */
public record TimelineEntry(
    EntryKind kind,
    long revision,
    long firstMillis,
    long millis,
    String actor,
    @Nullable String service,
    String summary,
    @Nullable String before,
    @Nullable String after,
    @Nullable Undo undo,
    ChangeTimeline.@Nullable Entry change) {
  static final Comparator<TimelineEntry> NEWEST_FIRST =
      Comparator.comparingLong(TimelineEntry::millis)
          .thenComparingLong(TimelineEntry::revision)
          .reversed();

  private static final int NAMES_MAX = 3;

  /** Returns the command that undoes this entry, or null if none does. */
  public @Nullable String undoCommand(String namespace) {
    if (undo == null) {
      return null;
    }
    String arguments =
        undo instanceof Undo.AbortRollout abort
            ? "rollout abort " + SuggestedCommand.operand(abort.item())
            : "undo " + revision;
    return "muster -n " + namespace + " " + arguments;
  }

  /** Returns the first few names for a summary. */
  static String abridge(Collection<String> names) {
    String first = names.stream().limit(NAMES_MAX).collect(Collectors.joining(", "));
    return names.size() > NAMES_MAX ? first + " +" + (names.size() - NAMES_MAX) : first;
  }
}
