package dev.muster.bench;

import java.util.List;

/** Clients that wait for a change of one item, each on its own connection. */
interface Waiters extends AutoCloseable {
  int IDLE_CHECKS_MAX = 20;
  long IDLE_CHECK_MILLIS = 100;

  /** Makes every client wait for the next change. */
  void park() throws Exception;

  /** Changes the item, and returns once every client has been notified. */
  void publish() throws Exception;

  @Override
  void close();

  /** Publishes repeatedly, and returns the times from each write to its last notification. */
  default Latencies deliveries(int count, List<ProcessHandle> servers) throws Exception {
    Latencies latencies = new Latencies();
    for (int i = 0; i < count; i++) {
      park();
      awaitIdle(servers);
      long startNanos = System.nanoTime();
      publish();
      latencies.add(System.nanoTime() - startNanos);
    }
    return latencies;
  }

  /** Waits until the servers use less than a fifth of a core, so have read all requests. */
  static void awaitIdle(List<ProcessHandle> servers) throws InterruptedException {
    for (int i = 0; i < IDLE_CHECKS_MAX; i++) {
      long before = Jvm.cpuNanos(servers);
      Thread.sleep(IDLE_CHECK_MILLIS);
      if ((Jvm.cpuNanos(servers) - before) / 1_000_000 < IDLE_CHECK_MILLIS / 5) {
        return;
      }
    }
  }

  /** Returns 150 bytes that are valid as a properties file. */
  static String content(long serial) {
    return "serial=%0143d".formatted(serial);
  }
}
