package dev.muster.config.restart;

import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.Roster;
import dev.muster.store.core.Feature;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The restarts of one application and profile, stored as JSON. The leader creates the record when
 * the first process consents. It has all that a new leader needs to go on.
 *
 * @param profiles comma-separated
 * @param update null until the leader has taken the application as it is
 * @param past null while no process needs a restart
 * @param confirmedRevision a person has agreed to restarts for the changes up to this revision
 * @param permit that of release 0.7.0, until {@link Feature#ROLLING_RESTARTS} is enabled
 * @param misses only a leader of release 0.7.0 reads this
 * @param excusedMillis when a person last continued the restarts
 * @param acceptedRevision the {@link Target#revision} of the latest change if a person has
 *     continued it despite a doubt, or else 0
 */
public record RestartRecord(
    String application,
    String profiles,
    Progress progress,
    @Nullable Update update,
    @Nullable Past past,
    long confirmedRevision,
    @Nullable ReleasedPermit permit,
    List<Long> misses,
    long excusedMillis,
    long acceptedRevision) {

  /** The names are stored. */
  public enum Stage {
    /** No process that has consented needs a restart. */
    IDLE,
    /** The only process needs one, but has not consented to the downtime. */
    MANUAL,
    RUNNING,
    /** The restarts go on by themselves once something else has ended, such as an outage. */
    WAITING,
    PAUSED,
    /** A person must look at the application, or confirm the restarts. */
    STOPPED;

    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * How the processes did before the change of a revision.
   *
   * @param baselines by signal, each in its own format
   */
  public record Past(long revision, long untilMillis, SortedMap<String, String> baselines) {}

  public static RestartRecord first(String application, String profiles) {
    Progress idle = Progress.of(Stage.IDLE, new TreeSet<>(), 0);
    return new RestartRecord(application, profiles, idle, null, null, 0, null, List.of(), 0, 0);
  }

  public Cohort cohort() {
    return new Cohort(application, profiles, "");
  }

  /** Returns the open permits and the pending exits, whichever release has granted them. */
  public List<Permit> permits() {
    if (update != null) {
      return update.permits();
    }
    return permit == null ? List.of() : permit.toPermits();
  }

  /** Returns what the {@link #permits} were granted for, or null if there are none. */
  public @Nullable Target target() {
    if (update != null) {
      return update.goal() == null || update.permits().isEmpty() ? null : update.goal().target();
    }
    return permit == null ? null : permit.target();
  }

  /** Returns how many of the permits' successors have yet to take their seat in a rollout. */
  public int seatsNeeded(Roster roster) {
    List<Permit> permits = permits();
    List<String> credited = update == null ? List.of() : update.credited();
    long taken =
        roster.canaries().entrySet().stream()
            .filter(each -> !permits.isEmpty() && !credited.contains(each.getKey()))
            .map(Map.Entry::getValue)
            .filter(each -> cohort().equals(each.startedIn()))
            .filter(each -> each.sinceMillis() >= permits.get(0).millis())
            .count();
    return permits.size() - (int) taken;
  }

  /**
   * Returns the record after a round of the rolling update, which has taken over any old permit.
   */
  public RestartRecord with(Progress next, Update nextUpdate, @Nullable Past nextPast) {
    Update.Goal goal = nextUpdate.goal();
    return new RestartRecord(
        application,
        profiles,
        next,
        nextUpdate,
        nextPast,
        confirmedRevision,
        null,
        List.of(),
        excusedMillis,
        goal == null || goal.target().revision() == acceptedRevision ? acceptedRevision : 0);
  }

  /** Returns the record after a round in which a member of release 0.7.0 may still read it. */
  public RestartRecord with(Progress next, @Nullable ReleasedPermit kept) {
    return new RestartRecord(
        application,
        profiles,
        next,
        null,
        past,
        confirmedRevision,
        kept,
        misses,
        excusedMillis,
        acceptedRevision);
  }

  /**
   * Returns the record after a person has confirmed the changes, and taken the application as it
   * is.
   */
  RestartRecord continued(long revision, long nowMillis) {
    Progress running = Progress.of(Stage.RUNNING, progress.revisions(), nowMillis);
    Target doubted = progress.inconclusive() ? target() : null;
    return new RestartRecord(
        application,
        profiles,
        running,
        null,
        null,
        revision,
        null,
        List.of(),
        nowMillis,
        doubted == null ? acceptedRevision : doubted.revision());
  }
}
