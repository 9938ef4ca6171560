package dev.muster.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "cluster", description = "Show and change the leader and the members.")
public record ClusterCommand(ConnectionOptions connection, Terminal terminal)
    implements Callable<Integer> {
  @Override
  public Integer call() throws IOException {
    ApiClient api = connection.open();
    JsonNode status = api.json(new ApiRequest("GET", "cluster").local());
    if (status.hasNonNull("leader") && !status.path("leader").equals(status.path("node"))) {
      try {
        addLags(status, api.json(new ApiRequest("GET", "cluster", "nodes").local()));
      } catch (CliException failure) {
        terminal.warn("The lags are unknown: " + failure.getMessage());
      }
    }
    terminal.result(
        status,
        "Leader %s, term %s, revision %s%n%s"
            .formatted(
                status.path("leader").asText("unknown"),
                status.path("term"),
                status.path("revision"),
                Terminal.table(
                    status.path("members"),
                    "name",
                    "address",
                    "role",
                    "leader",
                    "reachable",
                    "lag")));
    return 0;
  }

  /** Only the leader's status has the lags, so a follower's gets those that the nodes report. */
  private static void addLags(JsonNode status, JsonNode reports) {
    for (JsonNode member : status.path("members")) {
      for (JsonNode node : reports.path("nodes")) {
        if (node.path("name").equals(member.path("name")) && node.hasNonNull("lag")) {
          ((ObjectNode) member).set("lag", node.path("lag"));
        }
      }
    }
  }

  @Command(description = "Add a learner, which receives the data but does not vote yet.")
  void add(
      @Parameters(paramLabel = "NAME") String name,
      @Parameters(paramLabel = "HOST:PORT", description = "Its cluster port.") String address,
      @Option(names = "--replica", description = "Add a replica, which never votes.")
          boolean replica)
      throws IOException {
    send(
        member("PUT", name).json(Map.of("address", address, "replica", replica)),
        "Added %s. It must run with muster.cluster.join=true.");
  }

  @Command(
      name = "make-voter",
      aliases = "promote",
      description = "Make a learner that has caught up a voter.")
  void makeVoter(@Parameters(paramLabel = "NAME") String name) throws IOException {
    send(member("POST", name).appendPath("promote"), "%s is now a voter.");
  }

  @Command(description = "Make a learner a voter, and remove the voter that it replaces.")
  void replace(
      @Parameters(paramLabel = "VOTER") String voter,
      @Parameters(paramLabel = "LEARNER") String learner)
      throws IOException {
    send(
        member("POST", learner).appendPath("promote").param("replace", voter),
        "Replaced the voter with %s.");
  }

  @Command(description = "Remove a member, which then exits.")
  void remove(@Parameters(paramLabel = "NAME") String name) throws IOException {
    send(member("DELETE", name), "Removed %s.");
  }

  @Command(description = "Transfer leadership to the named voter, or to any other.")
  void transfer(@Parameters(paramLabel = "NAME", arity = "0..1") @Nullable String name)
      throws IOException {
    send(new ApiRequest("POST", "cluster", "leader").param("to", name), "The leader is %s.");
  }

  private static ApiRequest member(String method, String name) {
    return new ApiRequest(method, "cluster", "members", name);
  }

  private void send(ApiRequest request, String message) throws IOException {
    JsonNode member = connection.open().json(request);
    terminal.result(member, message.replace("%s", member.path("name").asText()));
  }
}
