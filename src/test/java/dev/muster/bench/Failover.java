package dev.muster.bench;

import dev.muster.cluster.MusterClient;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Measures how long no write is acknowledged after the leader is killed. The writers use the
 * followers and retry at once.
 */
final class Failover {
  private static final int WRITERS_PER_NODE = 4;
  private static final Duration BEFORE = Duration.ofSeconds(2);

  private Failover() {}

  /**
   * Returns the longest time without an acknowledged write, in milliseconds, up to {@code after}
   * the kill.
   */
  static double gapMillis(List<URI> followers, String items, Runnable killLeader, Duration after)
      throws InterruptedException {
    Gap gap = new Gap();
    List<Thread> writers = new ArrayList<>();
    long end = System.nanoTime() + BEFORE.plus(after).toNanos();
    for (URI node : followers) {
      for (int i = 0; i < WRITERS_PER_NODE; i++) {
        String path = items + "failover-" + node.getPort() + "-" + i;
        Thread writer = new Thread(() -> write(node, path, end, gap));
        writers.add(writer);
        writer.start();
      }
    }
    Thread.sleep(BEFORE.toMillis());
    gap.begin();
    killLeader.run();
    for (Thread writer : writers) {
      writer.join();
    }
    gap.acknowledged(); // Counts the final gap too, in case writes never resumed.
    return gap.longestNanos.get() / 1e6;
  }

  private static void write(URI node, String path, long endNanos, Gap gap) {
    MusterClient client = new MusterClient(Duration.ofSeconds(1));
    for (int i = 0; System.nanoTime() < endNanos; i++) {
      try {
        int status = client.put(node, path, "value " + i, "Content-Type", "text/plain").status();
        if (status == 200 || status == 201) {
          gap.acknowledged();
        } else {
          Thread.sleep(5);
        }
      } catch (IOException e) {
        // The failure shows up as a gap.
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  private static final class Gap {
    final AtomicLong longestNanos = new AtomicLong();
    private long lastNanos = System.nanoTime();

    synchronized void begin() {
      lastNanos = System.nanoTime();
      longestNanos.set(0);
    }

    synchronized void acknowledged() {
      long now = System.nanoTime();
      longestNanos.accumulateAndGet(now - lastNanos, Math::max);
      lastNanos = now;
    }
  }
}
