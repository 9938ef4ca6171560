package dev.muster.cli.cluster;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "server", description = "Run a node in the foreground.")
public final class ServerCommand implements Runnable {
  @Option(names = "--data-dir", paramLabel = "DIR", description = "Default: ./data.")
  @Nullable Path dataDirectory;

  @Option(names = "--port", description = "The HTTP port. Default: 8080.")
  @Nullable Integer port;

  @Option(
      names = "-D",
      paramLabel = "NAME=VALUE",
      description = "Any setting from docs/reference/configuration.md.")
  Map<String, String> settings = new HashMap<>();

  private final Runnable server;

  public ServerCommand(Runnable server) {
    this.server = server;
  }

  @Override
  public void run() {
    settings.forEach(System::setProperty);
    if (dataDirectory != null) {
      System.setProperty("muster.data.dir", dataDirectory.toString());
    }
    if (port != null) {
      System.setProperty("quarkus.http.port", port.toString());
    }
    server.run();
  }
}
