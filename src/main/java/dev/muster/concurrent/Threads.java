package dev.muster.concurrent;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Creates named threads and pools. All threads are daemons, so none keeps the process alive. */
public final class Threads {
  private static final long IDLE_SECONDS = 30;

  private Threads() {}

  /** Returns a thread that has not been started. */
  public static Thread create(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }

  /** Returns an executor that starts a new thread for each task, and needs no shutdown. */
  public static Executor perTask(String name) {
    return task -> create(name, task).start();
  }

  /**
   * Returns an executor that starts a virtual thread for each task. Such threads are not
   * time-sliced, so the tasks must not compute for long.
   */
  public static Executor virtual(String name) {
    return task -> Thread.ofVirtual().name(name).start(task);
  }

  /** Returns a pool that starts a thread whenever none is idle. The caller must limit its tasks. */
  public static ExecutorService cachedPool(String name) {
    return Executors.newCachedThreadPool(task -> create(name, task));
  }

  /** Returns a pool of numbered threads, whose queue has no limit. */
  public static ExecutorService fixedPool(String name, int threads) {
    AtomicInteger count = new AtomicInteger();
    return Executors.newFixedThreadPool(
        threads, task -> create(name + "-" + count.incrementAndGet(), task));
  }

  /** Returns a pool that rejects tasks while its queue is full, and ends its idle threads. */
  public static ExecutorService boundedPool(String name, int threadsMax, int queuedMax) {
    var pool =
        new ThreadPoolExecutor(
            threadsMax,
            threadsMax,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(queuedMax),
            task -> create(name, task));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }
}
