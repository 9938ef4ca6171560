package dev.muster.setup;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The choices of a run of {@link ClusterSetup}. Null selects the default or, for an added node, the
 * value that the other nodes have.
 *
 * @param renew whether to replace the nodes' certificates even if they do not expire soon
 * @param days how long new certificates are valid
 * @param backupDirectory a path on the nodes' hosts
 * @param masterKeys the keys of another cluster, whose backup the new cluster is to restore
 */
public record SetupOptions(
    boolean renew,
    int days,
    @Nullable Integer httpsPort,
    @Nullable String backupDirectory,
    @Nullable Path masterKeys) {
  public static final int DEFAULT_DAYS = 365;
  public static final SetupOptions DEFAULTS =
      new SetupOptions(false, DEFAULT_DAYS, null, null, null);

  static final String HTTPS_PORT_SETTING = "QUARKUS_HTTP_SSL_PORT=";

  /** Such a path needs no quotes in the settings or the unit. */
  private static final Pattern DIRECTORY = Pattern.compile("(/[\\w.-]+)+/?");

  public SetupOptions {
    if (days < 1) {
      throw new IllegalArgumentException("A certificate must be valid for at least one day.");
    }
    if (httpsPort != null && (httpsPort < 1 || httpsPort > Node.PORT_MAX)) {
      throw new IllegalArgumentException("The HTTPS port must be 1 to 65535.");
    }
    if (backupDirectory != null && !DIRECTORY.matcher(backupDirectory).matches()) {
      throw new IllegalArgumentException(
          "The backup directory must be an absolute path of letters, digits, '.', '_' and '-'.");
    }
  }

  /** Returns the lines that these options put into a node's settings. */
  List<String> settings() {
    List<String> lines = new ArrayList<>();
    if (httpsPort != null) {
      lines.add(HTTPS_PORT_SETTING + httpsPort);
    }
    if (backupDirectory != null) {
      lines.add("MUSTER_BACKUP_DIR=" + backupDirectory);
    }
    return lines;
  }
}
