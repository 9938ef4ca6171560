package dev.muster.gitsource;

import dev.muster.config.change.source.Backlog;
import dev.muster.config.change.source.Backlog.FoundCommit;
import dev.muster.config.change.source.PendingChange;
import dev.muster.config.change.source.PendingChange.Obstacle;
import dev.muster.config.change.source.PendingChange.Stage;
import dev.muster.config.harm.Harm;
import dev.muster.config.harm.Refusal;
import dev.muster.config.harm.RefusedHarm;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.item.Configs;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.transfer.TransferException.FileError;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.gitsource.SourceStatus.Failure;
import dev.muster.gitsource.SourceStatus.Proposal;
import dev.muster.gitsource.git.Commit;
import dev.muster.store.core.State;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A source's status and backlog, with what has become of its changes since they were stored. A
 * commit is therefore current from the very revision that publishes or promotes it.
 */
public record SourceProgress(State state, Source source, SourceStatus status, Backlog backlog) {
  /** Stands for the id of the newest commit that a sync has accepted. */
  public static final String NEWEST = "newest";

  private static final String REMEDY = " Fix or revert it in Git, or sync with reapply=true.";

  /** The one-word summary of a source. */
  public enum Phase {
    SYNCING,
    SYNCED,
    IN_REVIEW,
    ROLLING_OUT,

    /** A rollout has halted, or files of earlier commits were stopped or rolled back. */
    HALTED,

    /** The newest request was rejected or withdrawn, or its rollout was aborted. */
    REJECTED,
    BLOCKED,
    FAILED;

    public String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  public static SourceProgress of(State state, Source source) {
    Backlog backlog = source.backlogUpdate(state).applyTo(source.backlog(state));
    return new SourceProgress(state, source, source.status().following(backlog), backlog);
  }

  /**
   * Returns the commit with an id or its first 7 characters, or null if it is not known.
   *
   * @param id may be {@link #NEWEST}, which is unknown while a sync is due or could not accept it
   */
  public @Nullable FoundCommit findCommit(String id) {
    Commit head = status.latest();
    if (id.equals(NEWEST)) {
      return head == null || source.isTriggered() || failsAsWhole() ? null : findCommit(head.id());
    }
    return backlog.commits().stream()
        .filter(at -> id.length() >= 7 && at.commit().id().startsWith(id))
        .findFirst()
        .orElse(null);
  }

  private boolean failsAsWhole() {
    Failure failure = status.failure();
    return failure != null
        && backlog.changes().stream()
            .noneMatch(change -> failure.message().equals(change.reason()));
  }

  /**
   * Returns the progress of one push, without the changes of other teams. A push is a commit and
   * those of the same author that arrived with it.
   *
   * @throws MusterException if a successful sync has not found the commit
   */
  public SourceProgress ofPush(String id) {
    FoundCommit commit = findCommit(id);
    if (commit == null) {
      if (id.equals(NEWEST) || source.isTriggered() || failsAsWhole()) {
        return this;
      }
      throw new MusterException(
          ErrorCode.NOT_FOUND,
          "The commit is not among the last %d that the source has found. Push it to '%s' first."
              .formatted(Backlog.COMMITS_MAX, source.settings().ref()));
    }
    List<FoundCommit> ofAuthor =
        backlog.commits().stream()
            .filter(at -> at.commit().author().equals(commit.commit().author()))
            .toList();
    List<FoundCommit> push =
        ofAuthor.stream().filter(at -> at.arrival() == commit.arrival()).toList();
    // A push that changes no item, as to repeat a pipeline, stands for its author's earlier ones.
    boolean isEmpty =
        changesOf(push).isEmpty() && push.stream().allMatch(at -> at.published() == 0);
    Backlog own = backlog.withChanges(changesOf(isEmpty ? ofAuthor : push));
    SourceStatus ownStatus = status.withResult(failureOf(commit, own), status.handledTrigger());
    return new SourceProgress(state, source, ownStatus, own);
  }

  private List<PendingChange> changesOf(List<FoundCommit> commits) {
    return backlog.changes().stream()
        .filter(change -> commits.stream().anyMatch(commit -> Backlog.contains(change, commit)))
        .toList();
  }

  private @Nullable Failure failureOf(FoundCommit commit, Backlog own) {
    Failure all = status.failure();
    for (PendingChange change : own.changes()) {
      Obstacle obstacle = change.obstacle();
      if (obstacle != null && obstacle.failsSync()) {
        return all != null && all.message().equals(obstacle.reason())
            ? all
            : failure(obstacle.reason(), obstacle.kind() == Obstacle.Kind.BLOCKED);
      }
    }
    return commit.published() == FoundCommit.REVERTED
        ? failure("A later commit reverted this one before it reached all clients.", false)
        : null;
  }

  private Failure failure(String message, boolean blocked) {
    return new Failure(status.latest(), message, List.of(), blocked, source.statusMillis(), null);
  }

  /**
   * Returns the change that stands for all: the newest in a request, or else one that is stopped.
   */
  public @Nullable PendingChange leadingChange() {
    Proposal proposal = status.proposal();
    return backlog.changes().stream()
        .max(
            Comparator.comparing((PendingChange change) ->
                    proposal != null && proposal.request() == change.request())
                .thenComparing(change -> change.stage() != Stage.NEW)
                .thenComparingLong(PendingChange::request))
        .orElse(null);
  }

  /** Returns the warnings about stopped changes, followed by the recorded ones. */
  public List<String> warnings() {
    return Stream.concat(
            backlog.stopped().stream()
                .limit(CommitPlan.LISTED_MAX)
                .map(change -> change.reason() + REMEDY),
            status.warnings().stream())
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
    PendingChange leading = leadingChange();
    if (leading == null || backlog.at(Stage.NEW).stream().anyMatch(at -> at.obstacle() == null)) {
      return leading != null ? Phase.SYNCING : Phase.SYNCED;
    }
    return switch (leading.stage()) {
      // A sync publishes a request that needs no approval.
      case IN_REVIEW ->
          ChangeRule.of(state, source.namespace()).approvals() == 0
              ? Phase.SYNCING
              : Phase.IN_REVIEW;
      case ROLLING_OUT -> Phase.ROLLING_OUT;
      case ABORTED, REJECTED -> status.proposal() == null ? Phase.HALTED : Phase.REJECTED;
      case NEW ->
          leading.obstacle() != null && leading.obstacle().kind() == Obstacle.Kind.QUEUED
              ? Phase.SYNCING
              : Phase.HALTED;
      case HALTED, OVERRIDDEN, ROLLED_BACK -> Phase.HALTED;
    };
  }

  /**
   * Throws {@code sync-failed}, {@code sync-blocked} or the refusal of the check, unless the newest
   * commit is published, or waits for its sync, review or rollout.
   *
   * @param disclosure what the caller may learn about the failure
   */
  public void requireNoFailure(Disclosure disclosure) {
    Phase phase = phase();
    Failure failure = status.failure();
    if (failure != null && phase != Phase.SYNCING) {
      ErrorCode code = failure.blocked() ? ErrorCode.SYNC_BLOCKED : ErrorCode.SYNC_FAILED;
      Failure shown = disclosure.failure(this);
      if (shown != null) {
        requireNoRefusal(failure.message(), shown.message(), disclosure);
      }
      throw shown != null
          ? new MusterException(code, shown.message()).with("problems", problems(shown))
          : new MusterException(
              code, "The sync did not succeed. Seeing why needs the permission to read all items.");
    }
    PendingChange leading = leadingChange();
    if (leading != null && (phase == Phase.HALTED || phase == Phase.REJECTED)) {
      String request =
          leading.request() == 0 ? "" : " See change request " + leading.request() + ".";
      throw new MusterException(
          ErrorCode.SYNC_FAILED,
          Objects.requireNonNullElse(
                  disclosure.reason(leading), "A change has halted, and stays unpublished.")
              + REMEDY
              + request);
    }
  }

  /** Throws {@code harmful-change} or {@code check-incomplete} if that is why the sync failed. */
  private void requireNoRefusal(String reason, String shownReason, Disclosure disclosure) {
    for (PendingChange change : backlog.changes()) {
      Obstacle obstacle = change.obstacle();
      if (obstacle == null || !obstacle.mayBeAllowed() || !obstacle.reason().equals(reason)) {
        continue;
      }
      if (obstacle.unchecked()) {
        throw new MusterException(ErrorCode.CHECK_INCOMPLETE, shownReason);
      }
      List<RefusedHarm> harms = disclosure.harms(this);
      throw new MusterException(
              ErrorCode.HARMFUL_CHANGE, WaitingHarms.message(source.namespace(), harms))
          .with(Refusal.HARMS, harms)
          .with("allow", Harm.join(Harm.union(change.allowed(), WaitingHarms.kinds(harms))));
    }
  }

  private static List<FileError> problems(Failure failure) {
    return failure.problems().stream().map(at -> new FileError(at.item(), at.detail())).toList();
  }

  public @Nullable Commit current() {
    return status.current();
  }

  /**
   * Returns the fingerprints of the newest commit, with the current one's for unpublished files.
   */
  Fingerprints published() {
    SortedMap<String, String> hashes = new TreeMap<>(source.fingerprints(status.latest()).hashes());
    Map<String, String> older = source.fingerprints(status.current()).hashes();
    backlog.items().forEach(item -> hashes.compute(item, (key, newest) -> older.get(item)));
    return new Fingerprints(hashes);
  }

  /** Returns the items that an operator has made differ from Git. May be slow. */
  public SortedMap<String, Fingerprints.Drift> drift(State state) {
    Commit head = status.latest();
    if (head == null || !source.hasFingerprints(head)) {
      return new TreeMap<>();
    }
    String namespace = source.namespace();
    var drift = source.fingerprints(head).drift(state, namespace, source.settings().prefix());
    Fingerprints published = published();
    Map<String, String> newest = source.fingerprints(head).hashes();
    for (PendingChange change : backlog.changes()) {
      for (String item : change.stage() == Stage.ROLLED_BACK ? Set.<String>of() : change.items()) {
        if (change.stage().isStopped()
            && Objects.equals(published.hashes().get(item), newest.get(item))) {
          continue; // It also differs from the commit that the status names as published.
        }
        Release latest = Releases.latest(state, namespace, item);
        if (latest == null
            || !latest.kind().isManual()
            || published.matches(item, Configs.find(state, namespace, item))) {
          drift.remove(item); // It differs only because its change is not published.
        }
      }
    }
    return drift;
  }
}
