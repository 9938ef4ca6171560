package dev.muster.cli.run;

import dev.muster.cli.process.ChildProcess;
import dev.muster.cli.process.StopSignal;
import dev.muster.cli.sync.ProgramFiles;
import dev.muster.client.RestartOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Supervises one start of a program. Requests to Muster run on other threads until it ends. */
final class RunProcess {
  /**
   * How long a program must be healthy on new values before a crash is no longer blamed on them.
   */
  private static final Duration PROBATION = Duration.ofSeconds(30);

  /** A terminal sends Ctrl-C to the program too, and SIGTERM would cut its response short. */
  private static final Duration CTRL_C_GRACE = Duration.ofSeconds(5);

  private static final Duration TICK = Duration.ofMillis(100);
  private static final int TICKS_PER_SCAN = 20;

  private final RunClient client;
  private final RunOptions options;
  private final RunWatch watch;
  private final ProgramFiles files;
  private final RunHealth health;
  private final RunInstance instance;
  private final RunRestart restart;
  private final StopSignal signal = new StopSignal();
  private final Consumer<RunValues> onProven;
  private boolean isOnProbation;
  private boolean isUp;
  private boolean isOverdue;

  /**
   * How a start has ended.
   *
   * @param failure null unless the values may be the cause
   */
  record Outcome(int exitCode, boolean isRestart, @Nullable RunFailure failure) {}

  /**
   * Prepares a start.
   *
   * @param isOnProbation whether older values can replace these if the program fails
   * @param onProven is called repeatedly with the latest version whose variables are known to run
   */
  RunProcess(
      RunClient client,
      RunWatch watch,
      ProgramFiles files,
      boolean isOnProbation,
      Consumer<RunValues> onProven) {
    this.client = client;
    this.options = client.options;
    this.watch = watch;
    this.files = files;
    this.health = new RunHealth(client);
    this.instance = new RunInstance(client, health);
    this.restart = new RunRestart(client, watch, health, instance);
    this.isOnProbation = isOnProbation;
    this.onProven = onProven;
  }

  /**
   * Runs the program, and returns once it and its descendants have ended. After a signal, the
   * wrapper exits instead.
   */
  Outcome run(RunSignals signals) throws InterruptedException {
    int exitCode = 1;
    signal.hold();
    try {
      Outcome outcome = runChild(signals);
      exitCode = outcome.exitCode;
      return outcome;
    } finally {
      if (signal.isReceived()) {
        client.close();
      }
      signal.release(exitCode);
    }
  }

  private Outcome runChild(RunSignals signals) throws InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(options.command);
    builder.environment().keySet().removeIf(name -> !options.passesOn(name));
    builder.environment().putAll(watch.running.variables());
    // A program that talks to Muster under this name is one process with its wrapper.
    builder.environment().put("MUSTER_RUN_CLIENT", client.agent.client().clientName());
    ChildProcess child;
    try {
      child = signals.start(builder);
    } catch (IOException e) {
      return new Outcome(1, false, RunFailure.ofStart(e.getMessage() + "."));
    }
    RunFailure failure;
    Runnable endConsent = options.restarts ? allowRestarts() : () -> {};
    try {
      watch.start();
      files.start();
      health.start();
      instance.start();
      failure = supervise(child);
    } finally {
      endConsent.run();
      client.stopJobs();
      instance.stop(signal.isReceived() && child.isAlive());
      if (signal.isReceived() && client.terminal.isAttended()) {
        child.awaitExit(CTRL_C_GRACE);
      }
      Duration timeout = Duration.ofSeconds(options.stopSeconds);
      child.stop(timeout, timeout.dividedBy(2));
      files.stop();
    }
    return new Outcome(child.exitCode(), restart.isCommitted(), failure);
  }

  private Runnable allowRestarts() {
    var terms =
        new RestartOptions(options.restartsSingle, Duration.ZERO, RestartOptions.DEFAULT.timeout());
    return client.agent.allowRestarts(options.app, terms, restart);
  }

  /**
   * Waits until the program has exited or must stop. Returns how it has failed on its values, if
   * so.
   */
  private @Nullable RunFailure supervise(ChildProcess child) throws InterruptedException {
    long unhealthyNanos = System.nanoTime();
    long deadline = unhealthyNanos + TimeUnit.SECONDS.toNanos(options.startSeconds);
    for (long tick = 0; !child.awaitExit(TICK); tick++) {
      if (tick % (isUp ? TICKS_PER_SCAN : 2) == 0) {
        child.trackDescendants();
      }
      String unhealthy = health.failure();
      if (signal.isReceived() || restart.isCommitted()) {
        return null;
      } else if (unhealthy == null) {
        markHealthy(child, Duration.ofNanos(System.nanoTime() - unhealthyNanos));
        continue;
      }
      unhealthyNanos = System.nanoTime();
      if (!isUp && !isOverdue && options.hasHealthCheck() && unhealthyNanos - deadline >= 0) {
        var failure =
            RunFailure.ofStart(
                "it was not healthy within " + options.startSeconds + " s. " + unhealthy);
        if (isOnProbation) {
          return failure;
        }
        isOverdue = true;
        client.note(failure.reason());
        watch.markOverdue(failure);
      }
    }
    return judgeExit(child.exitCode());
  }

  private void markHealthy(ChildProcess child, Duration duration) {
    if (!isUp) {
      isUp = true;
      child.trackDescendants();
      watch.markUp();
      files.markUp();
    }
    isOnProbation &= duration.compareTo(PROBATION) < 0;
    if (!isOnProbation) {
      onProven.accept(watch.inUse());
    }
  }

  private @Nullable RunFailure judgeExit(int code) {
    if (isUp) {
      return isOnProbation
          ? new RunFailure("The program exited with " + code + " soon after its start.", false)
          : null;
    }
    if (code == 0 && !options.restarts) {
      onProven.accept(watch.inUse());
      return null;
    }
    // A short job fails for many reasons, so it can only count against a canary.
    boolean isService = options.restarts || options.hasHealthCheck();
    return isService || watch.running.response().isCanary()
        ? RunFailure.ofStart("it exited with " + code + ".")
        : null;
  }
}
