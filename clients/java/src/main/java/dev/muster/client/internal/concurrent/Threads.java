package dev.muster.client.internal.concurrent;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Creates named daemon threads, which do not keep the JVM alive. */
public final class Threads {
  public static final long IDLE_MILLIS = 10_000;
  private static final AtomicInteger COUNT = new AtomicInteger();

  private Threads() {}

  /**
   * The threads get the caller's context class loader. They would otherwise inherit that of the
   * thread that happens to start them, and the common pool's cannot load an application's classes.
   */
  public static ThreadFactory named(String prefix) {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    return task -> {
      Thread thread = new Thread(task, prefix + "-" + COUNT.incrementAndGet());
      thread.setDaemon(true);
      thread.setContextClassLoader(loader);
      return thread;
    };
  }

  /**
   * Creates a pool whose idle threads exit. It is never shut down, because the HTTP client submits
   * tasks even after the last request is cancelled.
   */
  public static ThreadPoolExecutor pool(String prefix, int threads) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            IDLE_MILLIS,
            TimeUnit.MILLISECONDS,
            new LinkedBlockingQueue<>(),
            named(prefix));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }
}
