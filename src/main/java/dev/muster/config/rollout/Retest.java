package dev.muster.config.rollout;

import java.util.List;

/**
 * The attempt to reproduce one cohort's failure, by taking a change away and giving it again. It is
 * replicated as JSON in the {@link Roster}, so a new leader goes on from the same phase.
 *
 * @param sinceMillis when the phase began
 * @param wellBefore how many processes were well before the failure
 * @param onsetMillis how long the failed processes had been well with the change
 * @param wasInUse whether they used all of the change, unlike a process that awaits a restart
 * @param clients the processes that the retest is about
 * @param account tells people what has failed, what Muster has tried, and what happened then
 */
public record Retest(
    Phase phase,
    Cause cause,
    long sinceMillis,
    int wellBefore,
    long onsetMillis,
    boolean wasInUse,
    List<String> clients,
    String account) {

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
    METRIC
  }

  public boolean awaitsResult() {
    return phase == Phase.WITHDRAWN || phase == Phase.REPEATED;
  }

  /** Returns the retest in its next phase, with one more sentence in its account. */
  public Retest then(Phase next, long nowMillis, String sentence) {
    return new Retest(
        next,
        cause,
        nowMillis,
        wellBefore,
        onsetMillis,
        wasInUse,
        clients,
        (account + " " + sentence).strip());
  }

  public Retest withClients(List<String> others) {
    return new Retest(
        phase, cause, sinceMillis, wellBefore, onsetMillis, wasInUse, others, account);
  }
}
