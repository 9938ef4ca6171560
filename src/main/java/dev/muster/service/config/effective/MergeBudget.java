package dev.muster.service.config.effective;

import dev.muster.config.effective.layer.ConfigSize;
import dev.muster.config.item.Configs;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.service.Errors;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Limits the memory of the configurations that workers load and merge at the same time.
 * Thread-safe.
 *
 * <p>The size of a configuration is known only while it loads, so a merge takes its share step by
 * step. If a step does not fit, the merge drops what it has, and starts again once it has the whole
 * budget. Merges thus never wait for each other while they hold memory.
 */
final class MergeBudget {
  /** The heap that parsing, merging and encoding need for each byte of a file of short lines. */
  private static final int BYTES_PER_CONTENT_BYTE = 48;

  /** The same for a configuration that is already parsed, in multiples of its parsed size. */
  private static final int BYTES_PER_PARSED_BYTE = 6;

  private final int totalKib;
  private final Duration patience;
  private final Semaphore freeKib;

  /** Has no stack trace, because it only leaves the search. */
  private static final class NoRoom extends RuntimeException {
    private static final long serialVersionUID = 1L;

    NoRoom() {
      super(null, null, false, false);
    }
  }

  MergeBudget(long bytes, Duration patience) {
    this.totalKib = Math.clamp(bytes >> 10, 1, Integer.MAX_VALUE);
    this.patience = patience;
    this.freeKib = new Semaphore(totalKib, true);
  }

  /**
   * Runs a merge, possibly twice, on a thread that may block. Fails with 503 if it gets no turn.
   */
  <T> T run(Function<Share, T> merge) {
    try (Share part = new Share()) {
      return merge.apply(part);
    } catch (NoRoom full) {
      try (Share whole = new Share()) {
        if (!whole.tryGrowTo(totalKib, patience)) {
          throw Errors.unavailable(
              "This node is merging too many large configurations. Try again.");
        }
        return merge.apply(whole);
      }
    }
  }

  /** The part of the budget that one merge holds. */
  final class Share implements AutoCloseable {
    private long contentBytes;
    private int heldKib;

    /** Makes room for an item that is about to be parsed, or for its canary if that is larger. */
    void addItem(State state, String namespace, String item) {
      Node published = Configs.find(state, namespace, item);
      Rollout canary = Rollouts.find(state, namespace, item);
      contentBytes +=
          Math.max(
              published == null ? 0 : published.data().length(),
              canary == null ? 0 : canary.content().data().length());
      require(contentBytes * BYTES_PER_CONTENT_BYTE);
    }

    /** Makes room to merge layers. YAML aliases can make them much larger than their files. */
    void addMerge(ConfigSize size) {
      require(size.retainedBytes() * BYTES_PER_PARSED_BYTE);
    }

    private void require(long bytes) {
      if (!tryGrowTo(Math.clamp(bytes >> 10, 0, totalKib), Duration.ZERO)) {
        throw new NoRoom();
      }
    }

    private boolean tryGrowTo(int kib, Duration wait) {
      try {
        if (kib > heldKib
            && freeKib.tryAcquire(kib - heldKib, wait.toNanos(), TimeUnit.NANOSECONDS)) {
          heldKib = kib;
        }
      } catch (InterruptedException stopping) {
        Thread.currentThread().interrupt();
      }
      return kib <= heldKib;
    }

    @Override
    public void close() {
      freeKib.release(heldKib);
    }
  }
}
