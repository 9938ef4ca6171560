package dev.muster.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterProcess;
import dev.muster.cluster.Ports;
import dev.muster.cluster.Prerequisites;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code muster-install --single} on one of the simulated {@link Hosts}. */
@Tag("release")
class SingleInstallIT {
  private static final MusterClient CLIENT = new MusterClient(MusterProcess.READY_WITHIN);
  private static final String INSTALL = "sh /mnt/muster/bin/muster-install --single";
  private static final String TOKEN_FILE = "/var/lib/muster/data/admin-token";
  private static final String NAMESPACES = "/api/v1/namespaces";

  private final int port = Ports.free();
  private final URI node = URI.create("http://127.0.0.1:" + port);
  @TempDir Path directory;
  private Shell shell;
  private MusterProcess host;

  @BeforeEach
  void boot() throws Exception {
    Prerequisites.require("root".equals(System.getProperty("user.name")), "root");
    String path = Hosts.SCRIPTS + ":" + System.getenv("PATH");
    shell = new Shell(directory, Map.of("HOSTS", directory.toString(), "PATH", path));
    host = Hosts.boot("127.0.0.1", directory);
    shell.run(
        """
        mkdir muster
        ln -s %s/{bin,jvm,systemd} muster
        ln -s %s muster/lib
        tar -ch muster | ssh 127.0.0.1 'tar -x -C /mnt; chmod +x /mnt/muster/bin/*; mkdir /etc/muster'
        printf '%%s\\n' QUARKUS_HTTP_PORT=%d MUSTER_ZOOKEEPER_ENABLED=false JAVA_OPTS=-Xmx256m |
          ssh 127.0.0.1 'cat >/etc/muster/muster.env'
        """
            .formatted(
                Path.of("src/main/dist").toAbsolutePath(), MusterProcess.jar().getParent(), port));
  }

  @AfterEach
  void stop() {
    if (host != null) {
      host.close();
    }
  }

  @Test
  void aNewNodeRequiresATokenThatASecondRunKeeps() throws Exception {
    String output = onHost(INSTALL);
    assertTrue(output.contains(TOKEN_FILE), output);
    String token = onHost("cat " + TOKEN_FILE).strip();
    assertFalse(output.contains(token));
    onHost("! setpriv --reuid nobody --clear-groups cat " + TOKEN_FILE);

    String files = "cat /etc/muster/muster.env " + TOKEN_FILE;
    String before = onHost(files);
    onHost(INSTALL);
    assertEquals(before, onHost(files));
    CLIENT.get(node, NAMESPACES).expect(401);
    CLIENT.get(node, NAMESPACES, "Authorization", "Bearer " + token).expect(200);
  }

  @Test
  void aStoppedNodeWithoutTokensKeepsItsMode() throws Exception {
    onHost("cp /mnt/muster/systemd/muster.service /etc/systemd/system");
    assertFalse(onHost(INSTALL).contains(TOKEN_FILE));
    CLIENT.get(node, NAMESPACES).expect(200);
  }

  @Test
  void checksTheJavaOfTheServiceInsteadOfRoots() throws Exception {
    onHost("printf \"JAVA_HOME=\\\"/own jdk\\\"\\r\\n\" >>/etc/muster/muster.env");
    String output = onHost("! " + INSTALL);
    assertTrue(output.contains("/own jdk/bin/java was not found"), output);
    onHost("test ! -e /etc/systemd/system/muster.service");

    onHost("sed -i /JAVA_HOME/d /etc/muster/muster.env");
    assertTrue(onHost("JAVA_HOME=/missing " + INSTALL).contains("The node has started."));
  }

  private String onHost(String command) throws Exception {
    return shell.run("ssh 127.0.0.1 '" + command + "'");
  }
}
