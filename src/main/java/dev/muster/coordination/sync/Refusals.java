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
final class Refusals {
  /** The number of holders that an error lists. */
  private static final int HOLDERS_NAMED_MAX = 16;

  private Refusals() {}

  static void demandPossible(Synchronizer sync, Claim claim) {
    sync.requireDefined();
    if (claim.permits() > sync.capacity()) {
      throw new MusterException(
              ErrorCode.INVALID_PERMITS,
              "The "
                  + sync.key()
                  + " has only "
                  + sync.capacity()
                  + " permits, so "
                  + claim.permits()
                  + " cannot be acquired.")
          .with(Map.of("max", sync.capacity()));
    }
  }

  /**
   * Requires that a repeated claim matches what the session holds. A write lock also covers a read
   * claim.
   */
  static void demandCovered(SyncKey key, Contender holder, Claim claim) {
    int has = holder.permits();
    int wants = claim.permits();
    boolean covered = key.kind() == Kind.LOCK ? has >= wants : has == wants;
    if (!covered) {
      throw differs(key, "holds", Map.of(key.name(), has), Map.of(key.name(), wants));
    }
  }

  /** Requires that a repeated claim has the same locks and permits as the queued one. */
  static void demandSame(SyncKey key, Contender waiter, SortedMap<SyncKey, Claim> claims) {
    Map<String, Integer> has =
        waiter.isTogether() ? waiter.together() : Map.of(key.name(), waiter.permits());
    Map<String, Integer> wants = new TreeMap<>();
    claims.forEach((each, claim) -> wants.put(each.name(), claim.permits()));
    if (!has.equals(wants)) {
      throw differs(key, "is waiting for", has, wants);
    }
  }

  private static MusterException differs(
      SyncKey key, String does, Map<String, Integer> has, Map<String, Integer> wants) {
    return new MusterException(
        ErrorCode.CLAIM_DIFFERS,
        "The session "
            + does
            + " "
            + describe(key, has)
            + ", but now requests "
            + describe(key, wants)
            + ". Release the existing claim first.");
  }

  /**
   * Describes a claim, such as {@code lock 'a' in read mode} or {@code 2 permit(s) of semaphore
   * 'pool'}.
   */
  private static String describe(SyncKey key, Map<String, Integer> permits) {
    List<String> all = new ArrayList<>();
    permits.forEach(
        (name, count) -> {
          SyncKey each = key.sibling(name);
          boolean isLock = key.kind() == Kind.LOCK;
          String mode = count == Claim.ALL ? " in write mode" : " in read mode";
          all.add(isLock ? each + mode : count + " permit(s) of " + each);
        });
    return String.join(", ", all);
  }

  /** Returns the error for a multi-lock claim of which the session already has only a part. */
  static MusterException mixed(Plan plan, Collection<SyncKey> keys, long session) {
    String each =
        keys.stream()
            .map(
                key -> {
                  Synchronizer sync = plan.see(key);
                  boolean holds = sync.holder(session) != null;
                  boolean waits = sync.waiter(session) != null;
                  return (holds ? "holds " : waits ? "is waiting for " : "has no claim on ") + key;
                })
            .collect(Collectors.joining(", "));
    return new MusterException(
        ErrorCode.CLAIM_DIFFERS,
        "The session " + each + ". Release the locks, then acquire them together.");
  }

  /** Fails if the number of holders or waiters has reached the limit. */
  static void demandRoom(SyncKey key, int contenders) {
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

  static MusterException onlyWaits(SyncKey key, long session) {
    return new MusterException(
        ErrorCode.NOT_HELD,
        "Session "
            + SessionId.format(session)
            + " is waiting for "
            + key
            + " and does not hold it yet.");
  }

  static MusterException notAcquired(State state, Collection<SyncKey> keys, Plan plan) {
    List<String> details = new ArrayList<>();
    for (SyncKey key : keys) {
      Synchronizer sync = plan.see(key);
      int waiters = plan.waiters(key);
      if (sync.holdersCount() + waiters + sync.embargoes().size() > 0) {
        details.add(inTheWay(state, sync, waiters));
      }
    }
    return new MusterException(
            ErrorCode.NOT_ACQUIRED,
            details.isEmpty()
                ? "The wait ended just before the claim could be granted. Try again."
                : String.join(" ", details))
        .with(members(state, keys, plan));
  }

  /** Describes the holders, waiters and lock delay that block a claim. */
  static String inTheWay(State state, Synchronizer sync, int waiters) {
    List<Contender> holders = sync.holders();
    StringBuilder detail = new StringBuilder("The " + sync.key());
    if (!sync.embargoes().isEmpty()) {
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

  static Map<String, Object> members(State state, Collection<SyncKey> keys, Plan plan) {
    List<Object> holders = new ArrayList<>();
    int waiters = 0;
    for (SyncKey key : keys) {
      Synchronizer sync = plan.see(key);
      waiters += plan.waiters(key);
      for (Contender holder : sync.holders()) {
        if (holders.size() < HOLDERS_NAMED_MAX) {
          Map<String, Object> named = new LinkedHashMap<>();
          named.put(key.kind().text(), key.name());
          named.put("session", SessionId.format(holder.session()));
          Session owner = state.sessions().get(holder.session());
          named.put("owner", owner == null ? "" : owner.owner());
          named.put("token", holder.revision());
          holders.add(Collections.unmodifiableMap(named));
        }
      }
    }
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("holders", holders);
    members.put("waiters", waiters);
    return members;
  }
}
