package dev.muster.cli.process;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Kills a wrapper's command if the wrapper dies, and sends it signals.
 *
 * <p>Java can do neither, so a shell does both. It reads commands from a pipe, which the system
 * closes however the wrapper ends. Without {@code /bin/sh}, the guard does nothing.
 */
public final class OrphanGuard implements AutoCloseable {
  /**
   * The shell ignores the signals that a terminal or a supervisor sends to the whole group. It
   * stops each process before it looks for its children, so that none can start another unseen.
   */
  private static final String SCRIPT =
      """
      trap '' HUP INT QUIT TERM USR1 USR2 ALRM TSTP TTIN TTOU
      while read -r command pids; do
        if [ "$command" = guard ]; then guarded=$pids; else kill -s "$command" "$pids"; fi
      done
      collect() {
        for pid; do
          kill -s STOP "$pid" || continue
          found="$found $pid"
          collect $(cat /proc/"$pid"/task/*/children || pgrep -P "$pid")
        done
      }
      collect $guarded
      kill -s KILL $found
      """;

  private final @Nullable Process shell = startShell();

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

  /** Returns whether a command ends with its wrapper. A container ends with its first process. */
  public boolean preventsOrphans() {
    return shell != null || ProcessHandle.current().pid() == 1;
  }

  /** Sets the processes that are killed, with their descendants, if this process dies. */
  public void guard(List<Long> pids) {
    send(pids.stream().map(pid -> " " + pid).collect(Collectors.joining("", "guard", "")));
  }

  /** Sends a signal such as {@code USR1}. Returns false if there is no shell. */
  public boolean signal(String name, long pid) {
    return send(name + " " + pid);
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

  /** Ends the guard, and leaves the processes alone. */
  @Override
  public void close() {
    if (shell != null) {
      shell.destroyForcibly();
    }
  }
}
