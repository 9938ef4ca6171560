package dev.muster.client;

import dev.muster.client.internal.transport.ApiPaths;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Distributes the watched items over as few batch polls as possible. An item that the servers
 * reject, or are likely to, has its own poll until that succeeds, so it cannot fail the others.
 * Thread-safe.
 */
final class BatchPollPool implements BatchPoll.Owner {
  private final BatchPoll.Options options;
  private final Map<WatchedResource, BatchPoll> assignments = new HashMap<>();
  private final List<BatchPoll> shared = new ArrayList<>();
  private final Set<BatchPoll> isolated = new HashSet<>();
  private boolean closed;

  BatchPollPool(BatchPoll.Options options) {
    this.options = options;
  }

  /** Polls an item until it is removed. */
  void add(WatchedResource watched) {
    BatchPoll poll;
    synchronized (this) {
      if (closed) {
        return;
      }
      poll =
          ApiPaths.isSafeItemName(watched.resource().item())
              ? assignShared(watched)
              : assignIsolated(watched);
    }
    poll.wake();
    if (watched.isClosed()) { // The watch may have been closed before it was added.
      remove(watched);
    }
  }

  private BatchPoll assignShared(WatchedResource watched) {
    for (BatchPoll poll : shared) {
      if (poll.add(watched)) {
        assignments.put(watched, poll);
        return poll;
      }
    }
    BatchPoll poll = new BatchPoll(options, this);
    shared.add(poll);
    poll.add(watched);
    assignments.put(watched, poll);
    return poll;
  }

  private BatchPoll assignIsolated(WatchedResource watched) {
    BatchPoll poll = new BatchPoll(options, this);
    isolated.add(poll);
    poll.add(watched);
    assignments.put(watched, poll);
    return poll;
  }

  /** Stops polling an item, and closes its poll if that is now empty. */
  void remove(WatchedResource watched) {
    BatchPoll empty;
    synchronized (this) {
      BatchPoll from = assignments.remove(watched);
      if (from == null || !from.remove(watched)) {
        return;
      }
      empty = from;
      drop(empty);
    }
    empty.close();
  }

  private void drop(BatchPoll empty) {
    shared.remove(empty);
    isolated.remove(empty);
  }

  @Override
  public void onRejected(WatchedResource watched, BatchPoll from, MusterException rejection) {
    BatchPoll poll;
    boolean isEmpty;
    synchronized (this) {
      if (!assignments.remove(watched, from)) {
        return;
      }
      isEmpty = from.remove(watched);
      if (isEmpty) {
        drop(from);
      }
      poll = assignIsolated(watched);
    }
    if (isEmpty) {
      from.close();
    }
    poll.startAfterRejection(rejection);
  }

  @Override
  public void onSuccess(WatchedResource watched, BatchPoll source) {
    BatchPoll poll;
    synchronized (this) {
      if (!isolated.contains(source) || !assignments.remove(watched, source)) {
        return;
      }
      source.remove(watched);
      drop(source);
      poll = assignShared(watched);
    }
    source.close();
    poll.wake();
  }

  void close() {
    List<BatchPoll> all;
    synchronized (this) {
      closed = true;
      all = new ArrayList<>(shared);
      all.addAll(isolated);
      shared.clear();
      isolated.clear();
      assignments.clear();
    }
    all.forEach(BatchPoll::close);
  }
}
