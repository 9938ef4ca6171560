package dev.muster.cli.run;

import dev.muster.cli.output.Terminal;
import dev.muster.cli.process.ChildProcess;
import dev.muster.cli.process.OrphanGuard;
import dev.muster.cli.process.SignalHandlers;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Passes the wrapper's signals to the program, and kills the program if the wrapper dies. */
final class RunSignals implements AutoCloseable {
  private final OrphanGuard guard = new OrphanGuard();
  private final SignalHandlers handlers = new SignalHandlers();
  private final Terminal terminal;
  private volatile @Nullable ChildProcess program;

  /** Takes over the signals. While no program runs, they are dropped. */
  RunSignals(boolean forwardsSighup, Terminal terminal) {
    this.terminal = terminal;
    List.of("USR1", "USR2", "QUIT", "ALRM").forEach(this::handle);
    if (!terminal.isAttended()) {
      // A terminal sends these to the program itself, and needs the last two to suspend a job.
      List.of("WINCH", "TTIN", "TTOU").forEach(this::handle);
    }
    if (forwardsSighup) {
      handle("HUP");
    }
  }

  private void handle(String name) {
    handlers.add(name, () -> forward(name));
  }

  /** Sends a signal to the program if one runs, and returns false if that is impossible. */
  boolean forward(String name) {
    ChildProcess target = program;
    if (target != null && target.isAlive() && !guard.signal(name, target.pid())) {
      terminal.note("Cannot pass SIG" + name + " to the program without /bin/sh.");
      return false;
    }
    return true;
  }

  /** Returns whether a program ends with its wrapper. */
  boolean preventsOrphans() {
    return guard.preventsOrphans();
  }

  /** Starts the program that gets the signals from now on. */
  ChildProcess start(ProcessBuilder builder) throws IOException {
    ChildProcess child =
        new ChildProcess(
            builder.inheritIO(),
            processes -> guard.guard(processes.stream().map(ProcessHandle::pid).toList()));
    program = child;
    child.trackDescendants();
    return child;
  }

  @Override
  public void close() {
    handlers.close();
    guard.close();
  }
}
