package dev.muster.cli.process;

import dev.muster.concurrent.Threads;
import java.util.concurrent.Semaphore;

/** Holds up the shutdown after SIGTERM, SIGINT or SIGHUP, and replaces its exit code. */
public final class StopSignal {
  private final Thread hook = Threads.create("muster-stop", this::awaitHalt);
  private volatile boolean isReceived;

  public void hold() {
    Runtime.getRuntime().addShutdownHook(hook);
  }

  public boolean isReceived() {
    return isReceived;
  }

  /** Ends this process with the code if a signal has arrived, and otherwise stops holding. */
  public void release(int code) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException shuttingDown) {
      Runtime.getRuntime().halt(code);
    }
  }

  private void awaitHalt() {
    isReceived = true;
    new Semaphore(0).acquireUninterruptibly();
  }
}
