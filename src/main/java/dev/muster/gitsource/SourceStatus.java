package dev.muster.gitsource;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.muster.config.change.source.Backlog;
import dev.muster.config.change.source.PendingChange;
import dev.muster.config.change.source.PendingChange.Stage;
import dev.muster.gitsource.git.Commit;
import dev.muster.store.core.Feature;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What the leader has recorded about a source, apart from its {@link Backlog}. It changes only when
 * a sync has a new result.
 *
 * @param current the last commit that was published to all clients
 * @param fetched the newest commit that a sync has accepted; null if an older member wrote this
 * @param proposal a later commit than the current one, and the newest of its change requests
 * @param warnings about the files of the last commit that was applied
 * @param deletionsPostponed whether an older version needs that commit applied again after its
 *     rollout
 * @param stopped the backlog's halted and aborted changes, for older members
 * @param withheld the items of those and of its rollbacks, for older members
 * @param failure why the last sync did not succeed
 * @param handledTrigger the revision of the last trigger that a sync has responded to
 * @param reconnected whether a URL, ref or folder has changed since a sync last accepted a commit
 */
public record SourceStatus(
    @Nullable Commit current,
    @Nullable Commit fetched,
    @Nullable Proposal proposal,
    List<String> warnings,
    boolean deletionsPostponed,
    List<Stopped> stopped,
    List<String> withheld,
    @Nullable Failure failure,
    long handledTrigger,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean reconnected) {
  static final SourceStatus NEW =
      new SourceStatus(null, null, null, List.of(), false, List.of(), List.of(), null, 0, false);

  public SourceStatus { // Older versions store neither list.
    stopped = Objects.requireNonNullElse(stopped, List.of());
    withheld = Objects.requireNonNullElse(withheld, List.of());
  }

  /**
   * The change of a request whose rollout has halted or was aborted.
   *
   * @param culprits the items that clients have reported as the cause
   */
  public record Stopped(long request, List<String> items, List<String> culprits) {}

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
    return new SourceStatus(
        current,
        commit,
        proposal,
        newWarnings,
        false,
        stopped,
        withheld,
        failure,
        handledTrigger,
        false);
  }

  /** Forgets which files were applied, so that the next commit that is fetched counts as new. */
  SourceStatus withoutFiles() {
    return new SourceStatus(
        null,
        null,
        proposal == null ? null : new Proposal(proposal.commit.withoutTree(), proposal.request),
        warnings,
        deletionsPostponed,
        stopped,
        withheld,
        failure,
        handledTrigger,
        reconnected);
  }

  SourceStatus asReconnected() {
    return new SourceStatus(
        current,
        fetched,
        proposal,
        warnings,
        deletionsPostponed,
        stopped,
        withheld,
        failure,
        handledTrigger,
        true);
  }

  SourceStatus withResult(@Nullable Failure newFailure, long trigger) {
    return new SourceStatus(
        current,
        fetched,
        proposal,
        warnings,
        deletionsPostponed,
        stopped,
        withheld,
        newFailure,
        trigger,
        reconnected);
  }

  /** Returns the status whose commits and request agree with a backlog. */
  SourceStatus following(Backlog backlog, State state) {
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
    List<PendingChange> earlier =
        backlog.stopped().stream()
            .filter(change -> request == 0 || change.request() != request)
            .filter(change -> !state.settings().has(Feature.CHANGE_RECORDS))
            .toList();
    return new SourceStatus(
        isCurrent ? head : current,
        head,
        request == 0
            ? null
            : new Proposal(hasNew && proposal != null ? proposal.commit : head, request),
        warnings,
        deletionsPostponed,
        earlier.stream()
            .filter(change -> change.request() != 0)
            .map(
                change ->
                    new Stopped(change.request(), List.copyOf(change.items()), change.suspects()))
            .toList(),
        List.copyOf(PendingChange.merge(earlier).items()),
        failure,
        handledTrigger,
        reconnected);
  }
}
