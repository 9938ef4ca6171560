package dev.muster.setup;

import static dev.muster.setup.SetupFiles.ADMIN_SETTINGS;
import static dev.muster.setup.SetupFiles.ADMIN_TOKEN;
import static dev.muster.setup.SetupFiles.FIRST_TOKEN;
import static dev.muster.setup.SetupFiles.HTTPS_PORT;
import static dev.muster.setup.SetupFiles.INVENTORY;
import static dev.muster.setup.SetupFiles.MASTER_KEYS;
import static dev.muster.setup.SetupFiles.NODE_SETTINGS;
import static dev.muster.setup.SetupOptions.HTTPS_PORT_SETTING;
import static java.util.stream.Collectors.joining;
import static org.bouncycastle.asn1.x509.KeyPurposeId.id_kp_clientAuth;
import static org.bouncycastle.asn1.x509.KeyPurposeId.id_kp_serverAuth;

import dev.muster.access.token.BearerSecret;
import dev.muster.access.token.Tokens;
import dev.muster.config.secret.KeyRing;
import dev.muster.file.TextFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Brings a directory to the state in which it has all files of a secured cluster.
 *
 * <p>A run plans its writes first, so invalid input or a missing key changes nothing. It then
 * writes the shared secrets, the inventory and the nodes, in that order. If it fails in between,
 * the next run keeps what exists and writes the rest.
 */
public final class ClusterSetup {
  /** The name that all member certificates share, for {@code muster.cluster.tls.name}. */
  private static final String MEMBERS = "muster-members";

  private static final int MASTER_KEY_BYTES = 32;

  private static final Pattern SETTING = Pattern.compile("\\w+=");

  /** The settings in which the nodes of one cluster are meant to differ. */
  private static final Set<String> OWN_SETTINGS =
      Set.of(
          "MUSTER_NODE_NAME", "QUARKUS_HTTP_HOST", "MUSTER_CLUSTER_MEMBERS", "MUSTER_CLUSTER_JOIN");

  /**
   * What a run has done.
   *
   * @param written the files, relative to the directory
   * @param toInstall the nodes that the run has named or changed
   * @param toAdd the named nodes that join the cluster instead of founding it
   */
  public record Result(
      List<String> written, List<Node> toInstall, List<Node> toAdd, List<String> warnings) {}

  private final SetupOptions options;
  private final SetupFiles files;
  private final Set<String> warnings = new LinkedHashSet<>();
  private final CertificateSet member;
  private final CertificateSet https;

  private ClusterSetup(Path directory, SetupOptions options, Instant now) {
    this.options = options;
    Duration lifetime = Duration.ofDays(options.days());
    files = new SetupFiles(directory);
    member =
        new CertificateSet(
            files,
            "member",
            List.of(id_kp_serverAuth, id_kp_clientAuth),
            now,
            lifetime,
            warnings::add);
    https =
        new CertificateSet(files, "https", List.of(id_kp_serverAuth), now, lifetime, warnings::add);
  }

  /**
   * Adds the nodes and HTTPS names to those of earlier runs, and writes what is missing or due.
   *
   * @param renew whether to replace the nodes' certificates even if they do not expire soon
   * @throws IllegalArgumentException if the nodes cannot form a cluster
   * @throws IOException if a file is missing, invalid or cannot be written; the message names it
   */
  public static Result run(
      Path directory, List<Node> nodes, List<Host> httpsNames, boolean renew, Instant now)
      throws IOException, GeneralSecurityException {
    var options = new SetupOptions(renew, SetupOptions.DEFAULT_DAYS, null, null, null);
    return run(directory, nodes, httpsNames, options, now);
  }

  /** Like the other {@code run}, with all options. */
  public static Result run(
      Path directory, List<Node> nodes, List<Host> httpsNames, SetupOptions options, Instant now)
      throws IOException, GeneralSecurityException {
    return new ClusterSetup(directory, options, now).write(nodes, httpsNames);
  }

  private Result write(List<Node> nodes, List<Host> httpsNames)
      throws IOException, GeneralSecurityException {
    Inventory inventory = files.readInventory().with(nodes, httpsNames);
    if (inventory.nodes().isEmpty()) {
      throw new IllegalArgumentException(
          files.path("") + " has no cluster yet. Name its nodes, such as n1@10.0.0.1.");
    }
    for (Node node : nodes.isEmpty() ? inventory.nodes() : nodes) {
      requireOptionsApply(node);
    }
    // Once a node may have the secrets, a missing one has been put away, and must not be replaced.
    boolean isNewCluster = !files.has(INVENTORY) && nodes.stream().noneMatch(this::hasSecrets);
    if (options.masterKeys() != null) {
      adoptMasterKeys(options.masterKeys(), isNewCluster);
    }
    if (isNewCluster) {
      planSharedSecrets();
      if (inventory.founders().size() == 2) {
        warnings.add("A cluster of two nodes stops when either fails. Use three.");
      }
    }
    files.update(INVENTORY, inventory.text());
    for (Node node : inventory.nodes()) {
      planNode(node, inventory);
    }
    files.create(ADMIN_SETTINGS, adminSettings(inventory.nodes()));
    files.commit();

    List<String> written = files.plannedNames();
    return new Result(
        written,
        inventory.nodes().stream()
            .filter(node ->
                nodes.contains(node)
                    || written.stream().anyMatch(file -> file.startsWith(node.name() + "/")))
            .toList(),
        inventory.added().stream().filter(nodes::contains).toList(),
        List.copyOf(warnings));
  }

  /** The installer never replaces a host's settings, so a change here would not reach the node. */
  private void requireOptionsApply(Node node) throws IOException {
    if (Objects.equals(options.httpsPort(), node.port())) {
      throw new IllegalArgumentException(node + " uses the HTTPS port for replication.");
    }
    String file = node.name() + "/" + NODE_SETTINGS;
    if (files.has(file) && !settingsOf(node).containsAll(options.settings())) {
      throw new IllegalArgumentException(
          "%s exists already. Put %s into it and, if the node is installed, into /etc/muster/%s."
              .formatted(
                  files.path(file), String.join(" and ", options.settings()), NODE_SETTINGS));
    }
  }

  private void adoptMasterKeys(Path source, boolean isNewCluster) throws IOException {
    String keys = TextFiles.read(source);
    if (files.has(MASTER_KEYS) ? !files.read(MASTER_KEYS).equals(keys) : !isNewCluster) {
      throw new IllegalArgumentException(
          files.path("") + " has master keys already. Use a new directory for other keys.");
    }
    try {
      KeyRing.of(keys, null);
    } catch (IllegalArgumentException invalid) {
      throw new IOException(source + ": " + invalid.getMessage(), invalid);
    }
    files.create(MASTER_KEYS, keys);
  }

  private boolean hasSecrets(Node node) {
    return files.has(node.name() + "/" + MASTER_KEYS);
  }

  private void planSharedSecrets() throws IOException, GeneralSecurityException {
    member.createAuthority();
    https.createAuthority();
    var random = new SecureRandom();
    byte[] masterKey = new byte[MASTER_KEY_BYTES];
    random.nextBytes(masterKey);
    // A cluster that restores another's backup lists both keys, so each gets an id of its own.
    String id = "key-" + HexFormat.of().toHexDigits(random.nextInt());
    files.create(MASTER_KEYS, id + ":" + Base64.getEncoder().encodeToString(masterKey) + "\n");
    files.create(FIRST_TOKEN, BearerSecret.create(Tokens.PREFIX, "admin", random).text() + "\n");
  }

  private void planNode(Node node, Inventory inventory)
      throws IOException, GeneralSecurityException {
    String folder = node.name() + "/";
    member.issue(node, List.of(new Host(MEMBERS)), options.renew());
    https.issue(
        node,
        Stream.concat(Stream.of(node.host()), inventory.httpsNames().stream()).toList(),
        options.renew());
    files.update(folder + member.caFile(), files.read(member.caFile()));

    // The settings come last, and so mark a node whose other files have been written.
    if (!files.has(folder + NODE_SETTINGS)) {
      boolean joins = inventory.added().contains(node);
      if (!hasSecrets(node)) {
        files.create(folder + MASTER_KEYS, files.read(MASTER_KEYS));
      }
      if (!joins && files.has(FIRST_TOKEN)) {
        files.create(folder + FIRST_TOKEN, files.read(FIRST_TOKEN));
      }
      String settings = nodeSettings(node, joins ? inventory.nodes() : inventory.founders(), joins);
      if (joins) {
        settings = withLines(settings, sharedSettings(inventory.nodes()));
      }
      files.create(folder + NODE_SETTINGS, withLines(settings, options.settings()));
      if (joins) {
        warnOfSettingsThatOnlyOthersHave(node, inventory.nodes());
      }
    }
    warnOfOtherMasterKeys(folder + MASTER_KEYS);
  }

  /**
   * Returns the lines that the settings of all existing nodes have, without those that identify a
   * node. If there is only one node, any address may be its own.
   */
  private List<String> sharedSettings(List<Node> nodes) throws IOException {
    List<Node> existing =
        nodes.stream().filter(node -> files.has(node.name() + "/" + NODE_SETTINGS)).toList();
    if (existing.isEmpty()) {
      return List.of();
    }
    List<String> shared = new ArrayList<>(settingsOf(existing.get(0)));
    for (Node node : existing) {
      shared.retainAll(settingsOf(node));
    }
    shared.removeIf(line -> OWN_SETTINGS.contains(nameOf(line)));
    if (existing.size() == 1) {
      shared.removeIf(line -> nameOf(line).endsWith("_ADDRESS"));
    }
    return Collections.unmodifiableList(shared);
  }

  /** Appends lines to the settings, and removes the settings that they replace. */
  private static String withLines(String settings, List<String> lines) {
    List<String> replaced = lines.stream().map(ClusterSetup::nameOf).toList();
    return Stream.concat(
            settings.lines().filter(line -> !replaced.contains(nameOf(line))), lines.stream())
        .collect(joining("\n", "", "\n"));
  }

  /** Returns the name that a line sets, or an empty string if the line is no setting. */
  private static String nameOf(String line) {
    return SETTING.matcher(line).lookingAt() ? line.substring(0, line.indexOf('=')) : "";
  }

  /** The other nodes disagree on these, so only the operator knows the added node's values. */
  private void warnOfSettingsThatOnlyOthersHave(Node added, List<Node> nodes) throws IOException {
    Set<String> lines = new LinkedHashSet<>();
    for (Node node : nodes) {
      lines.addAll(settingsOf(node));
    }
    settingsOf(added).forEach(lines::remove);
    String names =
        lines.stream()
            .map(ClusterSetup::nameOf)
            .filter(name -> !name.isEmpty() && !OWN_SETTINGS.contains(name))
            .distinct()
            .collect(joining(", "));
    if (!names.isEmpty()) {
      warnings.add(
          "Other nodes have their own values for %s. Set those in %s before you install it."
              .formatted(names, files.path(added.name() + "/" + NODE_SETTINGS)));
    }
  }

  private List<String> settingsOf(Node node) throws IOException {
    String file = node.name() + "/" + NODE_SETTINGS;
    return files.has(file) ? files.read(file).lines().toList() : List.of();
  }

  /** Either file may be the one that has missed a rotation, so neither is replaced. */
  private void warnOfOtherMasterKeys(String copy) throws IOException {
    if (files.has(copy)
        && files.has(MASTER_KEYS)
        && !files.read(copy).equals(files.read(MASTER_KEYS))) {
      warnings.add(
          "%s differs from %s. Give both the cluster's current keys before you install that node."
              .formatted(files.path(copy), files.path(MASTER_KEYS)));
    }
  }

  private static String nodeSettings(Node node, List<Node> members, boolean joins) {
    return """
    MUSTER_NODE_NAME=%s
    QUARKUS_HTTP_HOST=%s
    MUSTER_CLUSTER_MEMBERS=%s
    %sMUSTER_CREDENTIALS_DIR=/etc/muster/credentials
    MUSTER_BACKUP_DIR=/var/lib/muster/backups
    JAVA_OPTS=-Xmx3g
    """
        .formatted(
            node.name(),
            node.host().text(),
            Inventory.memberList(members),
            joins ? "MUSTER_CLUSTER_JOIN=true\n" : "");
  }

  private String adminSettings(List<Node> nodes) throws IOException {
    List<String> urls = new ArrayList<>();
    for (Node node : nodes) {
      urls.add("https://" + node.host().inUrl() + ":" + httpsPortOf(node));
    }
    return """
    # Connects the muster command to this cluster. It uses the first token until %s exists.
    export MUSTER_URL='%s'
    export MUSTER_CA_FILE=%s
    export MUSTER_TOKEN="$(cat %s 2>/dev/null || cat %s)"
    """
        .formatted(
            ADMIN_TOKEN,
            String.join(",", urls),
            quotedPath(https.caFile()),
            quotedPath(ADMIN_TOKEN),
            quotedPath(FIRST_TOKEN));
  }

  private String httpsPortOf(Node node) throws IOException {
    return settingsOf(node).stream()
        .filter(line -> line.startsWith(HTTPS_PORT_SETTING))
        .map(line -> line.replaceAll("\\D", ""))
        .reduce(Integer.toString(HTTPS_PORT), (earlier, later) -> later);
  }

  private String quotedPath(String file) {
    return "'" + files.path(file).toAbsolutePath().toString().replace("'", "'\\''") + "'";
  }
}
