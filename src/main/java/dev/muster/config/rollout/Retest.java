package dev.muster.config.rollout;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.muster.store.core.Feature;
import dev.muster.store.core.State;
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
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean hadControl) {
  private static final String QUOTE = " Its check said: ";
  private static final String OVERRIDE =
      " If that is intended, run: muster rollout resume %s --requests ignore";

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
    REQUESTS;

    /** Returns whether only another start can cure the failure. */
    public boolean endsProcess() {
      return this == DIED || this == NOT_STARTED || this == EXITED;
    }

    /** Returns whether a change may cause the failure on purpose, as a kill switch does. */
    public boolean mayBeIntended() {
      return this == REQUESTS;
    }

    /** Returns whether all members of the cluster can read the name. */
    public boolean isSupported(State state) {
      return this != REQUESTS || state.settings().has(Feature.SIGNALS);
    }
  }

  /** Returns the end of an account that quotes a health check. */
  public static String quote(String output) {
    return QUOTE + output;
  }

  /** Returns an account for events and the history, because a check's output may hold a secret. */
  public static String withoutQuote(String account) {
    return account.split(QUOTE, 2)[0];
  }

  /** Returns the advice that follows the account of a failure that may be intended. */
  public static String override(String item) {
    return OVERRIDE.formatted(item);
  }

  /**
   * Returns an account for a rollout that has ended, where that advice could affect a later one.
   */
  public static String withoutOverride(String account) {
    return account.replaceFirst(OVERRIDE.formatted("\\S+"), "");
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
        (account + " " + sentence).strip(),
        hadControl);
  }

  public Retest with(List<String> others, boolean hasControl) {
    return new Retest(
        phase, cause, sinceMillis, wellBefore, onsetMillis, wasInUse, others, account, hasControl);
  }

  public Retest withAccount(String other) {
    return new Retest(
        phase, cause, sinceMillis, wellBefore, onsetMillis, wasInUse, clients, other, hadControl);
  }
}
