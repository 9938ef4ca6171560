package dev.muster.service.watch;

import dev.muster.store.hash.Sha256;
import java.lang.ref.WeakReference;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One result of a query, and the watches that wait for it to change. Thread-safe.
 *
 * <p>All callers that get the same result use the same view, which they find in {@link Views}. The
 * view watches the store once for all of them. Callers whose results differ still share a view,
 * without a body, if their {@link Inputs} are equal.
 */
public class View {
  /** The encoded result, for as long as {@link Views} or a response holds it. */
  volatile @Nullable WeakReference<byte[]> body;

  private volatile byte @Nullable [] digest;

  /** Null while no watch waits. Guarded by this. */
  private @Nullable Waiting waiting;

  private record Waiting(Trigger trigger, long afterRevision, Set<Watch<?>> watches) {}

  /** Estimates the memory of this view, without its body. */
  protected int weightBytes() {
    return 256;
  }

  /** Returns whether the body has a secret, and so may stay in memory only briefly. */
  protected boolean isSecret() {
    return false;
  }

  /** Returns the digest of the result's fingerprint, which is computed once. */
  final byte[] digest(Supplier<byte[]> fingerprint) {
    byte[] known = digest;
    if (known == null) {
      known = Sha256.of(fingerprint.get());
      digest = known;
    }
    return known;
  }

  final boolean hasDigest() {
    return digest != null;
  }

  /** Wakes a watch once, when its inputs may have changed. The first watch sets the trigger. */
  final void add(Watch<?> watch, long afterRevision) {
    Waiting group;
    boolean isFirst;
    synchronized (this) {
      isFirst = waiting == null;
      if (waiting == null) {
        waiting = new Waiting(new Trigger(), afterRevision, new LinkedHashSet<>());
      }
      group = waiting;
      group.watches.add(watch);
    }
    if (isFirst) {
      var _ = group.trigger.handle((changed, failure) -> wake(group, failure));
      watch.watchInputs(group.trigger);
    } else if (afterRevision < group.afterRevision) {
      watch.wake(null); // The trigger does not cover the revisions in between.
    }
  }

  /** Stops waiting for a watch. The last one cancels the trigger. */
  final void remove(Watch<?> watch) {
    Waiting group;
    synchronized (this) {
      group = waiting;
      if (group == null || !group.watches.remove(watch) || !group.watches.isEmpty()) {
        return;
      }
      waiting = null;
    }
    group.trigger.cancel(false);
  }

  /** Nothing changes a group once it is removed, so its watches are woken without the lock. */
  private @Nullable Void wake(Waiting group, @Nullable Throwable failure) {
    synchronized (this) {
      if (waiting != group) {
        return null;
      }
      waiting = null;
    }
    group.watches.forEach(watch -> watch.wake(failure));
    return null;
  }
}
