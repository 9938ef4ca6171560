package dev.muster.cli.process;

import dev.muster.cli.api.CliException;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A command, with the processes that it starts. */
public final class ChildProcess {
  private static final long POLL_NANOS = Duration.ofMillis(50).toNanos();
  private static final Duration KILL_TIMEOUT = Duration.ofSeconds(5);

  private final Process process;
  private final Set<ProcessHandle> descendants = new LinkedHashSet<>();
  private final Consumer<List<ProcessHandle>> onTracked;

  public ChildProcess(ProcessBuilder builder) throws IOException {
    this(builder, processes -> {});
  }

  /**
   * Starts the command.
   *
   * @param onTracked gets the living processes, including the command's own, whenever they are
   *     tracked
   */
  public ChildProcess(ProcessBuilder builder, Consumer<List<ProcessHandle>> onTracked)
      throws IOException {
    this.onTracked = onTracked;
    process = builder.start();
  }

  /** Fails unless a command is an executable file, by its path or in the {@code PATH}. */
  public static void requireExecutable(String command) {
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

  public boolean awaitExit(Duration timeout) throws InterruptedException {
    return process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  public long pid() {
    return process.pid();
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  public int exitCode() throws InterruptedException {
    return process.waitFor();
  }

  /** Remembers the current descendants, which cannot be found once their parent has exited. */
  public synchronized void trackDescendants() {
    descendants.removeIf(each -> !each.isAlive());
    if (process.isAlive()) {
      process.descendants().forEach(descendants::add);
    }
    onTracked.accept(
        Stream.concat(Stream.of(process.toHandle()), descendants.stream())
            .filter(ProcessHandle::isAlive)
            .toList());
  }

  /** Stops all the processes at once. */
  public void stop(Duration timeout) {
    stop(timeout, Duration.ZERO);
  }

  /**
   * Sends SIGTERM to all the processes, and SIGKILL to those that outlast the timeout.
   *
   * @param headStart the part of the timeout in which the descendants are spared while the command
   *     runs, since it may need them to finish its work
   */
  public synchronized void stop(Duration timeout, Duration headStart) {
    long startNanos = System.nanoTime();
    trackDescendants();
    process.toHandle().destroy();
    waitWhile(process::isAlive, startNanos + headStart.toNanos());

    descendants.forEach(ProcessHandle::destroy);
    waitWhile(this::isAnyRunning, startNanos + timeout.toNanos());

    process.toHandle().destroyForcibly();
    descendants.forEach(ProcessHandle::destroyForcibly);
    waitWhile(this::isAnyRunning, System.nanoTime() + KILL_TIMEOUT.toNanos());
    trackDescendants();
  }

  private void waitWhile(BooleanSupplier condition, long deadlineNanos) {
    while (condition.getAsBoolean() && System.nanoTime() - deadlineNanos < 0) {
      LockSupport.parkNanos(POLL_NANOS);
      trackDescendants();
    }
  }

  private boolean isAnyRunning() {
    return process.isAlive() || descendants.stream().anyMatch(ChildProcess::isRunning);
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
