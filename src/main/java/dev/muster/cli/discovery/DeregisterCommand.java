package dev.muster.cli.discovery;

import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "deregister",
    description = "Remove an instance at once. To let its clients move first, run 'drain' before.")
public final class DeregisterCommand implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "SERVICE")
  String service = "";

  @Parameters(index = "1", paramLabel = "INSTANCE")
  String instance = "";

  private final ConnectionOptions connection;
  private final Terminal terminal;

  public DeregisterCommand(ConnectionOptions connection, Terminal terminal) {
    this.connection = connection;
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    var request = connection.request("DELETE", "services", service, "instances", instance);
    terminal.result(
        connection.open().json(request),
        "Deregistered instance %s of %s.".formatted(instance, service));
    return 0;
  }
}
