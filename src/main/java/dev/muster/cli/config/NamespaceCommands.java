package dev.muster.cli.config;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import dev.muster.cli.plan.CheckOptions;
import dev.muster.file.TextFiles;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "namespace",
    description = "Manage namespaces, their approvals and their default rollouts.")
public record NamespaceCommands(ConnectionOptions connection, Terminal terminal) {
  @Command(description = "List namespaces.")
  void list() throws IOException {
    var all =
        connection
            .open()
            .listVisible(
                "namespaces", () -> new ApiRequest("GET", "namespaces").param("counts", true));
    terminal.list(all, "name", "items", "services", "description");
  }

  @Command(description = "Create a namespace.")
  void create(@Parameters(paramLabel = "NAME") String name) throws IOException {
    terminal.result(
        connection
            .open()
            .json(new ApiRequest("PUT", "namespaces", name).header("If-None-Match", "*")),
        "Created namespace " + name + ".");
  }

  @Command(description = "Show a namespace's default rollout and approvals.")
  void show(@Parameters(paramLabel = "NAMESPACE") String name) throws IOException {
    JsonNode namespace = connection.open().json(new ApiRequest("GET", "namespaces", name));
    JsonNode rollout = namespace.path("rollout");
    int approvals = namespace.path("approvals").asInt();
    String text =
        rollout.isObject()
            ? rollout.toPrettyString()
                + (namespace.path("requireCanary").asBoolean() ? "\nThe canary is required." : "")
            : name + " has no default rollout.";
    terminal.result(
        namespace, text + (approvals == 0 ? "" : "\nApprovals for each change: " + approvals));
  }

  @Command(
      description = "Change a namespace's approvals, default rollout, bake time and metric check.")
  void set(
      @Parameters(paramLabel = "NAMESPACE") String name,
      @Option(
              names = "--approvals",
              paramLabel = "N",
              description = "The approvals that each change needs.")
          @Nullable Integer approvals,
      @Option(names = "--steps", description = "Such as 10:5m,50:10m,100, or 'none'.")
          @Nullable String steps,
      @Option(names = "--where", description = "Limit canaries to client labels, as in zone=a.")
          @Nullable String where,
      @Option(
              names = "--reset",
              description = "Drop the rollout's settings that are not given. The approvals stay.")
          boolean reset,
      @Option(
              names = "--require-canary",
              negatable = true,
              description = "Let no write skip the default rollout, unless it has --steps none.")
          @Nullable Boolean requireCanary,
      @Mixin CheckOptions checks)
      throws IOException {
    ApiClient api = connection.open();
    JsonNode current = api.json(new ApiRequest("GET", "namespaces", name).linearizable());
    ObjectNode rollout =
        !reset && current.get("rollout") instanceof ObjectNode kept
            ? kept
            : ApiClient.JSON.createObjectNode().put("steps", "none");
    rollout.setAll(rollout.objectNode().put("steps", steps).put("where", where).removeNulls());
    checks.applyTo(rollout);
    ObjectNode settings = rollout.objectNode().set("rollout", rollout);
    if (requireCanary != null || (reset && current.path("requireCanary").asBoolean())) {
      settings.put("requireCanary", requireCanary != null && requireCanary);
    }
    if (approvals != null) {
      settings.put("approvals", approvals);
    }
    ApiRequest request = new ApiRequest("PUT", "namespaces", name).json(settings);
    api.json(request.ifMatch(current.path("revision").asLong()));
    show(name);
  }

  @Command(
      description = "Set the credential, tenant or CA with which metric checks reach Prometheus.")
  void prometheus(
      @Parameters(paramLabel = "NAMESPACE") String name,
      @Parameters(
              paramLabel = "FILE",
              description = "The settings as JSON, or - for standard input.")
          String file)
      throws IOException {
    var request = new ApiRequest("PUT", "namespaces", name, "prometheus");
    byte[] settings = TextFiles.toPlainUtf8(ConfigCommands.bytes(file));
    request.header("Content-Type", "application/json").body(BodyPublishers.ofByteArray(settings));
    terminal.result(connection.open().json(request), "Saved the connection to Prometheus.");
  }
}
