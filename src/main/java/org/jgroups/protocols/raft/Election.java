package org.jgroups.protocols.raft;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jgroups.Address;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Elects a leader in the style of jgroups-raft: a coordinator collects votes in a new term and
 * names the voter with the most up-to-date log. One vote per term allows one coordinator, and so
 * one leader, per term. Terms and votes are fsynced before they are sent.
 *
 * <p>The first reachable voter by name coordinates, and each further one tries a second later. It
 * starts with a pre-vote (Raft dissertation, section 9.6), which members with a live leader ignore,
 * so that a returning member cannot depose that leader.
 *
 * <p>A round follows the voters' progress. A reachable voter that has not reported the new term is
 * still storing its vote, so the coordinator waits for it. One that has reported the term without
 * sending a vote has refused.
 *
 * <p>This replaces the library's {@code ELECTION}, which runs on several threads and:
 *
 * <ul>
 *   <li>reports the end of the log while entries are still being appended and acknowledged;
 *   <li>counts late votes from earlier terms;
 *   <li>checks the term, advances it and votes in separate steps, so it can vote in the wrong term;
 *   <li>accepts a leader after losing the majority, and starts a round only on certain view
 *       changes, so a leader that steps down for a higher term is never replaced;
 *   <li>relies on views, so members with different views keep deposing each other's leader.
 * </ul>
 */
@NullMarked
final class Election {
  /** How long a round waits for responses, not counting the time that voters need to store them. */
  static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

  private static final long ROUND_NANOS_MAX = TimeUnit.SECONDS.toNanos(6);

  /**
   * How long a member without a leader waits for an existing one, after it starts or regains a
   * quorum. A leader sends a heartbeat to a new follower immediately, and then every 250 ms.
   */
  static final long LEADER_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  /** Two rounds of discovery (MERGE3 in tcp.xml), in which running members find a new process. */
  private static final long DISCOVERY_NANOS = TimeUnit.SECONDS.toNanos(15);

  /** The election timeout. */
  static final long TIMEOUT_NANOS = LiveMembers.TIMEOUT_NANOS;

  /** A member that has heard from a leader within this time ignores pre-vote requests. */
  static final long LEADER_STICKINESS_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The delay between the attempts of successive coordinators. */
  private static final long RANK_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * Requests are repeated, because they can be lost, and a voter may notice the leader's failure
   * later.
   */
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final int BACKOFF_MILLIS_MAX = 200;

  private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final GuardedRaft raft;
  private boolean joining;
  private boolean hadLeader;
  private boolean preVoting;
  private long preVoteDeadlineNanos;
  private long retryNanos;
  private long roundTerm;
  private long voteWriteMillis;
  private long roundStartNanos;
  private long roundDeadlineNanos;

  /** When this member last sent a vote to another coordinator, or null if that round has ended. */
  private @Nullable Long votedNanos;

  private long notBeforeNanos;
  private long lastLogNanos;
  private List<String> abstainers = List.of();

  /** The target of a leadership transfer, which wins a tie in this round. */
  private @Nullable Address preferred;

  private final Map<Address, RaftSignal> preVotes = new LinkedHashMap<>();

  /** The voters that granted a pre-vote. The round ends early once all of them have voted. */
  private Set<Address> expectedVoters = Set.of();

  private final Map<Address, RaftSignal> votes = new LinkedHashMap<>();

  Election(GuardedRaft raft) {
    this.raft = raft;
  }

  void setJoining(boolean joining) {
    this.joining = joining;
  }

  /**
   * Returns whether this node stays out of elections, even unanimous ones. An empty joining node
   * may have a removed voter's name, and must not elect a member that missed the removal.
   */
  private boolean isExcludedFromElections() {
    return joining && raft.last_appended == 0 && raft.configurations.latest().version() > 0;
  }

  /** Logs every few seconds why there is no leader. */
  void tick(long now) {
    if (raft.leader() != null) {
      lastLogNanos = now;
      abstainers = List.of();
    } else if (now - lastLogNanos > LOG_INTERVAL_NANOS) {
      lastLogNanos = now;
      String reason = describeBlocker();
      if (reason != null) {
        raft.getLog().warn("%s: no leader; %s", raft.raftId(), reason);
      }
    }
  }

  /** Describes what prevents an election, or returns null if this member knows of nothing. */
  @Nullable String describeBlocker() {
    if (raft.members().isEmpty()) {
      return "waiting to be added to a cluster with 'muster cluster add'. A restored cluster has"
          + " only the members in the restored node's muster.cluster.members";
    }
    if (mayBelongToExistingCluster()) {
      return "first start: listening for members of an existing cluster before founding a new one";
    }
    if (isExcludedFromElections()) {
      return "waiting for a leader to send the log. If a majority of disks is lost, restart with"
          + " muster.cluster.join=false and all voters in muster.cluster.members";
    }
    Set<String> missing = new TreeSet<>(raft.members());
    missing.removeAll(raft.liveMembers.reachable().keySet());
    String names = String.join(", ", missing);
    if (missing.isEmpty()) {
      return null;
    }
    if (raft.recovery.isAbstaining()) {
      return raft.last_appended == 0 && raft.configurations.latest().version() == 0
          ? "first start: waiting for all members, missing " + names
          : "this member's data was lost or is incomplete: waiting for a leader or all"
              + " members, missing "
              + names;
    }
    if (!abstainers.isEmpty()) {
      return ("%s cannot vote because its data was lost or not yet received: waiting for all"
              + " members, missing %s")
          .formatted(String.join(", ", abstainers), names);
    }
    return liveVoters().size() < raft.majority()
        ? "waiting for a majority of %d members, missing %s".formatted(raft.majority(), names)
        : null;
  }

  /** Drops a lost leader, and starts or advances an election. Called on every tick and change. */
  void advance(long now) {
    List<Address> live = liveVoters();
    Address leader = raft.leader();
    if (leader != null && isLost(leader)) {
      raft.setLeader(null);
      leader = null;
    }
    if (leader != null) {
      hadLeader = true;
      abandonRound();
      return;
    }
    if (hadLeader) {
      hadLeader = false;
      notBeforeNanos = Math.max(notBeforeNanos, now);
    }
    int rank = live.indexOf(raft.getAddress());
    if (rank < 0 || isExcludedFromElections() || live.size() < raft.majority()) {
      abandonRound();
    } else if (roundTerm != 0) {
      decide(live, now);
    } else if (preVoting) {
      runPreVote(live, now);
    } else if (now - notBeforeNanos - rank * RANK_DELAY_NANOS >= 0) {
      preVoting = true;
      preVotes.clear();
      preVoteDeadlineNanos = now + ROUND_NANOS;
      retryNanos = now;
      runPreVote(live, now);
    }
  }

  private boolean isLost(Address leader) {
    if (raft.isLeader()) {
      if (raft.liveMembers.hasRespondingQuorum()) {
        return false;
      }
      raft.getLog().warn("%s: stepping down because a majority is not responding", raft.raftId());
      return true;
    }
    boolean silent = raft.hasPassed(raft.lastLeaderMessageNanos + TIMEOUT_NANOS);
    if (silent) {
      raft.getLog().warn("%s: leader %s is not responding", raft.raftId(), leader);
    }
    return silent || !raft.liveMembers.live().contains(leader);
  }

  /** Delays the next election, because a leader may exist that this member does not know yet. */
  void awaitExistingLeader(long now) {
    long soleMemberDelayNanos = mayBelongToExistingCluster() ? DISCOVERY_NANOS : 0;
    notBeforeNanos = now + (raft.members().size() > 1 ? LEADER_WAIT_NANOS : soleMemberDelayNanos);
    lastLogNanos = now;
  }

  /**
   * Returns whether this empty single node may be the founder of a cluster that has since grown.
   */
  private boolean mayBelongToExistingCluster() {
    return raft.last_appended == 0
        && raft.configurations.isSoleFounder()
        && raft.configurations.latest().members().values().stream()
            .noneMatch(member -> member.address().isEmpty());
  }

  void backOff(long now, long millis) {
    notBeforeNanos = now + TimeUnit.MILLISECONDS.toNanos(millis);
  }

  /** Sends and counts pre-votes, which change no member's term or vote. */
  private void runPreVote(List<Address> live, long now) {
    if (now - preVoteDeadlineNanos >= 0) {
      preVoting = false; // Responses over a slow link still count until the next attempt.
      backOff(now, backoffMillis());
      return;
    }
    preVotes.put(raft.getAddress(), ownVote(RaftSignal.SignalType.PRE_VOTE));
    request(
        RaftSignal.SignalType.PRE_VOTE_REQUEST,
        live.stream().filter(voter -> !preVotes.containsKey(voter)),
        now);
    countPreVotes(live);
  }

  private void countPreVotes(List<Address> live) {
    preVotes.keySet().retainAll(live);
    if (winner(preVotes, live) != null) {
      startRound(Set.copyOf(preVotes.keySet()), null);
    }
  }

  private List<Address> liveVoters() {
    return raft.liveMembers.liveVoters();
  }

  /**
   * Steps down and holds an election without a pre-vote, in favor of a voter with the whole log.
   */
  void transferTo(String successor) {
    Address address = Objects.requireNonNull(raft.liveMembers.reachable().get(successor));
    startRound(Set.of(address), address);
  }

  /**
   * Grants a pre-vote, unless this member has recently heard from a leader or takes part in a
   * round.
   */
  void onPreVoteRequest(Address from) {
    boolean hasLiveLeader =
        raft.isLeader()
            || (raft.leader() != null
                && !raft.hasPassed(raft.lastLeaderMessageNanos + LEADER_STICKINESS_NANOS));
    boolean isInRound =
        roundTerm != 0 || (votedNanos != null && !raft.hasPassed(votedNanos + ROUND_NANOS));
    if (!hasLiveLeader && !isInRound && !isExcludedFromElections()) {
      raft.send(from, null, ownVote(RaftSignal.SignalType.PRE_VOTE));
    }
  }

  void onPreVote(Address from, RaftSignal preVote) {
    if (!preVotes.isEmpty() && raft.leader() == null) {
      preVotes.put(from, preVote);
      countPreVotes(liveVoters());
    }
  }

  private void startRound(Set<Address> voters, @Nullable Address successor) {
    long term =
        1
            + preVotes.values().stream()
                .mapToLong(RaftSignal::currTerm)
                .reduce(raft.currentTerm(), Math::max);
    abandonRound();
    voteInNewTerm(term, raft.getAddress());
    long now = raft.nanoTime(); // The round starts after the write, however long that took.
    preferred = successor;
    expectedVoters = voters;
    roundTerm = term;
    roundStartNanos = now;
    roundDeadlineNanos = now + ROUND_NANOS;
    retryNanos = now;
    votes.put(raft.getAddress(), ownVote(RaftSignal.SignalType.VOTE));
    decide(liveVoters(), now);
  }

  /** Adopts a newer term, and stores a vote for its coordinator in the same write. */
  void voteInNewTerm(long term, Address coordinator) {
    if (isExcludedFromElections()) {
      raft.adoptTerm(term);
      return;
    }
    long start = raft.nanoTime();
    raft.durableLog().vote(term, coordinator);
    voteWriteMillis = TimeUnit.NANOSECONDS.toMillis(raft.nanoTime() - start);
    raft.adoptTerm(term);
    raft.votedFor(coordinator);
  }

  /** Sends a request to these voters, unless the last one was sent a moment ago. */
  private void request(RaftSignal.SignalType type, Stream<Address> voters, long now) {
    if (now - retryNanos >= 0) {
      retryNanos = now + RETRY_NANOS;
      voters
          .filter(voter -> !voter.equals(raft.getAddress()))
          .forEach(voter -> raft.send(voter, null, new RaftSignal(type, raft.currentTerm())));
    }
  }

  private RaftSignal ownVote(RaftSignal.SignalType kind) {
    // A member that reaches no majority would win with the best log, step down, and win again.
    long voters =
        raft.liveMembers.hasRespondingQuorum()
            ? raft.configurations.votersHash()
            : VoteTally.NO_CANDIDATE;
    return new RaftSignal(kind, raft.currentTerm())
        .entry(raft.last_appended, raft.durableLog().termAt(raft.last_appended))
        .part(voters, raft.durableLog().isWritable() ? 1 : 0)
        .flag(raft.recovery.isAbstaining());
  }

  /** Handles a vote request of the current term, which the caller has adopted if it was newer. */
  void onVoteRequest(Address from) {
    if (isExcludedFromElections()) {
      return;
    }
    Address voted = raft.votedFor();
    if (raft.leader() != null || (voted != null && !voted.equals(from))) {
      return; // This term already has a leader or another coordinator.
    }
    if (voted == null) {
      raft.votedFor(from);
    }
    raft.announce(from, ownVote(RaftSignal.SignalType.VOTE));
    abandonRound();
    votedNanos = raft.nanoTime();
    backOff(raft.nanoTime(), TimeUnit.NANOSECONDS.toMillis(ROUND_NANOS)); // Let this round finish.
  }

  void onVote(Address from, RaftSignal vote) {
    if (roundTerm != 0 && vote.currTerm() == roundTerm && raft.liveMembers.live().contains(from)) {
      votes.put(from, vote);
      decide(liveVoters(), raft.nanoTime());
    }
  }

  private void decide(List<Address> live, long now) {
    if (roundTerm != raft.currentTerm()) {
      abandonRound();
      backOff(now, backoffMillis());
      return;
    }
    votes.keySet().retainAll(live);
    // Those that have voted are asked again too, which keeps them from starting a round of their
    // own.
    request(RaftSignal.SignalType.VOTE_REQUEST, live.stream(), now);
    Address elected = winner(votes, live);
    if (isNeededVoterStoring(live, elected != null) && now - roundStartNanos < ROUND_NANOS_MAX) {
      roundDeadlineNanos = now + ROUND_NANOS;
    }
    boolean timedOut = raft.hasPassed(roundDeadlineNanos);
    if (!votes.keySet().containsAll(expectedVoters) && !timedOut) {
      return;
    }
    long term = roundTerm;
    if (elected == null) {
      if (timedOut) {
        abandonRound();
        backOff(now, backoffMillis());
      }
      return;
    }
    abandonRound();
    for (Address member : live) {
      if (!member.equals(raft.getAddress())) {
        raft.announce(
            member, new RaftSignal(RaftSignal.SignalType.LEADER_ELECTED, term).leader(elected));
      }
    }
    raft.setLeader(elected);
  }

  /** With enough votes for a winner, only the target of a transfer is still needed. */
  private boolean isNeededVoterStoring(List<Address> live, boolean hasWinner) {
    return live.stream()
        .filter(voter -> !votes.containsKey(voter) && (!hasWinner || voter.equals(preferred)))
        .anyMatch(voter -> !raft.liveMembers.hasReached(voter, roundTerm));
  }

  /** Returns the elected member, or null if there are too few valid votes. */
  private @Nullable Address winner(Map<Address, RaftSignal> received, List<Address> live) {
    Map<Address, RaftSignal> ordered = new LinkedHashMap<>();
    Stream.concat(Stream.ofNullable(preferred), live.stream())
        .filter(received::containsKey)
        .forEach(voter -> ordered.put(voter, received.get(voter)));
    abstainers =
        ordered.entrySet().stream()
            .filter(vote -> vote.getValue().flag)
            .map(vote -> String.valueOf(raft.liveMembers.memberName(vote.getKey())))
            .toList();
    return VoteTally.winner(ordered, raft);
  }

  /** Handles an election result of the current term. */
  void onElectionResult(Address from, RaftSignal result) {
    Address leader = result.leader;
    if (leader == null || !raft.liveMembers.live().contains(leader)) {
      return;
    }
    if (leader.equals(raft.getAddress())
        && (!from.equals(raft.votedFor()) || raft.hasLed() || !liveVoters().contains(leader))) {
      return; // Lead only if named by the coordinator that has our vote, and only once per term.
    }
    Address known = raft.leader();
    if (known == null) {
      raft.setLeader(leader);
    } else if (!known.equals(leader)) {
      raft.getLog()
          .error(
              "%s: ignored %s, which reports %s as the leader for term %d; the leader is %s",
              raft.raftId(), from, leader, raft.currentTerm(), known);
    }
  }

  /**
   * Returns a backoff that differs between members, so that coordinators do not keep colliding.
   * They collide if one starts while the other is storing its vote, so the range grows with that
   * time.
   */
  private long backoffMillis() {
    return new SplittableRandom(Objects.hash(raft.raftId(), raft.currentTerm()))
        .nextLong(
            BACKOFF_MILLIS_MAX
                + Math.min(2 * voteWriteMillis, TimeUnit.NANOSECONDS.toMillis(TIMEOUT_NANOS)));
  }

  void abandonRound() {
    votedNanos = null;
    preferred = null;
    preVoting = false;
    preVotes.clear();
    roundTerm = 0;
    votes.clear();
  }
}
