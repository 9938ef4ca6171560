package dev.muster.store.core;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An operation in the replicated log. Each command applies itself to a {@link Draft}.
 *
 * <p>The record names appear in metrics.
 */
public sealed interface Command {

  /**
   * Applies the command. A rejection discards the draft. Must not throw: an exception is a bug and
   * halts the node.
   */
  Reply applyTo(Draft draft);

  /** Applies the changes atomically and in order if every guard holds. It may have no changes. */
  record Transact(List<Guard> guards, List<Change> changes) implements Command {
    public Transact {
      guards = List.copyOf(guards);
      changes = List.copyOf(changes);
    }

    @Override
    public Reply applyTo(Draft draft) {
      return applyTo(draft, 0);
    }

    private Reply applyTo(Draft draft, long limitBytes) {
      Reply.@Nullable Rejected rejected = Guard.checkAll(guards, draft);
      if (rejected != null) {
        return rejected;
      }
      // Reports the change that first exceeded the budget, unless a later change frees enough.
      Reply.@Nullable Rejected overBudget = null;
      for (int i = 0; i < changes.size(); i++) {
        rejected = changes.get(i).applyTo(draft);
        if (rejected != null) {
          return rejected.withIndex(guards.size() + i);
        }
        rejected = draft.checkNetGrowth(limitBytes);
        if (rejected == null) {
          overBudget = null;
        } else if (overBudget == null) {
          overBudget = rejected.withIndex(guards.size() + i);
        }
      }
      return overBudget == null ? draft.toReply() : overBudget;
    }
  }

  /**
   * A transaction that may grow the tree beyond the data budget, up to {@code limitBytes}. The
   * proposer decides which transactions qualify, so that policy can change without changing how the
   * log is applied. Needs {@link Feature#BUDGET_RESERVE}.
   */
  record UseReserve(Transact transaction, long limitBytes) implements Command {
    @Override
    public Reply applyTo(Draft draft) {
      return transaction.applyTo(draft, limitBytes);
    }
  }

  /**
   * Opens a session.
   *
   * @param id a random positive number chosen by the proposer; rejected if it is in use
   */
  record OpenSession(long id, long ttlMillis, String owner, Bytes secret) implements Command {
    @Override
    public Reply applyTo(Draft draft) {
      return draft.openSession(this);
    }

    /** Omits the secret. */
    @Override
    public String toString() {
      return "OpenSession[" + Long.toHexString(id) + ", " + ttlMillis + " ms, " + owner + "]";
    }
  }

  /**
   * Transfers a session to another connection. Later commands from the previous connection are
   * rejected if they carry a {@link Guard.SessionHeld}.
   */
  record HoldSession(long id, long holder) implements Command {
    @Override
    public Reply applyTo(Draft draft) {
      return draft.updateSession(id, session -> session.withHolder(holder));
    }
  }

  /** Changes a session's TTL, which a client may request when it reconnects. */
  record SetTimeToLive(long id, long ttlMillis) implements Command {
    @Override
    public Reply applyTo(Draft draft) {
      return draft.updateSession(id, session -> session.withTtl(ttlMillis));
    }
  }

  /**
   * Closes sessions and deletes their ephemeral nodes if every guard holds. Unknown sessions are
   * skipped. The guards fence a deposed leader, whose expiry decisions must not take effect later.
   */
  record CloseSessions(List<Guard> guards, List<Long> ids) implements Command {
    public CloseSessions {
      guards = List.copyOf(guards);
      ids = List.copyOf(ids);
    }

    @Override
    public Reply applyTo(Draft draft) {
      Reply.@Nullable Rejected rejected = Guard.checkAll(guards, draft);
      if (rejected != null) {
        return rejected;
      }
      ids.forEach(draft::closeSession);
      return draft.toReply();
    }
  }

  /** Enables a feature on all nodes at one log position. Sent once every member supports it. */
  record EnableFeature(Feature feature) implements Command {
    @Override
    public Reply applyTo(Draft draft) {
      draft.enable(feature);
      return draft.toReply();
    }
  }

  /**
   * Steps the cluster's time, so that the steady clock's {@code steadyMillis} stands for {@code
   * timeMillis}. Needs {@link Feature#CLUSTER_CLOCK}.
   */
  record SetClock(long steadyMillis, long timeMillis) implements Command {
    @Override
    public Reply applyTo(Draft draft) {
      return draft.setClock(steadyMillis, timeMillis);
    }
  }

  /** Sets the data budget unconditionally. {@link Change.SetDataBudget} can have guards. */
  record SetDataBudget(long bytes) implements Command {
    @Override
    public Reply applyTo(Draft draft) {
      draft.setDataBudget(bytes);
      return draft.toReply();
    }
  }
}
