package dev.muster.cli.plan;

import static io.restassured.RestAssured.given;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.CliFixture;
import dev.muster.cli.RunProxy;
import dev.muster.cluster.Await;
import dev.muster.protocol.rest.TokensOnly;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.Test;

/** Applies and promotes on a server that has a master key and checks permissions. */
@QuarkusTest
@TestProfile(TokensOnly.class)
class PlanSecretsTest extends CliFixture {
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

  @Test
  void metadataFileMakesASecretThatNoPlanShows() throws IOException {
    file("web.yaml", "url: db://${password}\n");
    file("web-prod.yaml", "password: hunter2\n");
    file(".muster.yaml", "items: {web-prod.yaml: {secret: true}}");
    String files = directory.toString();
    String output =
        ok("apply", files, "--dry-run", "--json").out() + ok("apply", files, "--json").out();
    assertContains("\"secret\":true", ok("config", "list", "web-prod", "--json").out());
    assertContains("2 unchanged", ok("apply", files).out());

    Files.delete(directory.resolve(".muster.yaml"));
    file("web.yaml", "url: db2://${password}\n");
    file("web-prod.yaml", "password: hunter3\n");
    output +=
        ok("apply", files, "--review", "--json").out() + ok("request", "show", "1", "--json").out();
    assertContains("db2://${password}", output);
    assertFalse(output.contains("hunter"), output);
  }

  @Test
  void anAbortedCanaryOfASecretKeepsNoDiff() throws IOException {
    ok("config", "put", "web.yaml", file("a", "password: hunter2"), "--secret");
    ok("rollout", "start", "web.yaml", file("a", "password: hunter3"), "--percent", "5");
    ok("rollout", "abort", "web.yaml");
    ok("config", "put", "web.yaml", file("a", "password: hunter4"));
    JsonNode aborted = ok("changes", "--diff", "--json").json().path(1);
    assertEquals("aborted", aborted.path("outcome").asText());
    assertEquals("The item is secret.", aborted.at("/items/0/whyNoDiff").asText());
    assertFalse(aborted.toString().contains("hunter"), aborted::toString);
  }

  @Test
  void aRunningProcessLosesADeletedSecretButNoRenamedOne() throws IOException {
    ok("config", "put", "web.yaml", file("a", "password: hunter2"), "--secret");
    given()
        .header("Authorization", "Bearer " + Files.readString(Path.of(tokenFile)).strip())
        .header("Muster-Client", "web@1")
        .get(api("/effective/web"))
        .then()
        .statusCode(200);
    Await.until(
        "the process is recorded",
        () -> run(new ByteArrayOutputStream(), "app", "status", "web").out().contains("@1"));

    Run renamed = ok("config", "rename", "web.yaml", "web.yml");
    Run deleted = ok("config", "delete", "web.yml", "--allow", "drop");

    assertFalse((renamed.out() + renamed.err()).contains("lose"), renamed::toString);
    assertContains("lose all of web.yml", deleted.err());
  }

  private static void assertMasked(Run run) {
    assertFalse((run.out() + run.err()).contains("hunter"), run::toString);
  }

  @Test
  void appConfigMasksSecretsInEveryForm() throws IOException {
    String secret = "password: hunter2\npool: hunter3\nodd: a${hunter4}\n";
    ok("config", "put", "application.yaml", file("secret", secret), "--secret");
    ok("config", "put", "web.yaml", file("plain", "pool: 1\nurl: db://${password}"));
    assertEquals(
        "odd=********\npassword=********\npool=1\nurl=********\n",
        ok("app", "config", "web").out());
    assertEquals(1, ok("app", "config", "web", "--as=typed").json().path("pool").intValue());
    assertMasked(ok("app", "config", "web", "--json"));
    for (String form : List.of("properties", "yaml", "flat", "typed", "env", "json")) {
      Run masked = ok("app", "config", "web", "--as", form);
      assertMasked(masked);
      assertContains("--show-secrets", masked.err());
      assertContains("hunter2", ok("app", "config", "web", "--as", form, "--show-secrets").out());
    }

    ok("config", "delete", "application.yaml");
    assertEquals("", ok("app", "config", "web").err());
  }

  @Test
  void onlyACommandThatPrintsASecretIsAuditedAsAReveal() throws IOException {
    ok("config", "put", "web.yaml", file("secret", "db-password: hunter2"), "--secret");
    assertContains("existing key", ok("config", "set", "web.yaml", "dbPassword", "hunter3").err());
    assertContains("a new key", ok("config", "set", "web.yaml", "user", "ann").err());
    assertMasked(ok("app", "config", "web"));
    assertEquals(Collections.nCopies(3, "secret.inspect"), readsOfSecrets());

    ok("app", "config", "web", "--show-secrets");
    assertEquals(1, Collections.frequency(readsOfSecrets(), "secret.reveal"));
  }

  private List<String> readsOfSecrets() throws IOException {
    JsonNode records = ok("audit", "--subject", "namespaces/" + namespace, "--json").json();
    return records.findValuesAsText("action").stream()
        .filter(action -> action.startsWith("secret."))
        .toList();
  }

  @Test
  void diffsRolloutsAndErrorsMaskASecret() throws IOException {
    ok("config", "put", "db.yaml", file("a", "password: hunter2\nuser: a\n"), "--secret");
    String next = file("b", "password: hunter3\nuser: a\n");
    assertEquals(
        "The secret db.yaml differs.\n  password: \"********\" -> \"********\"\n",
        exits(3, "config", "diff", "db.yaml", next).out());
    assertMasked(exits(3, "config", "diff", "db.yaml", "--json"));
    assertContains("hunter3", exits(3, "config", "diff", "db.yaml", next, "--show-secrets").out());

    String broken = file("c", "password: *hunter4\n");
    assertMasked(exits(3, "config", "diff", "db.yaml", broken));
    assertMasked(exits(1, "config", "put", "db.yaml", broken, "--json"));
    assertMasked(exits(1, "rollout", "start", "db.yaml", broken, "--percent", "5"));
    assertMasked(exits(1, "config", "put", "new.yaml", broken, "--secret", "--review"));
    assertContains("hunter4", exits(1, "config", "put", "plain.yaml", broken).err());
    assertContains(
        "hunter4", exits(3, "config", "diff", "db.yaml", broken, "--show-secrets").err());

    assertMasked(ok("rollout", "start", "db.yaml", next, "--percent", "5", "--json"));
    assertMasked(ok("rollout", "list", "--json"));
    assertMasked(ok("rollout", "status", "db.yaml", "--json"));
    assertContains("hunter3", ok("rollout", "status", "db.yaml", "--json", "--show-secrets").out());
    assertMasked(ok("rollout", "promote", "db.yaml", "--json"));
    assertMasked(ok("config", "history", "db.yaml", "--json"));
    assertMasked(ok("config", "rollback", "db.yaml", "1", "--dry-run", "--json"));
    assertMasked(ok("changes", "--diff", "--json"));
    assertContains("hunter3", ok("config", "get", "db.yaml").out());
  }

  @Test
  void aPlanNamesTheSecretsThatMayOverrideItsValues() throws IOException {
    ok("config", "put", "web.yaml", file("a", "password: dev\n"));
    ok("config", "put", "web-prod.yaml", file("a", "password: hunter2\n"), "--secret");
    file("in/web.yaml", "password: test\n");
    String files = directory.resolve("in").toString();
    JsonNode plan = ok("apply", files, "--dry-run", "--json").json().path("applications");
    assertEquals("[[\"default\"], [\"prod\"]]", plan.findValues("profiles").toString());
    assertFalse(plan.get(0).has("withheld"));
    assertContains("web-prod.yaml may override", ok("apply", files, "--dry-run").out());
  }

  @Test
  void runStartsFromItsEncryptedCacheAfterARotationDuringAnOutage() throws IOException {
    ok("config", "put", "web.yaml", file("a", "password: hunter2\n"), "--secret");
    String token = file("token", Files.readString(Path.of(tokenFile)));
    Path cache = directory.resolve("cache");
    // The server is down from the second start on, in which the program rotates the token.
    try (RunProxy proxy = new RunProxy(URI.create(url()))) {
      environment.put("MUSTER_URL", "http://127.0.0.1:" + proxy.port());
      runWithPassword(token, cache, "true");
    }
    runWithPassword(token, cache, "echo rotated >" + token);
    runWithPassword(token, cache, "true");
    try (Stream<Path> files = Files.walk(cache)) {
      Path file = files.filter(each -> each.toString().endsWith(".cache")).findAny().orElseThrow();
      String stored = Files.readString(file, StandardCharsets.ISO_8859_1);
      assertTrue(
          stored.startsWith("muster-cache aes-gcm 1\n") && !stored.contains("hunter2"), stored);
    }
  }

  private void runWithPassword(String token, Path cache, String then) {
    var out = new ByteArrayOutputStream();
    String[] command = {
      "run",
      "--app=web",
      "--token-file=" + token,
      "--cache-dir=" + cache,
      "--",
      "sh",
      "-c",
      "[ $PASSWORD = hunter2 ] && " + then
    };
    Run run = assertTimeoutPreemptively(Duration.ofSeconds(60), () -> run(out, out, command));
    assertEquals(0, run.exit(), run::toString);
  }

  @Test
  void aDeletedSecretIsRestoredAsASecretWithoutShowingIt() throws IOException {
    ok("config", "put", "db.yaml", file("plain", "a: 1\n"));
    ok("config", "put", "db.yaml", file("secret", "a: 2\n"), "--secret");
    ok("config", "delete", "db.yaml");
    ok("role", "put", namespace, "--grant", "read,publish:/namespaces/" + namespace);
    String admin = tokenFile;

    tokenFile = file("token", ok("token", "create", namespace, "--role", namespace).out());
    assertFalse(ok("config", "rollback", "db.yaml", "1", "--dry-run").out().contains("a: 1"));
    assertFalse(ok("config", "rollback", "db.yaml", "1").out().contains("a: 1"));
    assertContains("reveal", exits(1, "config", "get", "db.yaml").err());

    tokenFile = admin;
    assertEquals("a: 1\n", ok("config", "get", "db.yaml").out());
  }

  @Test
  void aTeamSeesAFilteredListButNothingIsDeletedByIt() throws IOException {
    ok("config", "put", "cart/a.yaml", file("in/cart/a.yaml", "a: 1\n"));
    ok("config", "put", "hidden.yaml", file("hidden", "a: 1\n"));
    String copy = directory.resolve("copy").toString();
    ok("sync", copy, "--once");
    String admin = tokenFile;
    String folder = "/namespaces/" + namespace + "/configs/cart";
    ok("role", "put", namespace, "--grant", "read,publish:" + folder);
    tokenFile = file("token", ok("token", "create", namespace, "--role", namespace).out());

    Run list = ok("config", "list");
    assertContains("cart/a.yaml", list.out());
    assertFalse(list.out().contains("hidden"), list.out());
    assertContains("filtered", list.err());
    assertEquals("", ok("config", "list", "cart/").err());

    assertContains("not-allowed", exits(1, "sync", copy, "--once", "--json").err());
    assertEquals("a: 1\n", Files.readString(directory.resolve("copy/hidden.yaml")));
    String files = directory.resolve("in").toString();
    assertContains("not-allowed", exits(1, "apply", files, "--prune", "--json").err());
    tokenFile = admin;
    ok("config", "get", "hidden.yaml");
  }

  @Test
  void promotesNoSecretAndNothingFromAnUnreadableNamespace() throws IOException {
    String staging = namespace + "-staging";
    String content = file("content", "a: 1\n");
    ok("namespace", "create", staging);
    ok("config", "put", "source.yaml", content, "--secret", "-n", staging);
    ok("config", "put", "target.yaml", content, "-n", staging);
    ok("config", "put", "target.yaml", content, "--secret");
    assertEquals("", ok("promote", "--from", staging).out());
    assertContains("is a secret", exits(1, "promote", "--from", staging, "source.yaml").err());
    assertContains("is a secret", exits(1, "promote", "--from", staging, "target.yaml").err());

    ok("config", "put", "plain.yaml", content, "-n", staging);
    ok("role", "put", namespace, "--grant", "read,publish:/namespaces/" + namespace);
    tokenFile = file("token", ok("token", "create", namespace, "--role", namespace).out());
    assertContains(
        "not-allowed", exits(1, "promote", "--from", staging, "plain.yaml", "--json").err());
  }
}
