package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the code blocks of the README, the configuration guide and the recipes against one node. */
@Tag("extended")
class RecipesIT {
  private static final Path RECIPES = Path.of("docs/guides/recipes.md");
  private static final Pattern BLOCK = Pattern.compile("(?s)```\\w+\n(.*?)```");
  private static final String SHOP = "/api/v1/namespaces/shop";
  private static final MusterClient CLIENT = new MusterClient(Duration.ofSeconds(30));

  @TempDir static Path directory;
  private static MusterProcess node;

  @BeforeAll
  static void start() throws IOException {
    node = new MusterProcess("n1", directory.resolve("data"), directory);
    node.set("muster.backup.dir", directory.resolve("backups").toString());
    node.start().awaitReady();
    CLIENT.put(node.uri(), SHOP, "").expect(201);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void readmePublishesAFileAndRegistersAService() throws Exception {
    Walkthrough readme = Walkthrough.ofReadme(node.uri());
    readme.assertPrinted(shell(readme.script()));
  }

  @Test
  void configurationGuidePrintsWhatItShows() throws Exception {
    String page = Files.readString(Path.of("docs/guides/configuration-items.md"));
    // As the guide says, a diff exits with 3.
    page = page.replaceFirst("muster .* diff .*", "$0 || test \\$? = 3");
    Walkthrough guide = Walkthrough.at(node.uri(), "guide", page);
    guide.assertPrinted(shell(guide.script()));
  }

  @Test
  void flagdGetsAChangedFlagWithItsNextPoll() throws Exception {
    String namespace = block(RECIPES, "ns=");
    shell(namespace + block(RECIPES, "\"variants\""));
    // A function stands in for flagd and prints the URL that it would poll.
    String flagd = "flagd() { echo; jq -r '.[0].uri' <<< \"$3\"; }\n";
    String output = shell(namespace + flagd + block(RECIPES, "flagd start")).strip();
    String path = output.substring(output.lastIndexOf('\n') + 1).replace(node.uri().toString(), "");
    String variant = "/flags/new-checkout/defaultVariant";

    MusterClient.Response first = pollAsFlagd(path).expect(200);
    assertEquals("application/json", first.headers().firstValue("Content-Type").orElseThrow());
    assertEquals("off", first.json().at(variant).asText());
    pollAsFlagd(path, "If-None-Match", first.etag()).expect(304);

    shell(namespace + block(RECIPES, "-X PATCH"));
    MusterClient.Response changed = pollAsFlagd(path, "If-None-Match", first.etag()).expect(200);
    assertEquals("on", changed.json().at(variant).asText());
  }

  @Test
  void rcloneStoresBackupsEncryptedAndFetchesThemIntact() throws Exception {
    Path backups = directory.resolve("backups");
    // An attempt that fails while the node starts is repeated a minute later.
    Await.that("the first scheduled backup")
        .atMost(Duration.ofMinutes(2))
        .until(() -> files(backups).stream().anyMatch(file -> file.toString().endsWith(".backup")));
    Path backup = files(backups).get(0);
    Files.writeString(backups.resolve("next.backup.1.partial"), "unfinished");
    String copy = block(RECIPES, "rclone copy ").replace("/var/backups/muster", backups.toString());

    shell(block(RECIPES, "rclone config") + copy + copy + block(RECIPES, "rclone lsf"));

    assertEquals(-1, Files.mismatch(backup, directory.resolve("muster.backup")));
    List<Path> stored = files(directory.resolve("offsite"));
    assertEquals(1, stored.size(), stored.toString());
    assertFalse(Files.readString(stored.get(0), StandardCharsets.ISO_8859_1).contains("MUSTERBK"));
  }

  /** Sends the headers of flagd's HTTP sync, which repeats {@code Accept}. */
  private static MusterClient.Response pollAsFlagd(String path, String... condition)
      throws IOException {
    Stream<String> accept = Stream.of("Accept", "application/json", "Accept", "application/yaml");
    String[] headers = Stream.concat(accept, Stream.of(condition)).toArray(String[]::new);
    return CLIENT.get(node.uri(), path, headers);
  }

  /** Returns the page's first code block that contains the text, with the node's address. */
  private static String block(Path page, String text) throws IOException {
    return BLOCK
        .matcher(Files.readString(page))
        .results()
        .map(found -> found.group(1))
        .filter(code -> code.contains(text))
        .findFirst()
        .orElseThrow(() -> new AssertionError(page + " has no code block with " + text))
        .replace("http://127.0.0.1:8080", node.uri().toString());
  }

  /** Returns the script's output, and fails if a command or an HTTP request fails. */
  private static String shell(String script) throws IOException, InterruptedException {
    String commands =
        """
        curl() { command curl --fail-with-body --no-progress-meter "$@"; }
        muster() { "$JAVA" -XX:TieredStopAtLevel=1 -jar "$JAR" "$@"; }
        """;
    ProcessBuilder builder =
        new ProcessBuilder("timeout", "120", "bash", "-euo", "pipefail", "-c", commands + script)
            .directory(directory.toFile())
            .redirectErrorStream(true);
    Map<String, String> variables = builder.environment();
    variables.put("JAVA", Path.of(System.getProperty("java.home"), "bin", "java").toString());
    variables.put("JAR", MusterProcess.jar().toAbsolutePath().toString());
    variables.put("MUSTER_URL", node.uri().toString());
    variables.put("RCLONE_CONFIG", directory.resolve("rclone.conf").toString());
    variables.put("STORAGE", directory.resolve("offsite").toString());
    variables.put("PASSWORD", "correct horse battery staple");
    Process shell = builder.start();
    String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, shell.waitFor(), script + "\n" + output);
    return output;
  }

  private static List<Path> files(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.toList();
    }
  }
}
