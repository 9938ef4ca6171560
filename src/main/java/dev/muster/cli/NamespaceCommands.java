package dev.muster.cli;

import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "namespace", description = "List and create namespaces.")
record NamespaceCommands(ConnectionOptions connection, Terminal terminal) {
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
}
