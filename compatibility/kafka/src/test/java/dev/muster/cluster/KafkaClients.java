package dev.muster.cluster;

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

/** Drives a cluster of two brokers through Kafka's clients. */
final class KafkaClients {
  static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int MESSAGES = 1_000;
  private static final int PARTITIONS = 3;
  private static final short REPLICAS = 2;

  private KafkaClients() {}

  static void awaitBrokers(Admin admin, int count) {
    Await.until(
        TIMEOUT,
        () -> count + " brokers",
        () -> admin.describeCluster().nodes().get().size() == count);
  }

  static int controller(Admin admin) throws Exception {
    return admin.describeCluster().controller().get().id();
  }

  /** Creates a topic and waits until its replicas are in sync. */
  static void createTopic(Admin admin, String topic) throws Exception {
    admin.createTopics(List.of(new NewTopic(topic, PARTITIONS, REPLICAS))).all().get();
    awaitInSync(admin, topic);
  }

  static void awaitInSync(Admin admin, String topic) {
    Await.until(
        TIMEOUT,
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

  static void produce(Map<String, Object> brokers, String topic) throws Exception {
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

  static Set<String> messages(String... topics) {
    return Stream.of(topics)
        .flatMap(topic -> IntStream.range(0, MESSAGES).mapToObj(i -> topic + " " + i))
        .collect(Collectors.toSet());
  }

  /** Reads the topics from the beginning, in a new consumer group. */
  static Set<String> consume(Map<String, Object> brokers, String... topics) {
    Map<String, Object> settings = new HashMap<>(brokers);
    settings.put("group.id", "readers of " + String.join(" and ", topics));
    settings.put("auto.offset.reset", "earliest");
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(topics));
      Set<String> consumed = new HashSet<>();
      Await.until(
          TIMEOUT,
          () -> "all messages; there are " + consumed.size(),
          () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(each -> consumed.add(each.value()));
            return consumed.size() >= topics.length * MESSAGES;
          });
      return consumed;
    }
  }
}
