package dev.muster.store.raft.membership;

import dev.muster.store.replicated.MembershipException;
import dev.muster.store.replicated.UnavailableException;
import dev.muster.store.replicated.UnavailableException.Outcome;

/** Creates the errors for membership requests that fail because of timing, not their content. */
public final class ChangeFailures {
  private ChangeFailures() {}

  public static RuntimeException inProgress() {
    return new MembershipException(
        MembershipException.Reason.CHANGE_IN_PROGRESS,
        "Another membership change or leadership transfer is in progress.");
  }

  public static RuntimeException notApplied() {
    return new UnavailableException(
        Outcome.NOT_DONE,
        "No leader with a quorum accepted the change in time. It was not applied.");
  }

  public static RuntimeException outcomeUnknown() {
    return new UnavailableException(
        Outcome.UNKNOWN,
        "The leader did not confirm the change. Check the member list and retry if needed.");
  }
}
