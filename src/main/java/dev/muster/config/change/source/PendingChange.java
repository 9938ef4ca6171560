package dev.muster.config.change.source;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.muster.config.harm.Harm;
import dev.muster.config.harm.RefusedHarm;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Items that a source has changed together, and that clients do not get in that version.
 *
 * @param commits the ids of the Git commits that it contains
 * @param request the change request that holds it, or 0
 * @param suspects the items that may have caused its stop; empty if any of them may have
 * @param revision the revision that had published it, if it was rolled back; otherwise 0
 * @param obstacle why it could not go on in the last sync
 * @param first the position of its oldest part among the source's pending changes, or 0 if it may
 *     precede them all
 * @param last the position of its newest part. A rollback has the highest position of its time
 * @param allowed the harms that somebody has allowed it to do
 * @param deletesUnnamed whether its deletions are the harm {@code delete}, because they may stem
 *     from a wrong repository or folder
 */
public record PendingChange(
    Stage stage,
    SortedSet<String> items,
    List<String> commits,
    long request,
    List<String> suspects,
    long revision,
    @Nullable Obstacle obstacle,
    long first,
    long last,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Set<Harm> allowed,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean deletesUnnamed) {

  public PendingChange { // Stored JSON omits an empty set.
    allowed = Harm.sorted(Objects.requireNonNullElse(allowed, Set.of()));
  }

  /** The names are stored. */
  public enum Stage {
    /** Not yet in a change request. */
    NEW,
    IN_REVIEW,
    ROLLING_OUT,
    HALTED,
    ABORTED,
    /** Its request was rejected or withdrawn. */
    REJECTED,
    /** An operator has edited or rolled back one of its items before it was published. */
    OVERRIDDEN,
    ROLLED_BACK;

    /** Returns whether the change stays as it is until the source or an operator acts. */
    public boolean isStopped() {
      return compareTo(HALTED) >= 0;
    }

    public String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /**
   * What keeps a change from going on.
   *
   * @param reason contains no file content
   * @param harms those that the check has found, and that nobody has allowed
   * @param unchecked whether the check could not finish
   */
  public record Obstacle(
      Kind kind,
      String reason,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<RefusedHarm> harms,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean unchecked) {
    public Obstacle { // Stored JSON omits an empty list.
      harms = Objects.requireNonNullElse(harms, List.of());
    }

    public Obstacle(Kind kind, String reason) {
      this(kind, reason, List.of(), false);
    }

    /** The names are stored. */
    public enum Kind {
      /** The change is invalid or harmful, or exceeds a limit. */
      FAILED,
      /** It waits for a freeze, a rollout or a stopped change. */
      BLOCKED,
      /** It changes only items of a stopped change, but none that may have caused the stop. */
      HALTED,
      /** It is valid only after an earlier change, which is under way. */
      QUEUED
    }

    /** Returns whether a caller can overcome this with {@code allow}. */
    public boolean mayBeAllowed() {
      return unchecked || !harms.isEmpty();
    }

    /** Returns whether this fails the sync. */
    public boolean failsSync() {
      return kind == Kind.FAILED || kind == Kind.BLOCKED;
    }
  }

  /** Creates a change that the source has just made. */
  public static PendingChange of(Collection<String> items, List<String> commits) {
    return new PendingChange(
        Stage.NEW, new TreeSet<>(items), commits, 0, List.of(), 0, null, 0, 0, Set.of(), false);
  }

  /** Returns one new change with the items and commits of several. */
  public static PendingChange merge(Collection<PendingChange> changes) {
    return of(
            changes.stream().flatMap(change -> change.items.stream()).toList(),
            changes.stream().flatMap(change -> change.commits.stream()).distinct().toList())
        .at(
            changes.stream().mapToLong(PendingChange::first).min().orElse(0),
            changes.stream().mapToLong(PendingChange::last).max().orElse(0))
        .withTerms(
            allowedTogether(changes), changes.stream().anyMatch(PendingChange::deletesUnnamed));
  }

  /**
   * Returns the harms that some changes may do as one. A refusal is reported on all the new ones,
   * so each of those must allow a harm, and an allowance never extends to a later commit. Changes
   * that are no longer new have passed the check, and keep what they were allowed.
   */
  private static Set<Harm> allowedTogether(Collection<PendingChange> changes) {
    List<PendingChange> fresh = changes.stream().filter(at -> at.stage == Stage.NEW).toList();
    return changes.stream()
        .flatMap(change -> change.allowed.stream())
        .filter(harm -> fresh.stream().allMatch(change -> change.allowed.contains(harm)))
        .collect(Collectors.toSet());
  }

  /** Returns whether the last sync has refused the change, and a caller can allow it. */
  public boolean awaitsAllowance() {
    return obstacle != null && obstacle.mayBeAllowed();
  }

  /** Returns a copy that may do further harms. */
  public PendingChange allowing(Set<Harm> more) {
    return withTerms(Harm.union(allowed, more), deletesUnnamed);
  }

  public PendingChange withDeletesUnnamed(boolean other) {
    return withTerms(allowed, other);
  }

  private PendingChange withTerms(Set<Harm> newAllowed, boolean newDeletesUnnamed) {
    return new PendingChange(
        stage,
        items,
        commits,
        request,
        suspects,
        revision,
        obstacle,
        first,
        last,
        newAllowed,
        newDeletesUnnamed);
  }

  public static PendingChange rolledBack(Collection<String> items, long revision) {
    return new PendingChange(
        Stage.ROLLED_BACK,
        new TreeSet<>(items),
        List.of(),
        0,
        List.of(),
        revision,
        null,
        0,
        0,
        Set.of(),
        false);
  }

  /** Returns the state as the API shows it: that of the obstacle, or else the stage. */
  public String state() {
    return obstacle != null
        ? obstacle.kind.name().toLowerCase(Locale.ROOT)
        : stage == Stage.NEW ? "syncing" : stage.text();
  }

  /** Returns why the change does not go on by itself, or null if it does. */
  public @Nullable String reason() {
    if (obstacle != null || !stage.isStopped()) {
      return obstacle == null ? null : obstacle.reason;
    }
    String fate =
        switch (stage) {
          case HALTED -> "has halted";
          case ABORTED -> "was aborted";
          case REJECTED -> "was rejected or withdrawn";
          case OVERRIDDEN -> "was overridden by hand";
          default -> "was rolled back";
        };
    return "The change to '%s'%s %s, and stays unpublished."
        .formatted(
            items.first(), items.size() == 1 ? "" : " (and " + (items.size() - 1) + " more)", fate);
  }

  /** Returns whether its request is open. An overridden one is, until a sync withdraws it. */
  boolean hasOpenRequest() {
    return stage == Stage.IN_REVIEW || (stage == Stage.OVERRIDDEN && request != 0);
  }

  /** Returns the items of which the source must change one before this is tried again. */
  Collection<String> causes() {
    return suspects.isEmpty() ? items : suspects;
  }

  public PendingChange withStage(Stage other, long otherRequest, List<String> otherSuspects) {
    return other == stage && otherRequest == request && otherSuspects.equals(suspects)
        ? this
        : new PendingChange(
            other,
            items,
            commits,
            otherRequest,
            otherSuspects,
            revision,
            null,
            first,
            last,
            allowed,
            deletesUnnamed);
  }

  /** Returns whether the source made a part of another change before a part of this one. */
  boolean overtakes(PendingChange other) {
    return other.first <= last;
  }

  PendingChange at(long newFirst, long newLast) {
    return new PendingChange(
        stage,
        items,
        commits,
        request,
        suspects,
        revision,
        obstacle,
        newFirst,
        newLast,
        allowed,
        deletesUnnamed);
  }

  PendingChange withItems(Collection<String> other) {
    return new PendingChange(
        stage,
        new TreeSet<>(other),
        commits,
        request,
        suspects,
        revision,
        obstacle,
        first,
        last,
        allowed,
        deletesUnnamed);
  }

  PendingChange withCommits(List<String> other) {
    return new PendingChange(
        stage,
        items,
        other,
        request,
        suspects,
        revision,
        obstacle,
        first,
        last,
        allowed,
        deletesUnnamed);
  }

  PendingChange withObstacle(@Nullable Obstacle other) {
    return new PendingChange(
        stage,
        items,
        commits,
        request,
        suspects,
        revision,
        other,
        first,
        last,
        allowed,
        deletesUnnamed);
  }
}
