package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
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

  private final List<Process> programs = new ArrayList<>();

  @BeforeAll
  static void start() throws IOException {
    node = new MusterProcess("n1", directory.resolve("data"), directory);
    node.set("muster.backup.dir", directory.resolve("backups").toString());
    node.start().awaitReady();
    CLIENT.put(node.uri(), SHOP, "").expect(201);
  }

  @AfterEach
  void stopPrograms() throws InterruptedException {
    for (Process program : programs) {
      program.destroyForcibly().waitFor();
    }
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

  @Test
  void nodeAppliesChangesAndHaltsABadCanary() throws Exception {
    Path output = launch("node", "web.mjs", block(RECIPES, "await fetch"));
    // The padding makes the response compressed, which changes the form of its ETag.
    String padded = "{\"retries\": 3, \"padding\": \"" + "x".repeat(2_000) + "\"}";
    CLIENT.put(node.uri(), SHOP + "/configs/web.json", padded).expect(201);
    Await.until(
        "the report of the first value",
        () -> {
          var reports = CLIENT.get(node.uri(), SHOP + "/reports/web.json").json();
          return reports.at("/reports/0/result").asText().equals("applied");
        });

    String rollout = SHOP + "/rollouts/web.json";
    CLIENT.put(node.uri(), rollout + "?clients=web-1", "{\"retries\": \"banana\"}").expect(201);

    Await.until("the return to the first value", () -> Files.readAllLines(output).size() >= 2);
    assertEquals(List.of("retries: 3", "retries: 3"), Files.readAllLines(output));
    var halted = CLIENT.get(node.uri(), rollout).json().get("rollout");
    assertEquals("halted", halted.get("state").asText());
    assertTrue(halted.get("why").asText().contains("retries is not an integer"), halted::toString);
  }

  @Test
  void pythonRegistersAndFindsAService() throws Exception {
    Map<String, ?> payment = Map.of("address", "10.0.0.8", "port", 8443, "ttlSeconds", 600);
    CLIENT.putJson(node.uri(), SHOP + "/services/payment/instances/p2", payment).expect(201);

    var standby = Map.of("address", "10.0.0.7", "port", 8443, "ttlSeconds", 600, "weight", 0);
    CLIENT.putJson(node.uri(), SHOP + "/services/payment/instances/p0", standby).expect(201);

    Path output = launch("python3", "worker.py", block(RECIPES, "urlopen"));

    Await.until("a call", () -> Files.readString(output).contains("calling 10.0.0.8:8443"));
    assertFalse(Files.readString(output).contains("10.0.0.7"), "the standby has got a call");
    var worker = CLIENT.get(node.uri(), SHOP + "/services/worker/instances/worker-1").expect(200);
    assertTrue(worker.text().contains("10.0.0.9"), worker::toString);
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

  /** Starts a program that runs until the test ends, and returns the file with its output. */
  private Path launch(String interpreter, String name, String source) throws IOException {
    Path file = Files.writeString(directory.resolve(name), source);
    Path output = directory.resolve(name + ".log");
    ProcessBuilder builder =
        new ProcessBuilder(interpreter, file.toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().put("NO_COLOR", "1");
    programs.add(builder.start());
    return output;
  }

  private static List<Path> files(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.toList();
    }
  }
}
