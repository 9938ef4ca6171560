package dev.muster.protocol.rest.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.empty;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.not;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.config.history.Filling;
import dev.muster.config.item.Configs;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.transfer.Zips;
import dev.muster.protocol.rest.TokensOnly;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.http.ContentType;
import io.restassured.response.Response;
import io.restassured.response.ValidatableResponse;
import jakarta.inject.Inject;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests what imports, copies, promotions and restores refuse, on a node that has a master key. */
@QuarkusTest
@TestProfile(TokensOnly.class)
class TransferHarmsTest extends AccessFixture {
  private static final String API = "/api/v1";
  private static final String NO_VERSION = "\"0\"";

  @Inject Namespaces namespaces;
  @Inject ReplicatedStore store;

  private String from;
  private String to;

  enum Way {
    IMPORT,
    COPY,
    PROMOTION
  }

  @BeforeEach
  void createNamespaces() {
    from = uniqueName("origin");
    to = uniqueName("destination");
    as(admin).put(url(from, "")).then().statusCode(201);
    as(admin).put(url(to, "")).then().statusCode(201);
    put(from, "cart.yaml", "password: dev");
  }

  private static String url(String namespace, String path) {
    return API + "/namespaces/" + namespace + path;
  }

  private void put(String namespace, String item, String content) {
    var response =
        as(admin)
            .contentType("application/yaml")
            .body(content.getBytes(UTF_8))
            .put(url(namespace, "/configs/" + item));
    assertEquals(2, response.statusCode() / 100, response::asString);
  }

  private String content(String namespace, String item) {
    return as(admin).get(url(namespace, "/configs/" + item)).asString();
  }

  private List<String> items(String namespace) {
    return as(admin).get(url(namespace, "/configs")).path("items.name");
  }

  private byte[] download(String path) {
    return as(admin).get(path).then().statusCode(200).extract().asByteArray();
  }

  private static ValidatableResponse upload(String token, String path, byte[] body) {
    return as(token).contentType("application/octet-stream").body(body).post(path).then();
  }

  /** Transfers at least cart.yaml. The query is empty or starts with an ampersand. */
  private ValidatableResponse transfer(Way way, String query) {
    return switch (way) {
      case IMPORT ->
          upload(admin, url(to, "/import?format=auto" + query), download(url(from, "/export")));
      case COPY -> as(admin).post(url(to, "/copy?from=" + from + query)).then();
      case PROMOTION ->
          as(admin)
              .contentType(ContentType.JSON)
              .body("{\"items\": [{\"name\": \"cart.yaml\"}]}")
              .post(url(to, "/promote?from=" + from + query))
              .then();
    };
  }

  /** Asserts that a request and its dry run are refused and write nothing, and then allows it. */
  private void assertRefusedUntilAllowed(
      Function<String, ValidatableResponse> request, String harm, String... items) {
    byte[] before = download(url(to, "/export"));
    for (String query : List.of("", "&dryRun=true", "&review=always", "&allow=break")) {
      request
          .apply(query)
          .statusCode(409)
          .body("code", equalTo("harmful-change"))
          .body("harms.harm", contains(harm))
          .body("harms[0].items", contains(items));
    }
    request.apply("&dryRun=true").body("transfer.dryRun", equalTo(true));
    request.apply("&dryRun=true&allow=" + harm).statusCode(200);
    assertEquals(List.of(), as(admin).get(url(to, "/change-requests")).path("requests"));
    assertEquals(new String(before, UTF_8), new String(download(url(to, "/export")), UTF_8));
    request.apply("&allow=" + harm).statusCode(200);
  }

  @ParameterizedTest
  @EnumSource
  void aSecretLayerIsLeftBehindOnlyIfThatWasAllowedOnce(Way way) {
    put(from, "cart-prod.yaml?secret=true", "password: real");
    transfer(way, "").body("harms[0].applications", contains("cart"));

    assertRefusedUntilAllowed(query -> transfer(way, query), "secret", "cart-prod.yaml");

    assertEquals(List.of("cart.yaml"), items(to));
    put(from, "cart.yaml", "password: dev\npool: 2");
    transfer(way, "").statusCode(200).body("replaced", equalTo(1));
  }

  @ParameterizedTest
  @EnumSource
  void otherSecretsAndThoseThatTheDestinationHasAreNoHarm(Way way) {
    put(from, "cart-prod.yaml?secret=true", "password: real");
    put(from, "pay-prod.yaml?secret=true", "password: real");
    put(to, "cart-prod.yaml?secret=true", "password: own");

    transfer(way, "").statusCode(200).body("created", equalTo(1));
  }

  @Test
  void aPrefixDoesNotHideASecret() {
    put(from, "application-prod.yaml?secret=true", "password: real");

    transfer(Way.COPY, "&prefix=cart").statusCode(409).body("allow", equalTo("secret"));
    upload(admin, url(to, "/import"), download(url(from, "/export?prefix=cart")))
        .statusCode(409)
        .body("allow", equalTo("secret"));
  }

  @ParameterizedTest
  @EnumSource(names = {"IMPORT", "COPY"})
  void aMirrorKeepsTheItemThatTakesASecretsPlace(Way way) {
    put(from, "cart-prod.yaml?secret=true", "password: real");
    put(to, "cart.yaml", "password: old");
    put(to, "cart-prod.yaml", "password: own");
    put(to, "old.yaml", "a: 1");

    transfer(way, "&mode=mirror").statusCode(200).body("skipped.file", contains("cart-prod.yaml"));

    assertEquals(List.of("cart-prod.yaml", "cart.yaml"), items(to));
  }

  @Test
  void aRefusalNamesOnlyWhatTheCallerMaySee() {
    put(to, "hidden.yaml", "a: 1");
    put(from, "application.yaml", "password: dev");
    put(from, "application-hidden.yaml?secret=true", "password: real");
    String team = tokenWithGrant("read,publish", "/namespaces/" + to + "/configs/application.yaml");

    upload(team, url(to, "/import"), download(url(from, "/export?prefix=application")))
        .statusCode(409)
        .body("harms.harm", contains("secret"))
        .body("harms[0].items", empty())
        .body(not(containsString("hidden")));
  }

  @ParameterizedTest
  @EnumSource(names = {"IMPORT", "COPY"})
  void aMirrorDeletesAllThatItFindsOnlyIfThatIsAllowed(Way way) {
    put(to, "a.yaml", "a: 1");
    put(to, "b.yaml", "b: 1");
    put(to, "kept.yaml?secret=true", "password: own");

    assertRefusedUntilAllowed(
        query -> transfer(way, "&mode=mirror" + query), "delete", "a.yaml", "b.yaml");

    assertEquals(List.of("cart.yaml", "kept.yaml"), items(to));
  }

  @Test
  void onlyTheMirrorsOwnFolderCounts() {
    put(to, "beside.yaml", "a: 1");
    transfer(Way.IMPORT, "&mode=mirror&under=eu").statusCode(200);

    upload(admin, url(to, "/import?mode=mirror&under=eu"), Zips.of("config/cart.yaml", "a: 1"))
        .statusCode(409)
        .body("harms[0].items", contains("eu/cart.yaml"));
  }

  @Test
  void anExportThatIsEditedAndZippedWithItsFolderIsMirrored() throws IOException {
    put(from, "old.yaml", "a: 1");
    put(from, "cart-prod.yaml?secret=true", "password: real");
    List<String> files =
        new ArrayList<>(List.of("shop/items/new.yaml", "a: 1", "__MACOSX/shop/._items", "x"));
    try (var zip = new ZipInputStream(new ByteArrayInputStream(download(url(from, "/export"))))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        if (!entry.getName().equals("items/old.yaml")) {
          files.add("shop/" + entry.getName());
          files.add(new String(zip.readAllBytes(), UTF_8).replace("password: dev", "pool: 2"));
        }
      }
    }

    upload(admin, url(from, "/import?mode=mirror"), Zips.of(files.toArray(String[]::new)))
        .statusCode(200);

    assertEquals(List.of("cart-prod.yaml", "cart.yaml", "new.yaml"), items(from));
    assertEquals("pool: 2", content(from, "cart.yaml"));
  }

  private Function<String, ValidatableResponse> backUp() {
    byte[] backup = download(API + "/cluster/backup");
    return query -> upload(admin, url(to, "/restore?diff=false" + query), backup);
  }

  @Test
  void aRestoreDeletesAllThatItFindsOnlyIfThatIsAllowed() {
    var restore = backUp();
    put(to, "a.yaml", "a: 1");

    assertRefusedUntilAllowed(query -> restore.apply("&mode=mirror" + query), "delete", "a.yaml");

    assertEquals(List.of(), items(to));
  }

  @Test
  void aRestoreBringsBackASecretOnlyIfThatIsMeant() {
    put(to, "db.yaml?secret=true", "password: first");
    var restore = backUp();
    put(to, "db.yaml", "password: second");

    assertRefusedUntilAllowed(restore, "secret", "db.yaml");
    assertEquals("password: first", content(to, "db.yaml"));

    put(to, "db.yaml", "password: third");
    restore.apply("&prefix=db.yaml").statusCode(200).body("replaced", equalTo(1));
    as(admin).delete(url(to, "?force=true")).then().statusCode(200);
    restore.apply("").statusCode(200).body("created", equalTo(1));
  }

  /** Reads cart's configuration, as a client that has a version. */
  private Response poll(String namespace, String etag) {
    return as(admin).header("If-None-Match", etag).get(url(namespace, "/effective/cart"));
  }

  @Test
  void aDeletedNamespaceIsRestoredWithItsItems() throws Exception {
    put(to, "cart.yaml", "db: prod");
    var restore = backUp();
    as(admin).delete(url(to, "?force=true")).then().statusCode(200);
    // The state in which a restore is between its transactions, or has been interrupted.
    namespaces.createUnfilled(to, true).get();

    poll(to, NO_VERSION).then().statusCode(409).body("code", equalTo("namespace-not-filled"));

    restore.apply("").statusCode(200);
    assertTrue(poll(to, NO_VERSION).then().statusCode(200).extract().asString().contains("prod"));
  }

  @Test
  void aRestoreMarksTheNamespaceInTheRevisionThatCreatesIt() {
    put(to, "cart.yaml", "db: prod");
    var restore = backUp();
    as(admin).delete(url(to, "?force=true")).then().statusCode(200);

    restore.apply("").statusCode(200);

    long created = requireNonNull(NamespaceNodes.find(store.local(), to)).stat().createdRevision();
    long filled = Configs.revision(store.local(), Configs.path(to, "cart.yaml"));
    for (long revision : List.of(created, filled)) {
      assertTrue(
          store.events(revision).stream().anyMatch(at -> at.path().equals(Filling.path(to))));
    }
    poll(to, NO_VERSION).then().statusCode(200);
  }

  @Test
  void aNamespaceThatIsCreatedAgainSendsNoEmptyConfigurationToAClientThatHadOne() {
    put(to, "cart.yaml", "db: prod");
    String etag = poll(to, NO_VERSION).header("ETag");
    as(admin).delete(url(to, "?force=true")).then().statusCode(200);
    as(admin).put(url(to, "")).then().statusCode(201);
    put(to, "pay.yaml", "db: other");

    poll(to, NO_VERSION).then().statusCode(200); // A new client.
    poll(to, etag).then().statusCode(409).body("code", equalTo("namespace-not-filled"));

    put(to, "cart.yaml", "db: prod");
    etag = poll(to, etag).then().statusCode(200).extract().header("ETag");
    as(admin).delete(url(to, "/configs/cart.yaml")).then().statusCode(200);
    poll(to, etag).then().statusCode(200);
  }

  /** Clients take a 404 for that namespace as an empty configuration, and a poll creates it. */
  @Test
  void aDeletedDefaultNamespaceSendsNoEmptyConfigurationEither() throws Exception {
    put("default", "refilled.yaml", "db: prod");
    String path = url("default", "/effective/refilled");
    String etag = as(admin).get(path).header("ETag");
    var waiting =
        CompletableFuture.supplyAsync(() ->
            as(admin)
                .header("If-None-Match", etag)
                .header("Muster-Client", "refilled-1")
                .header("Prefer", "wait=30")
                .get(path));
    Await.until(
        "the poll waits",
        () ->
            as(admin)
                .get(url("default", "/listeners/refilled.yaml"))
                .asString()
                .contains("refilled-1"));

    as(admin).delete(url("default", "?force=true")).then().statusCode(200);

    for (Response each :
        List.of(waiting.get(), as(admin).header("If-None-Match", etag).get(path))) {
      each.then().statusCode(409).body("code", equalTo("namespace-not-filled"));
    }
  }

  @Test
  void anImportThatExceedsTheDataBudgetWritesNothing() {
    String settings = API + "/cluster/settings";
    long budget = as(admin).get(settings).jsonPath().getLong("dataBudgetBytes");
    long used = as(admin).get(API + "/cluster").jsonPath().getLong("dataBytes");
    List<String> files = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      files.addAll(List.of(i + ".txt", "x".repeat(500_000)));
    }
    byte[] archive = Zips.of(files.toArray(String[]::new));
    setBudget(settings, used + 25_000_000);
    try {
      for (String query : List.of("?dryRun=true", "")) {
        upload(admin, url(to, "/import" + query), archive)
            .statusCode(507)
            .body("code", equalTo("data-budget-exceeded"));
      }
    } finally {
      setBudget(settings, budget);
    }
    assertEquals(List.of(), items(to));
  }

  private void setBudget(String settings, long bytes) {
    as(admin)
        .contentType(ContentType.JSON)
        .body("{\"dataBudgetBytes\": " + bytes + "}")
        .put(settings)
        .then()
        .statusCode(200);
  }
}
