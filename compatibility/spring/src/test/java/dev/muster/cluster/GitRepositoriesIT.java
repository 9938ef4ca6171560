package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.gitsource.git.GitDaemon;
import dev.muster.gitsource.git.TestRepository;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;

/** Compares a Git source with the real Config Server on the same three repositories. */
class GitRepositoriesIT {
  private static final MusterClient HTTP = new MusterClient(Duration.ofMinutes(1));
  private static final String API = "/api/v1/namespaces/";
  private static final List<String> PATTERNS = List.of("pay*", "cart/prod");

  @TempDir static Path root;
  @AutoClose private static MusterProcess muster;
  @AutoClose private static GitDaemon daemon;
  @AutoClose private static ConfigurableApplicationContext configServer;
  private static URI old;
  private static URI admin;
  private static Path tokenFile;
  private static String firstCommit;

  @BeforeAll
  static void start() throws IOException {
    muster = new MusterProcess("git", root.resolve("data"), Path.of("target", "muster"));
    muster
        .set("muster.outbound.allow", "127.0.0.1/32")
        .set("muster.access.tokens-on-loopback", "true")
        .start();
    daemon = new GitDaemon(root);
    createRepositories();
    startConfigServer();
    tokenFile = muster.data().resolve("admin-token");
    Await.until(
        Duration.ofMinutes(1),
        () -> "a valid admin token",
        () -> {
          admin = withToken(Files.readString(tokenFile).strip());
          return HTTP.get(admin, "/api/v1/access/me").status() == 200;
        });
    follow("all", Map.of("labels", List.of("*")));
  }

  private static void createRepositories() {
    var shop = new TestRepository(root, "shop");
    shop.link("cart-dr.yml", "cart-eu.yml");
    firstCommit =
        shop.commit(
            "First",
            "application.yml",
            "from: shop\nspring.profiles.group.live: eu",
            "cart.yml",
            "cart: shop",
            "cart-eu.yml",
            "region: eu",
            "cart/banner.txt",
            "From ${from}",
            "README.md",
            "Shop");
    shop.commit("Second", "cart.yml", "cart: second");
    var pay = new TestRepository(root, "pay");
    pay.commit(
        "First",
        "application.yml",
        "from: pay",
        "payments.yml",
        "fee: 1",
        "cart-prod.yml",
        "cart: pay",
        "terms.txt",
        "A fee of ${fee:0}");
    var company = new TestRepository(root, "company");
    company.commit(
        "First",
        "application.yml",
        "from: company\nowner: company",
        "application-eu.yml",
        "currency: eur",
        "cart-prod.yml",
        "from: company-prod\ncart: company",
        "README.md",
        "Company");
    branch("release/2", shop, pay, company);
    branch("release-2", shop, pay, company);
    for (TestRepository repository : List.of(shop, pay, company)) {
      repository.git("tag", "-a", "-m", "Release", "v2", "release/2");
    }
    branch("not-in-pay", shop, company);
    branch("not-in-shop", pay, company);
    branch("not-in-company", shop, pay);
  }

  private static void branch(String name, TestRepository... repositories) {
    for (TestRepository repository : repositories) {
      repository.git("checkout", "-q", "-b", name);
      repository.commit("Branch", "application.properties", repository.name() + "=" + name);
      repository.git("checkout", "-q", "main");
    }
  }

  private static void startConfigServer() {
    Map<String, Object> settings = new HashMap<>(Map.of("spring.profiles.active", "composite"));
    String composite = "spring.cloud.config.server.composite";
    Map.of("[0].", "shop", "[0].repos.pay.", "pay", "[1].", "company")
        .forEach((place, name) -> {
          settings.put(composite + place + "uri", daemon.url(name));
          settings.put(composite + place + "basedir", root.resolve(name + "-clone").toString());
          settings.put(composite + place + "search-paths", "{application}");
        });
    settings.put(composite + "[0].type", "git");
    settings.put(composite + "[1].type", "git");
    settings.put(composite + "[0].repos.pay.pattern", String.join(",", PATTERNS));
    configServer = SpringApps.server(settings);
    String port = configServer.getEnvironment().getProperty("local.server.port");
    old = URI.create("http://127.0.0.1:" + port);
  }

  @Test
  void patternsLayersAndLinksGiveTheSameValues() throws IOException {
    var run = compare("all", "--profile=prod,eu", "--profile=eu,prod");
    assertEquals(0, run.exit(), run::toString);
    assertTrue(run.report().toString().contains("payments"), run::toString);
  }

  @Test
  void aBranchWithASlashGivesTheSameValues() throws IOException {
    var run = compare("all", "--label=release/2");
    assertEquals(0, run.exit(), run::toString);
  }

  /** Also covers labels that only some of an application's repositories have. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "main",
        "release(_)2",
        "release-2",
        "v2",
        "not-in-pay",
        "not-in-shop",
        "not-in-company",
        "nowhere"
      })
  void aLabelGetsTheSameSourcesOrTheSameStatus(String label) throws IOException {
    for (String client : List.of("cart/default", "cart/prod", "payments/default")) {
      String path = "/" + client + "/" + label;
      assertEquals(sources(old, path), sources(admin, "/ns/all/spring" + path), path);
    }
  }

  @Test
  void aPinAndAnExclusionAreTheOnlyDifferences() throws IOException {
    follow("pinned", Map.of("pin", firstCommit, "exclude", List.of("*-dr.yml")));
    var run = compare("pinned", "--profile=dr", "--exclude=cart/eu", "--exclude=cart/live");
    assertEquals(
        List.of(
            "cart/default cart: second, shop",
            "cart/dr cart: second, shop",
            "cart/dr region: eu, -"),
        run.differences(),
        run::toString);
  }

  @Test
  void aRoleForTheNamespaceCoversItsLabelsOnlyThroughItsOwnUrl() throws IOException {
    var grant = Map.of("verbs", List.of("read"), "on", "/namespaces/all");
    HTTP.putJson(admin, "/api/v1/access/roles/app", Map.of("grants", List.of(grant))).expect(201);
    String body = "{\"name\": \"app\", \"roles\": [\"app\"]}";
    var token =
        HTTP.send(admin, "POST", "/api/v1/access/tokens", body, "Content-Type", "application/json");
    URI app = withToken(token.json().path("token").asText());

    var served = HTTP.get(app, "/ns/all/spring/cart/default/v2").expect(200);
    HTTP.get(app, "/ns/all/spring/cart/default/v2/banner.txt").expect(200);
    HTTP.get(app, "/ns/all/spring/cart/default/nowhere").expect(404);
    String namespace = served.headers().firstValue("Muster-Namespace").orElseThrow();
    HTTP.get(app, "/ns/" + namespace + "/spring/cart/default").expect(403);
  }

  private static void follow(String namespace, Map<String, ?> fields) throws IOException {
    Map<String, Object> source = new HashMap<>(fields);
    source.put("url", daemon.url("shop"));
    source.put(
        "repositories",
        List.of(
            Map.of("name", "pay", "url", daemon.url("pay"), "patterns", PATTERNS),
            Map.of("name", "company", "url", daemon.url("company"))));
    HTTP.put(admin, API + namespace, null).expect(201);
    String path = API + namespace + "/source";
    Await.until(
        "the node supports sources", () -> HTTP.putJson(admin, path, source).status() != 422);
    Await.until(
        Duration.ofMinutes(1),
        () -> "the source and its labels are synced",
        () ->
            HTTP.get(admin, path).expect(200).json().findValuesAsText("state").stream()
                .allMatch("synced"::equals));
  }

  /** Returns the values of each property source, or the status of a failure. */
  private static String sources(URI server, String path) throws IOException {
    var response = HTTP.get(server, path);
    return response.status() == 200
        ? response.json().findValues("source").stream().map(JsonNode::toString).toList().toString()
        : "status " + response.status();
  }

  private static CompareCommand compare(String namespace, String... options) throws IOException {
    List<String> all = new ArrayList<>(List.of(options));
    all.addAll(List.of("-n=" + namespace, "--show-secrets", "--token-file=" + tokenFile));
    return CompareCommand.run("spring", old, muster.uri(), all.toArray(String[]::new));
  }

  private static URI withToken(String token) {
    return URI.create("http://" + token + "@" + muster.uri().getAuthority());
  }
}
