package dev.muster.bench;

import dev.muster.cluster.MusterProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Can stop nodes for half of every 100 ms, as a container's CPU limit would. Thread-safe. */
final class CpuShare implements AutoCloseable {
  private final Map<MusterProcess, ProcessHandle> nodes = new HashMap<>();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

  /** Its built-in kill is much cheaper than a process for each signal. */
  private final Process shell;

  private boolean isStopped;

  CpuShare() throws IOException {
    shell = new ProcessBuilder("sh").redirectError(ProcessBuilder.Redirect.DISCARD).start();
  }

  synchronized void add(MusterProcess node) {
    nodes.put(node, ProcessHandle.of(node.pid()).orElseThrow());
  }

  synchronized void remove(MusterProcess node) {
    nodes.remove(node);
  }

  void halve() {
    timer.scheduleAtFixedRate(this::toggle, 0, 50, TimeUnit.MILLISECONDS);
  }

  private synchronized void toggle() {
    isStopped = !isStopped;
    String pids =
        nodes.values().stream()
            .filter(ProcessHandle::isAlive)
            .map(node -> " " + node.pid())
            .collect(Collectors.joining());
    try {
      shell
          .outputWriter()
          .append("kill -" + (isStopped ? "STOP" : "CONT") + pids + "; echo\n")
          .flush();
      shell.inputReader().readLine();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
    shell.destroy();
  }
}
