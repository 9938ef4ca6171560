package dev.muster.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.output.Terminal;
import io.restassured.RestAssured;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Runs commands against the test server, in a new namespace for each test. */
public abstract class CliFixture {
  private static final AtomicInteger NAMESPACES = new AtomicInteger();

  public final Map<String, String> environment = new HashMap<>();
  public String namespace;
  public Path directory;
  public Terminal.Attached attached = new Terminal.Attached(false, true);

  public record Run(int exit, String out, String err) {
    public JsonNode json() throws IOException {
      return ApiClient.JSON.readTree(out);
    }
  }

  @BeforeEach
  protected void createNamespace(@TempDir Path temporary) {
    directory = temporary;
    namespace = "cli-" + NAMESPACES.incrementAndGet();
    environment.putAll(Map.of("MUSTER_URL", url(), "MUSTER_NAMESPACE", namespace));
    ok("namespace", "create", namespace);
  }

  public static String url() {
    return "http://127.0.0.1:" + RestAssured.port;
  }

  /** Returns the last line of a command that has changed something or found nothing. */
  protected String usedNamespace() {
    return "Used namespace '" + namespace + "'.\n";
  }

  protected String api(String path) {
    return "/api/v1/namespaces/" + namespace + path;
  }

  protected Run run(ByteArrayOutputStream out, String... arguments) {
    return run(out, new ByteArrayOutputStream(), arguments);
  }

  protected Run run(ByteArrayOutputStream out, ByteArrayOutputStream err, String... arguments) {
    int exit =
        new Cli(
                environment,
                new PrintStream(out, true, UTF_8),
                new PrintStream(err, true, UTF_8),
                attached,
                null)
            .execute(arguments);
    return new Run(exit, out.toString(UTF_8), err.toString(UTF_8));
  }

  protected Run exits(int code, String... arguments) {
    Run run = run(new ByteArrayOutputStream(), arguments);
    assertEquals(code, run.exit, run::toString);
    return run;
  }

  protected Run ok(String... arguments) {
    return exits(0, arguments);
  }

  protected CompletableFuture<Run> background(ByteArrayOutputStream out, String... arguments) {
    return CompletableFuture.supplyAsync(
        () -> run(out, arguments), task -> new Thread(task).start());
  }

  protected String file(String name, String content) throws IOException {
    Files.createDirectories(directory.resolve(name).getParent());
    return Files.writeString(directory.resolve(name), content).toString();
  }

  public static void assertContains(String expected, String actual) {
    assertTrue(actual.contains(expected), actual);
  }
}
