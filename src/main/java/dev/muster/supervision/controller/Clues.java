package dev.muster.supervision.controller;

import dev.muster.config.DisplayText;
import dev.muster.config.delivery.Deliveries;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Rollout;
import dev.muster.format.FormatException;
import dev.muster.format.diff.SemanticDiff;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.supervision.controller.evidence.Member;
import dev.muster.supervision.controller.evidence.Observed;
import dev.muster.supervision.controller.signal.Wording;
import dev.muster.supervision.run.Failure;
import dev.muster.supervision.run.Run;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Tells people where to look for the cause of a failure, whichever signal has found it. Pure. */
final class Clues {
  private static final int KEY_CHARS_MAX = 120;

  private Clues() {}

  /** Returns the clues to a process's failure, which must be taken before it loses the change. */
  static Reason ofFailure(Verdict verdict, Member failed) {
    Long unreadyMillis = failed.run().health().unreadyMillis();
    return of(
        verdict, failed.run(), Objects.requireNonNullElse(unreadyMillis, verdict.nowMillis()));
  }

  /**
   * Returns the clues to a doubt. That has no onset, so they point to when a canary got the change.
   */
  static Reason ofDoubt(Verdict verdict) {
    return verdict.cohort().processes().stream()
        .filter(Observed::hasChange)
        .max(Comparator.comparing(Observed::usesChange))
        .map(Observed::member)
        .map(canary -> of(verdict, canary.run(), verdict.nowMillis() - canary.exposure().millis()))
        .orElse(Reason.NONE);
  }

  private static Reason of(Verdict verdict, Run run, long onsetMillis) {
    // A failed start is reported on all items, so a plain one has the words that a secret lacks.
    Optional<Failure> report =
        run.items().values().stream()
            .flatMap(item -> Stream.ofNullable(item.last().failure()))
            .filter(each -> !each.isRedacted())
            .filter(each -> each.isFailedStart() || verdict.cohort().items().contains(each.item()))
            .findFirst();
    return report
        .map(each -> ReasonKind.START_REPORT.of(each.item(), each.detail()))
        .orElse(Reason.NONE)
        .and(verdict.remarks(ReasonKind.NEW_FAILURES))
        .and(log(run.name(), report.map(Failure::millis).orElse(onsetMillis)));
  }

  static Reason log(String process, long millis) {
    return ReasonKind.SEE_LOG.of(process, Instant.ofEpochSecond(millis / 1_000));
  }

  /** Names the keys that a rollout edits in some of its items. It parses them, so use a worker. */
  static Reason changedKeys(State state, ChangeRollout rollout, Set<String> items) {
    return Wording.first(
        rollout.items().stream().filter(part -> items.contains(part.item())).toList(),
        part -> {
          List<String> keys = keys(state, rollout.namespace(), part);
          return keys.isEmpty()
              ? ReasonKind.CHANGED_ITEM.of(part.item())
              : ReasonKind.CHANGED_KEYS.of(part.item(), Wording.list(keys));
        });
  }

  /** Returns no keys for an item that is new, deleted, unstructured or secret. */
  private static List<String> keys(State state, String namespace, Rollout part) {
    String item = part.item();
    Node published = Configs.find(state, namespace, item);
    if (published == null
        || part.isDeletion()
        || Deliveries.mayQuoteSecret(state, namespace, item)) {
      return List.of();
    }
    try {
      return SemanticDiff.edits(
              Content.of(published).documents(item), Content.of(part.content()).documents(item))
          .stream()
          .map(each -> "`" + DisplayText.oneLine(each.key(), KEY_CHARS_MAX) + "`")
          .distinct()
          .toList();
    } catch (FormatException unstructured) {
      return List.of();
    }
  }
}
