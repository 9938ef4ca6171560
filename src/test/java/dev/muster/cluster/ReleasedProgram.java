package dev.muster.cluster;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;

/** Runs a program from {@code src/test/resources/release} with the last release's Java client. */
record ReleasedProgram(MusterCluster cluster, String namespace, String application, String token) {

  /** Compiles a source file, and runs it in a new JVM for some comma-separated instance ids. */
  Process start(String source, String ids, Redirect output) throws IOException {
    String jar = System.getProperty("muster.release.client");
    assertNotNull(jar, "muster.release.client is not set. Run: .ci/release upgrade");
    String servers =
        cluster.nodes().stream()
            .map(node -> "http://127.0.0.1:" + node.httpPort())
            .collect(joining(","));
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "--class-path=" + jar,
                "src/test/resources/release/" + source,
                namespace,
                application,
                token,
                servers,
                ids)
            .redirectErrorStream(true)
            .redirectOutput(output)
            .start();
    Guardian.guard(process);
    return process;
  }
}
