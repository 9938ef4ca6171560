package dev.muster.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.cluster.MusterProcess;
import dev.muster.cluster.Ports;
import dev.muster.cluster.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Installs a node with a backup disk, and restores its backup into a new setup with the commands of
 * docs/operations/backup.md. See {@link Hosts}.
 */
@Tag("release")
class HostRestoreIT {
  private static final String NODE = "n1@127.0.0.1";

  private final int httpsPort = Ports.free();
  private final int clusterPort = Ports.free();
  @TempDir Path directory;
  private Shell shell;

  @Test
  void aNewSetupReadsTheSecretsInAScheduledBackup() throws Exception {
    Prerequisites.require("root".equals(System.getProperty("user.name")), "root");
    String path =
        Hosts.SCRIPTS + ":" + directory.resolve("muster/bin") + ":" + System.getenv("PATH");
    shell = new Shell(directory, Map.of("HOSTS", directory.toString(), "PATH", path));
    shell.run(
        "mkdir muster; cp -r %s/{bin,jvm,systemd} muster; chmod +x muster/bin/*; ln -s %s muster/lib"
            .formatted(Path.of("src/main/dist").toAbsolutePath(), MusterProcess.jar().getParent()));

    try (MusterProcess host = Hosts.boot("127.0.0.1", directory)) {
      onHost("mkdir -p /mnt/disk/lost+found");
      install("prod", "muster setup prod " + NODE + " --backup-dir /mnt/disk");
      String additions = onHost("cat /etc/systemd/system/muster.service.d/*");
      assertEquals("[Service]\nReadWritePaths=\"-/mnt/disk\"\n", additions);
      await("source prod/admin.env; echo 'password: a' | muster config put db.yaml - --secret");
      onHost("rm -f /mnt/disk/*.backup");
      // The first of these backups may have begun before the secret was written.
      await("ssh 127.0.0.1 'test $(ls /mnt/disk/*.backup | wc -l) -ge 2'");
      shell.run("ssh 127.0.0.1 'cat $(ls /mnt/disk/*.backup | tail -1)' >muster.backup");
      onHost("systemctl stop muster");
      assertTrue(host.isAlive());
    }

    try (MusterProcess host = Hosts.boot("127.0.0.1", directory)) {
      install("new", block("--master-keys").replaceFirst("n1@.*n3@\\S+", NODE));
      shell.run(
          "ssh 127.0.0.1 'cat >/mnt/muster.backup; chmod 600 /mnt/muster.backup' <muster.backup");
      onHost("set -e; cd /mnt\n" + block("systemctl stop") + block("restore cluster"));
      onHost("systemctl start muster");
      shell.run("cp prod/first-token prod/admin.token");
      await(block("admin.token"));
      assertEquals(
          "password: a\n",
          shell.run(
              """
              source new/admin.env
              curl -sS --cacert "$MUSTER_CA_FILE" -H "Authorization: Bearer $MUSTER_TOKEN" \\
                "$MUSTER_URL/api/v1/namespaces/default/configs/db.yaml"
              """));
      assertTrue(host.isAlive());
    }
  }

  private void install(String name, String setup) throws Exception {
    shell.run(
        """
        %s --https-port %d
        printf '%%s\\n' MUSTER_ZOOKEEPER_ENABLED=false MUSTER_NACOS_ENABLED=false MUSTER_BACKUP_INTERVAL=2s \\
          'JAVA_OPTS=-Xmx256m -XX:TieredStopAtLevel=1' >>%s/n1/muster.env
        muster-install %3$s/n1 root@127.0.0.1
        """
            .formatted(setup.strip().replace(NODE, NODE + ":" + clusterPort), httpsPort, name));
  }

  private void await(String commands) {
    Await.until(
        MusterProcess.READY_WITHIN,
        () -> commands + " succeeds",
        () -> shell.run("{ " + commands.strip() + "; } && echo Done || true").endsWith("Done\n"));
  }

  private String onHost(String commands) throws Exception {
    return shell.run("ssh 127.0.0.1 '" + commands + "'");
  }

  /** Returns the page's first shell block that contains the text. */
  private static String block(String text) throws IOException {
    String page = Files.readString(Path.of("docs/operations/backup.md"));
    int position = page.indexOf(text);
    int start = page.lastIndexOf("```sh\n", position) + "```sh\n".length();
    return page.substring(start, page.indexOf("```", position));
  }
}
