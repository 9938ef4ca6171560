package dev.muster.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingMaintainFactory;
import com.alibaba.nacos.api.naming.NamingMaintainService;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.listener.NamingEvent;
import com.alibaba.nacos.api.naming.pojo.Instance;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/**
 * Runs the Nacos client and Spring Cloud Alibaba against a cluster that requires tokens. The nacos2
 * module repeats these tests with the 2.x client.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class NacosIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String GROUP = "DEFAULT_GROUP";
  private static final String NAMESPACE = "/api/v1/namespaces/default";
  private static final MusterClient REST = new MusterClient(Duration.ofSeconds(20));

  @TempDir static Path data;
  private static MusterCluster cluster;
  private static String token;

  private final List<AutoCloseable> clients = new ArrayList<>();

  @EnableAutoConfiguration
  static class Shop {
    /** Starts the application, and writes its value of {@code pool} to the first argument. */
    public static void main(String[] arguments) throws IOException {
      var app = new SpringApplicationBuilder(Shop.class).run(arguments);
      Files.writeString(Path.of(arguments[0]), app.getEnvironment().getProperty("pool", "missing"));
    }
  }

  @BeforeAll
  static void start() {
    System.setProperty("JM.LOG.PATH", "target/nacos-logs");
    System.setProperty("JM.SNAPSHOT.PATH", "target/nacos-cache/" + data.getFileName());
    Tuning.setSystemProperties(
        "nacos.remote.client.grpc.timeout=20000",
        "nacos.remote.client.grpc.server.check.timeout=20000");
    cluster =
        new MusterCluster(Integer.getInteger("muster.nodes", 3), data, Path.of("target", "muster"));
    cluster.nodes().forEach(node -> node.set("muster.access.tokens-on-loopback", "true"));
    cluster.start();
    for (MusterProcess node : cluster.nodes()) {
      await(
          200,
          () -> {
            token =
                Files.readString(
                        cluster.nodes().stream()
                            .map(each -> each.data().resolve("admin-token"))
                            .filter(Files::exists)
                            .findFirst()
                            .orElseThrow())
                    .strip();
            return REST.send(node.uri(), "POST", "/nacos/v1/auth/login", "password=" + token)
                .status();
          });
    }
  }

  @AfterEach
  void closeClients() throws Exception {
    for (AutoCloseable client : clients) {
      client.close();
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void publishesListensAndRemoves() throws Exception {
    ConfigService config = config(cluster.nodes(), token);
    assertNull(config.getConfig("db.yaml", "pay", TIMEOUT.toMillis()));
    var seen = listen(config, "db.yaml", "pay");
    assertTrue(config.publishConfig("db.yaml", "pay", "name: 名"));
    await("name: 名", seen::get);

    String md5 =
        HexFormat.of()
            .formatHex(MessageDigest.getInstance("MD5").digest("name: 名".getBytes(UTF_8)));
    assertTrue(config.publishConfigCas("db.yaml", "pay", "name: b", md5));
    assertFalse(config.publishConfigCas("db.yaml", "pay", "name: c", md5));
    assertFalse(config.publishConfig("db.yaml", "pay", "name: [", "yaml"));
    await("name: b", seen::get);
    assertTrue(config.publishConfig("db.yaml", "pay", "name: @name@"));
    await("name: @name@", seen::get);

    publish("pay/db.yaml", "name: rest");
    await("name: rest", seen::get);
    assertTrue(config.removeConfig("db.yaml", "pay"));
    await(null, seen::get);
  }

  @Test
  void rejectsAWrongPassword() throws Exception {
    ConfigService config = config(cluster.nodes(), "nacos");
    assertEquals(
        403,
        assertThrows(NacosException.class, () -> config.getConfig("a", GROUP, TIMEOUT.toMillis()))
            .getErrCode());
  }

  @Test
  void registersSubscribesAndDeregisters() throws Exception {
    NamingService provider = naming(cluster.nodes());
    NamingService consumer = naming(cluster.nodes());
    var pushes = subscribe(consumer, "cart", "shop");
    Instance first = instance(1);
    first.setWeight(2.5);
    first.setClusterName("east");
    first.addMetadata("version", "2");
    provider.registerInstance("cart", "shop", first);
    awaitPush(pushes, 1);
    Instance found = consumer.getAllInstances("cart", "shop", List.of("east"), false).get(0);
    assertEquals(2.5, found.getWeight());
    assertEquals(Map.of("version", "2"), found.getMetadata());
    assertEquals(List.of("cart"), consumer.getServicesOfServer(1, 10, "shop").getData());

    Instance persistent = instance(9);
    persistent.setEphemeral(false);
    provider.registerInstance("cart", "shop", persistent);
    provider.deregisterInstance("cart", "shop", first);
    awaitPush(pushes, 9);

    for (int port = 4; port <= 6; port++) {
      provider.registerInstance("cart", "shop", instance(port));
    }
    awaitPush(pushes, 6, 9); // Each registration replaces the one before.

    List<Instance> batch = List.of(instance(2), instance(3));
    provider.batchRegisterInstance("cart", "shop", batch);
    awaitPush(pushes, 2, 3, 9);
    provider.batchDeregisterInstance("cart", "shop", batch.subList(0, 1));
    awaitPush(pushes, 3, 9);
    provider.deregisterInstance("cart", "shop", persistent);
    awaitPush(pushes, 3);
    provider.shutDown();
    awaitPush(pushes);
  }

  @Test
  @SuppressWarnings("deprecation") // Nacos 3 has a new client for operators, but Nacos 2 has not.
  void anOperatorsUpdateSurvivesARestartOfTheProvider() throws Exception {
    NamingService consumer = naming(cluster.nodes());
    var pushes = subscribe(consumer, "stock", GROUP);
    NamingService provider = naming(cluster.nodes());
    Instance registered = instance(1);
    registered.addMetadata("version", "2");
    provider.registerInstance("stock", registered);
    awaitPush(pushes, 1);

    NamingMaintainService operator =
        NamingMaintainFactory.createMaintainService(settings(List.of(leader()), token));
    clients.add(operator::shutDown);
    Instance update = instance(1);
    update.setEnabled(false);
    operator.updateInstance("stock", update);
    awaitPush(pushes);
    provider.shutDown();
    await(0, () -> instances("stock").size());
    naming(cluster.nodes()).batchRegisterInstance("stock", GROUP, List.of(registered, instance(2)));
    await(2, () -> instances("stock").size());
    awaitPush(pushes, 2);

    update.setEnabled(true);
    update.addMetadata("canary", "true");
    operator.updateInstance("stock", update);
    awaitPush(pushes, 1, 2);
    assertEquals(
        Map.of("version", "2", "canary", "true"),
        consumer.getAllInstances("stock").get(0).getMetadata());
    assertEquals("stock", operator.queryService("stock").getName());
  }

  @Test
  void springCloudAlibabaLoadsRefreshesAndRegisters() throws Exception {
    MusterProcess node = leader();
    assertTrue(config(List.of(node), token).publishConfig("shop.yaml", GROUP, "pool: 8"));
    try (var app =
        new SpringApplicationBuilder(Shop.class)
            .properties(
                Tuning.of(
                    "spring.cloud.nacos.config.timeout=20000",
                    "spring.cloud.nacos.discovery.graceful-shutdown-wait-time=0"))
            .run(
                "--spring.application.name=shop",
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--spring.config.import=nacos:shop.yaml",
                "--spring.cloud.nacos.server-addr=" + node.uri().getAuthority(),
                "--spring.cloud.nacos.username=shop",
                "--spring.cloud.nacos.password=" + token,
                "--spring.cloud.nacos.discovery.ip=127.0.0.1")) {
      assertEquals("8", app.getEnvironment().getProperty("pool"));
      publish("shop.yaml", "pool: 16");
      await("16", () -> app.getEnvironment().getProperty("pool"));
      await(
          "http://127.0.0.1:" + app.getEnvironment().getProperty("local.server.port"),
          () -> app.getBean(DiscoveryClient.class).getInstances("shop").get(0).getUri().toString());
      await(1, () -> instances("shop").size());
    }
    await(0, () -> instances("shop").size());
  }

  @Test
  @Order(Integer.MAX_VALUE - 1)
  void clientsOfAKilledLeaderKeepTheirInstancesAndWatches() throws Exception {
    MusterProcess leader = leader();
    NamingService naming = connectedTo(leader, () -> naming(cluster.nodes()));
    ConfigService config = connectedTo(leader, () -> config(cluster.nodes(), token));
    var seen = listen(config, "stock.mode", GROUP);
    assertTrue(config.publishConfig("stock.mode", GROUP, "before"));
    await("before", seen::get);
    naming.registerInstance("stock", instance(1));
    var pushes = subscribe(naming, "stock", GROUP);
    awaitPush(pushes, 1);
    String session = instances("stock").get(0).get("session").asText();
    var applications = new ApplicationStatus(cluster, List.of("Authorization", "Bearer " + token));
    applications.awaitOneProcess("stock", "nacos", true, "current");

    leader.kill();
    if (cluster.nodes().size() == 1) {
      cluster.start();
    }

    await(false, () -> instances("stock").get(0).get("session").asText().equals(session));
    publish("stock.mode", "after");
    await("after", seen::get);
    applications.awaitOneProcess("stock", "nacos", true, "current");
    naming.registerInstance("stock", instance(2));
    awaitPush(pushes, 2);
    assertFalse(pushes.contains(List.<Integer>of()), pushes::toString);
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void applicationsStartWithoutAQuorum() throws Exception {
    assumeTrue(cluster.nodes().size() > 1);
    MusterProcess survivor = leader();
    assertTrue(config(List.of(survivor), token).publishConfig("late.yaml", GROUP, "pool: 4"));
    List<MusterProcess> lost = cluster.nodes().stream().filter(node -> node != survivor).toList();
    lost.forEach(MusterProcess::kill);
    // The client makes four attempts in a shuffled order, which two dead servers could use up.
    List<MusterProcess> known = List.of(lost.get(0), survivor);
    Path pool = data.resolve("pool");
    // Spring Cloud Alibaba keeps its client in a static field, so this needs a new process.
    var app =
        new JavaProgram(
            "late",
            List.of(
                "-DJM.LOG.PATH=target/nacos-logs/late",
                "-DJM.SNAPSHOT.PATH=" + data.resolve("late")),
            Shop.class,
            pool.toString(),
            "--spring.application.name=late",
            "--server.address=127.0.0.1",
            "--server.port=0",
            "--spring.config.import=nacos:late.yaml",
            "--spring.cloud.nacos.server-addr=" + settings(known, token).get("serverAddr"),
            "--spring.cloud.nacos.username=late",
            "--spring.cloud.nacos.password=" + token,
            "--spring.cloud.nacos.discovery.ip=127.0.0.1",
            "--spring.cloud.nacos.discovery.fail-fast=false");
    clients.add(app);

    // To a client, another cluster looks like the majority on the other side of a partition.
    try (var majority =
        new MusterProcess("majority", data.resolve("majority"), Path.of("target", "muster"))) {
      majority
          .set("muster.access.tokens-on-loopback", "true")
          .set("muster.access.first-token", token)
          .start()
          .awaitReady();
      await("4", () -> Files.readString(pool));
      NamingService moving = connectedTo(survivor, () -> naming(List.of(survivor, majority)));
      moving.registerInstance("moving", instance(1));
      assertEquals(1, moving.getAllInstances("moving", false).size());
    }

    cluster.start();
    await(1, () -> instances("late").size());
  }

  /** Creates clients until one connects to this node, since each picks a node at random. */
  private <T> T connectedTo(MusterProcess node, Callable<T> connect) {
    var client = new AtomicReference<T>();
    await(
        true,
        () -> {
          int before = connections(node);
          client.set(connect.call());
          return connections(node) > before;
        });
    return client.get();
  }

  /** Finds the leader. Unlike {@link MusterCluster#leader}, this sends the admin token. */
  private static MusterProcess leader() {
    var leader = new AtomicReference<MusterProcess>();
    await(
        true,
        () -> {
          for (MusterProcess node : cluster.nodes()) {
            if (node.isAlive()
                && REST.get(node.uri(), "/api/v1/cluster", "Authorization", "Bearer " + token)
                    .json()
                    .path("leader")
                    .asText()
                    .equals(node.name())) {
              leader.set(node);
            }
          }
          return leader.get() != null;
        });
    return leader.get();
  }

  private static int connections(MusterProcess node) throws IOException {
    String name = "muster_nacos_connections ";
    return REST.get(node.uri(), "/q/metrics")
        .text()
        .lines()
        .filter(line -> line.startsWith(name))
        .mapToInt(line -> (int) Double.parseDouble(line.substring(name.length())))
        .sum();
  }

  private ConfigService config(List<MusterProcess> nodes, String password) throws NacosException {
    ConfigService config = NacosFactory.createConfigService(settings(nodes, password));
    clients.add(config::shutDown);
    await("UP", config::getServerStatus);
    return config;
  }

  private NamingService naming(List<MusterProcess> nodes) throws NacosException {
    NamingService naming = NacosFactory.createNamingService(settings(nodes, token));
    clients.add(naming::shutDown);
    await(0, () -> naming.getServicesOfServer(1, 1, "empty").getCount());
    return naming;
  }

  private static Properties settings(List<MusterProcess> nodes, String password) {
    var settings = new Properties();
    settings.setProperty(
        "serverAddr",
        nodes.stream().map(node -> node.uri().getAuthority()).collect(Collectors.joining(",")));
    settings.setProperty("username", "app");
    settings.setProperty("password", password);
    return settings;
  }

  private static AtomicReference<String> listen(ConfigService config, String dataId, String group)
      throws NacosException {
    var seen = new AtomicReference<String>();
    config.addListener(
        dataId,
        group,
        new AbstractListener() {
          @Override
          public void receiveConfigInfo(String content) {
            seen.set(content);
          }
        });
    return seen;
  }

  /** Records the ports in each notification. */
  private static List<List<Integer>> subscribe(NamingService naming, String service, String group)
      throws NacosException {
    List<List<Integer>> pushes = new CopyOnWriteArrayList<>();
    naming.subscribe(
        service,
        group,
        event ->
            pushes.add(
                ((NamingEvent) event)
                    .getInstances().stream().map(Instance::getPort).sorted().toList()));
    return pushes;
  }

  private static Instance instance(int port) {
    var instance = new Instance();
    instance.setIp("127.0.0.1");
    instance.setPort(port);
    return instance;
  }

  private static void publish(String item, String content) throws IOException {
    REST.put(
            leader().uri(),
            NAMESPACE + "/configs/" + item,
            content,
            "Authorization",
            "Bearer " + token)
        .expect(200);
  }

  private static JsonNode instances(String service) throws IOException {
    return REST.get(
            leader().uri(),
            NAMESPACE + "/services/" + service + "/instances",
            "Authorization",
            "Bearer " + token)
        .json()
        .get("instances");
  }

  private static void awaitPush(List<List<Integer>> pushes, Integer... ports) {
    await(List.of(ports), () -> pushes.get(pushes.size() - 1));
  }

  private static <T> void await(T expected, Callable<T> actual) {
    var last = new AtomicReference<T>();
    Await.until(
        TIMEOUT,
        () -> "expected " + expected + " but was " + last,
        () -> {
          last.set(actual.call());
          return Objects.equals(expected, last.get());
        });
  }
}
