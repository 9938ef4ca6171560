package dev.muster.cli;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Passes the wrapper's signals to the program, and kills the program if the wrapper dies.
 *
 * <p>Java can do neither, so a shell does both. It reads commands from a pipe, which the system
 * closes however the wrapper ends.
 */
final class RunSignals implements AutoCloseable {
  /** The shell ignores the signals that a terminal or a supervisor sends to the whole group. */
  private static final String SCRIPT =
      """
      trap '' HUP INT QUIT TERM USR1 USR2 ALRM TSTP TTIN TTOU
      while read -r command pids; do
        if [ "$command" = guard ]; then guarded=$pids; else kill -s "$command" "$pids"; fi
      done
      kill -s KILL $guarded
      """;

  private final @Nullable Process shell = startShell();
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

  private static @Nullable Process startShell() {
    var builder =
        new ProcessBuilder("/bin/sh", "-c", SCRIPT).redirectError(ProcessBuilder.Redirect.DISCARD);
    builder.environment().clear();
    try {
      return builder.start();
    } catch (IOException noShell) {
      return null;
    }
  }

  private void handle(String name) {
    handlers.add(name, () -> forward(name));
  }

  private void forward(String name) {
    ChildProcess target = program;
    if (target != null && target.isAlive() && !send(name + " " + target.pid())) {
      terminal.note("muster: Cannot pass SIG" + name + " to the program without /bin/sh.");
    }
  }

  /** Returns whether a program ends with its wrapper. A container ends with its first process. */
  boolean preventsOrphans() {
    return shell != null || ProcessHandle.current().pid() == 1;
  }

  /** Starts the program that gets the signals from now on. */
  ChildProcess start(ProcessBuilder builder) throws IOException {
    ChildProcess child = new ChildProcess(builder, this::guard);
    program = child;
    child.trackDescendants();
    return child;
  }

  private void guard(List<ProcessHandle> processes) {
    send(
        processes.stream()
            .map(each -> " " + each.pid())
            .collect(Collectors.joining("", "guard", "")));
  }

  private synchronized boolean send(String command) {
    if (shell == null) {
      return false;
    }
    try {
      shell.outputWriter().append(command).append('\n').flush();
      return true;
    } catch (IOException ended) {
      return false;
    }
  }

  @Override
  public void close() {
    handlers.close();
    if (shell != null) {
      shell.destroyForcibly();
    }
  }
}
