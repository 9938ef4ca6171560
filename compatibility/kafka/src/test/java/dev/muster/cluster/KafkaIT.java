package dev.muster.cluster;

import static dev.muster.cluster.KafkaClients.TIMEOUT;
import static dev.muster.cluster.KafkaClients.awaitBrokers;
import static dev.muster.cluster.KafkaClients.awaitInSync;
import static dev.muster.cluster.KafkaClients.consume;
import static dev.muster.cluster.KafkaClients.controller;
import static dev.muster.cluster.KafkaClients.createTopic;
import static dev.muster.cluster.KafkaClients.messages;
import static dev.muster.cluster.KafkaClients.produce;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that two Kafka brokers can use Muster for membership, topic metadata and controller
 * election.
 */
@EnabledIfSystemProperty(
    named = "muster.soak",
    matches = "true",
    disabledReason = "Run .ci/release")
class KafkaIT {
  @TempDir Path data;

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void survivesLossOfControllerAndMusterLeader(int nodes) throws Exception {
    try (Ensemble muster = new Ensemble(nodes, data);
        Broker first = new Broker(1, muster.connectString(), data);
        Broker second = new Broker(2, muster.connectString(), data)) {
      first.start();
      second.start();
      Map<String, Object> brokers =
          Map.of("bootstrap.servers", first.address() + "," + second.address());
      try (Admin admin = Admin.create(brokers)) {
        awaitBrokers(admin, 2);
        createTopic(admin, "orders");
        produce(brokers, "orders");
        assertEquals(messages("orders"), consume(brokers, "orders"));
      }

      // An admin client uses only the brokers that it found at its start. The first client may have
      // found just the controller, and would then never reach the other broker.
      try (Admin admin = Admin.create(brokers)) {
        muster.killLeader();
        createTopic(admin, "orders-later");
        produce(brokers, "orders-later");

        Broker controller = controller(admin) == first.id() ? first : second;
        Broker other = controller == first ? second : first;
        controller.close();
        Await.until(TIMEOUT, () -> "another controller", () -> controller(admin) == other.id());
        produce(brokers, "orders");
        assertEquals(
            messages("orders", "orders-later"), consume(brokers, "orders", "orders-later"));

        controller.start();
        awaitBrokers(admin, 2);
        awaitInSync(admin, "orders");
      }
    }
  }
}
