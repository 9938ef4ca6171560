package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.cluster.MusterClient.Response;
import dev.muster.release.Shell;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests single sign-on with the tokens of a real Keycloak, which {@code .ci/release keycloak}
 * downloads. Its client {@code list} sends groups as a list, and {@code string} sends one as text.
 */
@Tag("release")
class KeycloakIT {
  private static final MusterClient CLIENT = new MusterClient(MusterProcess.READY_WITHIN);
  private static final String ADMIN = "muster_admin_" + "0123456789".repeat(4);
  private static final Path LOGS = Path.of("target", "cluster-logs", "KeycloakIT");
  private static final String REALM = "/realms/company";

  @TempDir static Path directory;
  private static MusterProcess keycloak;
  private static MusterProcess node;

  @BeforeAll
  static void start() throws Exception {
    String archive = System.getProperty("muster.keycloak");
    Prerequisites.require(archive != null, "Keycloak's archive, which muster.keycloak names");
    new Shell(directory, Map.of())
        .run(
            "tar -xzf '%s' --strip-components=1; mkdir -p data/import; cp '%s' data/import"
                .formatted(
                    archive, Path.of("src/test/resources/keycloak/realm.json").toAbsolutePath()));
    keycloak = new MusterProcess("keycloak", directory, LOGS);
    keycloak
        .environment("JAVA_OPTS_APPEND", "-XX:TieredStopAtLevel=1")
        .command(
            List.of(
                directory.resolve("bin/kc.sh").toString(),
                "start-dev",
                "--import-realm",
                "--http-host=127.0.0.1",
                "--http-port=" + keycloak.httpPort()))
        .start();
    Await.until(
        MusterProcess.READY_WITHIN,
        keycloak::output,
        () -> !keycloak.isAlive() || keycloak.output().contains("Listening on"));
    assertTrue(keycloak.isAlive(), keycloak::output);

    node =
        new MusterProcess("n1", directory.resolve("muster"), LOGS)
            .set("muster.access.first-token", ADMIN)
            .set("quarkus.oidc.tenant-enabled", "true")
            .set("quarkus.oidc.auth-server-url", keycloak.uri() + REALM)
            .set("quarkus.oidc.client-id", "muster")
            .set("quarkus.oidc.credentials.secret", "s".repeat(32))
            .set("quarkus.oidc.token.principal-claim", "email");
    node.start().awaitReady();
    Await.until("the first token works", () -> get("/access/me", ADMIN).status() == 200);
    putRole("operators", "admin", "group:Admins");
    putRole("printers", "read", "group:Printer Admins");
  }

  @AfterAll
  static void stop() {
    for (MusterProcess process : new MusterProcess[] {node, keycloak}) {
      if (process != null) {
        process.close();
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          string | jane | "Printer Admins"            | 403 | 200
          string | ada  | "Admins"                    | 200 | 403
          list   | jane | ["Printer Admins"]          | 403 | 200
          list   | ada  | ["Admins","Printer Admins"] | 200 | 200
          """)
  void aUserHasOnlyTheRolesOfWholeGroups(
      String client, String user, String groups, int asOperator, int asReader) throws Exception {
    String token = token(client, user, "openid+email");
    assertEquals(groups, claims(token).path("groups").toString());

    JsonNode me = get("/access/me", token).expect(200).json();
    assertEquals("sso:" + user + "@example.org", me.path("name").asText());
    get("/access/tokens", token).expect(asOperator);
    get("/tree?stat=true", token).expect(asReader);
  }

  @Test
  void aTokenWithoutTheUsersClaimIsRefused() throws Exception {
    String token = token("list", "ada", "openid");
    assertFalse(claims(token).has("email"));

    Response response = get("/access/me", token).expect(401);
    assertEquals("invalid-token", response.code());
    String detail = response.json().path("detail").asText();
    assertTrue(detail.contains("email") && detail.contains("scope"), detail);
  }

  private static String token(String client, String user, String scope) throws IOException {
    String form =
        "grant_type=password&client_id=%s&username=%s&password=password&scope=%s"
            .formatted(client, user, scope);
    return CLIENT
        .send(
            keycloak.uri(),
            "POST",
            REALM + "/protocol/openid-connect/token",
            form,
            "Content-Type",
            "application/x-www-form-urlencoded")
        .expect(200)
        .json()
        .path("access_token")
        .asText();
  }

  private static JsonNode claims(String token) throws IOException {
    return new ObjectMapper().readTree(Base64.getUrlDecoder().decode(token.split("\\.", 3)[1]));
  }

  private static void putRole(String name, String verb, String holder) throws IOException {
    URI asAdmin = URI.create("http://" + ADMIN + "@" + node.uri().getAuthority());
    Map<String, ?> grant = Map.of("verbs", List.of(verb), "on", "/");
    CLIENT
        .putJson(
            asAdmin,
            "/api/v1/access/roles/" + name,
            Map.of("grants", List.of(grant), "holders", List.of(holder)))
        .expect(201);
  }

  private static Response get(String path, String token) throws IOException {
    return CLIENT.get(node.uri(), "/api/v1" + path, "Authorization", "Bearer " + token);
  }
}
