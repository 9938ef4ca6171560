package dev.muster.store.replicated;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import java.util.Locale;

/** A rejected {@link ClusterMembership} request. The message is written for the operator. */
public final class MembershipException extends MusterException {
  private static final long serialVersionUID = 1L;

  /** Why the request was rejected. Nodes exchange these names, so they are permanent. */
  public enum Reason {
    /** The name, address or role is malformed. */
    INVALID,
    UNKNOWN_MEMBER,
    /** A member already has this name or address. */
    DUPLICATE_MEMBER,
    /** The member's role does not allow the operation. */
    WRONG_ROLE,
    TOO_MANY_MEMBERS,
    /** The member is unreachable or still catching up. */
    NOT_CAUGHT_UP,
    /** Too few of the remaining voters are healthy. */
    QUORUM_AT_RISK,
    /** Another change or leadership transfer has not finished. */
    CHANGE_IN_PROGRESS,
    /** The only voter cannot be removed or give up leadership. */
    LAST_VOTER,
    /** The single node was started without a cluster port. */
    NO_CLUSTER_PORT,
    /** The learner could not read the secrets that the voters can. */
    MISSING_MASTER_KEY
  }

  private final Reason reason;

  public MembershipException(Reason reason, String message) {
    super(
        switch (reason) {
          case INVALID -> ErrorCode.INVALID_FIELD;
          case UNKNOWN_MEMBER -> ErrorCode.UNKNOWN_CLUSTER_MEMBER;
          default -> ErrorCode.MEMBERSHIP_REJECTED;
        },
        message);
    with("reason", reason.name().toLowerCase(Locale.ROOT).replace('_', '-'));
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
