package dev.muster.cli.context;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ClusterContext;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.api.ContextsFile;
import dev.muster.cli.output.Terminal;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "context", description = "Name clusters, and switch between them.")
public record ContextCommands(ConnectionOptions connection, Terminal terminal) {
  @Command(description = "List contexts.")
  void list() throws IOException {
    ContextsFile.Content content = ContextsFile.of(connection).read();
    ArrayNode rows = ApiClient.JSON.createArrayNode();
    for (ClusterContext context : content.contexts.values()) {
      rows.add(
          named(context.name())
              .put("current", context.name().equals(content.current))
              .<ObjectNode>setAll(ContextsFile.toJson(context)));
    }
    terminal.result(
        rows, Terminal.table(rows, "name", "current", "url", "namespace", "tokenFile", "caFile"));
    if (content.current != null) {
      overridingVariable(content.current)
          .ifPresent(name -> terminal.note(name + " overrides the current context."));
    }
  }

  @Command(
      description =
          "Create or change a context with --url, --namespace, --token-file and --ca-file.")
  void set(@Parameters(paramLabel = "CONTEXT") String name) throws IOException {
    if (!name.matches("\\p{Alnum}[\\w.@-]{0,63}")) {
      throw new CliException(
          "A context's name has up to 64 letters, digits and . _ @ -, and starts with a letter or digit.");
    }
    ContextsFile.of(connection)
        .update(content -> content.contexts.put(name, changed(name, content.contexts.get(name))));
    terminal.result(named(name), "Saved context " + name + ".");
  }

  @Command(description = "Make a context the current one, for commands in a terminal.")
  void use(@Parameters(paramLabel = "CONTEXT") String name) throws IOException {
    Optional<String> variable = overridingVariable(name);
    if (variable.isPresent()) {
      throw new CliException(
          variable.get() + " would override the current context. Unset it first.");
    }
    ContextsFile.of(connection).update(content -> content.current = content.get(name).name());
    terminal.result(named(name), "The current context is " + name + ".");
  }

  @Command(description = "Have no current context.")
  void unset() throws IOException {
    ContextsFile.of(connection).update(content -> content.current = null);
    terminal.result(ApiClient.JSON.createObjectNode(), "There is no current context.");
  }

  @Command(description = "Delete a context, but not the files that it refers to.")
  void delete(@Parameters(paramLabel = "CONTEXT") String name) throws IOException {
    ContextsFile.of(connection)
        .update(content -> {
          content.contexts.remove(content.get(name).name());
          if (name.equals(content.current)) {
            content.current = null;
            terminal.note("There is no current context any longer.");
          }
        });
    terminal.result(named(name), "Deleted context " + name + ".");
  }

  /** Applies the options to a context. Variables are ignored: they may be another cluster's. */
  private ClusterContext changed(String name, @Nullable ClusterContext saved) {
    String url = connection.urls != null ? connection.urls : saved == null ? null : saved.url();
    if (url == null) {
      throw new CliException("A new context needs --url.");
    }
    if (url.contains("@")) {
      throw new CliException("A context's URL must not contain credentials. Use --token-file.");
    }
    List<URI> servers = ConnectionOptions.parseServers(url);
    ClusterContext old = saved == null ? new ClusterContext(name, url, null, null, null) : saved;
    if (old.tokenFile() != null
        && connection.tokenFile == null
        && !ConnectionOptions.parseServers(old.url()).containsAll(servers)) {
      throw new CliException(
          "The token of '%s' would go to a new server. Add --token-file, with %s if the cluster is the same."
              .formatted(name, old.tokenFile()));
    }
    return new ClusterContext(
        name,
        url,
        connection.namespace == null ? old.namespace() : connection.namespace,
        connection.tokenFile == null
            ? old.tokenFile()
            : existing(connection.tokenFile, "--token-file"),
        connection.caFile == null
            ? old.caFile()
            : existing(Path.of(connection.caFile), "--ca-file"));
  }

  /** The error does not quote the path, because it could be the token itself. */
  private static Path existing(Path file, String option) {
    if (!Files.isRegularFile(file)) {
      throw new CliException(option + " must name an existing file.");
    }
    return file.toAbsolutePath();
  }

  private Optional<String> overridingVariable(String current) {
    return connection
        .setting(null, "MUSTER_URL")
        .map(url -> "MUSTER_URL")
        .or(() ->
            connection
                .setting(null, "MUSTER_CONTEXT")
                .filter(name -> !name.equals(current))
                .map(name -> "MUSTER_CONTEXT"));
  }

  private static ObjectNode named(String name) {
    return ApiClient.JSON.createObjectNode().put("name", name);
  }
}
