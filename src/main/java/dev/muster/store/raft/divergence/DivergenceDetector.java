package dev.muster.store.raft.divergence;

import dev.muster.store.raft.spi.Halt;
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
public final class DivergenceDetector {
  /** The number of recent hashes retained. Reports are at most a second old. */
  static final int HASHES_RETAINED = 1 << 16;

  /** How long a dispute stays open, and how long a silent member is still waited for. */
  static final Duration REPORT_TIMEOUT = Duration.ofSeconds(10);

  private static final Logger LOG = Logger.getLogger(DivergenceDetector.class);

  private final String self;
  private final Supplier<List<String>> voters;
  private final Supplier<@Nullable String> leader;
  private final Halt halt;
  private final long[] positions = new long[HASHES_RETAINED];
  private final long[] hashes = new long[HASHES_RETAINED];
  private long newest;

  private final Map<String, LastReport> lastReports = new HashMap<>();

  private @Nullable Dispute dispute;

  /**
   * A member's last contact.
   *
   * @param awaited its first report for an index that this node has not applied yet. Later reports
   *     must not replace it: under load every report is ahead of this node, so none would be
   *     compared
   */
  private record LastReport(@Nullable Report awaited, long atNanos) {}

  record Report(long position, long chain) {}

  private record HaltDecision(Halt.Reason reason, String message) {}

  public DivergenceDetector(
      String self, Supplier<List<String>> voters, Supplier<@Nullable String> leader, Halt halt) {
    this.self = self;
    this.voters = voters;
    this.leader = leader;
    this.halt = halt;
  }

  /** Records the hash after an applied entry. Called on the Raft thread. */
  public synchronized void onApplied(long position, long chain) {
    int slot = slot(position);
    positions[slot] = position;
    hashes[slot] = chain;
    newest = position;
  }

  /** Discards all hashes, because a snapshot has replaced the state. */
  public synchronized void onRestored() {
    Arrays.fill(positions, 0);
    newest = 0;
    lastReports.clear();
    dispute = null;
  }

  /** Returns the latest hash, or null before the first entry. */
  synchronized @Nullable Report newest() {
    return newest == 0 ? null : reportAt(newest);
  }

  /** Returns the hash at the index, or null if it is not retained. */
  synchronized @Nullable Report reportAt(long position) {
    int slot = slot(position);
    return position > 0 && positions[slot] == position ? new Report(position, hashes[slot]) : null;
  }

  synchronized OptionalLong disputedPosition() {
    return dispute == null ? OptionalLong.empty() : OptionalLong.of(dispute.position());
  }

  /** Compares another member's hash, and halts this node if it has diverged. */
  void onReport(String member, Report theirs, long nowNanos) {
    halt(recordReport(member, theirs, nowNanos));
  }

  /** Decides a dispute that has timed out. Called once a second. */
  void checkTimeout(long nowNanos) {
    halt(decide(nowNanos));
  }

  private void halt(@Nullable HaltDecision decision) {
    if (decision != null) {
      halt.halt(
          decision.reason,
          decision.message,
          new IllegalStateException("The replicas have diverged."));
    }
  }

  private synchronized @Nullable HaltDecision recordReport(
      String member, Report theirs, long nowNanos) {
    if (!voters.get().contains(member) || member.equals(self)) {
      return null;
    }
    LastReport previous = lastReports.get(member);
    Report awaited = previous == null ? null : previous.awaited;
    if (awaited != null && awaited.position() <= newest) {
      compare(member, awaited, nowNanos);
      awaited = null;
    }
    compare(member, theirs, nowNanos);
    if (awaited == null && theirs.position() > newest) {
      awaited = theirs;
    }
    lastReports.put(member, new LastReport(awaited, nowNanos));
    return decide(nowNanos);
  }

  /** Hashes are chained: a match covers all earlier entries, and a mismatch all later ones. */
  private void compare(String member, Report theirs, long nowNanos) {
    Report own = reportAt(theirs.position());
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
      dispute.record(member, theirs.chain());
    } else if (dispute != null && agrees && theirs.position() > dispute.position()) {
      dispute.recordAgreement(member);
    }
  }

  private synchronized @Nullable HaltDecision decide(long nowNanos) {
    Dispute current = dispute;
    if (current == null) {
      return null;
    }
    Dispute.Verdict verdict = current.verdict();
    if (verdict == Dispute.Verdict.OPEN && current.ageNanos(nowNanos) < REPORT_TIMEOUT.toNanos()) {
      return null;
    }
    dispute = null; // If it is unresolved, the next report opens another.
    if (verdict == Dispute.Verdict.OPEN && current.hasReportsFrom(recentReporters(nowNanos))) {
      verdict = current.finalVerdict(leader.get());
    }
    return switch (verdict) {
      case WRONG ->
          new HaltDecision(
              Halt.Reason.DIVERGED,
              "State diverged at or before entry %d between this node (%s) and the majority: %s"
                  .formatted(current.position(), self, current));
      case LOST ->
          new HaltDecision(
              Halt.Reason.DISPUTED,
              ("State diverged at or before entry %d, and no majority agrees: %s. This node (%s)"
                      + " leaves its data unchanged. Back up every node's data directory first,"
                      + " then see \"When no majority agrees\" in docs/internals/raft.md")
                  .formatted(current.position(), current, self));
      case RIGHT, OPEN -> null;
    };
  }

  private List<String> recentReporters(long nowNanos) {
    List<String> members = new ArrayList<>();
    lastReports.forEach((member, last) -> {
      if (nowNanos - last.atNanos < REPORT_TIMEOUT.toNanos()) {
        members.add(member);
      }
    });
    return members;
  }

  private static int slot(long position) {
    return (int) (position & (HASHES_RETAINED - 1));
  }
}
