package dev.muster.cli.config;

import static dev.muster.cli.CliFixture.assertContains;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.Cli;
import dev.muster.cli.CliFixture.Run;
import dev.muster.cli.output.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Validates directories while no server runs. In a file's text, {@code ;} is a line break. */
class ValidateCommandTest {
  private static final String POOL =
      "{\"properties\": {\"pool\": {\"type\": \"integer\", \"maximum\": 64}}}";

  @TempDir Path directory;
  @TempDir Path elsewhere;

  @Test
  void loadsEveryApplicationWithEachProfile() throws IOException {
    file("application.yaml", "region: east");
    file("cart.yaml", "muster.include: shared/db.yaml;url: ${db.host}/${region}");
    file("cart-prod.yaml", "pool: 16");
    file("till.yml", "a: 1;---;spring.config.activate.on-profile: qa;a: 2");
    file("shared/db.yaml", "db.host: db1");
    file("README.md", "a: [");
    file(".git/broken.yaml", "a: [");
    Run run = validate();
    assertEquals(new Run(0, "Files: 6, configurations: 4, errors: 0", ""), run);
  }

  @Test
  void reportsEveryErrorOnceWithItsFileAndLine() throws IOException {
    file("application.yaml", "a: 1;muster.include: shared/bd.yaml");
    file("cart.yaml", "a: 1;b: 2;a: 3");
    file("till.yaml", "a: 2");
    file("data.json", "{;;x}");
    assertEquals(List.of("application.yaml:2", "cart.yaml:3", "data.json:3"), errors());
    assertContains(directory.resolve("cart.yaml") + ":3: ", validate().out());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          cart-prod.yaml       | b: 1;muster.include: gone.yaml                           | 2
          application-qa.yaml  | muster.include: gone.yaml                                | 1
          cart-prod.yaml       | muster.include: cart-prod.yaml                           | 1
          cart-prod.properties | b=${c};c=${b}                                            | 1
          cart.yml             | b: 1;---;spring.config.activate.on-profile: qa;muster.include: gone.yaml   | 4
          cart.yml             | b: 1;---;spring.config.activate.on-cloud-platform: heroku;muster.include: gone.yaml | 4
          cart-prod.yaml       | - a list                                                 | 1
          .muster.yaml         | items:;  gone.yaml: {}                                   | 2
          """)
  void findsWhatOnlySomeReadersWouldMeet(String name, String text, int line) throws IOException {
    file("cart.yaml", "a: 1");
    file(name, text);
    assertEquals(List.of(name + ":" + line), errors());
  }

  @Test
  void loadsVariantsAndDefaultsWithoutAnApplication() throws IOException {
    file("application+eu.yaml", "muster.include: gone.yaml");
    file(".muster.yaml", "items: {application+eu.yaml: {labels: {for.region: eu}}}");
    assertEquals(List.of("application+eu.yaml:1"), errors());
  }

  @Test
  void anInvalidFileCausesNoOtherErrors() throws IOException {
    file("cart.yaml", "muster.include: shared/db.yaml;db.hosts: a;url: ${db.host}");
    file("shared/db.yaml", "db.host: a;db.host: b");
    assertEquals(List.of("shared/db.yaml:2"), errors());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          url: ${db.hots}                                        | true
          url: x${db.hos}x                                       | true
          url: ${first:${db.Host}}                               | true
          url: ${DB_USRE}                                        | true
          url: ${new-checkout};newCheckout: 1                    | true
          url: ${new-checkout};newCheckout: 1;spring.main.a: 1   | false
          url: ${db.hots:localhost}                              | false
          url: \\${db.hots}                                      | false
          url: ${db.port}                                        | false
          url: ${DB_HOST}                                        | false
          url: ${URL}                                            | false
          url: ${DB_USER}                                        | false
          url: ${url};urls: a                                    | false
          url: ${db.ghost}                                       | false
          url: ${db.host2}                                       | false
          """)
  void onlyAReferenceThatIsATypoIsAnError(String text, boolean isError) throws IOException {
    file("cart.yaml", "db.host: a;" + text);
    assertEquals(
        isError ? List.of("cart.yaml:2") : List.of(), errors("--variable", "DB_USER,db.ghost"));
  }

  @Test
  void aTypoNamesTheKeyAndTheWayOn() throws IOException {
    file("cart.yaml", "url: ${db.hots}");
    file("cart-prod.yaml", "db.host: a");
    assertContains(
        "Did you mean ${db.host}? If it comes from elsewhere, pass --variable db.hots.",
        validate().out());
  }

  @Test
  void aDeclaredSecretCanBeIncluded() throws IOException {
    file("cart.yaml", "muster.include: secrets/db.json");
    assertEquals(List.of("cart.yaml:1"), errors());
    assertContains("pass --secret secrets/db.json.", validate().out());
    assertEquals(List.of(), errors("--secret", "secrets/db.json"));
    assertEquals(List.of("cart.yaml:1"), errors("--secret", "cart.yaml"));
  }

  @Test
  void aFileThatIsMarkedSecretNeedsNoMasterKey() throws IOException {
    file("cart.yaml", "muster.include: gone.yaml");
    file(".muster.yaml", "items: {cart.yaml: {secret: true}}");
    assertEquals(List.of("cart.yaml:1"), errors());
  }

  @Test
  void checksTheSchemasOfItemsAndFolders() throws IOException {
    Path schema = Files.writeString(elsewhere.resolve("pool.json"), POOL);
    file("cart.yaml", "a: 1;pool: 640");
    file("shared/db.properties", "pool=65");
    file("shared/mail.yaml", "pool: 64");
    assertEquals(List.of(), errors());
    assertEquals(
        List.of("cart.yaml:2", "shared/db.properties:1"),
        errors("--schema", "cart.yaml=" + schema, "--schema", "shared/=" + schema));
  }

  @Test
  void aSchemaThatChecksNothingIsAnError() throws IOException {
    Path schema = Files.writeString(elsewhere.resolve("pool.json"), POOL);
    file("shared/db.yaml", "pool: 1");
    assertEquals(List.of(schema + ":0"), errors("--schema", "shared=" + schema));
    Files.writeString(schema, "{\n[");
    assertEquals(List.of(schema + ":2"), errors("--schema", "shared/=" + schema));
  }

  @Test
  void readsFilesInTheNamedCharset() throws IOException {
    Files.writeString(directory.resolve("cart.properties"), "city=Köln", ISO_8859_1);
    assertEquals(3, validate().exit());
    assertEquals(List.of(), errors("--charset", "ISO-8859-1"));
  }

  @Test
  void anEmptyDirectoryDoesNotPass() {
    assertEquals(1, validate().exit());
  }

  private void file(String name, String text) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text.replace(';', '\n') + "\n");
  }

  /** Returns the places of the errors in the JSON output, and checks the exit code. */
  private List<String> errors(String... options) throws IOException {
    Run run =
        validate(Stream.concat(Stream.of(options), Stream.of("--json")).toArray(String[]::new));
    JsonNode errors = run.json().path("errors");
    assertEquals(errors.isEmpty() ? 0 : 3, run.exit(), run::toString);
    return errors
        .valueStream()
        .map(error -> error.path("file").asText() + ":" + error.path("line"))
        .map(place -> place.replace(directory + "/", ""))
        .toList();
  }

  private Run validate(String... options) {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    int exit =
        new Cli(
                Map.of(),
                new PrintStream(out, true, UTF_8),
                new PrintStream(err, true, UTF_8),
                new Terminal.Attached(false, false),
                () -> {})
            .execute(
                Stream.concat(Stream.of("validate", directory.toString()), Stream.of(options))
                    .toArray(String[]::new));
    return new Run(exit, out.toString(UTF_8).strip(), err.toString(UTF_8));
  }
}
