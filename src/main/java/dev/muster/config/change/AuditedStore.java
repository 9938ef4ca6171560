package dev.muster.config.change;

import dev.muster.store.core.Command;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.WhenFull;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The store that one operation writes through. It collects the items of all commands that were not
 * rejected, so that the operation's audit record names them. Thread-safe.
 */
public final class AuditedStore extends ForwardingStore {
  private final LateWrites lateWrites;
  private final Set<String> items = new TreeSet<>();
  private final List<Set<String>> inFlight = new ArrayList<>(1);
  private boolean hasCommitted;
  private boolean isRecorded;

  /** Records the writes that go on after the operation's record, because its client has left. */
  public interface LateWrites {
    /** The revision is 0 if the outcome is unknown. */
    void record(long revision, List<String> items);
  }

  public AuditedStore(ReplicatedStore store, LateWrites lateWrites) {
    super(store);
    this.lateWrites = lateWrites;
  }

  @Override
  public CompletableFuture<Applied> propose(Command command, WhenFull whenFull) {
    Set<String> changed = ChangedItems.of(local(), command);
    CompletableFuture<Applied> result = super.propose(command, whenFull);
    if (changed.isEmpty()) {
      return result;
    }
    synchronized (this) {
      inFlight.add(changed);
    }
    return result.whenComplete(
        (applied, failure) -> settle(changed, applied == null ? null : applied.reply()));
  }

  private synchronized void settle(Set<String> changed, @Nullable Reply reply) {
    inFlight.remove(changed);
    if (reply instanceof Reply.Rejected) {
      return;
    }
    hasCommitted |= reply != null;
    if (items.addAll(changed) && isRecorded) {
      lateWrites.record(
          reply instanceof Reply.Done done ? done.revision() : 0, List.copyOf(changed));
    }
  }

  /** Returns whether an item has certainly changed. */
  public synchronized boolean hasCommitted() {
    return hasCommitted;
  }

  /** Returns the items for the record with this subject, including those still being written. */
  public synchronized List<String> itemsForRecord(String subject) {
    inFlight.forEach(items::addAll);
    List<String> named = List.copyOf(items);
    items.add(subject);
    isRecorded = true;
    return named;
  }
}
