package dev.muster.cli.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpHandler;
import dev.muster.cli.CliFixture;
import dev.muster.cli.StubServer;
import dev.muster.cli.output.Terminal;
import dev.muster.config.transfer.TransferLimits;
import io.quarkus.test.junit.QuarkusTest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Exports, imports, and saves backups. */
@QuarkusTest
class ArchiveCommandsTest extends CliFixture {
  private Path target;

  @BeforeEach
  void publish() throws IOException {
    ok("config", "put", "web/cart.yaml", file("a", "pool: 8\n"));
    ok("config", "put", "rules", file("a", "{}"), "--type", "application/json");
    target = Files.createDirectory(directory.resolve("saved")).resolve("shop");
  }

  @Test
  void anExportIsImportedElsewhere() throws IOException {
    String zip = target.toString();
    assertContains("Exported 2 items of namespace " + namespace, ok("export", zip).out());
    assertEquals(
        1, ok("export", zip + "2", "--prefix", "web/", "--json").json().path("items").asInt());

    ok("namespace", "create", namespace + "-copy");
    environment.put("MUSTER_NAMESPACE", namespace + "-copy");
    assertContains("Exported 0 items", ok("export", zip + "3").out());
    assertContains("not yet applied: 2 created", ok("import", zip, "--dry-run").out());
    assertContains("Applied: 2 created", ok("import", zip, "-m", "Copy").out());
    assertContains("2 unchanged", ok("import", zip).out());
    assertEquals(
        "application/json",
        ok("config", "get", "rules", "--json").json().path("contentType").asText());
    assertContains("--allow delete", exits(3, "import", zip + "3", "--prune").err());
    assertContains("Opened change request", ok("import", zip + "2", "--prune", "--review").out());
  }

  @Test
  void anExportGoesToAPipeButNotToATerminal() throws IOException {
    ok("export", target.toString());
    var piped = new ByteArrayOutputStream();
    assertContains("Exported 2 items", run(piped, "export", "-").err());
    assertArrayEquals(Files.readAllBytes(target), piped.toByteArray());

    attached = new Terminal.Attached(true, true);
    assertEquals("", exits(1, "export", "-").out());
    assertEquals("", exits(1, "export", "-", "--json").out());
  }

  @ParameterizedTest
  @ValueSource(strings = {"export", "backup save"})
  void aFailedDownloadLeavesTheEarlierFile(String command) throws IOException {
    assertFalse(ok(arguments(command, target)).out().contains("replacing"));
    assertContains("replacing the earlier file", ok(arguments(command, target)).out());
    byte[] good = Files.readAllBytes(target);
    byte[] most = Arrays.copyOf(good, good.length - 10);
    List<HttpHandler> faults =
        List.of(
            exchange -> StubServer.respond(exchange, most, 10),
            exchange -> StubServer.respond(exchange, most, 0),
            exchange -> StubServer.respond(exchange, "<html>Please sign in.</html>"));
    for (HttpHandler fault : faults) {
      try (var server = new StubServer(fault)) {
        environment.put("MUSTER_URL", server.url());
        assertContains("nothing was written", exits(1, arguments(command, target)).err());
      }
      assertArrayEquals(good, Files.readAllBytes(target));
      try (Stream<Path> files = Files.list(target.getParent())) {
        assertEquals(List.of(target), files.toList());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"export", "backup save"})
  void aDownloadReplacesNoLinkOrDirectory(String command) throws IOException {
    Files.createSymbolicLink(target, directory.resolve("a"));
    assertContains("regular file", exits(1, arguments(command, target)).err());
    assertContains("regular file", exits(1, arguments(command, directory)).err());
    assertTrue(Files.isSymbolicLink(target));
  }

  @Test
  void importHasTheOptionsThatTheErrorsRecommend() throws IOException {
    String zip =
        zip(
            Map.of(
                "main/a.yaml", "version: @project.version@".getBytes(UTF_8),
                "main/b.properties", "city=Köln".getBytes(ISO_8859_1)));
    String errors = exits(1, "import", zip).err();
    assertContains("invalid=keep", errors);
    assertContains("charset", errors);
    ok("import", zip, "--invalid=keep", "--charset=ISO-8859-1", "--root=main", "--under=old");
    assertEquals(
        "text/x-java-properties; charset=ISO-8859-1",
        ok("config", "get", "old/b.properties", "--json").json().path("contentType").asText());

    zip(Map.of("main/DEFAULT_GROUP/a.yaml", "a: 1".getBytes(UTF_8)));
    ok("import", zip, "--format=directory");
    assertEquals("a: 1", ok("config", "get", "main/DEFAULT_GROUP/a.yaml").out());

    byte[] items = "[{\"key\": \"a\", \"value\": \"1\"}]".getBytes(UTF_8);
    zip(
        Map.of(
            "ann/pay/DEV/pay+default+application.properties", items,
            "ann/pay/PRO/pay+default+application.properties", items));
    assertContains("environment", exits(1, "import", zip, "--format=apollo").err());
    assertContains("1 created", ok("import", zip, "--format=apollo", "--environment=PRO").out());
  }

  @Test
  void importReadsConsulsJsonAndRefusesWhatIsNoArchive() throws IOException {
    ok("import", file("kv.json", "[{\"key\": \"k\", \"value\": \"dg==\"}]"));
    assertEquals("v", ok("config", "get", "k").out());
    assertContains("'apply'", exits(1, "import", directory.toString()).err());
    exits(1, "import", file("empty.zip", ""), "--prune");
    try (var sparse = new RandomAccessFile(target.toFile(), "rw")) {
      sparse.setLength(TransferLimits.ARCHIVE_BYTES_MAX + 1L);
    }
    assertContains("archive limit", exits(1, "import", target.toString()).err());
  }

  private static String[] arguments(String command, Path file) {
    return Stream.concat(Stream.of(command.split(" ", -1)), Stream.of(file.toString()))
        .toArray(String[]::new);
  }

  private String zip(Map<String, byte[]> files) throws IOException {
    try (var zip = new ZipOutputStream(Files.newOutputStream(target))) {
      for (var file : files.entrySet()) {
        zip.putNextEntry(new ZipEntry(file.getKey()));
        zip.write(file.getValue());
      }
    }
    return target.toString();
  }
}
