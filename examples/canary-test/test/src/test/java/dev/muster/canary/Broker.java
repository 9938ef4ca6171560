package dev.muster.canary;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.StringSerializer;

/** A Kafka broker in a process of its own, and what it knows about its consumers. */
final class Broker implements AutoCloseable {
  final int port = Servers.freePort();

  private final Admin admin;
  private final Producer<String, String> producer;
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

  Broker(Servers servers) throws IOException {
    String settings =
        """
        node.id=1
        process.roles=broker,controller
        listeners=PLAINTEXT://127.0.0.1:%1$d,CONTROLLER://127.0.0.1:%2$d
        controller.listener.names=CONTROLLER
        controller.quorum.voters=1@127.0.0.1:%2$d
        log.dirs=%3$s
        log.cleaner.dedupe.buffer.size=2097152
        offsets.topic.num.partitions=1
        offsets.topic.replication.factor=1
        group.initial.rebalance.delay.ms=0
        """
            .formatted(port, Servers.freePort(), servers.directory.resolve("kafka"));
    String file = Files.writeString(servers.directory.resolve("kafka.conf"), settings).toString();
    String cluster = Uuid.randomUuid().toString();
    servers.run("kafka", java("kafka.tools.StorageTool", "format", "-t", cluster, "-c", file));
    servers.launch("kafka", java("kafka.Kafka", file));
    Map<String, Object> address = Map.of("bootstrap.servers", "127.0.0.1:" + port);
    this.admin = Admin.create(address);
    this.producer = new KafkaProducer<>(address, new StringSerializer(), new StringSerializer());
  }

  private static List<String> java(String... program) {
    List<String> command = Servers.javaCommand();
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(program));
    return command;
  }

  void createTopic(String topic, int partitions) {
    join(admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1))).all());
  }

  /** Sends a message to each partition of a topic every three seconds. */
  void feed(String topic) {
    for (var partition : producer.partitionsFor(topic)) {
      var order = new ProducerRecord<>(topic, partition.partition(), "", "tea");
      var _ =
          timer.scheduleWithFixedDelay(
              () -> {
                var unusedResult = producer.send(order);
              },
              0,
              3,
              TimeUnit.SECONDS);
    }
  }

  Collection<MemberDescription> members(String group) {
    return join(admin.listGroups().all()).stream().noneMatch(each -> each.groupId().equals(group))
        ? List.of()
        : join(admin.describeConsumerGroups(List.of(group)).all()).values().stream()
            .flatMap(each -> each.members().stream())
            .toList();
  }

  /** Returns the offset that a group has committed in the slowest partition of a topic. */
  long committed(String group, String topic) {
    return join(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata())
        .entrySet()
        .stream()
        .filter(each -> each.getKey().topic().equals(topic))
        .mapToLong(each -> each.getValue().offset())
        .min()
        .orElse(0);
  }

  private static <T> T join(KafkaFuture<T> future) {
    return future.toCompletionStage().toCompletableFuture().join();
  }

  @Override
  public void close() {
    timer.shutdownNow();
    producer.close();
    admin.close();
  }
}
