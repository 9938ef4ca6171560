package dev.muster.cli.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.certificate.Certificates;
import dev.muster.certificate.Validity;
import dev.muster.cli.Cli;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.output.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SetupCommandTest {
  @TempDir Path directory;

  @Test
  void printsTheNextCommandsButNoSecret() throws IOException {
    Path prod = directory.resolve("my prod");
    String first = exits(0, "setup", prod.toString(), "n1@10.0.0.1");
    assertFalse(first.contains(Files.readString(prod.resolve("first-token")).strip()));

    String added = exits(0, "setup", prod.toString(), "n2@10.0.0.2", "--json");
    assertEquals(
        List.of(
            "muster-install " + directory + "/my\\ prod/n2 root@10.0.0.2",
            "source " + directory + "/my\\ prod/admin.env",
            "muster cluster add n2 10.0.0.2:7800",
            "muster cluster make-voter n2",
            "muster cluster"),
        ApiClient.JSON.readTree(added).path("next").valueStream().map(JsonNode::asText).toList());
    assertTrue(exits(0, "setup", prod.toString()).contains("up to date"));
  }

  @Test
  void invalidArgumentsExitWith2AndOtherFailuresWith1() throws IOException {
    String forgotten = directory.resolve("n1@10.0.0.1").toString();
    assertTrue(exits(2, "setup", forgotten, "n2@10.0.0.2").contains("looks like a node"));
    assertTrue(exits(2, "setup", directory.toString(), "n1@a", "--https-name=a/b").contains("a/b"));
    String file = Files.createFile(directory.resolve("file")).toString();
    assertTrue(exits(1, "setup", file, "n1@a").contains("is not a directory"));
  }

  @Test
  void daysSetsTheLifetimeOfCertificates() throws Exception {
    assertTrue(exits(2, "setup", directory.toString(), "n1@a", "--days=0").contains("one day"));
    assertFalse(exits(0, "setup", directory.toString(), "n1@a", "--days=3600").contains("expires"));
    for (String file : List.of("n1/https.crt", "n1/member.crt")) {
      Validity validity =
          Validity.of(Certificates.parse(Files.readAllBytes(directory.resolve(file))).get(0));
      assertEquals(3_600, Duration.between(validity.start(), validity.end()).toDays());
    }
  }

  @Test
  void thePortAndTheBackupDirectoryReachAddedNodesToo() throws IOException {
    String[] first = {"n1@a", "n2@b", "--https-port=443", "--backup-dir=/mnt/backups"};
    setUp(0, first);
    assertTrue(setUp(0, first).contains("muster-install"));
    setUp(0, "n3@c");
    for (String file : List.of("n1/muster.env", "n3/muster.env")) {
      assertEquals(
          List.of("QUARKUS_HTTP_SSL_PORT=443", "MUSTER_BACKUP_DIR=/mnt/backups"),
          read(file).lines().filter(line -> line.matches(".*(PORT|BACKUP).*")).toList());
    }
    assertTrue(read("admin.env").contains("'https://a:443,https://b:443'"));

    assertTrue(setUp(2, "--https-port=444").contains("/etc/muster/muster.env"));
    assertTrue(setUp(2, "n4@d", "--https-port=7800").contains("replication"));
    assertTrue(setUp(2, "n4@d", "--https-port=65536").contains("65535"));
    assertTrue(setUp(2, "n4@d", "--backup-dir=backups").contains("absolute path"));
    assertFalse(Files.exists(directory.resolve("n4")));
  }

  @Test
  void aRemovedNodeStaysAwayAndKeepsItsFiles() throws IOException {
    setUp(0, "n1@a", "n2@a.b", "n3@[fd00::3]");
    String key = read("n1/https.key");
    assertTrue(setUp(2, "--remove=n1", "--renew").contains("a run of its own"));
    setUp(0, "--remove=n1");
    setUp(0, "--remove=n3");

    assertFalse(setUp(0, "--renew").contains("n1/"));
    assertFalse(Files.exists(directory.resolve("n1")));
    assertTrue(read("admin.env").contains("MUSTER_URL='https://a.b:8443'"));
    try (var kept = Files.newDirectoryStream(directory, "n1.removed-*")) {
      assertEquals(key, Files.readString(kept.iterator().next().resolve("https.key")));
    }
    assertTrue(setUp(2, "--remove=n1").contains("not one of the nodes"));
    assertTrue(setUp(2, "--remove=n2").contains("only node"));
  }

  @Test
  void aNewClusterTakesTheMasterKeysOfAnOldOne(@TempDir Path old) throws IOException {
    exits(0, "setup", old.toString(), "n1@a");
    String notKeys = "--master-keys=" + old.resolve("first-token");
    assertFalse(
        setUp(1, "n1@b", notKeys).contains(Files.readString(old.resolve("first-token")).strip()));
    assertFalse(Files.exists(directory.resolve("master.keys")));

    String keys = "--master-keys=" + old.resolve("master.keys");
    setUp(0, "n1@b", keys);
    setUp(0, "n1@b", keys);
    assertEquals(Files.readString(old.resolve("master.keys")), read("n1/master.keys"));
    assertTrue(setUp(2, "n1@b", notKeys).contains("has master keys already"));
  }

  private String setUp(int code, String... arguments) {
    Stream<String> command = Stream.of("setup", directory.toString());
    return exits(code, Stream.concat(command, Stream.of(arguments)).toArray(String[]::new));
  }

  private String read(String file) throws IOException {
    return Files.readString(directory.resolve(file));
  }

  private static String exits(int code, String... arguments) {
    var output = new ByteArrayOutputStream();
    var stream = new PrintStream(output, true, UTF_8);
    var cli = new Cli(Map.of(), stream, stream, new Terminal.Attached(false, false), () -> {});
    assertEquals(code, cli.execute(arguments), () -> output.toString(UTF_8));
    return output.toString(UTF_8);
  }
}
