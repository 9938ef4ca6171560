package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two brokers keep what they know of each other, of topics and of their controller in Muster. */
class KafkaIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int MESSAGES = 1_000;
  private static final int PARTITIONS = 3;
  private static final short REPLICAS = 2;

  @TempDir Path data;

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void brokersGoOnWithoutTheirControllerAndWithoutMustersLeader(int nodes) throws Exception {
    assumeTrue(nodes > 1 || Boolean.getBoolean("muster.soak"), "needs -Dmuster.soak");
    try (Ensemble muster = new Ensemble(nodes, data);
        Broker first = new Broker(1, muster.connectString(), data);
        Broker second = new Broker(2, muster.connectString(), data)) {
      first.start();
      second.start();
      Map<String, Object> brokers =
          Map.of("bootstrap.servers", first.address() + "," + second.address());
      try (Admin admin = Admin.create(brokers)) {
        awaitBrokers(admin, 2);
        create(admin, "orders");
        produce(brokers, "orders");
        assertEquals(messages("orders"), consume(brokers, "orders"));

        muster.killLeader();
        create(admin, "orders-later");
        produce(brokers, "orders-later");

        Broker controller = controller(admin) == first.id() ? first : second;
        Broker other = controller == first ? second : first;
        controller.close();
        Await.until(PATIENCE, () -> "another controller", () -> controller(admin) == other.id());
        produce(brokers, "orders");
        assertEquals(
            messages("orders", "orders-later"), consume(brokers, "orders", "orders-later"));

        controller.start();
        awaitBrokers(admin, 2);
        awaitInSync(admin, "orders");
      }
    }
  }

  private static void awaitBrokers(Admin admin, int count) {
    Await.until(
        PATIENCE,
        () -> count + " brokers",
        () -> admin.describeCluster().nodes().get().size() == count);
  }

  private static int controller(Admin admin) throws Exception {
    return admin.describeCluster().controller().get().id();
  }

  /** Returns when each broker has what it shall have of the topic. */
  private static void create(Admin admin, String topic) throws Exception {
    admin.createTopics(List.of(new NewTopic(topic, PARTITIONS, REPLICAS))).all().get();
    awaitInSync(admin, topic);
  }

  private static void awaitInSync(Admin admin, String topic) {
    Await.until(
        PATIENCE,
        () -> "all replicas of " + topic + " are in sync",
        () ->
            admin
                .describeTopics(List.of(topic))
                .allTopicNames()
                .get()
                .get(topic)
                .partitions()
                .stream()
                .allMatch(partition -> partition.isr().size() == REPLICAS));
  }

  private static void produce(Map<String, Object> brokers, String topic) throws Exception {
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(brokers, new StringSerializer(), new StringSerializer())) {
      List<Future<RecordMetadata>> sent = new ArrayList<>();
      for (String message : messages(topic)) {
        sent.add(producer.send(new ProducerRecord<>(topic, message, message)));
      }
      for (Future<RecordMetadata> each : sent) {
        each.get();
      }
    }
  }

  private static Set<String> messages(String... topics) {
    return Stream.of(topics)
        .flatMap(topic -> IntStream.range(0, MESSAGES).mapToObj(i -> topic + " " + i))
        .collect(Collectors.toSet());
  }

  /** All that a new group of consumers is given. */
  private static Set<String> consume(Map<String, Object> brokers, String... topics) {
    Map<String, Object> settings = new HashMap<>(brokers);
    settings.put("group.id", "readers of " + String.join(" and ", topics));
    settings.put("auto.offset.reset", "earliest");
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(topics));
      Set<String> consumed = new HashSet<>();
      Await.until(
          PATIENCE,
          () -> "all messages; there are " + consumed.size(),
          () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(each -> consumed.add(each.value()));
            return consumed.size() >= topics.length * MESSAGES;
          });
      return consumed;
    }
  }
}
