package dev.muster.service.config;

import dev.muster.access.identity.Identity;
import dev.muster.service.Call;

/** Names the authors and reviewers of change requests. */
public final class ReviewIdentity {
  /** The prefix of a name that is declared by the caller instead of authenticated. */
  public static final String UNVERIFIED_PREFIX = "said:";

  private ReviewIdentity() {}

  public static String of(Call call) {
    Identity identity = call.caller().identity();
    return identity == Identity.ANYONE
        ? UNVERIFIED_PREFIX + call.declaredAuthor()
        : identity.name();
  }
}
