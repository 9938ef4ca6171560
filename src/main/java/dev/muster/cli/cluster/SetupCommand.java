package dev.muster.cli.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.output.Terminal;
import dev.muster.error.SuggestedCommand;
import dev.muster.setup.ClusterSetup;
import dev.muster.setup.Host;
import dev.muster.setup.Node;
import dev.muster.setup.NodeRemoval;
import dev.muster.setup.SetupFiles;
import dev.muster.setup.SetupOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "setup",
    description = {
      "Write the certificates, keys and settings of a secured cluster.",
      "Run it again to add or remove nodes, or to renew certificates. It never overwrites a key."
    })
public final class SetupCommand implements Callable<Integer> {
  @Spec CommandSpec spec = CommandSpec.create();

  @Parameters(index = "0", paramLabel = "DIRECTORY", description = "Where to keep the files.")
  Path directory = Path.of("");

  @Parameters(
      index = "1..*",
      paramLabel = "NODE",
      description = "NAME@HOST[:PORT], with an IP address or DNS name. Default port: 7800.")
  List<String> nodes = new ArrayList<>();

  @Option(
      names = "--https-name",
      split = ",",
      paramLabel = "HOST",
      description = "Another name or address that clients use, such as a load balancer's.")
  List<String> httpsNames = new ArrayList<>();

  @Option(names = "--renew", description = "Replace all nodes' certificates.")
  boolean renew;

  @Option(names = "--days", description = "How long new certificates are valid. Default: 365.")
  int days = SetupOptions.DEFAULT_DAYS;

  @Option(
      names = "--https-port",
      paramLabel = "PORT",
      description = "The port for clients. Default: 8443.")
  @Nullable Integer httpsPort;

  @Option(
      names = "--backup-dir",
      paramLabel = "DIR",
      description = "Where each host keeps its backups. Default: /var/lib/muster/backups.")
  @Nullable String backupDirectory;

  @Option(
      names = "--master-keys",
      paramLabel = "FILE",
      description = "Use the master keys of the cluster whose backup you will restore.")
  @Nullable Path masterKeys;

  @Option(
      names = "--remove",
      paramLabel = "NAME",
      description = "Forget a node that has left the cluster, and rename its directory.")
  @Nullable String toRemove;

  private final Terminal terminal;

  public SetupCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException, GeneralSecurityException {
    ClusterSetup.Result result = run();
    List<String> next = nextCommands(result);
    ObjectNode json = ApiClient.JSON.createObjectNode().put("directory", directory.toString());
    result.written().forEach(json.putArray("written")::add);
    next.forEach(json.putArray("next")::add);
    result.warnings().forEach(json.putArray("warnings")::add);

    List<String> lines = new ArrayList<>(List.of(summary(result.written())));
    if (!next.isEmpty()) {
      lines.add("Next, run:");
      next.forEach(command -> lines.add("  " + command));
    }
    terminal.result(json, String.join("\n", lines));
    return 0;
  }

  private ClusterSetup.Result run() throws IOException, GeneralSecurityException {
    try {
      if (String.valueOf(directory.getFileName()).contains("@")) {
        throw new IllegalArgumentException(
            "'" + directory + "' looks like a node. The first argument is the directory.");
      }
      if (toRemove != null) {
        return remove(toRemove);
      }
      return ClusterSetup.run(
          directory,
          nodes.stream().map(Node::parse).toList(),
          httpsNames.stream().map(Host::new).toList(),
          options(),
          Instant.now());
    } catch (IllegalArgumentException invalid) {
      throw new ParameterException(spec.commandLine(), String.valueOf(invalid.getMessage()));
    }
  }

  private SetupOptions options() {
    return new SetupOptions(renew, days, httpsPort, backupDirectory, masterKeys);
  }

  private ClusterSetup.Result remove(String name) throws IOException {
    if (!nodes.isEmpty() || !httpsNames.isEmpty() || !options().equals(SetupOptions.DEFAULTS)) {
      throw new IllegalArgumentException("--remove needs a run of its own.");
    }
    List<String> written = NodeRemoval.run(directory, name, Instant.now());
    return new ClusterSetup.Result(written, List.of(), List.of(), List.of());
  }

  private String summary(List<String> written) {
    if (written.isEmpty()) {
      return "The files in " + directory + " are up to date.";
    }
    String names =
        written.stream()
            .map(file -> file.replaceFirst("/.*", "/"))
            .distinct()
            .collect(Collectors.joining(" "));
    String summary = "Wrote to " + directory + ": " + names;
    return written.contains(SetupFiles.MASTER_KEYS)
        ? summary + "\nKeep this directory safe. Secrets cannot be recovered without master.keys."
        : summary;
  }

  private List<String> nextCommands(ClusterSetup.Result result) {
    List<String> commands = new ArrayList<>();
    for (Node node : result.toInstall()) {
      commands.add("muster-install " + path(node.name()) + " root@" + node.host().text());
    }
    if (!commands.isEmpty()) {
      commands.add("source " + path(SetupFiles.ADMIN_SETTINGS));
      for (Node node : result.toAdd()) {
        commands.add(
            "muster cluster add " + node.name() + " " + SuggestedCommand.operand(node.address()));
        commands.add("muster cluster make-voter " + node.name());
      }
      commands.add("muster cluster");
    }
    return commands;
  }

  private String path(String file) {
    return SuggestedCommand.operand(directory.resolve(file).toString());
  }
}
