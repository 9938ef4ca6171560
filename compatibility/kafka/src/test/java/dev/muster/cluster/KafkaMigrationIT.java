package dev.muster.cluster;

import static dev.muster.cluster.KafkaClients.awaitBrokers;
import static dev.muster.cluster.KafkaClients.awaitInSync;
import static dev.muster.cluster.KafkaClients.consume;
import static dev.muster.cluster.KafkaClients.createTopic;
import static dev.muster.cluster.KafkaClients.messages;
import static dev.muster.cluster.KafkaClients.produce;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Moves a Kafka cluster from ZooKeeper to Muster with the commands in docs/guides/zookeeper.md. */
@EnabledIfSystemProperty(
    named = "muster.soak",
    matches = "true",
    disabledReason = "Run .ci/release")
class KafkaMigrationIT {
  /** Long enough that the killed brokers' sessions outlast the test. */
  private static final int TICK_MILLIS = 300_000;

  private static final ConfigResource ORDERS =
      new ConfigResource(ConfigResource.Type.TOPIC, "orders");
  private static final ConfigEntry RETENTION = new ConfigEntry("retention.ms", "123456789");

  @TempDir Path data;
  private ZooKeeperServer zooKeeper;
  private ServerCnxnFactory connections;

  @BeforeEach
  void startZooKeeper() throws Exception {
    var files =
        new FileTxnSnapLog(data.resolve("zk-logs").toFile(), data.resolve("zk-data").toFile());
    zooKeeper = new ZooKeeperServer(files, TICK_MILLIS, "");
    connections =
        ServerCnxnFactory.createFactory(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    connections.startup(zooKeeper);
    zooKeeper.setZxid(42L << 32); // As after 42 elections.
  }

  @AfterEach
  void stopZooKeeper() {
    connections.shutdown();
  }

  @Test
  void topicsMessagesAndConfigsSurviveTheMove() throws Exception {
    String source = "127.0.0.1:" + connections.getLocalPort();
    withKafka(
        source,
        (admin, brokers) -> {
          createTopic(admin, "orders");
          zooKeeper.takeSnapshot();
          var change = new AlterConfigOp(RETENTION, AlterConfigOp.OpType.SET);
          // The broker that gets this request may not have heard of the topic yet.
          Await.until(
              KafkaClients.TIMEOUT,
              () -> "the topic's retention is changed",
              () -> {
                admin.incrementalAlterConfigs(Map.of(ORDERS, List.of(change))).all().get();
                return true;
              });
          produce(brokers, "orders");
        });
    writeOtherZnodes(source);

    String convert = "zookeeper import zk-data zk.backup --log-dir zk-logs";
    assertTrue(muster(3, convert).contains("Unsupported /muster:"));
    assertFalse(Files.exists(data.resolve("zk.backup")));
    assertTrue(muster(0, convert + " --skip-unsupported").contains("Omitted /brokers/ids/1:"));
    muster(0, "restore cluster zk.backup --data-dir muster/n1");

    try (Ensemble muster = new Ensemble(1, data)) {
      String target = muster.connectString();
      String verify = "zookeeper verify " + source + " " + target;
      assertTrue(muster(3, verify).contains("/muster: Only on the source."));
      muster(0, verify + " --exclude /muster");
      assertCountersContinue(target);
      connections.shutdown();

      withKafka(
          target,
          (admin, brokers) -> {
            awaitInSync(admin, "orders");
            assertEquals(Set.of("orders"), admin.listTopics().names().get());
            var config = admin.describeConfigs(List.of(ORDERS)).all().get().get(ORDERS);
            assertEquals(RETENTION.value(), config.get(RETENTION.name()).value());
            createTopic(admin, "later");
            produce(brokers, "later");
            assertEquals(messages("orders", "later"), consume(brokers, "orders", "later"));
          });
    }
  }

  /** Creates znodes for cases that Kafka does not cover: ACLs, and Muster's reserved paths. */
  private static void writeOtherZnodes(String address) throws Exception {
    List<ACL> acl =
        Arrays.asList(
            OPEN_ACL_UNSAFE.get(0), new ACL(ZooDefs.Perms.READ, new Id("digest", "app:hash")));
    var client = new ZooKeeper(address, 30_000, event -> {});
    try {
      for (String path :
          List.of(
              "/muster",
              "/history",
              "/services",
              "/services/a",
              "/services/a/b",
              "/services/a/b/c")) {
        client.create(path, null, acl, CreateMode.PERSISTENT);
      }
      client.delete(client.create("/history/n", null, acl, CreateMode.PERSISTENT_SEQUENTIAL), 0);
    } finally {
      client.close();
    }
  }

  private void assertCountersContinue(String address) throws Exception {
    var client = new ZooKeeper(address, 30_000, event -> {});
    try {
      var stat = new Stat();
      assertEquals(
          "/history/n0000000001",
          client.create(
              "/history/n", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL, stat));
      assertTrue(stat.getCzxid() > zooKeeper.getZxid());
    } finally {
      client.close();
    }
  }

  private interface KafkaTask {
    void run(Admin admin, Map<String, Object> brokers) throws Exception;
  }

  /** Starts two brokers, always on the same log directories, and kills them after the task. */
  private void withKafka(String connectString, KafkaTask task) throws Exception {
    try (Broker first = new Broker(1, connectString, data);
        Broker second = new Broker(2, connectString, data)) {
      first.start();
      second.start();
      Map<String, Object> brokers =
          Map.of("bootstrap.servers", first.address() + "," + second.address());
      try (Admin admin = Admin.create(brokers)) {
        awaitBrokers(admin, 2);
        task.run(admin, brokers);
      }
    }
  }

  /** Runs the packaged command line and returns its output. */
  private String muster(int expectedExitCode, String arguments) throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    List<String> command =
        new ArrayList<>(
            List.of(
                java,
                "-XX:TieredStopAtLevel=1",
                "-jar",
                MusterProcess.jar().toAbsolutePath().toString()));
    command.addAll(List.of(arguments.split(" ")));
    Process process =
        new ProcessBuilder(command).directory(data.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(expectedExitCode, process.waitFor(), output);
    return output;
  }
}
