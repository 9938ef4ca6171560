package dev.muster.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;

/** A finished run of {@code muster compare --json} from the packaged jar. */
record CompareCommand(int exit, JsonNode report) {
  static CompareCommand run(String protocol, URI old, URI muster, String... options)
      throws IOException {
    var builder =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-jar",
                MusterProcess.jar().toString(),
                "compare",
                protocol,
                "--json",
                "--with=" + old,
                "--url=" + muster)
            .redirectErrorStream(true);
    builder.command().addAll(1, JavaProgram.QUICK_START);
    builder.command().addAll(List.of(options));
    builder.environment().keySet().removeIf(name -> name.startsWith("MUSTER_"));
    Process process = builder.start();
    Guardian.guard(process);
    JsonNode report = new ObjectMapper().readTree(process.getInputStream().readAllBytes());
    return new CompareCommand(process.onExit().join().exitValue(), report);
  }

  /** Returns each difference as {@code SUBJECT KEY: OLD, MUSTER}. */
  List<String> differences() {
    return report
        .path("differences")
        .valueStream()
        .map(each ->
            "%s %s: %s, %s"
                .formatted(
                    each.path("subject").asText(),
                    each.path("key").asText("-"),
                    each.path("old").asText("-"),
                    each.path("muster").asText("-")))
        .toList();
  }
}
