package dev.muster.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

@Command(name = "cluster", description = "Show the leader and the members.")
record ClusterCommand(Connection connection, Terminal terminal) implements Callable<Integer> {
  @Override
  public Integer call() throws IOException {
    JsonNode status = connection.open().json(new Request("GET", "cluster"));
    terminal.result(
        status,
        "Leader %s, term %s, revision %s%n%s"
            .formatted(
                status.path("leader").asText("unknown"),
                status.path("term"),
                status.path("revision"),
                Terminal.table(status.path("members"), "name", "leader", "reachable", "lag")));
    return 0;
  }
}
