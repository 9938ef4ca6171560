package dev.muster.cli.migrate;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of every {@code migrate} command that reads an old server. */
final class MigrateOptions {
  @Option(
      names = "--from",
      required = true,
      paramLabel = "URL",
      description = "The old server, as its clients address it.")
  String url = "";

  @Option(
      names = "--from-credentials-file",
      paramLabel = "FILE",
      description =
          "File with the old server's USER:PASSWORD or token."
              + " Default: the text in MUSTER_WITH_CREDENTIALS, as for compare.")
  @Nullable Path credentialsFile;

  @Option(
      names = "--from-ca-file",
      paramLabel = "FILE",
      description = "PEM certificates to trust for the old server.")
  @Nullable Path caFile;

  @Option(names = "--dry-run", description = "Show what would be done, and change nothing.")
  boolean dryRun;

  /** Returns the options for comparing with the old server. */
  CompareOptions comparison() {
    var options = new CompareOptions();
    options.urlOption = "--from";
    options.url = url;
    options.credentialsFile = credentialsFile;
    options.caFile = caFile;
    return options;
  }

  /**
   * The options for a protocol that has a bridge. If the bridge exists, an omitted option keeps its
   * setting.
   */
  static final class BridgeOptions {
    @Option(
        names = "--name",
        paramLabel = "NAME",
        description = "The bridge's name. Default: the protocol.")
    @Nullable String name;

    @Option(
        names = "--change-address",
        description = "Point an existing bridge at --from, although it has another address.")
    boolean changesAddress;

    @Option(
        names = "--service",
        paramLabel = "PATTERN",
        description = "Copy only these services. * matches any text. Can be repeated.")
    @Nullable List<String> services;

    @Option(
        names = "--direction",
        paramLabel = "both|import|export",
        description = "Where instances are copied to. Default: both.")
    @Nullable String direction;
  }

  /** The options for a protocol whose configuration a bridge can follow. */
  static final class FollowOptions {
    @Option(
        names = "--config",
        negatable = true,
        description = "Whether to follow the configuration. Default: yes, until the cut-over.")
    @Nullable Boolean follow;

    @Option(
        names = "--prefix",
        paramLabel = "PREFIX",
        description = "Follow only the keys that start with this. Can be repeated.")
    @Nullable List<String> prefixes;

    @Option(
        names = "--force",
        description = "Overwrite edits made on Muster, and confirm a mass deletion.")
    boolean force;
  }
}
