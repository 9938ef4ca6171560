package dev.muster.config.restart;

import dev.muster.config.reason.Reason;
import dev.muster.config.rollout.Cohort;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The restarts of one application and profile, stored as JSON. The leader creates the record when
 * the first process consents. It has all that a new leader needs to go on.
 *
 * @param profiles comma-separated
 * @param past null while no process needs a restart
 * @param misses the target's revision for each of the latest restarts that did not reach it
 * @param confirmedRevision a person has agreed to restarts for the changes up to this revision
 * @param excusedMillis failures that began before this time hold nothing
 */
public record RestartRecord(
    String application,
    String profiles,
    Progress progress,
    @Nullable Permit permit,
    @Nullable Past past,
    List<Long> misses,
    long confirmedRevision,
    long excusedMillis) {
  private static final int MISSES_KEPT = 16;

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
   * What operators and trials see.
   *
   * @param account the text of the {@link #reason}
   * @param left how many processes still wait for a permit
   * @param revisions those of the changes that the restarts are for, or last were
   */
  public record Progress(
      Stage stage, String account, @Nullable String evidence, int left, SortedSet<Long> revisions) {
    static Progress of(Stage stage, Reason reason, int left, SortedSet<Long> revisions) {
      return new Progress(stage, reason.text(), reason.evidence(), left, revisions);
    }

    /** Returns the next progress. It stays equal while only the numbers of a failure grow. */
    public Progress then(Stage next, Reason why, int nextLeft, SortedSet<Long> awaited) {
      return of(
          next,
          subjects(why).equals(subjects(reason())) ? reason() : why,
          nextLeft,
          awaited.isEmpty() ? revisions : awaited);
    }

    private static List<String> subjects(Reason reason) {
      return reason.statements().stream()
          .map(each -> each.kind() + each.values().stream().findFirst().orElse(""))
          .toList();
    }

    /** Returns what the restarts wait for. */
    public Reason reason() {
      return Reason.decode(account, evidence);
    }
  }

  /**
   * How the processes did before the change of a revision.
   *
   * @param baselines by signal, each in its own format
   */
  public record Past(long revision, long untilMillis, SortedMap<String, String> baselines) {}

  public static RestartRecord first(String application, String profiles) {
    return new RestartRecord(
        application,
        profiles,
        Progress.of(Stage.IDLE, Reason.NONE, 0, new TreeSet<>()),
        null,
        null,
        List.of(),
        0,
        0);
  }

  public Cohort cohort() {
    return new Cohort(application, profiles, "");
  }

  public RestartRecord withProgress(Progress other) {
    return new RestartRecord(
        application, profiles, other, permit, past, misses, confirmedRevision, excusedMillis);
  }

  public RestartRecord withPermit(@Nullable Permit other) {
    return new RestartRecord(
        application, profiles, progress, other, past, misses, confirmedRevision, excusedMillis);
  }

  public RestartRecord withPast(@Nullable Past other) {
    return new RestartRecord(
        application, profiles, progress, permit, other, misses, confirmedRevision, excusedMillis);
  }

  public RestartRecord withMiss(Target target) {
    List<Long> more =
        Stream.concat(Stream.of(target.revision()), misses.stream()).limit(MISSES_KEPT).toList();
    return new RestartRecord(
        application, profiles, progress, permit, past, more, confirmedRevision, excusedMillis);
  }

  /** Returns the record once no process needs a restart. */
  public RestartRecord idle() {
    return withProgress(Progress.of(Stage.IDLE, Reason.NONE, 0, progress.revisions)).withPast(null);
  }

  /** Frees the permit, and takes the current failures as the normal state. */
  public RestartRecord excusingFailures(long nowMillis) {
    return new RestartRecord(
        application, profiles, progress, null, null, misses, confirmedRevision, nowMillis);
  }

  /** Returns the record after a person has overridden all that held the restarts. */
  RestartRecord continued(long revision, long nowMillis) {
    var running = Progress.of(Stage.RUNNING, Reason.NONE, progress.left, progress.revisions);
    return new RestartRecord(
        application, profiles, running, null, null, List.of(), revision, nowMillis);
  }
}
