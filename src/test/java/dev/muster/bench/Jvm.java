package dev.muster.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/** Measures the memory and CPU use of another JVM. */
final class Jvm {
  private static final Pattern ALLOCATED = Pattern.compile(" allocated=(\\d+)([BKMG]) ");

  private Jvm() {}

  /** Returns the size of all live objects, after a full collection. */
  static long liveHeapBytes(long pid) throws IOException, InterruptedException {
    List<String> lines = jcmd(pid, "GC.class_histogram").lines().toList();
    for (int i = lines.size() - 1; i >= 0; i--) {
      String[] columns = lines.get(i).trim().split("\\s+", -1);
      if (columns[0].equals("Total")) {
        return Long.parseLong(columns[2]);
      }
    }
    throw new IOException("jcmd printed no total");
  }

  /** Returns how much the live threads have allocated on the heap, to within a MiB for each. */
  static long allocatedBytes(long pid) throws IOException, InterruptedException {
    return ALLOCATED
        .matcher(jcmd(pid, "Thread.print -e"))
        .results()
        .mapToLong(each -> Long.parseLong(each.group(1)) << (10 * "BKMG".indexOf(each.group(2))))
        .sum();
  }

  /** Returns the resident set size. Linux only. */
  static long residentBytes(long pid) throws IOException {
    return statusBytes(pid, "VmRSS");
  }

  /** Returns the resident memory that no file backs, so the kernel cannot share or drop it. */
  static long anonymousBytes(long pid) throws IOException {
    return statusBytes(pid, "RssAnon");
  }

  private static long statusBytes(long pid, String field) throws IOException {
    for (String line : Files.readAllLines(Path.of("/proc/" + pid + "/status"))) {
      if (line.startsWith(field + ":")) {
        return Long.parseLong(line.replaceAll("\\D", "")) * 1024;
      }
    }
    throw new IOException("no " + field + " of " + pid);
  }

  /** Returns the total CPU time that the processes have used. */
  static long cpuNanos(List<ProcessHandle> processes) {
    return processes.stream()
        .mapToLong(process -> process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos())
        .sum();
  }

  /** Returns {@link #cpuNanos} once the processes have used under a tenth of a core for a time. */
  static long cpuNanosOnceIdle(List<ProcessHandle> processes, Duration idleFor)
      throws InterruptedException {
    long now = cpuNanos(processes);
    for (int i = 0; i < 500; i++) {
      long before = now;
      Thread.sleep(idleFor.toMillis());
      now = cpuNanos(processes);
      if (now - before <= idleFor.toNanos() / 10) {
        return before;
      }
    }
    throw new IllegalStateException("The server did not become idle.");
  }

  private static String jcmd(long pid, String command) throws IOException, InterruptedException {
    // A JVM that inspects itself is paused, and could not empty a pipe.
    Path file = Files.createTempFile("jcmd", ".txt");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                Long.toString(pid),
                command)
            .redirectErrorStream(true)
            .redirectOutput(file.toFile())
            .start();
    int exitCode = process.waitFor();
    String output = Files.readString(file);
    Files.delete(file);
    if (exitCode != 0) {
      throw new IOException("jcmd " + pid + " " + command + ": " + output);
    }
    return output;
  }
}
