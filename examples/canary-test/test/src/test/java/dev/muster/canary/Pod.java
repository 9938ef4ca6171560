package dev.muster.canary;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Supervises the process on one port: whenever it exits, another starts under a new name. */
final class Pod implements AutoCloseable {
  private static final Executor BACKOFF = CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS);

  private final int port;

  /** Starts a process with the given name. */
  private final Function<String, Process> launcher;

  private Optional<Process> process = Optional.empty();
  private final List<Integer> exitCodes = new ArrayList<>();
  private int starts;
  private boolean isClosed;

  Pod(int port, Function<String, Process> launcher) {
    this.port = port;
    this.launcher = launcher;
  }

  /** Ends the process if there is one, and waits until a new one serves requests. */
  void restart() {
    synchronized (this) {
      if (process.isEmpty()) {
        launch();
      } else {
        terminate();
      }
    }
    Servers.until("a process serves port " + port, () -> send("GET", "/work").status() == 200);
  }

  /** Sends the process SIGTERM, and waits for its exit. */
  synchronized void terminate() {
    Process running = process.orElseThrow();
    running.destroy();
    running.onExit().join();
  }

  /** Like {@link #terminate}, without a successor. */
  synchronized void remove() {
    isClosed = true;
    terminate();
  }

  /** Starts a process, without waiting for it. */
  synchronized void launch() {
    if (!isClosed) {
      starts++;
      Process started = launcher.apply(processName());
      process = Optional.of(started);
      var _ = started.onExit().thenAcceptAsync(this::onExit).thenRunAsync(this::launch, BACKOFF);
    }
  }

  private synchronized void onExit(Process ended) {
    if (!isClosed) {
      exitCodes.add(ended.exitValue());
      System.out.printf(
          "%tT supervisor: %s exited with %d%n",
          System.currentTimeMillis(), processName(), ended.exitValue());
    }
  }

  /** Returns the exit codes of the processes since the last reset. */
  synchronized List<Integer> exitCodes() {
    return List.copyOf(exitCodes);
  }

  synchronized void resetExitCodes() {
    exitCodes.clear();
  }

  synchronized String processName() {
    return "till-%d-%03d".formatted(port, starts);
  }

  synchronized int starts() {
    return starts;
  }

  Servers.Response send(String method, String path) {
    return Servers.send(method, "http://127.0.0.1:" + port + path, "");
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    process.ifPresent(Process::destroyForcibly);
  }
}
