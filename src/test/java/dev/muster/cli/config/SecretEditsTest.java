package dev.muster.cli.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cluster.Await;
import dev.muster.protocol.rest.TokensOnly;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.RestAssured;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Edits, exports and searches on a server that has a master key and checks permissions. */
@QuarkusTest
@TestProfile(TokensOnly.class)
class SecretEditsTest extends EditFixture {
  private static final String SECRET = "cart-prod.yaml";

  @ConfigProperty(name = "muster.data.dir")
  Path data;

  private String tokenFile;

  @Override
  protected Run run(ByteArrayOutputStream out, String... arguments) {
    if (tokenFile == null) {
      tokenFile = data.resolve("admin-token").toString();
      Await.until(
          "the admin token is valid",
          () -> run(new ByteArrayOutputStream(), "role", "list").exit() == 0);
    }
    return super.run(
        out,
        Stream.concat(Stream.of(arguments), Stream.of("--token-file", tokenFile))
            .toArray(String[]::new));
  }

  @BeforeEach
  void publish() throws IOException {
    ok("config", "put", "cart.yaml", file("plain", "password: dev\n"));
    ok("config", "put", SECRET, file("secret", "password: hunter2\n"), "--secret");
  }

  @Test
  void diffListsTheSecretsThatOnlyOneNamespaceHas() throws IOException {
    String other = namespace + "-other";
    String content = file("other", "password: hunter3\n");
    ok("namespace", "create", other);
    ok("config", "put", "both.txt", file("own", "hunter4"), "--secret");
    for (String item : new String[] {"both.txt", "cart.yaml"}) {
      ok("config", "put", item, content, "--secret", "-n", other);
    }
    assertEquals(
        """
        only in %s: cart-prod.yaml (secret)
        differs: cart.yaml (secret)
          It is a secret only in %s.
        """
            .formatted(namespace, other),
        exits(3, "diff", namespace, other).out());
  }

  @Test
  void theListSaysWhenASecretWasLastRotated() throws IOException {
    assertEquals(latestRelease(), contentModified(SECRET));
    ok("config", "put", SECRET, file("secret", "password: hunter3\n"));
    String rotated = latestRelease();
    RestAssured.given()
        .header("Authorization", "Bearer " + Files.readString(Path.of(tokenFile)).strip())
        .contentType("application/json")
        .body("{\"owner\": \"ann\"}")
        .put(api("/metadata/" + SECRET))
        .then()
        .statusCode(200);
    assertEquals(rotated, contentModified(SECRET));
    assertContains("true    " + rotated, ok("config", "list").out());
    assertEquals("", contentModified("cart.yaml"));
  }

  private String latestRelease() throws IOException {
    return ok("config", "history", SECRET, "--json").json().at("/0/at").asText();
  }

  private String contentModified(String item) throws IOException {
    return ok("config", "list", item, "--json").json().at("/0/contentModified").asText();
  }

  @Test
  void aSecretsDraftIsPrivateAndGoesWithTheEditorsCopies() throws IOException {
    // Earlier runs have left audit records for a namespace of this name.
    String since = "--since=" + Instant.now().truncatedTo(ChronoUnit.MILLIS);
    editor(
        """
        ls -ld "$1" "$(dirname "$1")" | cut -c1-10 > modes
        cp "$1" "$1~"; echo 'password: hunter3' > "$1"
        """);
    assertMasked(ok("config", "edit", SECRET, "--json"));
    assertEquals(
        Set.of("-rw-------", "drwx------"),
        Set.copyOf(Files.readAllLines(directory.resolve("modes"))));
    assertNothingIsLeft();
    assertEquals("password: hunter3\n", ok("config", "get", SECRET).out());
    assertTrue(ok("config", "list", SECRET, "--json").json().at("/0/secret").asBoolean());

    JsonNode reveals =
        ok("audit", "--action=reveal", "--subject=namespaces/" + namespace, since, "--json").json();
    assertEquals(2, reveals.path("records").size(), reveals::toString);
  }

  @Test
  void noResultOrErrorQuotesASecret() throws IOException {
    editorSaves("password: *hunter3\n");
    Run refused = exits(1, "config", "edit", SECRET);
    assertMasked(refused);
    String draft = draft(refused.err()).toString();
    editorSaves("password: hunter4\n");
    assertMasked(ok("config", "edit", SECRET, "--resume", draft, "--review", "--json"));
    assertNothingIsLeft();
    assertMasked(ok("request", "show", "1", "--json"));
    assertMasked(ok("config", "set", SECRET, "password", "hunter5", "--json"));
    assertMasked(ok("config", "set", SECRET, "password", "hunter6", "--review", "--json"));
    assertMasked(ok("search", "password", "--json"));
    assertMasked(ok("audit", "--subject", "namespaces/" + namespace, "--json"));
    assertEquals("password: hunter5\n", ok("config", "get", SECRET).out());
  }

  @Test
  void anExportNamesItsOmittedSecretsAndTheImportAsksForThem() throws IOException {
    String zip = directory.resolve("shop.zip").toString();
    assertContains("omits these secrets: " + SECRET, ok("export", zip).err());
    assertContains("omits these secrets: " + SECRET, ok("export", "-").err());
    assertEquals(SECRET, ok("export", zip, "--json").json().at("/omittedSecrets/0").asText());

    String copy = namespace + "-copy";
    ok("namespace", "create", copy);
    assertContains("--allow secret", exits(3, "-n", copy, "import", zip).err());
    assertContains("1 created", ok("-n", copy, "import", zip, "--allow", "secret").out());
  }

  @Test
  void aLimitedTokenSearchesItsOwnItemsAndKeepsARefusedText() throws IOException {
    ok("config", "put", "other.yaml", file("other", "password: foreign\n"));
    ok("role", "put", namespace, "--grant", "read:/namespaces/" + namespace + "/configs/cart.yaml");
    tokenFile = file("token", ok("token", "create", namespace, "--role", namespace).out());

    Run search = ok("search", "password");
    assertEquals(List.of("cart.yaml:1: password: dev"), search.out().lines().toList());
    assertContains("filtered", search.err());
    exits(1, "audit");

    editorSaves("password: test\n");
    exits(1, "config", "edit", SECRET);
    assertNothingIsLeft();
    Path draft = draft(exits(1, "config", "edit", "cart.yaml").err());
    assertEquals("password: test\n", Files.readString(draft));
  }

  private static void assertMasked(Run run) {
    assertFalse((run.out() + run.err()).contains("hunter"), run::toString);
  }
}
