package dev.muster.gitsource;

import dev.muster.config.item.Configs;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.transfer.TransferException.FileError;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.gitsource.SourceStatus.Failure;
import dev.muster.gitsource.SourceStatus.Proposal;
import dev.muster.gitsource.git.Commit;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A source's status together with the fate of its change request. The fate is derived from the
 * state, so a commit is current from the very revision that publishes or promotes it.
 *
 * @param status has no proposal once that has reached all clients
 * @param stage ignores failures and triggers, unlike {@link #phase}
 * @param rollouts those of the proposal that have not ended
 */
public record SourceProgress(
    State state, Source source, SourceStatus status, Phase stage, List<Rollout> rollouts) {
  /** The one-word summary of a source. */
  public enum Phase {
    SYNCING,
    SYNCED,
    IN_REVIEW,
    ROLLING_OUT,
    /** The rollout has halted, or the commit has files that were stopped or rolled back. */
    HALTED,
    /** The request was rejected or withdrawn, or its rollout was aborted. */
    REJECTED,
    BLOCKED,
    FAILED;

    public String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  public static SourceProgress of(State state, Source source) {
    SourceStatus status = source.status();
    Proposal proposal = status.proposal();
    if (proposal == null) {
      return new SourceProgress(state, source, status, Phase.SYNCED, List.of());
    }
    String namespace = source.namespace();
    ChangeRequest request = ChangeRequest.find(state, namespace, proposal.request());
    if (request == null || request.resolution() != ChangeRequest.Resolution.PUBLISHED) {
      boolean open = request != null && request.resolution() == null;
      // A sync publishes a request that needs no approval.
      Phase waiting =
          ChangeRule.of(state, namespace).approvals() == 0 ? Phase.SYNCING : Phase.IN_REVIEW;
      return new SourceProgress(state, source, status, open ? waiting : Phase.REJECTED, List.of());
    }
    List<Rollout> rollouts =
        request
            .itemNames()
            .map(item -> request.rollout(state, namespace, item))
            .filter(Objects::nonNull)
            .toList();
    if (!rollouts.isEmpty()) {
      boolean halted = rollouts.stream().anyMatch(Rollout::isHalted);
      return new SourceProgress(
          state, source, status, halted ? Phase.HALTED : Phase.ROLLING_OUT, rollouts);
    }
    return wasPromoted(state, source, proposal, request)
        ? new SourceProgress(
            state, source, status.withCommits(proposal.commit(), null), Phase.SYNCED, List.of())
        : new SourceProgress(state, source, status, Phase.REJECTED, List.of());
  }

  private static boolean wasPromoted(
      State state, Source source, Proposal proposal, ChangeRequest request) {
    if (request.outcome() != null) {
      return request.publishedRevision() != 0;
    }
    Fingerprints expected = source.fingerprints(proposal.commit());
    return request.items().stream()
        .filter(item -> item.plan() != null)
        .allMatch(
            item ->
                expected.matches(
                    item.name(), Configs.find(state, source.namespace(), item.name())));
  }

  boolean hasOpenRequest() {
    return stage == Phase.IN_REVIEW || stage == Phase.SYNCING;
  }

  /** Returns the files of the current commit that clients do not get. May be slow. */
  private List<String> stoppedItems() {
    Commit current = status.current();
    return current == null || !status.withheld().isEmpty()
        ? status.withheld()
        : StoppedFiles.rolledBackSince(current, state, source);
  }

  /** Returns the recorded warnings, after one about a rollback that no sync has seen. */
  public List<String> warnings() {
    List<String> rolledBack =
        stage == Phase.SYNCED && status.withheld().isEmpty() ? stoppedItems() : List.of();
    return rolledBack.isEmpty()
        ? status.warnings()
        : Stream.concat(Stream.of(StoppedFiles.describe(rolledBack)), status.warnings().stream())
            .toList();
  }

  public Phase phase() {
    Failure failure = status.failure();
    if (source.isTriggered()) {
      return Phase.SYNCING;
    }
    if (failure != null) {
      return failure.blocked() ? Phase.BLOCKED : Phase.FAILED;
    }
    if (stage == Phase.SYNCED && !stoppedItems().isEmpty()) {
      return Phase.HALTED;
    }
    return stage == Phase.SYNCED && status.deletionsPostponed() ? Phase.SYNCING : stage;
  }

  /**
   * Throws {@code sync-failed} or {@code sync-blocked} unless the newest commit is published, or
   * waits for its sync, review or rollout.
   *
   * @param withItems whether the caller may read the names and errors of the namespace's items
   */
  public void requireNoFailure(boolean withItems) {
    Phase phase = phase();
    Failure failure = status.failure();
    Proposal proposal = status.proposal();
    if (failure != null && phase != Phase.SYNCING) {
      ErrorCode code = failure.blocked() ? ErrorCode.SYNC_BLOCKED : ErrorCode.SYNC_FAILED;
      throw withItems
          ? new MusterException(code, failure.message()).with("problems", problems(failure))
          : new MusterException(
              code, "The sync did not succeed. Seeing why needs the permission to read all items.");
    }
    if (proposal == null && phase == Phase.HALTED) {
      throw new MusterException(
          ErrorCode.SYNC_FAILED,
          withItems
              ? StoppedFiles.describe(stoppedItems())
              : "Some files of the commit were stopped, and stay unpublished.");
    }
    if (proposal != null && (phase == Phase.HALTED || phase == Phase.REJECTED)) {
      String detail =
          phase == Phase.HALTED
              ? "The rollout of commit %s (change request %d) has halted. Push a fix, or revert it."
              : "Commit %s (change request %d) was rejected, withdrawn or aborted. Push a fix, or"
                  + " sync with reapply=true.";
      throw new MusterException(
          ErrorCode.SYNC_FAILED, detail.formatted(proposal.commit().id(), proposal.request()));
    }
  }

  private static List<FileError> problems(Failure failure) {
    return failure.problems().stream().map(at -> new FileError(at.item(), at.detail())).toList();
  }

  public @Nullable Commit current() {
    return status.current();
  }

  /** Returns the items that differ from the current commit. May be slow. */
  public SortedMap<String, Fingerprints.Drift> drift(State state) {
    Commit current = status.current();
    if (current == null) {
      return new TreeMap<>();
    }
    String namespace = source.namespace();
    var drift = source.fingerprints(current).drift(state, namespace, source.settings().prefix());
    Proposal proposal = status.proposal();
    if (proposal != null && !rollouts.isEmpty()) {
      // Some of the proposal's changes have already reached all clients.
      Fingerprints next = source.fingerprints(proposal.commit());
      drift.keySet().removeIf(item -> next.matches(item, Configs.find(state, namespace, item)));
    }
    return drift;
  }
}
