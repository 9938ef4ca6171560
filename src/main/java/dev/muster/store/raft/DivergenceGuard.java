package dev.muster.store.raft;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Halts this node if its state differs from the other members'.
 *
 * <p>Members regularly report their chained state hash at a log index. A mismatch opens a {@link
 * Dispute}. If a majority has another hash, this node halts with {@link Halt.Reason#DIVERGED} and
 * restarts empty. If no majority agrees in time and this node is outside the largest group, it
 * halts with {@link Halt.Reason#DISPUTED} and leaves its data for an operator to inspect.
 */
final class DivergenceGuard {
  /** The number of recent hashes retained. Reports are at most a second old. */
  static final int POSITIONS_KEPT = 1 << 16;

  /** How long a dispute stays open, and how long a silent member is still waited for. */
  static final Duration REPORTS_FOR = Duration.ofSeconds(10);

  private static final Logger LOG = Logger.getLogger(DivergenceGuard.class);

  private final String self;
  private final Supplier<List<String>> voters;
  private final Supplier<@Nullable String> leader;
  private final Halt halt;
  private final long[] positions = new long[POSITIONS_KEPT];
  private final long[] chains = new long[POSITIONS_KEPT];
  private long newest;

  private final Map<String, Heard> heard = new HashMap<>();

  private @Nullable Dispute dispute;

  /**
   * A member's last contact.
   *
   * @param awaited its first report of an index that this node has not applied yet. Later reports
   *     must not replace it, because under load every report is ahead
   */
  private record Heard(@Nullable Report awaited, long atNanos) {}

  record Report(long position, long chain) {}

  private record Finding(Halt.Reason reason, String message) {}

  DivergenceGuard(
      String self, Supplier<List<String>> voters, Supplier<@Nullable String> leader, Halt halt) {
    this.self = self;
    this.voters = voters;
    this.leader = leader;
    this.halt = halt;
  }

  /** Records the hash after an applied entry. Called on the Raft thread. */
  synchronized void applied(long position, long chain) {
    int slot = slot(position);
    positions[slot] = position;
    chains[slot] = chain;
    newest = position;
  }

  /** Discards all hashes, because a snapshot has replaced the state. */
  synchronized void restored() {
    Arrays.fill(positions, 0);
    newest = 0;
    heard.clear();
    dispute = null;
  }

  /** Returns the latest hash, or null before the first entry. */
  synchronized @Nullable Report newest() {
    return newest == 0 ? null : at(newest);
  }

  /** Returns the hash at the index, or null if it is not retained. */
  synchronized @Nullable Report at(long position) {
    int slot = slot(position);
    return position > 0 && positions[slot] == position ? new Report(position, chains[slot]) : null;
  }

  synchronized OptionalLong disputed() {
    return dispute == null ? OptionalLong.empty() : OptionalLong.of(dispute.position());
  }

  /** Compares another member's hash, and halts this node if it has diverged. */
  void reported(String member, Report theirs, long nowNanos) {
    halt(hear(member, theirs, nowNanos));
  }

  /** Decides a dispute that has timed out. Called once a second. */
  void look(long nowNanos) {
    halt(judge(nowNanos));
  }

  private void halt(@Nullable Finding finding) {
    if (finding != null) {
      halt.halt(
          finding.reason,
          finding.message,
          new IllegalStateException("The replicas have diverged."));
    }
  }

  private synchronized @Nullable Finding hear(String member, Report theirs, long nowNanos) {
    if (!voters.get().contains(member) || member.equals(self)) {
      return null;
    }
    Heard before = heard.get(member);
    Report awaited = before == null ? null : before.awaited;
    if (awaited != null && awaited.position() <= newest) {
      compare(member, awaited, nowNanos);
      awaited = null;
    }
    compare(member, theirs, nowNanos);
    if (awaited == null && theirs.position() > newest) {
      awaited = theirs;
    }
    heard.put(member, new Heard(awaited, nowNanos));
    return judge(nowNanos);
  }

  /** Hashes are chained: a match covers all earlier entries, and a mismatch all later ones. */
  private void compare(String member, Report theirs, long nowNanos) {
    Report own = at(theirs.position());
    boolean agrees = own != null && own.chain() == theirs.chain();
    if (dispute == null && own != null && !agrees) {
      // A non-voter counts itself in its own dispute, but no voter counts it.
      List<String> names = voters.get();
      dispute = new Dispute(self, names.size() + (names.contains(self) ? 0 : 1), own, nowNanos);
      LOG.errorf(
          "State diverged at or before entry %d between this node (%s) and %s; checking with"
              + " the other members",
          own.position(), self, member);
    }
    if (dispute != null && theirs.position() == dispute.position()) {
      dispute.vote(member, theirs.chain());
    } else if (dispute != null && agrees && theirs.position() > dispute.position()) {
      dispute.agree(member);
    }
  }

  private synchronized @Nullable Finding judge(long nowNanos) {
    Dispute open = dispute;
    if (open == null) {
      return null;
    }
    Dispute.Verdict verdict = open.verdict();
    if (verdict == Dispute.Verdict.OPEN && open.ageNanos(nowNanos) < REPORTS_FOR.toNanos()) {
      return null;
    }
    dispute = null; // If it is unresolved, the next report opens another.
    if (verdict == Dispute.Verdict.OPEN && open.hasVoteOf(alive(nowNanos))) {
      verdict = open.lastVerdict(leader.get());
    }
    return switch (verdict) {
      case WRONG ->
          new Finding(
              Halt.Reason.DIVERGED,
              "State diverged at or before entry %d between this node (%s) and the majority: %s"
                  .formatted(open.position(), self, open));
      case LOST ->
          new Finding(
              Halt.Reason.DISPUTED,
              ("State diverged at or before entry %d, and no majority agrees: %s. This node (%s)"
                      + " leaves its data unchanged. Back up every node's data directory first,"
                      + " then see \"When no majority agrees\" in docs/raft.md")
                  .formatted(open.position(), open, self));
      case RIGHT, OPEN -> null;
    };
  }

  private List<String> alive(long nowNanos) {
    List<String> alive = new ArrayList<>();
    heard.forEach(
        (member, last) -> {
          if (nowNanos - last.atNanos < REPORTS_FOR.toNanos()) {
            alive.add(member);
          }
        });
    return alive;
  }

  private static int slot(long position) {
    return (int) (position & (POSITIONS_KEPT - 1));
  }
}
