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

  private static String exits(int code, String... arguments) {
    var output = new ByteArrayOutputStream();
    var stream = new PrintStream(output, true, UTF_8);
    var cli = new Cli(Map.of(), stream, stream, new Terminal.Attached(false, false), () -> {});
    assertEquals(code, cli.execute(arguments), () -> output.toString(UTF_8));
    return output.toString(UTF_8);
  }
}
