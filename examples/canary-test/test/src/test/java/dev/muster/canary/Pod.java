package dev.muster.canary;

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
        process.get().destroy();
        process.get().onExit().join();
      }
    }
    Servers.until("a process serves port " + port, () -> send("GET", "/work").status() == 200);
  }

  private synchronized void launch() {
    if (!isClosed) {
      starts++;
      Process started = launcher.apply(processName());
      process = Optional.of(started);
      var unused = started.onExit().thenRunAsync(this::launch, BACKOFF);
    }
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
