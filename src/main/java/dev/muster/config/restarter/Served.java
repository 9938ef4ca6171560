package dev.muster.config.restarter;

import dev.muster.config.controller.evidence.Trial;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.item.Content;
import dev.muster.config.restart.Target;
import dev.muster.config.restart.Target.Purpose;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.RolloutNotes;
import dev.muster.config.rollout.Roster;
import dev.muster.store.core.State;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The latest change of an item for some client: a canary, or else the published release.
 *
 * @param revision that of its canary, if it has or had one
 * @param publishedRevision equals {@code revision} until a canary is published
 * @param isRollback whether it is a rollback, or writes the values from before the last change
 * @param roster that of its rollout or bake time
 * @param rollout null once it is published
 */
record Served(
    String item,
    long revision,
    long publishedRevision,
    long millis,
    boolean isDeletion,
    boolean isRollback,
    boolean judgesRequests,
    Roster roster,
    @Nullable ChangeRollout rollout) {

  /** As for a Git revert. Processes may depend on a value that has been in use for longer. */
  private static final long REVERT_MILLIS_MAX = TimeUnit.DAYS.toMillis(1);

  /** The releases that are searched for earlier reverts. */
  private static final int REVERTS_MAX = 8;

  static Served ofCanary(State state, ChangeRollout rollout, Rollout part) {
    return new Served(
        part.item(),
        part.revision(),
        part.revision(),
        part.content().stat().modifiedMillis(),
        part.isDeletion(),
        !part.isDeletion() && isRevert(state, rollout.namespace(), part),
        Trial.of(state, rollout).judgesRequests(),
        part.roster(),
        rollout);
  }

  static Served ofRelease(State state, String namespace, String item, Release release) {
    ChangeRecord.Canary canary =
        record(state, namespace, release).map(ChangeRecord::canary).orElse(null);
    Bake bake = Bake.find(state, namespace, release);

    return new Served(
        item,
        canary == null ? release.revision() : canary.revision(),
        release.revision(),
        release.millis(),
        release.isDeletion(),
        release.isRollback() || isRevert(item, releases(state, namespace, item)),
        !release.publication().skipsBake()
            && !RolloutNotes.ignoresRequests(state, namespace, release.revision()),
        bake == null ? Roster.EMPTY : bake.roster(),
        null);
  }

  private static List<Release> releases(State state, String namespace, String item) {
    return Releases.newestFirst(state, namespace, item).limit(REVERTS_MAX).toList();
  }

  private static boolean isRevert(State state, String namespace, Rollout canary) {
    return undoes(
        canary.item(),
        Content.of(canary.content()),
        canary.content().stat().modifiedMillis(),
        releases(state, namespace, canary.item()));
  }

  private static boolean isRevert(String item, List<Release> newestFirst) {
    Release newest = newestFirst.get(0);
    return !newest.isDeletion()
        && undoes(
            item,
            newest.itemContent(),
            newest.millis(),
            newestFirst.subList(1, newestFirst.size()));
  }

  /**
   * Returns whether content has the values from before the first of some releases, and that one is
   * a recent change. To repeat a change that was itself undone is no undo.
   */
  private static boolean undoes(String item, Content content, long millis, List<Release> earlier) {
    if (earlier.size() < 2 || earlier.get(0).isRollback() || earlier.get(1).isDeletion()) {
      return false;
    }
    Release undone = earlier.get(0);
    String digest = ValueDigest.of(item, content);
    return millis - undone.millis() <= REVERT_MILLIS_MAX
        && digest.equals(ValueDigest.of(item, earlier.get(1).itemContent()))
        && (undone.isDeletion() || !digest.equals(ValueDigest.of(item, undone.itemContent())))
        && !isRevert(item, earlier);
  }

  static Optional<ChangeRecord> record(State state, String namespace, Release release) {
    return ChangeRecord.at(state, namespace, release.revision())
        .filter(ChangeRecord::hasReleases)
        .findFirst();
  }

  private static SortedSet<Long> revisions(List<Served> changes) {
    return changes.stream()
        .flatMap(each -> Stream.of(each.revision, each.publishedRevision))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns the target that consists of some changes; at least one. */
  static Target target(Purpose purpose, List<Served> changes) {
    Served newest = Collections.max(changes, Comparator.comparingLong(Served::revision));
    return new Target(purpose, newest.revision, revisions(changes), newest.millis);
  }
}
