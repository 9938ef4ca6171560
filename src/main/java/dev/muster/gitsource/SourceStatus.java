package dev.muster.gitsource;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.muster.config.change.source.Backlog;
import dev.muster.config.change.source.PendingChange;
import dev.muster.config.change.source.PendingChange.Stage;
import dev.muster.gitsource.git.Commit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the leader has recorded about a source, apart from its {@link Backlog}. It changes only when
 * a sync has a new result.
 *
 * @param current the last commit that was published to all clients
 * @param fetched the newest commit that a sync has accepted; see {@link #latest}
 * @param proposal a later commit than the current one, and the newest of its change requests
 * @param warnings about the files of the last commit that was applied
 * @param failure why the last sync did not succeed
 * @param handledTrigger the revision of the last trigger that a sync has responded to
 * @param reconnected whether a URL, ref or folder has changed since a sync last accepted a commit
 */
public record SourceStatus(
    @Nullable Commit current,
    @Nullable Commit fetched,
    @Nullable Proposal proposal,
    List<String> warnings,
    @Nullable Failure failure,
    long handledTrigger,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean reconnected) {
  static final SourceStatus NEW = of(null, null, List.of());

  /** Returns a status without a request, a failure or a handled trigger. */
  static SourceStatus of(
      @Nullable Commit current, @Nullable Commit fetched, List<String> warnings) {
    return new SourceStatus(current, fetched, null, warnings, null, 0, false);
  }

  /** A commit and the number of its change request. */
  public record Proposal(Commit commit, long request) {}

  /**
   * A failed sync.
   *
   * @param commit null if none could be fetched
   * @param message contains no file content, so it may be logged and sent to webhooks
   * @param blocked whether the commit only waits for a freeze or a rollout to end
   * @param sinceMillis when this failure first occurred
   * @param missingRef the ref that the repository did not have when its server last responded
   */
  public record Failure(
      @Nullable Commit commit,
      String message,
      List<FileProblem> problems,
      boolean blocked,
      long sinceMillis,
      @Nullable String missingRef) {}

  /** Why one file cannot be published. */
  public record FileProblem(String item, String detail) {}

  /** Returns why the last sync failed, or null if it succeeded or is only blocked. */
  public @Nullable String failureMessage() {
    return failure == null || failure.blocked() ? null : failure.message();
  }

  /** Returns the newest commit that a sync has accepted. */
  public @Nullable Commit latest() {
    return fetched != null ? fetched : proposal != null ? proposal.commit : current;
  }

  /** Returns the status after a sync has accepted a commit. */
  SourceStatus withFetched(Commit commit, List<String> newWarnings) {
    return new SourceStatus(current, commit, proposal, newWarnings, failure, handledTrigger, false);
  }

  /** Forgets which files were applied, so that the next commit that is fetched counts as new. */
  SourceStatus withoutFiles() {
    return new SourceStatus(
        null,
        null,
        proposal == null ? null : new Proposal(proposal.commit.withoutTree(), proposal.request),
        warnings,
        failure,
        handledTrigger,
        reconnected);
  }

  /** Forgets the commits after the one that clients get, so that the next sync finds them again. */
  SourceStatus servingOnly(@Nullable Commit served) {
    return of(served, served, warnings).withResult(failure, handledTrigger);
  }

  SourceStatus asReconnected() {
    return new SourceStatus(current, fetched, proposal, warnings, failure, handledTrigger, true);
  }

  SourceStatus withResult(@Nullable Failure newFailure, long trigger) {
    return new SourceStatus(current, fetched, proposal, warnings, newFailure, trigger, reconnected);
  }

  /** Returns the status whose commits and request agree with a backlog. */
  SourceStatus following(Backlog backlog) {
    Commit head = latest();
    if (head == null) {
      return this;
    }
    List<PendingChange> underWay = backlog.at(Stage.IN_REVIEW, Stage.ROLLING_OUT);
    List<PendingChange> unpublished =
        backlog.at(Stage.HALTED, Stage.ABORTED, Stage.REJECTED, Stage.OVERRIDDEN);
    boolean hasNew = !backlog.at(Stage.NEW).isEmpty();
    // Changes that were stopped earlier do not keep a published commit from being current.
    boolean isCurrent =
        !hasNew
            && underWay.isEmpty()
            && (unpublished.isEmpty()
                || (head.hasFilesOf(current) && proposal == null)
                || backlog.commits().stream()
                    .anyMatch(at -> at.commit().id().equals(head.id()) && at.published() > 0));
    long request =
        (underWay.isEmpty() && !isCurrent ? unpublished : underWay)
            .stream().mapToLong(PendingChange::request).max().orElse(0);
    return new SourceStatus(
        isCurrent ? head : current,
        head,
        request == 0
            ? null
            : new Proposal(hasNew && proposal != null ? proposal.commit : head, request),
        warnings,
        failure,
        handledTrigger,
        reconnected);
  }
}
