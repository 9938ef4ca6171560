package dev.muster.gitsource;

import dev.muster.gitsource.git.Commit;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What the leader has recorded about a source. It changes only when a sync has a new result.
 *
 * @param current the last commit that was published to all clients
 * @param proposal a later commit that went into a change request
 * @param warnings about the files of the last commit that was applied
 * @param deletionsPostponed whether an older version needs that commit applied again after its
 *     rollout
 * @param stopped the halted and aborted changes of earlier commits that stay stopped
 * @param withheld the files of that commit that were left out because they are stopped
 * @param failure why the last sync did not succeed
 * @param handledTrigger the revision of the last trigger that a sync has responded to
 */
public record SourceStatus(
    @Nullable Commit current,
    @Nullable Proposal proposal,
    List<String> warnings,
    boolean deletionsPostponed,
    List<Stopped> stopped,
    List<String> withheld,
    @Nullable Failure failure,
    long handledTrigger) {
  static final SourceStatus NEW =
      new SourceStatus(null, null, List.of(), false, List.of(), List.of(), null, 0);

  public SourceStatus { // Older versions store neither list.
    stopped = Objects.requireNonNullElse(stopped, List.of());
    withheld = Objects.requireNonNullElse(withheld, List.of());
  }

  /**
   * The change of a request whose rollout has halted or was aborted.
   *
   * @param culprits the items that clients have reported as the cause
   */
  public record Stopped(long request, List<String> items, List<String> culprits) {
    List<String> suspects() {
      return culprits.isEmpty() ? items : culprits;
    }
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
  @Nullable Commit latest() {
    return proposal != null ? proposal.commit : current;
  }

  SourceStatus withCommits(@Nullable Commit newCurrent, @Nullable Proposal newProposal) {
    return new SourceStatus(
        newCurrent,
        newProposal,
        warnings,
        deletionsPostponed,
        stopped,
        withheld,
        failure,
        handledTrigger);
  }

  SourceStatus withStopped(List<Stopped> changes) {
    return new SourceStatus(
        current,
        proposal,
        warnings,
        deletionsPostponed,
        changes,
        withheld,
        failure,
        handledTrigger);
  }

  /** Forgets which files were applied, so that the next commit that is fetched counts as new. */
  SourceStatus withoutFiles() {
    return withCommits(
        null,
        proposal == null ? null : new Proposal(proposal.commit.withoutTree(), proposal.request));
  }

  SourceStatus withResult(@Nullable Failure newFailure, long trigger) {
    return new SourceStatus(
        current, proposal, warnings, deletionsPostponed, stopped, withheld, newFailure, trigger);
  }
}
