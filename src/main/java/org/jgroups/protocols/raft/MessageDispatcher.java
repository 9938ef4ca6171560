package org.jgroups.protocols.raft;

import dev.muster.store.raft.log.NoSpaceException;
import dev.muster.store.raft.membership.Configuration;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.raft.util.Utils;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Routes each message from another member to its handler. Confined to the Raft thread. */
@NullMarked
final class MessageDispatcher {
  private final GuardedRaft raft;
  private final Lineage lineage;

  MessageDispatcher(GuardedRaft raft) {
    this.raft = raft;

    this.lineage = new Lineage(raft);
  }

  /**
   * Handles a message, unless it is from a non-member. An AppendEntries request from an older term
   * gets a response with the current term, so that a deposed leader steps down.
   */
  void receive(Message message, RaftHeader header) {
    Address from = message.src();
    String member = from == null ? null : Utils.extractRaftId(from);
    Announcement announcement = Announcement.from(message, header);
    if (from == null
        || member == null
        || !isSupported(from, header, announcement)
        || !isSameCluster(from, member, header, announcement)
        || !accept(from, member, header, announcement)) {
      return;
    }
    if (announcement != null) {
      raft.generations.merge(member, header.currTerm(), announcement);
    }
    if (announcement != null && isPing(header)) {
      RaftSignal ping = (RaftSignal) header;
      raft.liveMembers.onPing(member, ping.flag, announcement);
      raft.recovery.onPing(member, ping, announcement);
      return;
    }
    long generation =
        announcement == null
            ? raft.liveMembers.generationOf(member)
            : announcement.generationOf(member);
    if (generation < raft.generations.of(member)
        || (header instanceof RaftSignal signal && handleRegardlessOfTerm(from, signal))) {
      return;
    }
    if (header.currTerm() < raft.currentTerm()) {
      if (header instanceof AppendEntriesRequest) {
        raft.respond(
            from, new AppendResult(AppendResult.Result.FAIL_ENTRY_NOT_FOUND, raft.last_appended));
      }
      return;
    }
    if (header.currTerm() > raft.currentTerm()) {
      if (header instanceof RaftSignal signal
          && signal.type == RaftSignal.SignalType.VOTE_REQUEST) {
        raft.election.voteInNewTerm(header.currTerm(), from);
      } else {
        raft.adoptTerm(header.currTerm());
      }
    }
    try {
      handle(from, message, header);
    } catch (NoSpaceException e) {
      raft.onDiskFull(e); // The leader retries when it gets no response.
    }
  }

  /** Lets only the pings of a process pass until its release is known. */
  private boolean isSupported(
      Address from, RaftHeader header, @Nullable Announcement announcement) {
    if (!isPing(header)) {
      return raft.peerFilter.isAdmitted(from);
    }
    if (announcement == null) {
      raft.peerFilter.onOutdatedPing(from);
      return false;
    }
    return !raft.peerFilter.isRefused(from);
  }

  private static boolean isPing(RaftHeader header) {
    return header instanceof RaftSignal signal && signal.type == RaftSignal.SignalType.PING;
  }

  /** Checks the sender's cluster, before anything else in its message has an effect. */
  private boolean isSameCluster(
      Address from, String member, RaftHeader header, @Nullable Announcement announcement) {
    if (lineage.isForeign(header)) {
      lineage.reportForeign(from, member, header);
      return false;
    }
    if (announcement != null && isPing(header)) {
      raft.identity.onPing(from, member, announcement);
    }
    if (announcement != null && raft.configurations.isSoleFounder()) {
      yieldToLargerCluster(from, member, announcement.committed());
    }
    return raft.identity.admits(from);
  }

  /**
   * Returns whether the sender is a member, after adopting any newer configuration it announces.
   */
  private boolean accept(
      Address from, String member, RaftHeader header, @Nullable Announcement announcement) {
    Configurations configurations = raft.configurations;
    Configuration announcedConfiguration =
        announcement == null ? Configuration.NONE : announcement.committed();
    long ahead = announcedConfiguration.version() - configurations.committed().version();
    if (!configurations.isMember(member)
        && !(ahead > 0 && announcedConfiguration.contains(raft.raftId()))) {
      if (announcement != null && ahead < 0 && configurations.committed().excludes(member)) {
        raft.ping(from); // Tells a removed member about its removal.
      }
      return false;
    }
    lineage.follow(header);
    if (raft.leader() == null || from.equals(raft.leader())) {
      configurations.adopt(announcedConfiguration);
    }
    return configurations.isMember(member) && raft.liveMembers.onMessage(from, member, header);
  }

  /** Gives up a cluster of this node alone, if its name belongs to a larger one. */
  private void yieldToLargerCluster(
      Address from, String member, Configuration announcedConfiguration) {
    if (!announcedConfiguration.contains(raft.raftId())
        || announcedConfiguration.members().size() == 1) {
      return;
    }
    if (raft.lastAppended() == 0) {
      raft.configurations.reset();
    } else if (raft.identity.admits(from)) {
      throw new WrongClusterException(
          ("This node leads a cluster of its own, but %s reports that it belongs to the cluster of %s."
                  + " Move its raft directory aside so that it receives their data.")
              .formatted(member, String.join(", ", announcedConfiguration.members().keySet())));
    }
  }

  private boolean handleRegardlessOfTerm(Address from, RaftSignal signal) {
    switch (signal.type) {
      case LEAVING -> raft.liveMembers.onLeaving(from);
      case PRE_VOTE_REQUEST -> raft.election.onPreVoteRequest(from);
      case PRE_VOTE -> raft.election.onPreVote(from, signal);
      default -> {
        return false;
      }
    }
    return true;
  }

  private void handle(Address from, Message message, RaftHeader header) {
    if (header instanceof AppendEntriesRequest request) {
      if (!acceptLeader(from)) {
        return;
      }
      if (!(raft.impl() instanceof GuardedFollower follower
          && follower.takeCommitNotice(message, request))) {
        raft.handleUpRequest(message, header);
      }
      if (raft.impl() instanceof GuardedFollower follower) {
        follower.applyCommitted(); // Apply after responding, so that the leader does not wait.
      }
      raft.recovery.onLeaderCommit(request.leader_commit);
    } else if (header instanceof AppendEntriesResponse) {
      raft.handleUpRequest(message, header);
    } else if (header instanceof RaftSignal signal) {
      switch (signal.type) {
        case VOTE_REQUEST -> raft.election.onVoteRequest(from);
        case VOTE -> raft.election.onVote(from, signal);
        case LEADER_ELECTED -> raft.election.onElectionResult(from, signal);
        case SNAPSHOT_CHUNK -> {
          if (acceptLeader(from)) {
            raft.receiver.onChunk(message, signal);
          }
        }
        case SNAPSHOT_ACK -> {
          if (raft.impl() instanceof GuardedLeader leader) {
            leader.onSnapshotAck(from, signal.index, signal.offset);
          }
        }
        case PING, LEAVING, PRE_VOTE_REQUEST, PRE_VOTE -> {} // Already handled, regardless of term.
      }
    }
  }

  /**
   * Accepts the sender as the term's leader, if possible. A second leader in one term is faulty,
   * and is ignored without halting this member.
   */
  private boolean acceptLeader(Address from) {
    if (raft.recovery.isTermUnknown()) {
      return false; // The leader will retry.
    }
    Address known = raft.leader();
    if (known != null && !known.equals(from)) {
      raft.getLog()
          .error(
              "%s: ignored %s, which claims to be the leader for term %d; the leader is %s",
              raft.raftId(), from, raft.currentTerm(), known);
      return false;
    }
    raft.onLeaderMessage(from);
    return true;
  }
}
