package org.jgroups.protocols.raft;

import java.util.ArrayList;
import java.util.List;
import org.jgroups.Address;
import org.jgroups.ObjectMessage;
import org.jgroups.protocols.raft.RaftInbox.Received;
import org.jgroups.protocols.raft.RaftInbox.Request;
import org.jspecify.annotations.NullMarked;

/**
 * Merges the AppendEntries requests that have queued up, so that a follower stores them with one
 * fsync. The result is a request that the leader could have sent itself. Its later parts overtake
 * the other queued messages, as they could have on the network.
 */
@NullMarked
final class AppendMerger {
  private final Address leader;
  private final AppendEntriesRequest header;
  private final LogEntries entries = new LogEntries();

  private AppendMerger(Address leader, AppendEntriesRequest first) {
    this.leader = leader;
    this.header =
        new AppendEntriesRequest(
            first.leader,
            first.curr_term,
            first.prev_log_index,
            first.prev_log_term,
            first.entry_term,
            first.leader_commit);
  }

  static List<Request> merge(List<Request> batch) {
    List<Request> merged = new ArrayList<>(batch.size());
    AppendMerger open = null;
    for (Request request : batch) {
      if (!(request instanceof Received received
          && received.header() instanceof AppendEntriesRequest next)) {
        merged.add(request);
      } else if (open != null && open.isContinuedBy(received.message().src(), next)) {
        open.add(received, next);
      } else if (received.message().getObject() == null) {
        merged.add(request); // Its commit index need not wait for the fsync of later entries.
      } else {
        open = new AppendMerger(received.message().src(), next);
        open.add(received, next);
        merged.add(
            new Received(new ObjectMessage(null, open.entries).setSrc(open.leader), open.header));
      }
    }
    return merged;
  }

  private boolean isContinuedBy(Address from, AppendEntriesRequest next) {
    return from.equals(leader)
        && next.curr_term == header.curr_term
        && next.prev_log_index == header.prev_log_index + entries.size();
  }

  private void add(Received received, AppendEntriesRequest next) {
    if (received.message().getObject() instanceof LogEntries more) {
      more.forEach(entries::add);
    }
    header.leader_commit = Math.max(header.leader_commit, next.leader_commit);
  }
}
