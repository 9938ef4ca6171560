package dev.muster.cli.migrate;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.migrate.MigrateOptions.BridgeOptions;
import dev.muster.cli.migrate.MigrateOptions.FollowOptions;
import dev.muster.cli.output.Terminal;
import dev.muster.migration.compare.ApolloReader;
import dev.muster.migration.compare.ConsulReader;
import dev.muster.migration.compare.EurekaReader;
import dev.muster.migration.compare.NacosReader;
import dev.muster.migration.compare.SpringReader;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "migrate",
    synopsisSubcommandLabel = "PROTOCOL",
    description = {
      "Connect an old server to Muster, compare the two, and print the next steps.",
      "Can be repeated. Exits with 3 if something needs attention before clients move."
    })
public record MigrateCommands(ConnectionOptions connection, Terminal terminal) {
  @Command(description = "Follow Consul's keys, and copy instances both ways.")
  int consul(
      @Mixin MigrateOptions options, @Mixin BridgeOptions bridge, @Mixin FollowOptions follow)
      throws IOException {
    var migration = new Migration("consul", connection, terminal, options);
    migration.connect(spec(), bridge, follow, spec -> ConsulReader::plan);
    return migration.finish(
        "Point its Consul client at %s, or put a proxy in place of its agent.".formatted(base("")));
  }

  @Command(description = "Copy instances to and from Eureka, such as http://host:8761/eureka.")
  int eureka(@Mixin MigrateOptions options, @Mixin BridgeOptions bridge) throws IOException {
    var migration = new Migration("eureka", connection, terminal, options);
    migration.connect(spec(), bridge, null, spec -> EurekaReader::plan);
    return migration.finish("Set eureka.client.service-url.defaultZone=" + base("/eureka/"));
  }

  @Command(description = "Follow Nacos's configurations, and copy instances both ways.")
  int nacos(
      @Mixin MigrateOptions options,
      @Mixin BridgeOptions bridge,
      @Mixin FollowOptions follow,
      @Option(
              names = "--nacos-namespace",
              paramLabel = "ID",
              description = "Default: Muster's namespace, or 'public' for 'default'.")
          @Nullable String tenant,
      @Option(names = "--group", paramLabel = "NAME", description = "The group of the services.")
          @Nullable String group)
      throws IOException {
    var migration = new Migration("nacos", connection, terminal, options);
    migration.connect(
        spec().put("remoteNamespace", tenant).put("group", group),
        bridge,
        follow,
        spec ->
            (old, credentials, muster) ->
                NacosReader.plan(
                    old, credentials, muster, spec.path("remoteNamespace").asText("")));
    return migration.finish(
        "Set spring.cloud.nacos.server-addr=%s and the namespace '%s'."
            .formatted(
                connection.servers().get(0).getRawAuthority(),
                CompareCommands.nacosNamespace(connection)));
  }

  @Command(description = "Compare with a Spring Cloud Config Server, once its files are in Muster.")
  int spring(@Mixin MigrateOptions options) throws IOException {
    var migration = new Migration("spring", connection, terminal, options);
    migration.compareImported(
        "Config Server cannot list its files. Make the namespace follow their Git repository"
            + " (docs/guides/git-sources.md), or run in a checkout: "
            + migration.command("apply . --invalid=keep"),
        (old, credentials, muster) ->
            SpringReader.plan(old, credentials, muster, null, List.of(), List.of()));
    return migration.finish("Set spring.config.import=configserver:" + base("/spring"));
  }

  @Command(description = "Compare with an Apollo config service, once its export is in Muster.")
  int apollo(@Mixin MigrateOptions options) throws IOException {
    var migration = new Migration("apollo", connection, terminal, options);
    migration.compareImported(
        ("Apollo cannot list its applications. Export them in the portal, and run: curl"
                + " --data-binary @export.zip -H 'Content-Type: application/zip'"
                + " '%s/api/v1/namespaces/%s/import?environment=PRO'")
            .formatted(server(), connection.namespace()),
        (old, credentials, muster) ->
            ApolloReader.plan(old, credentials, muster, List.of(), List.of(), List.of()));
    return migration.finish("Set apollo.meta=" + base("/apollo"));
  }

  @Command(description = "Print the steps that convert ZooKeeper's data to a new cluster.")
  void zookeeper(
      @Option(
              names = "--from",
              paramLabel = "HOST:PORT",
              defaultValue = "ZOOKEEPER:2181",
              description = "A server of the old ensemble.")
          String from,
      @Option(names = "--dry-run", description = "Has no effect: nothing is changed.")
          boolean dryRun) {
    Migration.print(
        terminal,
        ApiClient.JSON.createObjectNode(),
        List.of("ZooKeeper's clients move together, to a new cluster. Nothing was changed."),
        List.of(
            "Stop all clients, and wait until their sessions have expired.",
            "On ZooKeeper's leader: muster zookeeper import DATA_DIR zk.backup",
            "On one Muster member, before you start them all:"
                + " muster restore cluster zk.backup --data-dir DIR",
            "muster zookeeper verify " + from + " MUSTER:2181",
            "Stop ZooKeeper, and start the clients with Muster's addresses."
                + " See docs/guides/zookeeper.md."));
  }

  private static ObjectNode spec() {
    return ApiClient.JSON.createObjectNode();
  }

  /** Returns the URL at which clients reach a protocol's path in the current namespace. */
  private String base(String path) {
    String namespace = connection.namespace();
    return server() + (namespace.equals("default") ? "" : "/ns/" + namespace) + path;
  }

  /** Returns the URL of the first Muster server, without credentials or a trailing slash. */
  private String server() {
    return connection
        .servers()
        .get(0)
        .toString()
        .replaceFirst("/+$", "")
        .replaceFirst("//.*@", "//");
  }
}
