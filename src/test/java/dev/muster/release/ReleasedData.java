package dev.muster.release;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterProcess;
import dev.muster.config.secret.TestMasterKeys;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Records the fixtures of {@link ReleasedDataChecks} with the server in {@code -Dmuster.jar}, whose
 * commit is the argument. Each is a zip of a data directory or a backup, the variables of the
 * {@link RequestScript}, and the responses that the server gave from that data. It also records the
 * fixture of {@link ReleasedSetupIT}.
 */
public final class ReleasedData {
  public static final Path FIXTURES = Path.of("src", "test", "resources", "release");
  static final ObjectMapper JSON = new ObjectMapper();
  static final List<String> RELEASES =
      List.of(
          "d21ef91",
          "b0231d67",
          "95b6642d",
          "10a878dc",
          "b50f479b",
          "80e90e46",
          "601835f2",
          "a9e47164",
          "dfe61dbb",
          "e53801dc",
          "7ea97670");

  static final String LAST_RELEASE = RELEASES.getLast();

  /** The first release had no backups. */
  static final List<String> RELEASES_WITH_BACKUPS = RELEASES.subList(1, RELEASES.size());

  /** Matches the values that change with the time, or once the node cannot connect anywhere. */
  private static final Pattern UNSTABLE =
      Pattern.compile(
          ".*/millisLeft"
              + "|.*/source /(servedLabels/\\d+/)?(state|error/.*)"
              + "|.*/bridges/\\w+ /status/.*"
              + "|.*/webhooks /.*/(pending|error)"
              + "|.*/queued/deliveries /.*/(status|attempts|attempted|httpStatus|error)");

  private ReleasedData() {}

  public static void main(String[] arguments) throws Exception {
    String release = arguments[0];
    var script = new RequestScript(release, new TreeMap<>());
    Path directory = Files.createTempDirectory("released-data");
    try (MusterProcess node = node(release, directory.resolve("data"))) {
      // Only this start may open connections. They go to the node itself and to the Git server.
      allowConnections(node, "127.0.0.1," + RequestScript.RELAY_HOST).start().awaitReady();
      script.write(node, Files.createDirectory(directory.resolve("git")));
      node.stop();
      allowConnections(node, "");
      saveDirectory(node, script, "log.zip");

      node.set("muster.data.snapshot-log-bytes", "1").start().awaitReady();
      new MusterClient(Duration.ofSeconds(30))
          .put(node.uri(), "/api/v1/tree/snapshot-trigger", "")
          .expect(201);
      script.read(node, false);
      if (RELEASES_WITH_BACKUPS.contains(release)) {
        shell(directory).run("$muster --url " + node.uri() + " backup save muster.backup");
      }
      node.stop();
      saveDirectory(node, script, "snapshot.zip");
      if (RELEASES_WITH_BACKUPS.contains(release)) {
        saveBackup(node, script, directory);
      }
    }
    if (release.equals(LAST_RELEASE)) {
      saveSetup(release);
    }
  }

  private static void saveDirectory(MusterProcess node, RequestScript script, String name)
      throws Exception {
    try (FileSystem zip = createZip(script.release(), name)) {
      copy(node.data(), zip.getPath("data"));
      saveResponses(zip, node, script, () -> script.read(node.start().awaitReady(), false));
    }
  }

  /** Saves the backup, and what the release itself finds when it verifies and restores it. */
  private static void saveBackup(MusterProcess node, RequestScript script, Path directory)
      throws Exception {
    Shell shell = shell(directory);
    shell.run("$muster --json backup verify muster.backup >summary.json");
    try (FileSystem zip = createZip(script.release(), "backup.zip")) {
      for (String file : List.of("muster.backup", "summary.json")) {
        Files.copy(directory.resolve(file), zip.getPath(file));
      }
      saveResponses(
          zip,
          node,
          script,
          () -> {
            node.emptyData();
            shell.run("$muster restore cluster muster.backup --data-dir " + node.data());
            return script.read(node.start().awaitReady(), true);
          });
    }
  }

  /** Saves the values that are the same after two starts of the node. */
  private static void saveResponses(
      FileSystem zip,
      MusterProcess node,
      RequestScript script,
      Callable<Map<String, String>> startAndRead)
      throws Exception {
    Map<String, String> values = startAndRead.call();
    node.stop();
    values.entrySet().retainAll(startAndRead.call().entrySet());
    node.stop();
    values.keySet().removeIf(UNSTABLE.asMatchPredicate());
    Files.writeString(zip.getPath("variables.json"), JSON.writeValueAsString(script.variables()));
    Files.writeString(zip.getPath("responses.json"), JSON.valueToTree(values).toPrettyString());
  }

  /** Saves the directory {@code prod}, as {@code muster setup} writes it for three nodes. */
  private static void saveSetup(String release) throws Exception {
    Path directory = Files.createTempDirectory("released-setup");
    shell(directory).run("$muster setup prod n1@127.0.0.1 n2@127.0.0.2 n3@127.0.0.3");
    // The file has absolute paths, and the test unpacks it in another directory.
    Path settings = directory.resolve("prod/admin.env");
    Files.writeString(
        settings, Files.readString(settings).replace(directory.toRealPath() + "/", ""));
    try (FileSystem zip = createZip(release, "setup.zip")) {
      copy(directory.resolve("prod"), zip.getPath("prod"));
    }
  }

  private static FileSystem createZip(String release, String name) throws IOException {
    Path file = Files.createDirectories(FIXTURES.resolve(release)).resolve(name);
    Files.deleteIfExists(file);
    return FileSystems.newFileSystem(file, Map.of("create", "true"));
  }

  /** Returns a shell in which {@code $muster} runs the command line of the jar under test. */
  static Shell shell(Path directory) {
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    return new Shell(
        directory, Map.of("muster", java + " -XX:TieredStopAtLevel=1 -jar " + MusterProcess.jar()));
  }

  static MusterProcess node(String release, Path data) {
    return isolate(
        new MusterProcess(
            "n1", data, Path.of("target", "cluster-logs", "ReleasedDataIT", release)));
  }

  /**
   * Gives a node the fixtures' master key. It may connect only to relays, because other processes
   * may now use the stored ports.
   */
  static MusterProcess isolate(MusterProcess node) {
    return allowConnections(node, "")
        .environment("MUSTER_OUTBOUND_ALLOW", RequestScript.RELAY_HOST)
        .set("muster.secrets.keys", TestMasterKeys.text("test"))
        .set("muster.audit.keep-for", "3650d");
  }

  private static MusterProcess allowConnections(MusterProcess node, String addresses) {
    // The first releases reject this setting as an unknown property, but ignore the variable.
    return node.set("muster.checks.allow", addresses)
        .environment("MUSTER_OUTBOUND_ALLOW", addresses);
  }

  public static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
  }
}
