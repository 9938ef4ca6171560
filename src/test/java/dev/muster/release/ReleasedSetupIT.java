package dev.muster.release;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.Await;
import dev.muster.cluster.MusterProcess;
import dev.muster.cluster.Ports;
import dev.muster.setup.ClusterSetup;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that this version works with the files that an earlier release's {@code muster setup}
 * wrote. See {@link ReleasedData}. Each node has its own loopback address.
 */
@Tag("extended")
@EnabledOnOs(OS.LINUX)
class ReleasedSetupIT {
  private final String httpsPort = Integer.toString(Ports.free());
  private final String memberPort = Integer.toString(Ports.free());
  private final List<MusterProcess> nodes = new ArrayList<>();

  @TempDir private Path directory;

  @AfterEach
  void stop() {
    nodes.forEach(MusterProcess::close);
  }

  @ParameterizedTest
  @ValueSource(strings = {"e53801dc", "7ea97670"})
  void formsASecuredClusterInWhichOneNodeHasRenewedCertificates(String release) throws Exception {
    Path prod = unpack(release, "prod");
    // This writes nothing until the fixture's certificates are about to expire.
    ClusterSetup.run(prod, List.of(), List.of(), false, Instant.now());
    Path renewed = unpack(release, "renewed");
    ClusterSetup.run(renewed, List.of(), List.of(), true, Instant.now());

    start(prod.resolve("n1"));
    start(prod.resolve("n2"));
    start(renewed.resolve("n3"));

    Shell shell = ReleasedData.shell(directory);
    shell.run("sed -i s/:8443/:" + httpsPort + "/g prod/admin.env");
    for (int i = 1; i <= nodes.size(); i++) {
      String request = curl(i, "access/me -H \"Authorization: Bearer $MUSTER_TOKEN\"");
      Await.until(
          MusterProcess.READY_WITHIN,
          () -> "a node accepts the first token: " + request,
          () -> shell.run(request).equals("200"));
      assertEquals("401", shell.run(curl(i, "namespaces")));
    }
    shell.run("source prod/admin.env; echo 'password: a' | $muster config put db.yaml - --secret");
    assertEquals(
        "200",
        shell.run(
            curl(
                3,
                "namespaces/default/configs/db.yaml?consistency=linearizable"
                    + " -H \"Authorization: Bearer $MUSTER_TOKEN\"")));
    assertEquals("password: a\n", Files.readString(directory.resolve("response")));
  }

  private Path unpack(String release, String name) throws IOException {
    Path fixture = ReleasedData.FIXTURES.resolve(release).resolve("setup.zip");
    try (FileSystem zip = FileSystems.newFileSystem(fixture)) {
      ReleasedData.copy(zip.getPath("prod"), directory.resolve(name));
    }
    return directory.resolve(name);
  }

  /** Starts a node with its {@code muster.env}. Only the ports and the host's paths differ. */
  private void start(Path files) throws IOException {
    String name = files.getFileName().toString();
    Path logs = Path.of("target", "cluster-logs", "ReleasedSetupIT");
    var node = new MusterProcess(name, directory.resolve(name), logs);
    nodes.add(node);
    for (String line : Files.readAllLines(files.resolve("muster.env"))) {
      String[] setting =
          line.replace(":7800", ":" + memberPort)
              .replace("/etc/muster/credentials", files.toString())
              .replace("/var/lib/muster", node.data().toString())
              .split("=", 2);
      node.environment(setting[0], setting[1]);
    }
    // Unlike the usual command of a test's node, this one overrides neither its name nor its host.
    node.command(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-Dmuster.data.dir=" + node.data(),
                "-Dquarkus.http.ssl-port=" + httpsPort,
                "-Dmuster.zookeeper.enabled=false",
                "-Dmuster.nacos.enabled=false",
                "-jar",
                MusterProcess.jar().toString()))
        .start();
  }

  /** Returns a script that prints a request's status, and saves its body as {@code response}. */
  private String curl(int node, String request) {
    return """
    source prod/admin.env
    curl -s -m 30 -o response -w '%%{http_code}' --cacert "$MUSTER_CA_FILE" https://127.0.0.%d:%s/api/v1/%s || true
    """
        .formatted(node, httpsPort, request);
  }
}
