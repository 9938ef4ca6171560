package dev.muster.cli.run;

import dev.muster.cli.process.ChildProcess;
import dev.muster.client.internal.agent.Agent;
import java.time.Duration;

/** The program's part of a restart by Muster. See docs/reference/restarts.md. */
final class RunRestart implements Agent.Restartable {
  private final RunClient client;
  private final RunWatch watch;
  private final RunHealth health;
  private final RunInstance instance;
  private volatile boolean isCommitted;

  RunRestart(RunClient client, RunWatch watch, RunHealth health, RunInstance instance) {
    this.client = client;
    this.watch = watch;
    this.health = health;
    this.instance = instance;
  }

  /** Returns whether the instance is drained, and Muster has committed the restart. */
  boolean isCommitted() {
    return isCommitted;
  }

  @Override
  public boolean isReady() {
    return health.failure() == null;
  }

  @Override
  public boolean startedWithCanary() {
    return watch.running.response().isCanary();
  }

  @Override
  public boolean losesKeys() {
    return watch.losesKeys();
  }

  @Override
  public long settledMillis() {
    return watch.settledMillis();
  }

  @Override
  public boolean canRestart() {
    return watch.latest().problem() == null
        && client.attempt(
            "restart", () -> ChildProcess.requireExecutable(client.options.command.get(0)));
  }

  @Override
  public void stopTraffic() {
    instance.withdraw();
  }

  @Override
  public void resumeTraffic() {
    instance.restore();
  }

  @Override
  public void exit(Duration timeout) {
    isCommitted = true;
  }
}
