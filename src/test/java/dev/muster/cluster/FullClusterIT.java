package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cluster.MusterClient.Response;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Fills a node to each size limit, and checks that essential writes still work and can free space.
 */
@Tag("extended")
class FullClusterIT {
  private static final int LIMIT_BYTES = 1 << 20;
  private static final Duration DEADLINE = Duration.ofSeconds(30);
  private static final String API = "/api/v1";
  private static final String NS = API + "/namespaces/default";
  private static final String INSTANCES = NS + "/services/cart/instances/";
  private static final String SECRET = "Muster-Session-Secret";
  private static final String PASSWORD = "correct horse battery";

  enum Limit {
    BUDGET,
    HEAP
  }

  private final MusterClient client = new MusterClient(DEADLINE);
  private final ExecutorService writers = Executors.newFixedThreadPool(4);

  @TempDir Path directory;
  private MusterProcess node;
  private int fillers;

  @AfterEach
  void stop() {
    writers.shutdownNow();
    node.close();
  }

  @ParameterizedTest
  @EnumSource
  void staysCorrectAndCanBeEmptied(Limit limit) throws Exception {
    node = new MusterProcess("n1", directory.resolve("data"), directory);
    if (limit == Limit.HEAP) {
      node.set("muster.data.capacity-bytes", Integer.toString(LIMIT_BYTES));
    }
    node.start().awaitReady();
    if (limit == Limit.BUDGET) {
      setBudget(LIMIT_BYTES);
    }
    call("PUT", NS, "").expect(201);
    assertAll(this::historyNeverFillsTheCluster, this::essentialWritesWorkWhenFull);
  }

  private void historyNeverFillsTheCluster() throws Exception {
    call("PUT", NS + "/configs/quiet", "1").expect(201);
    call("PUT", NS + "/configs/quiet", "2").expect(200);
    List<Callable<Void>> loops =
        List.of(
            () -> writeAndDelete(NS + "/configs/same-", 1),
            () -> writeAndDelete(NS + "/configs/several-", 3),
            () -> writeAndDelete("/v1/kv/consul-same-", 1),
            () -> writeAndDelete("/v1/kv/consul-several-", 3));
    for (Future<Void> loop : writers.invokeAll(loops)) {
      loop.get();
    }
    assertTrue(metric("muster_history_evictions_total") > 0);
    assertEquals("1", call("GET", NS + "/configs/quiet?release=1", "").expect(200).text());
  }

  private Void writeAndDelete(String prefix, int keys) throws IOException {
    for (int i = 0; i < 40; i++) {
      String key = prefix + i % keys;
      call("PUT", key, "x".repeat(30_000)).expect(200, 201);
      call("DELETE", key, "").expect(200);
    }
    return null;
  }

  private void essentialWritesWorkWhenFull() throws Exception {
    json("PUT", API + "/access/users/ann", "{'roles':['admin'],'password':'" + PASSWORD + "'}")
        .expect(201);
    json("POST", API + "/access/tokens", "{'name':'ci','roles':['admin']}").expect(201);
    for (String item : List.of("rest", "consul", "nacos-group/nacos", "canary")) {
      call("PUT", NS + "/configs/" + item, "1").expect(201);
    }
    call("PUT", NS + "/rollouts/canary?percent=10", "2").expect(200, 201);
    call("PUT", API + "/namespaces/old", "").expect(201);
    call("PUT", API + "/namespaces/old/configs/a", "1").expect(201);
    for (String id : List.of("failing", "draining")) {
      json("PUT", INSTANCES + id, "{'address':'10.0.0.1','port':80,'ttlSeconds':600}").expect(201);
    }
    json("PUT", "/v1/agent/service/register", "{'Name':'web','Port':80,'Check':{'TTL':'10m'}}")
        .expect(200);
    String nacosInstance =
        "/nacos/v1/ns/instance?serviceName=pay&ip=10.0.0.3&port=80&ephemeral=false";
    call("POST", nacosInstance, "").expect(200);
    String consulSession =
        json("PUT", "/v1/session/create", "{}").expect(200).json().path("ID").asText();
    for (String key : List.of("held", "released")) {
      assertEquals(
          "true", call("PUT", "/v1/kv/" + key + "?acquire=" + consulSession, "1").text().strip());
    }
    JsonNode holder = openSession();
    JsonNode next = openSession();
    JsonNode last = openSession();
    asSession("PUT", NS + "/locks/l/claims/%s", holder).expect(200);
    asSession("PUT", NS + "/locks/l/claims/%s?stay=true", next).expect(202);
    asSession("PUT", NS + "/locks/l/claims/%s?stay=true", last).expect(202);
    call("POST", NS + "/queues/q/items", "job").expect(201);
    String dying = NS + "/services/dying/instances/d1";
    json("PUT", dying, "{'address':'10.0.0.2','port':80,'ttlSeconds':600,'graceSeconds':600}")
        .expect(201);

    // Restart, so that the leader tasks start on a cluster that is already full.
    fill();
    node.stop();
    node.start().awaitReady();
    List<Executable> steps = new ArrayList<>();
    steps.add(() -> {
      String lease = "{'address':'10.0.0.2','port':80,'ttlSeconds':2,'graceSeconds':600}";
      json("PUT", dying, lease).expect(200);
      fill();
      Await.until(DEADLINE, () -> "the silent instance is critical", () -> isCritical(dying));
    });
    steps.add(() -> {
      json("PUT", INSTANCES + "failing/lease", "{'status':'fail','output':'disk full'}")
          .expect(200);
      assertTrue(isCritical(INSTANCES + "failing"));
    });
    steps.add(() -> call("PUT", INSTANCES + "draining/drain", "").expect(200));
    steps.add(() -> call("PUT", nacosInstance + "&enabled=false", "").expect(200));
    steps.add(
        () -> json("PUT", API + "/hosts/10.0.0.1/maintenance", "{'reason':'kernel'}").expect(200));
    steps.add(() ->
        json("POST", API + "/access/session", "{'name':'ann','password':'" + PASSWORD + "'}")
            .expect(200));
    steps.add(() -> call("DELETE", API + "/access/tokens/ci", "").expect(200));
    steps.add(() ->
        call("PUT", "/v1/agent/check/pass/service:web?note=" + "x".repeat(900), "").expect(200));
    steps.add(
        () -> call("DELETE", NS + "/configs/rest?message=" + "x".repeat(900), "").expect(200));
    steps.add(() -> call("DELETE", "/v1/kv/consul", "").expect(200));
    steps.add(() ->
        call("DELETE", "/nacos/v1/cs/configs?group=nacos-group&dataId=nacos", "").expect(200));
    steps.add(() -> call("GET", NS + "/configs/nacos-group/nacos", "").expect(404));
    steps.add(() -> call("PUT", "/v1/kv/released?release=" + consulSession, "").expect(200));
    steps.add(() -> call("PUT", "/v1/session/destroy/" + consulSession, "").expect(200));
    steps.add(() -> {
      asSession("DELETE", NS + "/locks/l/claims/%s?force=true", holder).expect(200);
      asSession("PUT", NS + "/locks/l/claims/%s", next).expect(200);
      asSession("DELETE", API + "/sessions/%s", next).expect(200);
      Await.until(
          DEADLINE,
          () -> "the leader hands the lock over",
          () -> asSession("GET", NS + "/locks/l/claims/%s", last).json().path("held").asBoolean());
    });
    steps.add(() -> asSession("PUT", NS + "/queues/q/consumers/%s", last).expect(200));
    steps.add(() -> call("POST", NS + "/rollouts/canary?state=halted", "").expect(200));
    steps.add(() -> json("PUT", NS, "{'history':{'releasesMax':1,'deletedDays':1}}").expect(200));
    steps.add(() -> call("DELETE", NS + "/history/quiet", "").expect(200));
    steps.add(() -> call("DELETE", API + "/namespaces/old?force=true", "").expect(200));
    steps.add(this::zooKeeperDeletes);
    steps.add(() -> call("PUT", NS + "/configs/more", "x".repeat(50_000)).expect(507));
    steps.add(() -> setBudget(2 * LIMIT_BYTES));
    assertAll(
        steps.stream()
            .map(step ->
                () -> {
                  fill();
                  step.execute();
                }));
    assertEquals(0, metric("muster_leader_task_rejections_total{reason=\"capacity\"}"));

    call("DELETE", API + "/tree/fill?recursive=true", "").expect(200);
    call("PUT", NS + "/configs/again", "x".repeat(100_000)).expect(201);
  }

  private void zooKeeperDeletes() throws Exception {
    var route = new ZooKeeperRoute(new MusterCluster(List.of(node)), node);
    try (ZooKeeperClient session = new ZooKeeperClient(route, 30_000)) {
      session.awaitConnected();
      assertThrows(
          KeeperException.QuotaExceededException.class,
          () ->
              session
                  .client()
                  .create(
                      "/more",
                      new byte[50_000],
                      ZooDefs.Ids.OPEN_ACL_UNSAFE,
                      CreateMode.PERSISTENT));
      session.client().delete("/fill/0", -1);
    }
  }

  /** Writes live data until not one more byte is accepted. */
  private void fill() throws IOException {
    for (int bytes : new int[] {100_000, 4_000 - 256, 0}) {
      while (accepts(API + "/tree/fill/" + fillers + "?parents=true", bytes)) {
        fillers++;
      }
    }
    String last = API + "/tree/fill/" + (fillers - 1);
    int length = call("GET", last, "").expect(200).text().length();
    for (int step = 256; step > 0; step /= 2) {
      length += accepts(last, length + step) ? step : 0;
    }
  }

  private boolean accepts(String path, int bytes) throws IOException {
    return call("PUT", path, "x".repeat(bytes)).expect(200, 201, 507).status() != 507;
  }

  private boolean isCritical(String instance) throws IOException {
    return call("GET", instance, "").expect(200).json().path("health").asText().equals("critical");
  }

  private void setBudget(int bytes) throws IOException {
    json("PUT", API + "/cluster/settings", "{'dataBudgetBytes':" + bytes + "}").expect(200);
  }

  private JsonNode openSession() throws IOException {
    return json("POST", API + "/sessions", "{'ttlSeconds':600}").expect(201).json();
  }

  private Response asSession(String method, String path, JsonNode session) throws IOException {
    String secret = session.path("secret").asText();
    return client.send(
        node.uri(), method, path.formatted(session.path("id").asText()), "", SECRET, secret);
  }

  private double metric(String series) throws IOException {
    Matcher sample =
        Pattern.compile("(?m)^" + Pattern.quote(series) + " (\\S+)")
            .matcher(call("GET", "/q/metrics", "").text());
    assertTrue(sample.find(), series);
    return Double.parseDouble(sample.group(1));
  }

  private Response call(String method, String path, String body) throws IOException {
    return client.send(node.uri(), method, path, body);
  }

  private Response json(String method, String path, String body) throws IOException {
    return client.send(
        node.uri(), method, path, body.replace('\'', '"'), "Content-Type", "application/json");
  }
}
