package dev.muster.coordination.sync;

import dev.muster.coordination.CoordinationLimits;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Session;
import dev.muster.store.core.State;
import dev.muster.store.session.SessionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Validates claims, and builds the errors that explain why one was rejected. */
final class ClaimChecks {
  /** The number of holders that an error lists. */
  private static final int LISTED_HOLDERS_MAX = 16;

  private ClaimChecks() {}

  static void requireSatisfiable(Synchronizer sync, Claim claim) {
    sync.requireDefined();
    if (claim.permits() > sync.capacity()) {
      throw new MusterException(
              ErrorCode.INVALID_PERMITS,
              "The %s has only %s permits, so %s cannot be acquired."
                  .formatted(sync.key(), sync.capacity(), claim.permits()))
          .with(Map.of("max", sync.capacity()));
    }
  }

  /**
   * Requires that a repeated claim matches what the session holds. A write lock also covers a read
   * claim.
   */
  static void requireCovered(SyncKey key, Contender holder, Claim claim) {
    int existing = holder.permits();
    int requested = claim.permits();
    boolean covered = key.kind() == SyncKind.LOCK ? existing >= requested : existing == requested;
    if (!covered) {
      throw claimDiffers(key, "holds", Map.of(key.name(), existing), Map.of(key.name(), requested));
    }
  }

  /** Requires that a repeated claim has the same locks and permits as the queued one. */
  static void requireSame(SyncKey key, Contender waiter, SortedMap<SyncKey, Claim> claims) {
    Map<String, Integer> existing =
        waiter.isMultiLock() ? waiter.together() : Map.of(key.name(), waiter.permits());
    Map<String, Integer> requested = new TreeMap<>();
    claims.forEach((each, claim) -> requested.put(each.name(), claim.permits()));
    if (!existing.equals(requested)) {
      throw claimDiffers(key, "is waiting for", existing, requested);
    }
  }

  private static MusterException claimDiffers(
      SyncKey key, String verb, Map<String, Integer> existing, Map<String, Integer> requested) {
    return new MusterException(
        ErrorCode.CLAIM_DIFFERS,
        "The session %s %s, but now requests %s. Release the existing claim first."
            .formatted(verb, describe(key, existing), describe(key, requested)));
  }

  /**
   * Describes a claim, such as {@code lock 'a' in read mode} or {@code 2 permit(s) of semaphore
   * 'pool'}.
   */
  private static String describe(SyncKey key, Map<String, Integer> permits) {
    List<String> all = new ArrayList<>();
    permits.forEach((name, count) -> {
      SyncKey each = key.sibling(name);
      boolean isLock = key.kind() == SyncKind.LOCK;
      String mode = count == Claim.ALL ? " in write mode" : " in read mode";
      all.add(isLock ? each + mode : count + " permit(s) of " + each);
    });
    return String.join(", ", all);
  }

  /** Returns the error for a multi-lock claim of which the session already has only a part. */
  static MusterException partialClaim(SyncPlan plan, Collection<SyncKey> keys, long session) {
    String summary =
        keys.stream()
            .map(key -> {
              Synchronizer sync = plan.read(key);
              boolean holds = sync.holder(session) != null;
              boolean waits = sync.waiter(session) != null;
              return (holds ? "holds " : waits ? "is waiting for " : "has no claim on ") + key;
            })
            .collect(Collectors.joining(", "));
    return new MusterException(
        ErrorCode.CLAIM_DIFFERS,
        "The session " + summary + ". Release the locks, then acquire them together.");
  }

  /** Fails if the number of holders or waiters has reached the limit. */
  static void checkContenderLimit(SyncKey key, int contenders) {
    if (contenders >= CoordinationLimits.CONTENDERS_MAX) {
      throw new MusterException(
              ErrorCode.TOO_MANY_CONTENDERS,
              "The " + key + " has reached its limit of " + contenders + " holders or waiters.")
          .with(Map.of("actual", contenders, "max", CoordinationLimits.CONTENDERS_MAX));
    }
  }

  static MusterException notHeld(SyncKey key, long session) {
    return new MusterException(
        ErrorCode.NOT_HELD,
        "Session "
            + SessionId.format(session)
            + " is not holding or waiting for "
            + key
            + ". The claim may have been released.");
  }

  static MusterException stillWaiting(SyncKey key, long session) {
    return new MusterException(
        ErrorCode.NOT_HELD,
        "Session "
            + SessionId.format(session)
            + " is waiting for "
            + key
            + " and does not hold it yet.");
  }

  static MusterException notAcquired(State state, Collection<SyncKey> keys, SyncPlan plan) {
    List<String> details = new ArrayList<>();
    for (SyncKey key : keys) {
      Synchronizer sync = plan.read(key);
      int waiters = plan.waiterCount(key);
      if (sync.holdersCount() + waiters + sync.lockDelays().size() > 0) {
        details.add(describeContention(state, sync, waiters));
      }
    }
    return new MusterException(
            ErrorCode.NOT_ACQUIRED,
            details.isEmpty()
                ? "The wait ended just before the claim could be granted. Try again."
                : String.join(" ", details))
        .with(errorDetails(state, keys, plan));
  }

  /** Describes the holders, waiters and lock delay that block a claim. */
  static String describeContention(State state, Synchronizer sync, int waiters) {
    List<Contender> holders = sync.holders();
    StringBuilder detail = new StringBuilder("The " + sync.key());
    if (!sync.lockDelays().isEmpty()) {
      detail.append(" is in its lock delay after a holder's session expired");
    } else if (holders
        .isEmpty()) { // The next waiter also needs other locks, or is about to be granted this one.
      detail.append(" has no holder");
    } else {
      detail.append(" is held by ");
      Session owner = state.sessions().get(holders.get(0).session());
      detail
          .append(
              owner == null || owner.owner().isEmpty()
                  ? "session " + SessionId.format(holders.get(0).session())
                  : "'" + owner.owner() + "'")
          .append(holders.size() == 1 ? "" : " and " + (holders.size() - 1) + " more");
    }
    if (waiters > 0) {
      detail.append(", with ").append(waiters).append(waiters == 1 ? " waiter" : " waiters");
    }
    return detail.append('.').toString();
  }

  static Map<String, Object> errorDetails(State state, Collection<SyncKey> keys, SyncPlan plan) {
    List<Object> holders = new ArrayList<>();
    int waiters = 0;
    for (SyncKey key : keys) {
      Synchronizer sync = plan.read(key);
      waiters += plan.waiterCount(key);
      for (Contender holder : sync.holders()) {
        if (holders.size() < LISTED_HOLDERS_MAX) {
          Map<String, Object> entry = new LinkedHashMap<>();
          entry.put(key.kind().text(), key.name());
          entry.put("session", SessionId.format(holder.session()));
          Session owner = state.sessions().get(holder.session());
          entry.put("owner", owner == null ? "" : owner.owner());
          entry.put("token", holder.revision());
          holders.add(Collections.unmodifiableMap(entry));
        }
      }
    }
    Map<String, Object> errorDetails = new LinkedHashMap<>();
    errorDetails.put("holders", holders);
    errorDetails.put("waiters", waiters);
    return errorDetails;
  }
}
