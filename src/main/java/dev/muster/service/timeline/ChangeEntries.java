package dev.muster.service.timeline;

import dev.muster.config.change.ChangeTimeline;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.history.ChangeRecord.RuleEdit;
import dev.muster.config.history.Lineage;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRule;
import dev.muster.store.core.Node;
import dev.muster.store.core.Stat;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** Turns the changes of a namespace's items and rules into entries of a timeline. */
record ChangeEntries(State state, String namespace) {
  TimelineEntry of(ChangeTimeline.Entry change) {
    ChangeRecord record = change.record();
    return new TimelineEntry(
        EntryKind.CHANGE,
        change.revision(),
        change.millis(),
        change.millis(),
        record.publication().author(),
        null,
        TimelineEntry.abridge(record.items()),
        null,
        null,
        undo(change),
        change);
  }

  private @Nullable Undo undo(ChangeTimeline.Entry change) {
    return switch (change.outcome()) {
      case ROLLING_OUT, PAUSED, HALTED -> new Undo.AbortRollout(change.record().items().getFirst());
      case PUBLISHED, INCOMPLETE, PARTLY_ROLLED_BACK ->
          change.releases().entrySet().stream()
                  .anyMatch(each -> isOverwritten(each.getKey(), each.getValue()))
              ? null
              : new Undo.RollBackChange();
      case ABORTED, REPLACED, ROLLED_BACK -> null;
    };
  }

  private boolean isOverwritten(String item, Release release) {
    Lineage lineage = Lineage.of(state, namespace, item);
    return lineage.includes(release) && lineage.changeAfter(release) != null;
  }

  /** Returns the changes of the rules for reviews, newest first. Only the first can be undone. */
  List<TimelineEntry> ofRules() {
    List<TimelineEntry> entries = new ArrayList<>();
    ChangeRecord.newestFirst(state, namespace)
        .filter(node -> !ChangeRecord.hasReleases(node))
        .forEachOrdered(node -> {
          ChangeRecord record = ChangeRecord.read(node);
          RuleEdit edit = record.rules();
          if (edit != null) {
            entries.add(ofRules(node.stat(), record.publication(), edit, entries.isEmpty()));
          }
        });
    return entries;
  }

  private TimelineEntry ofRules(Stat stat, Publication by, RuleEdit edit, boolean isLatest) {
    ChangeRule before = ChangeRule.of(TreePMap.from(edit.before()));
    ChangeRule after = ChangeRule.of(TreePMap.from(edit.after()));
    Node settings = NamespaceNodes.find(state, namespace);
    return new TimelineEntry(
        EntryKind.RULES,
        stat.createdRevision(),
        stat.createdMillis(),
        stat.createdMillis(),
        by.author(),
        null,
        "Rules for reviews changed" + (by.message().isEmpty() ? "" : " (" + by.message() + ")"),
        difference(before, after),
        difference(after, before),
        isLatest && settings != null && ChangeRule.of(settings).equals(after)
            ? new Undo.RestoreRules(before, settings.stat().modifiedRevision())
            : null,
        null);
  }

  /** Describes the parts of a rule in which another one differs. */
  private static String difference(ChangeRule rule, ChangeRule other) {
    List<String> parts = new ArrayList<>(describe(rule));
    parts.removeAll(describe(other));
    return String.join(", ", parts);
  }

  private static List<String> describe(ChangeRule rule) {
    String freezes =
        rule.freezes().stream()
            .map(each ->
                "%s to %s (%s)"
                    .formatted(
                        Instant.ofEpochMilli(each.fromMillis()),
                        Instant.ofEpochMilli(each.untilMillis()),
                        each.reason()))
            .collect(Collectors.joining("; "));
    return List.of(
        "approvals: " + rule.approvals(),
        "requireCanary: " + rule.requiresCanary(),
        "freezes: " + (freezes.isEmpty() ? "none" : freezes));
  }
}
