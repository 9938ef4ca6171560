package dev.muster.gitsource;

import dev.muster.config.change.source.PendingChange;
import dev.muster.config.harm.RefusedHarm;
import dev.muster.gitsource.SourceStatus.Failure;
import dev.muster.gitsource.SourceStatus.FileProblem;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a caller may learn about a source's changes. A team sees the errors of its own files.
 *
 * @param readsAll whether it may read all items of the namespace
 * @param knowsApplication whether it may learn an application's name and credentials
 * @param redaction replaces a text that names something hidden
 */
public record Disclosure(
    String namespace,
    boolean readsAll,
    Predicate<String> mayRead,
    Predicate<String> knowsApplication,
    UnaryOperator<String> redaction) {
  /**
   * Returns why a change does not go on, or null if it does or the caller may read none of its
   * items.
   */
  public @Nullable String reason(PendingChange change) {
    String reason = change.reason();
    if (reason == null || change.items().stream().noneMatch(mayRead)) {
      return null;
    }
    List<RefusedHarm> harms = harms(change);
    return harms.isEmpty() ? redaction.apply(reason) : WaitingHarms.message(namespace, harms);
  }

  /** Returns the harms of all waiting changes of which the caller may read an item. */
  public List<RefusedHarm> harms(SourceProgress progress) {
    return WaitingHarms.merged(
        progress.backlog().changes().stream()
            .filter(change -> change.items().stream().anyMatch(mayRead))
            .flatMap(change -> harms(change).stream())
            .toList());
  }

  private List<RefusedHarm> harms(PendingChange change) {
    return Stream.ofNullable(change.obstacle())
        .flatMap(obstacle -> obstacle.harms().stream())
        .map(harm -> readsAll ? harm : WaitingHarms.limited(harm, mayRead, knowsApplication))
        .toList();
  }

  /** Returns the last sync's failure, or null if there is none or it concerns only hidden items. */
  public @Nullable Failure failure(SourceProgress progress) {
    Failure failure = progress.status().failure();
    if (failure == null || readsAll) {
      return failure;
    }
    List<FileProblem> problems =
        failure.problems().stream()
            .filter(at -> mayRead.test(at.item()))
            .map(at -> new FileProblem(at.item(), redaction.apply(at.detail())))
            .toList();
    return progress.backlog().changes().stream()
        .filter(change -> failure.message().equals(change.reason()))
        .flatMap(change -> Stream.ofNullable(reason(change)))
        .map(reason ->
            new Failure(
                failure.commit(), reason, problems, failure.blocked(), failure.sinceMillis(), null))
        .findFirst()
        .orElse(null);
  }
}
