package org.jgroups.protocols.raft;

import dev.muster.file.StagedFile;
import dev.muster.store.raft.membership.Configuration;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jgroups.Address;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps out the processes whose data belongs to another cluster, whatever their names. Confined to
 * the Raft thread, except for {@link #admits}.
 *
 * <p>A process is admitted once it announces this member's {@link Identity}. Members that have none
 * yet, as at the first start, admit each other.
 *
 * <p>A member takes the identity from its own state or, before it has that state, from the other
 * members. It never changes it.
 */
@NullMarked
final class IdentityCheck {
  private static final String FILE = "identity";

  /** A silent process is forgotten after this time. Its next ping admits it again. */
  private static final long FORGET_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final GuardedRaft raft;
  private final Map<Address, Peer> peers = new ConcurrentHashMap<>();
  private @Nullable Path file;
  private volatile Identity own = Identity.UNKNOWN;

  private static final class Peer {
    final String name;
    final long firstHeardNanos;
    long heardNanos;
    long nextReplyNanos;

    Identity identity = Identity.UNKNOWN;

    volatile boolean admitted;
    boolean logged;

    Peer(String name, long now) {
      this.name = name;
      this.firstHeardNanos = now;
      this.nextReplyNanos = now;
    }

    boolean announces(Identity cluster) {
      return identity.isSameCluster(cluster);
    }

    boolean contradicts(Identity cluster) {
      return !announces(cluster) && !announces(Identity.UNKNOWN);
    }
  }

  IdentityCheck(GuardedRaft raft) {
    this.raft = raft;
  }

  void load(Path directory) throws IOException {
    file = directory.resolve(FILE);
    try {
      own = Files.exists(file) ? Identity.decode(Files.readString(file).trim()) : Identity.UNKNOWN;
    } catch (IllegalArgumentException malformed) {
      throw new IOException(file + " is damaged: " + malformed.getMessage(), malformed);
    }
  }

  Identity own() {
    return own;
  }

  /** Returns whether this process's messages may be handled. Thread-safe. */
  boolean admits(Address address) {
    Peer peer = peers.get(address);
    return peer == null ? !own.isKnown() : peer.admitted;
  }

  /** Stores the identity in the committed state, unless this member already has one. */
  void onStateChanged() {
    String id = own.isKnown() ? "" : raft.machine().clusterIdentity();
    if (!id.isEmpty()) {
      store(new Identity(id, raft.commit_index, raft.durableLog().termAt(raft.commit_index)));
    }
  }

  /**
   * Decides whether to admit the sender of a ping.
   *
   * @throws WrongClusterException if the ping shows that this member has the wrong data
   */
  void onPing(Address from, String name, Announcement announcement) {
    long now = raft.nanoTime();
    peers.values().removeIf(peer -> now - peer.heardNanos > FORGET_NANOS);
    Peer peer = peers.computeIfAbsent(from, address -> new Peer(name, now));
    Identity theirs = announcement.identity();
    peer.identity = theirs;
    peer.heardNanos = now;
    if (theirs.isKnown() && !theirs.isSameCluster(own)) {
      if (own.isKnown() || !mayBelongTo(theirs)) {
        refuse(peer, theirs, announcement.committed());
      } else if (isConfirmed(from, theirs, announcement.committed())) {
        // The processes without an identity have to check their own logs against this one.
        peers.values().forEach(other -> other.admitted = other.announces(theirs));
        store(theirs);
      }
    }
    // Founders stay admitted while one has applied the new identity and the other has not.
    peer.admitted |= peer.announces(own);
    if (!peer.admitted && now - peer.nextReplyNanos >= 0) {
      peer.nextReplyNanos = now + LiveMembers.PING_INTERVAL_NANOS / 2;
      raft.ping(from); // Lets it adopt this identity, or find out that it has the wrong data.
    }
  }

  /**
   * Returns whether this member's log can be from that cluster, although its state has no identity.
   * The log must contain the identity's entry uncommitted, or end before it. In the second case it
   * cannot win an election against a member that has the entry.
   */
  private boolean mayBelongTo(Identity cluster) {
    long lastTerm = raft.durableLog().termAt(raft.last_appended);
    boolean endsBefore =
        lastTerm < cluster.term()
            || (lastTerm == cluster.term() && raft.last_appended < cluster.index());
    return raft.commit_index < cluster.index()
        && (endsBefore || raft.durableLog().termAt(cluster.index()) == cluster.term());
  }

  /**
   * Returns whether to adopt an identity. Its leader or a majority convinces a member. Otherwise no
   * process may contradict, and an empty member, which has no log to check, must hear all voters.
   */
  private boolean isConfirmed(Address from, Identity cluster, Configuration members) {
    boolean wasRemoved = members.version() > 0 && raft.liveMembers.memberName(from) != null;
    if (!members.contains(raft.raftId()) && !wasRemoved) {
      return false;
    }
    if (from.equals(raft.leader()) || members.isQuorum(heard(peer -> peer.announces(cluster)))) {
      return true;
    }
    Set<String> present = heard(peer -> true);
    present.add(raft.raftId());
    return raft.leader() == null
        && heard(peer -> peer.contradicts(cluster)).isEmpty()
        && (!raft.recovery.isAbstaining() || present.containsAll(members.voters()));
  }

  /**
   * Refuses a process of another cluster. If a majority of that cluster expects this member, and
   * has outnumbered this member's own cluster for a while, then this member is the one to stop.
   */
  private void refuse(Peer peer, Identity theirs, Configuration members) {
    peer.admitted = false;
    Set<String> others = heard(other -> other.announces(theirs));
    if (members.contains(raft.raftId())
        && members.isQuorum(others)
        && others.size() > 1 + heard(other -> other.admitted).size()
        && raft.hasPassed(peer.firstHeardNanos + LiveMembers.TIMEOUT_NANOS)) {
      throw new WrongClusterException(
          ("This node's data belongs to cluster %s, but the members %s belong to cluster %s."
                  + " No data was changed. Start this node on the right volume, or move its raft"
                  + " directory aside so that it receives their data.")
              .formatted(own.id(), String.join(", ", others), theirs.id()));
    }
    if (!peer.logged) {
      peer.logged = true;
      raft.getLog()
          .error(
              "%s: ignoring %s, whose data belongs to cluster %s; this node's belongs to cluster %s."
                  + " Start the member with the wrong data on the right volume, or move its raft"
                  + " directory aside.",
              raft.raftId(), peer.name, theirs.id(), own.id());
    }
  }

  /** Returns the names of the matching processes that have sent a ping recently. */
  private Set<String> heard(Predicate<Peer> filter) {
    return peers.values().stream()
        .filter(peer -> !raft.hasPassed(peer.heardNanos + LiveMembers.TIMEOUT_NANOS))
        .filter(filter)
        .map(peer -> peer.name)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private void store(Identity identity) {
    if (file != null) {
      try {
        StagedFile.writeLine(file, identity.encode());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    own = identity;
    raft.recordProgress();
  }
}
