package dev.muster.store.leader;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The period in which one node runs the leader tasks. A node claims it by writing {@link #PATH}.
 * Every command of a task carries the {@link #fence}, so once another node has claimed the tasks,
 * the previous leader's in-flight commands are rejected however late they arrive.
 */
public record LeaderTerm(long claimedRevision) {
  public static final Path PATH = Path.of("/muster/leader");

  /**
   * Returns the command that claims the tasks. It fails if another claim was made after the given
   * state, because a deposed leader's delayed claim would otherwise lock out its successor.
   *
   * @param further the changes below {@code /muster} that the claim also makes if it succeeds
   */
  static Command claim(State state, String node, long term, List<Change> further) {
    Node last = state.tree().find(PATH);
    Guard unchanged =
        last == null
            ? new Guard.Absent(PATH)
            : new Guard.Modified(PATH, last.stat().modifiedRevision());
    // The fixed width lets a claim succeed at the data budget, where the tasks must run to free
    // space.
    String claim = String.format(Locale.ROOT, "%-96s", node + " term " + term);
    List<Change> changes = new ArrayList<>();
    changes.add(new Change.Ensure(PATH.parent(), NodeLifetime.persistent()));
    changes.add(new Change.Put(PATH, Bytes.utf8(claim), Change.attributes(Map.of())));
    changes.addAll(further);
    return new Command.Transact(List.of(unchanged), changes);
  }

  /** Returns whether this is still the latest claim in the given state. */
  public boolean isCurrent(State state) {
    Node claim = state.tree().find(PATH);
    return claim != null && claim.stat().modifiedRevision() == claimedRevision;
  }

  /** Returns a guard that holds until the next claim. */
  public Guard fence() {
    return new Guard.Modified(PATH, claimedRevision);
  }
}
