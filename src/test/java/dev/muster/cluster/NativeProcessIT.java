package dev.muster.cluster;

import static dev.muster.cluster.NativeNode.API;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.codec.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the native executable's command line, resource use and exit codes. */
@Tag("native")
class NativeProcessIT {
  @TempDir Path directory;
  private NativeNode node;

  @BeforeEach
  void create() throws IOException {
    node = new NativeNode(directory);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void runsCommands() throws Exception {
    assertEquals("muster " + Version.CURRENT + "\n", node.shell("muster --version"));
    node.start()
        .shell(
            """
            mkdir files && printf 'a: 1' >files/größe.yaml
            muster apply files -m 'Größe'
            muster backup save saved
            muster backup verify saved
            printf 'a: 2' | muster config put größe.yaml -
            muster restore namespace default saved --yes
            muster doctor
            muster completion
            """);
    assertEquals("a: 1", node.shell("muster config get größe.yaml"));
    assertEquals("a: 1", node.get(API + "/configs/gr%C3%B6%C3%9Fe.yaml").expect(200).text());
  }

  @Test
  void lockPassesJvmOptionsToItsCommand() throws Exception {
    String command = "java -Dfoo=1 -Xmx1g -XX:+UseG1GC -Dname=größe";
    assertEquals(command + "\n", node.start().shell("muster lock x -- echo " + command));
  }

  @Test
  void heapOptionSetsTheDataCapacity() throws Exception {
    node.process.jvm("-Xmx1g");
    long capacity = node.start().get("/api/v1/cluster").json().path("dataCapacityBytes").asLong();
    assertEquals((1024 - 96) / 5.0, capacity / 1048576.0, 5);
  }

  @Test
  void rejectsAnInvalidOption() throws Exception {
    String output = node.shell("muster -Xmxlots doctor || echo $?");
    assertTrue(output.matches("Error: .*-Xmxlots.*\n2\n"), output);
  }

  /** Measures CPU time, which other processes do not inflate as they do elapsed time. */
  @Test
  void aCommandUsesLessThan100MillisecondsOfCpu() throws Exception {
    node.start().send("PUT", API + "/configs/a.yaml", "a: 1").expect(201);
    String[] seconds =
        node.shell(
                """
                TIMEFORMAT='%U %S'
                time for _ in {1..10}; do muster config get a.yaml >/dev/null; done
                """)
            .split(" ", -1);
    double millis = (Double.parseDouble(seconds[0]) + Double.parseDouble(seconds[1])) * 100;
    System.out.printf("CPU time of a command: %.0f ms%n", millis);
    assertTrue(millis < 100, millis + " ms");
  }

  @Test
  void anIdleNodeUsesLessThan100MiB() throws Exception {
    node.process.jvm();
    node.start();
    // Fills the young generation, as a few hours of probes would.
    for (int i = 0; i < 2_000; i++) {
      node.get("/q/health/ready").expect(200);
    }
    String status = Files.readString(Path.of("/proc/" + node.process.pid(), "status"));
    long mebibytes = Long.parseLong(status.replaceAll("(?s).*VmRSS:\\s*(\\d+).*", "$1")) >> 10;
    System.out.printf("Resident memory of an idle node: %d MiB%n", mebibytes);
    assertTrue(mebibytes < 100, status);
  }

  @Test
  void exitsOnOutOfMemoryError() throws Exception {
    String yaml =
        IntStream.range(0, 55_000)
            .mapToObj(i -> "key%06d: v%05d\n".formatted(i, i))
            .collect(Collectors.joining());
    node.process.jvm("-Xmx24m");
    node.start();
    assertThrows(IOException.class, () -> node.send("PUT", API + "/configs/a.yaml", yaml));
    assertEquals(3, node.process.awaitExit(), node.process::output);
    assertTrue(node.process.output().contains("OutOfMemoryError"), node.process::output);
  }
}
