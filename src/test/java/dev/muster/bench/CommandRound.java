package dev.muster.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.bench.BreadthBench.Timing;
import dev.muster.cli.Cli;
import dev.muster.cli.output.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs the commands of {@code commands.txt} once, and times each without the start of a JVM. */
final class CommandRound {
  private final FleetServer server;
  private final HeartbeatProbe probe;
  private final RoundScript script;
  private final List<String> refused = new ArrayList<>();

  private record Run(int exitCode, String out, String err) {}

  CommandRound(FleetServer server, HeartbeatProbe probe, int number, Path directory)
      throws IOException {
    this.server = server;
    this.probe = probe;
    script = new RoundScript("commands.txt", "c" + number);
    script.set("dir", directory.toString());
    Files.writeString(directory.resolve("a.properties"), "a=1\nb=" + number);
    Files.writeString(directory.resolve("b.properties"), "a=3\nb=" + number);
    Files.writeString(
        directory.resolve("upstream.qute"),
        "{#for it in service('app-7')}server {it.endpoint};{/for} {config('a')}");
  }

  List<Timing> run() throws IOException {
    List<Timing> timings = new ArrayList<>();
    for (String line : script.lines) {
      String[] cells = line.split(" \\| ", 2);
      probe.takeSlowestMillis();
      long startNanos = System.nanoTime();
      Run run = execute(script.expand(cells[0]));
      double millis = (System.nanoTime() - startNanos) / 1e6;
      // With 3, the command has done its work, and reports a finding.
      if (run.exitCode != 0 && run.exitCode != 3) {
        refused.add("muster " + line + ": " + run.err.lines().findFirst().orElse(""));
        continue;
      }
      if (cells.length > 1) {
        script.capture(cells[1], new ObjectMapper().readTree(run.out));
      }
      boolean concernsOne = line.matches(".*(app-7|\\{item}|\\{number}|\\{revision}).*");
      timings.add(new Timing("muster " + line, concernsOne, millis, probe.takeSlowestMillis()));
    }
    server.send("DELETE", script.expand("/api/v1/namespaces/{other}?force=true"), "").expect(200);
    return timings;
  }

  /** Returns the commands without a line, and those that have failed. */
  List<String> unmeasured() {
    return Stream.concat(refused.stream(), withoutLine("").map(name -> "muster " + name)).toList();
  }

  private Stream<String> withoutLine(String command) {
    List<String> subcommands =
        execute((command + " --help").strip())
            .out
            .lines()
            .dropWhile(line -> !line.equals("Commands:"))
            .filter(line -> line.matches(" {2}\\w.*"))
            .map(line -> (command + " " + line.strip().split("[ ,]", 2)[0]).strip())
            .toList();
    if (!subcommands.isEmpty()) {
      return subcommands.stream().flatMap(this::withoutLine);
    }
    boolean hasLine =
        script.lines.stream().anyMatch(line -> (line + " ").startsWith(command + " "));
    return hasLine ? Stream.of() : Stream.of(command);
  }

  private Run execute(String arguments) {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    int exitCode =
        new Cli(
                Map.of(
                    "MUSTER_URL", server.node.uri().toString(), "MUSTER_TOKEN", FleetServer.ADMIN),
                new PrintStream(out, true, UTF_8),
                new PrintStream(err, true, UTF_8),
                new Terminal.Attached(false, false),
                () -> {})
            .execute(arguments.split(" ", -1));
    return new Run(exitCode, out.toString(UTF_8), err.toString(UTF_8));
  }
}
