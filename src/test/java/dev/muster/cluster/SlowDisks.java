package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Delays the fsyncs of a cluster's nodes with a preloaded library, also while they run. */
public final class SlowDisks {
  private final List<Path> files = new ArrayList<>();

  /** Applies to the nodes' later starts. The disks are fast at first. */
  public SlowDisks(MusterCluster cluster, Path folder) throws IOException, InterruptedException {
    Prerequisites.requireProgram("gcc");
    String library = folder.resolve("slow-fsync.so").toString();
    var compiler =
        new ProcessBuilder(
            "gcc",
            "-Wall",
            "-Werror",
            "-shared",
            "-fPIC",
            "-o",
            library,
            "src/test/resources/slow-fsync.c");
    assertEquals(0, compiler.redirectError(ProcessBuilder.Redirect.INHERIT).start().waitFor());
    for (MusterProcess node : cluster.nodes()) {
      Path file = folder.resolve(node.name() + ".fsync");
      files.add(file);
      node.environment("LD_PRELOAD", library).environment("SLOW_FSYNC_FILE", file.toString());
    }
  }

  /** Sets the delay of each node, in the cluster's order. */
  public void set(int... millis) throws IOException {
    for (int i = 0; i < millis.length; i++) {
      Files.writeString(files.get(i), Integer.toString(millis[i]));
    }
  }
}
