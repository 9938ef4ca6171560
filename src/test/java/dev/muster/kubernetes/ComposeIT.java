package dev.muster.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterProcess;
import dev.muster.cluster.Ports;
import dev.muster.release.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/** Runs the scripts of the Compose file, with a directory for each volume. */
@Tag("release")
class ComposeIT {
  @TempDir Path volumes;
  private JsonNode services;
  private Shell shell;

  @BeforeEach
  void readTheFile() throws Exception {
    // Unlike Jackson, SnakeYAML resolves merge keys.
    Object compose = new Yaml().load(Files.readString(Path.of("examples", "compose.yaml")));
    services = new ObjectMapper().valueToTree(compose).path("services");
    shell = new Shell(volumes, Map.of());
    shell.run("mkdir setup backups n1 n2 n3");
  }

  @Test
  void aNewClusterKeepsItsKeysAndNeverFallsBackToPlainText() throws Exception {
    setUp("");
    String files = shell.run("cat setup/master.keys setup/n1/*");
    assertTrue(nodeEnvironment("").get("MUSTER_BACKUP_DIR").endsWith("/backups"));
    shell.run("mkdir n1/raft");
    setUp("");
    assertEquals(files, shell.run("cat setup/master.keys setup/n1/*"));

    shell.run("rm -r setup/*");
    setUp("");
    assertEquals("", shell.run("ls setup"));
    assertFalse(nodeEnvironment("").containsKey("MUSTER_INSECURE_PLAIN_HTTP"));
  }

  @Test
  void anExistingClusterKeepsItsModeUntilItAdoptsTlsWithItsOwnKey() throws Exception {
    shell.run("mkdir n2/raft");
    setUp("");
    assertEquals("true", nodeEnvironment("").get("MUSTER_INSECURE_PLAIN_MEMBERS"));

    setUp("true");
    String key = "own:" + Base64.getEncoder().encodeToString(new byte[32]);
    int port = Ports.free();
    try (var node = new MusterProcess("n1", volumes.resolve("n1"), volumes.resolve("logs"))) {
      nodeEnvironment(key).forEach(node::environment);
      node.set("quarkus.http.ssl-port", Integer.toString(port)).start();
      String request =
          "curl -s --cacert setup/https-ca.crt -H \"Authorization: Bearer $(cat setup/first-token)\" https://127.0.0.1:%d/api/v1/access/me || true"
              .formatted(port);
      Await.until(
          MusterProcess.READY_WITHIN,
          node::output,
          () -> {
            assertTrue(node.isAlive(), node::output);
            return shell.run(request).contains("\"admin\"");
          });
    }
  }

  private void setUp(String adopt) throws Exception {
    shell.run(
        "muster() { java -jar %s \"$@\"; }\nADOPT_TLS=%s\n%s"
            .formatted(MusterProcess.jar(), adopt, script("setup")));
  }

  /** Returns the settings that the script of n1 gives to the server. */
  private Map<String, String> nodeEnvironment(String keys) throws Exception {
    String script =
        script("n1").replace("exec muster \"$@\"", "env | grep -E '^(MUSTER|QUARKUS)_'");
    return shell
        .run("export MUSTER_NODE_NAME=n1 MUSTER_SECRETS_KEYS=" + keys + "\n" + script)
        .lines()
        .map(line -> line.split("=", 2))
        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
  }

  /** Returns a service's script, with the directories of its volumes for their mount points. */
  private String script(String service) {
    String script = services.path(service).at("/entrypoint/2").asText().replace("$$", "$");
    for (JsonNode volume : services.path(service).path("volumes")) {
      String[] parts = volume.asText().split(":", 3);
      script = script.replaceAll("(?<=[ =>])" + parts[1] + "\\b", volumes + "/" + parts[0]);
    }
    return script.replace(" /nodes/", " " + volumes + "/");
  }
}
