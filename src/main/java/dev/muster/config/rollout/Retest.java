package dev.muster.config.rollout;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.muster.config.reason.Reason;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The attempt to reproduce one cohort's failure, by taking a change away and giving it again. It is
 * replicated as JSON in the {@link Roster}, so a new leader goes on from the same phase.
 *
 * @param sinceMillis when the phase began
 * @param wellBefore how many processes were well before the failure
 * @param onsetMillis how long the failed processes had been well with the change
 * @param wasInUse whether they used all of the change, unlike a process that awaits a restart
 * @param clients the processes that the retest is about
 * @param account the text of the {@link #reason}
 * @param evidence the evidence of that reason
 * @param hadControl whether the other processes differed from the retested ones until the recovery
 */
public record Retest(
    Phase phase,
    Cause cause,
    long sinceMillis,
    int wellBefore,
    long onsetMillis,
    boolean wasInUse,
    List<String> clients,
    String account,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String evidence,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean hadControl) {

  /** The names are stored. */
  public enum Phase {
    /** The change is taken away, and the processes have yet to recover. */
    WITHDRAWN,
    /** They have recovered, and get the change again. */
    REPEATED,
    /** The change was not at fault. */
    CLEARED,
    /** Muster cannot tell whether the change was at fault. */
    UNRESOLVED,
    /** The failure counts against the change. */
    CONFIRMED
  }

  /** The names are stored. */
  public enum Cause {
    REJECTED,
    UNHEALTHY,
    DIED,
    NOT_STARTED,
    EXITED,
    METRIC,
    REQUESTS,
    SOURCES,
    /** It names only a baseline, because a lost topic is a doubt and is not retested. */
    TOPICS;

    /** Returns whether only another start can cure the failure. */
    public boolean endsProcess() {
      return this == DIED || this == NOT_STARTED || this == EXITED;
    }

    /** Returns whether a change may cause the failure on purpose, as a kill switch does. */
    public boolean mayBeIntended() {
      return this == REQUESTS || this == SOURCES;
    }
  }

  /** Returns what has failed, what Muster has tried, and what happened then. */
  public Reason reason() {
    return Reason.decode(account, evidence);
  }

  public boolean awaitsResult() {
    return phase == Phase.WITHDRAWN || phase == Phase.REPEATED;
  }

  /** Returns the retest in its next phase, with what has led to it. */
  public Retest then(Phase next, long nowMillis, Reason event) {
    Reason all = reason().and(event);
    return new Retest(
        next,
        cause,
        nowMillis,
        wellBefore,
        onsetMillis,
        wasInUse,
        clients,
        all.text(),
        all.evidence(),
        hadControl);
  }

  public Retest with(List<String> others, boolean hasControl) {
    return new Retest(
        phase,
        cause,
        sinceMillis,
        wellBefore,
        onsetMillis,
        wasInUse,
        others,
        account,
        evidence,
        hasControl);
  }
}
