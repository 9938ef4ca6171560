package dev.muster.cli.migrate;

import static dev.muster.cli.CliFixture.assertContains;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.muster.bridge.engine.BridgeKey;
import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.BridgeWriter;
import dev.muster.cli.Cli;
import dev.muster.cli.CliFixture;
import dev.muster.cli.CliFixture.Run;
import dev.muster.cli.output.Terminal;
import dev.muster.cluster.Await;
import dev.muster.outbound.StubServer;
import dev.muster.protocol.rest.TokensOnly;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.RestAssured;
import io.restassured.specification.RequestSpecification;
import jakarta.inject.Inject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Migrates from another namespace of the same node. {@code MigrateIT} runs the bridges. */
@QuarkusTest
@TestProfile(TokensOnly.class)
class MigrateTest {
  private static final AtomicInteger NAMESPACES = new AtomicInteger();

  @ConfigProperty(name = "muster.data.dir")
  Path data;

  @Inject BridgeWriter bridges;
  @Inject ReplicatedStore store;

  private final Map<String, String> environment = new HashMap<>();
  private String token;
  private String namespace;
  private String old;

  @BeforeEach
  void signIn() throws IOException {
    Path file = data.resolve("admin-token");
    Await.until("the first token exists", () -> Files.exists(file));
    token = Files.readString(file).strip();
    Await.until("the token is valid", () -> admin().get("/api/v1/access/me").statusCode() == 200);
    namespace = "migrate" + NAMESPACES.incrementAndGet();
    old = namespace + "-old";
    environment.put("MUSTER_URL", CliFixture.url());
    environment.put("MUSTER_NAMESPACE", namespace);
    environment.put("MUSTER_TOKEN", token);
    environment.put("MUSTER_WITH_CREDENTIALS", "nacos:" + token);
    run(0, "namespace", "create", old);
  }

  @Test
  void dryRunListsChangesAndConflicts() throws IOException {
    publish(old, "app", "yaml", "pool: 1");
    publish(old, "cipher-db", "text", "hunter2");
    assertContains("create cipher-db", nacos(0, "--dry-run").out());
    assertEquals(404, admin().get("/api/v1/namespaces/" + namespace).statusCode());

    publish(namespace, "app", "yaml", "pool: 2");
    assertContains("app: Edited on Muster", nacos(3, "--dry-run").out());
    Run forced = nacos(0, "--dry-run", "--force", "--prefix=a", "--json");
    assertEquals(
        "[{\"item\":\"app\",\"action\":\"replace\"}]",
        forced.json().at("/preview/changes").toString());
    assertEquals("[]", run(0, "bridge", "list", "--json").out().strip());
  }

  @Test
  void saysHowToGiveTheCredentialAgain() {
    run(0, "namespace", "create", namespace);
    var key = new BridgeKey(namespace, "nacos");
    var settings = BridgeSettings.of(BridgeSettings.Type.NACOS, CliFixture.url());
    bridges.put(key, settings, environment.remove("MUSTER_WITH_CREDENTIALS")).join();
    try {
      assertContains("'remoteNamespace'. Pass --from-credentials-file", nacos(1).err());
    } finally {
      // No leader task runs here that would finish a deletion.
      var delete = new Change.DeleteSubtree(NamespaceNodes.bridges(namespace));
      store.submit(new Command.Transact(List.of(), List.of(delete))).join();
    }
  }

  @Test
  void reportsPrefixesAndServicesThatSelectNothing() {
    publish(old, "app", "yaml", "pool: 1");
    assertContains("Check --prefix", nacos(3, "--dry-run", "--prefix=pap").out());
    assertContains("Check --service", nacos(3, "--dry-run", "--service=wbe").out());
    nacos(0, "--dry-run", "--prefix=app", "--service=web", "--direction=export");
    assertContains("starts with '/'", nacos(1, "--dry-run", "--prefix=/app").err());
  }

  @Test
  void dryRunReportsAnInstanceThatCannotBeRead() throws IOException {
    String catalog =
        "[{'groupName':'DEFAULT_GROUP','serviceName':'cart','clusterMap':{'DEFAULT':{'hosts':[{'ip':'h','port':1,'weight':1e9}]}}}]";
    environment.remove("MUSTER_WITH_CREDENTIALS");
    try (var nacos = new StubServer(request -> catalog)) {
      assertContains(
          "cart/h:1: ",
          run(3, "migrate", "nacos", "--from=" + nacos.url(), "--no-config", "--dry-run").out());
    }
  }

  @Test
  void comparisonReportsAnotherDatacenter() throws IOException {
    StubServer.Handler eu1 =
        request ->
            request.contains("datacenters")
                ? "['eu1','dc1']"
                : request.contains("/kv/") ? "[]" : "{}";
    try (var consul = new StubServer(eu1)) {
      assertContains(
          "muster.consul.datacenter: old \"eu1\", Muster \"dc1\"",
          run(1, "compare", "consul", "-n", old, "--with=" + consul.url()).out());
    }
  }

  @Test
  void namespaceMayHaveTheNameOfACommand() {
    assertContains("'bridge' does not exist", run(1, "-n", "bridge", "bridge", "list").err());
  }

  @Test
  void leavesNothingBehindIfTheOldServerCannotBeRead() {
    assertContains(
        "muster.outbound.allow",
        run(1, "migrate", "consul", "--from=http://me:hunter2@127.0.0.2:8500").err());
    assertContains("--from must be", run(1, "migrate", "eureka", "--from=me:hunter2@host").err());
    environment.put("MUSTER_WITH_CREDENTIALS", "nacos:hunter2");
    assertContains("check the credential", nacos(1).err());
    assertEquals(404, admin().get("/api/v1/namespaces/" + namespace).statusCode());
  }

  @Test
  void saysWhatToRunForProtocolsWithoutBridge() {
    String from = "--from=" + CliFixture.url() + "/ns/" + old + "/spring";
    assertContains("/import?environment=", run(3, "migrate", "apollo", from, "--dry-run").out());
    assertEquals(404, admin().get("/api/v1/namespaces/" + namespace).statusCode());
    assertContains("apply .", run(3, "migrate", "spring", from).out());
    Stream.of(old, namespace).forEach(each -> publish(each, "shop.yml", "yaml", "pool: 1"));
    assertContains("Everything compared is equal.", run(0, "migrate", "spring", from).out());
    assertContains("verify zk:2181", run(0, "migrate", "zookeeper", "--from=zk:2181").out());
  }

  private RequestSpecification admin() {
    return RestAssured.given().header("Authorization", "Bearer " + token);
  }

  private void publish(String tenant, String dataId, String type, String content) {
    admin()
        .formParams("tenant", tenant, "group", "DEFAULT_GROUP", "dataId", dataId)
        .formParams("type", type, "content", content)
        .post("/nacos/v1/cs/configs")
        .then()
        .statusCode(200);
  }

  private Run nacos(int exit, String... options) {
    var command =
        Stream.of("migrate", "nacos", "--from=" + CliFixture.url(), "--nacos-namespace=" + old);
    return run(exit, Stream.concat(command, Stream.of(options)).toArray(String[]::new));
  }

  private Run run(int exit, String... arguments) {
    Run run = run(environment, exit, arguments);
    assertFalse(run.toString().contains(token), run::toString);
    return run;
  }

  /** Runs a command, and checks its exit code and that it prints no test credential. */
  static Run run(Map<String, String> environment, int exit, String... arguments) {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    var cli =
        new Cli(
            environment,
            new PrintStream(out, true, UTF_8),
            new PrintStream(err, true, UTF_8),
            new Terminal.Attached(false, false),
            () -> {});
    Run run = new Run(cli.execute(arguments), out.toString(UTF_8), err.toString(UTF_8));
    assertEquals(exit, run.exit(), run::toString);
    assertFalse(run.toString().contains("hunter2"), run::toString);
    return run;
  }
}
