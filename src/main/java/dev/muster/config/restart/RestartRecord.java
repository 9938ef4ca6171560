package dev.muster.config.restart;

import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.Roster;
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
    return new RestartRecord(application, profiles, idle, null, null, 0, 0, 0);
  }

  public Cohort cohort() {
    return new Cohort(application, profiles, "");
  }

  /** Returns the open permits and the pending exits. */
  public List<Permit> permits() {
    return update == null ? List.of() : update.permits();
  }

  /** Returns what the {@link #permits} were granted for, or null if there are none. */
  public @Nullable Target target() {
    Update.Goal goal = update == null ? null : update.goal();
    return goal == null || permits().isEmpty() ? null : goal.target();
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

  /** Returns the record after a round of the rolling update. */
  public RestartRecord with(Progress next, Update nextUpdate, @Nullable Past nextPast) {
    Update.Goal goal = nextUpdate.goal();
    return new RestartRecord(
        application,
        profiles,
        next,
        nextUpdate,
        nextPast,
        confirmedRevision,
        excusedMillis,
        goal == null || goal.target().revision() == acceptedRevision ? acceptedRevision : 0);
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
        nowMillis,
        doubted == null ? acceptedRevision : doubted.revision());
  }
}
