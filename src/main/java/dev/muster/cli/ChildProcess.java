package dev.muster.cli;

import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A command that shares this process's standard streams, with the processes that it starts. */
final class ChildProcess {
  private static final long POLL_NANOS = Duration.ofMillis(20).toNanos();
  private static final Duration KILL_TIMEOUT = Duration.ofSeconds(5);

  private final Process process;
  private final Set<ProcessHandle> descendants = new LinkedHashSet<>();

  ChildProcess(ProcessBuilder builder) throws IOException {
    process = builder.inheritIO().start();
  }

  /** Fails unless a command is an executable file, by its path or in the {@code PATH}. */
  static void requireExecutable(String command) {
    Stream<File> candidates =
        new File(command).getParent() != null
            ? Stream.of(new File(command))
            : Stream.of(
                    Objects.requireNonNullElse(System.getenv("PATH"), "/bin:/usr/bin")
                        .split(File.pathSeparator, -1))
                .map(folder -> new File(folder.isEmpty() ? "." : folder, command));
    if (candidates
        .flatMap(file -> Stream.of(file, new File(file + ".exe")))
        .noneMatch(file -> file.isFile() && file.canExecute())) {
      throw new CliException("The command '" + command + "' does not exist or is not executable.");
    }
  }

  boolean awaitExit(Duration timeout) throws InterruptedException {
    return process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  boolean isAlive() {
    return process.isAlive();
  }

  int exitCode() throws InterruptedException {
    return process.waitFor();
  }

  /** Remembers the current descendants, which cannot be found once their parent has exited. */
  synchronized void trackDescendants() {
    descendants.removeIf(each -> !each.isAlive());
    if (process.isAlive()) {
      process.descendants().forEach(descendants::add);
    }
  }

  /** Sends SIGTERM to all the processes, and SIGKILL to those that outlast the timeout. */
  synchronized void stop(Duration timeout) {
    signal(ProcessHandle::destroy, timeout);
    signal(ProcessHandle::destroyForcibly, KILL_TIMEOUT);
  }

  private void signal(Consumer<ProcessHandle> signal, Duration timeout) {
    trackDescendants();
    signal.accept(process.toHandle());
    descendants.forEach(signal);
    long deadline = System.nanoTime() + timeout.toNanos();
    while ((process.isAlive() || descendants.stream().anyMatch(ChildProcess::isRunning))
        && System.nanoTime() - deadline < 0) {
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  /**
   * In a container without an init process, an orphan remains as a zombie: alive, but without a
   * command.
   */
  private static boolean isRunning(ProcessHandle process) {
    ProcessHandle.Info info = process.info();
    return process.isAlive() && info.command().or(info::commandLine).isPresent();
  }
}
