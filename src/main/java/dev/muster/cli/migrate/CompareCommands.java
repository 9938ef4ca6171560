package dev.muster.cli.migrate;

import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import dev.muster.migration.compare.ApolloReader;
import dev.muster.migration.compare.ComparisonReport;
import dev.muster.migration.compare.ConsulReader;
import dev.muster.migration.compare.EurekaReader;
import dev.muster.migration.compare.NacosReader;
import dev.muster.migration.compare.SpringReader;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "compare",
    synopsisSubcommandLabel = "PROTOCOL",
    description = {
      "Compare what clients get from an old server and from Muster.",
      "Exits with 1 if they differ, and with 2 if something could not be read."
    })
public record CompareCommands(ConnectionOptions connection, Terminal terminal) {
  private static final int DIFFERENT = 1;
  private static final int INCOMPLETE = 2;

  @Command(description = "Compare applications with a Spring Cloud Config Server.")
  int spring(
      @Mixin CompareOptions options,
      @Option(
              names = "--label",
              paramLabel = "LABEL",
              description = "The branch or tag to request from both servers.")
          @Nullable String label,
      @Option(names = "--app", paramLabel = "NAME", description = "Also compare this application.")
          @Nullable List<String> apps,
      @Option(
              names = "--profile",
              paramLabel = "NAMES",
              description = "Also compare this profile, or a combination such as prod,eu.")
          @Nullable List<String> profiles) {
    return compare(
        options,
        (old, credentials, muster) ->
            SpringReader.plan(old, credentials, muster, label, orEmpty(apps), orEmpty(profiles)));
  }

  @Command(description = "Compare instances with a Eureka server, such as http://host:8761/eureka.")
  int eureka(@Mixin CompareOptions options) {
    return compare(options, EurekaReader::plan);
  }

  @Command(description = "Compare keys and instances with Consul.")
  int consul(@Mixin CompareOptions options) {
    return compare(options, ConsulReader::plan);
  }

  @Command(description = "Compare configurations and instances with Nacos.")
  int nacos(
      @Mixin CompareOptions options,
      @Option(
              names = "--nacos-namespace",
              paramLabel = "ID",
              description = "Default: Muster's namespace, or 'public' for 'default'.")
          @Nullable String tenant) {
    return compare(
        options,
        (old, credentials, muster) ->
            NacosReader.plan(
                old, credentials, muster, tenant == null ? nacosNamespace(connection) : tenant));
  }

  @Command(description = "Compare namespaces with an Apollo config service.")
  int apollo(
      @Mixin CompareOptions options,
      @Option(names = "--app", paramLabel = "ID", description = "Also compare this application.")
          @Nullable List<String> apps,
      @Option(names = "--cluster", paramLabel = "NAME", description = "Also compare this cluster.")
          @Nullable List<String> clusters,
      @Option(
              names = "--apollo-namespace",
              paramLabel = "NAME",
              description = "Also compare this namespace.")
          @Nullable List<String> namespaces) {
    return compare(
        options,
        (old, credentials, muster) ->
            ApolloReader.plan(
                old, credentials, muster, orEmpty(apps), orEmpty(clusters), orEmpty(namespaces)));
  }

  private int compare(CompareOptions options, CompareOptions.Planner planner) {
    ComparisonReport report;
    try {
      report = options.compare(connection, terminal, planner);
    } catch (IOException | RuntimeException failure) {
      // The usual exit code of a failure means a difference here.
      terminal.error(CliException.of(failure));
      return INCOMPLETE;
    }
    terminal.result(CompareOutput.json(report), CompareOutput.text(report));
    return !report.isComplete() ? INCOMPLETE : report.differences().isEmpty() ? 0 : DIFFERENT;
  }

  /** Returns the ID of the Nacos namespace that has the name of Muster's. */
  static String nacosNamespace(ConnectionOptions connection) {
    return connection.namespace().equals("default") ? "public" : connection.namespace();
  }

  private static List<String> orEmpty(@Nullable List<String> values) {
    return Objects.requireNonNullElse(values, List.of());
  }
}
