package dev.muster.canary;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.canary.Application.Kind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/** The supervised processes of a Kafka consumer, with a namespace, group and topic of their own. */
final class Consumers implements AutoCloseable {
  private static final String SPRING_FILE =
      """
      spring.kafka.bootstrap-servers: 127.0.0.1:%d
      orders.topic: %s
      spring.kafka.consumer:
        value-deserializer: org.apache.kafka.common.serialization.%sDeserializer
        client-id: %s
        group-id: %s
        fetch-max-wait: 3s
      """;
  private static final String QUARKUS_FILE =
      """
      kafka.bootstrap.servers: 127.0.0.1:%d
      mp.messaging.incoming.orders:
        topic: %s
        value.deserializer: org.apache.kafka.common.serialization.%sDeserializer
        client.id: %s
        group.id: %s
        fetch.max.wait.ms: 3000
      """;

  /** The content of the application's file. The broker shows each process's client id. */
  record Values(int port, String topic, String deserializer, String clientId) {
    Values changed() {
      return new Values(port, topic, deserializer, "second");
    }

    Values withWrongPort() {
      return new Values(Servers.freePort(), topic, deserializer, clientId);
    }

    Values withMisspeltTopic() {
      return new Values(port, topic.replace("orders", "ordres"), deserializer, clientId);
    }

    Values withWrongDeserializer() {
      return new Values(port, topic, "Long", clientId);
    }
  }

  final String name;
  final Values first;

  private final Servers servers;
  private final Broker broker;
  private final Kind kind;
  private final List<Pod> pods = new ArrayList<>();
  private String lastStatus = "";
  private boolean haveRestartsStopped;

  Consumers(Servers servers, Broker broker, Kind kind, String name) {
    this.servers = servers;
    this.broker = broker;
    this.kind = kind;
    this.name = name;
    this.first = new Values(broker.port, name + ".orders", "String", "first");
  }

  /** Runs one process, whose archived classes make all later starts of its kind much cheaper. */
  void train() {
    if (kind == Kind.STARTER) {
      List<String> extract =
          Servers.javaCommand("../consumer-starter/target/consumer.jar", List.of("jarmode=tools"));
      extract.addAll(List.of("extract", "--destination", servers.directory + "/consumer"));
      servers.run(name, extract);
    }
    deploy(1, 1);
    pods.forEach(Pod::remove);
  }

  /** Starts the processes on a new topic, which is silent until {@link #feed}. */
  void deploy(int processes, int partitions) {
    broker.createTopic(first.topic, partitions);
    send("PUT", "", "{}");
    write(first);
    for (int i = 0; i < processes; i++) {
      int number = i;
      pods.add(new Pod(number, process -> start(number, process)));
    }
    pods.forEach(Pod::launch);
    awaitAllUse(first);
  }

  /** A worker reports with each long poll, and its first one may precede its partitions. */
  void awaitReports() {
    await().pollDelay(Duration.ofSeconds(35)).forever().until(() -> true);
  }

  private Process start(int number, String process) {
    List<String> properties =
        Application.properties(servers, kind, servers.nodes.get(0), name, number);
    properties.addAll(
        List.of(
            (kind == Kind.QUARKUS ? "muster.client-name=" : "muster.instance-id=") + process,
            "muster.registration.enabled=false",
            "muster.restart=exit",
            "muster.restart-delay=0s"));
    String jar =
        kind == Kind.QUARKUS
            ? "../consumer-quarkus/target/quarkus-app/quarkus-run.jar"
            : servers.directory + "/consumer/consumer.jar";
    Path archive = servers.directory.resolve(kind.module() + ".jsa");
    String option = Files.exists(archive) ? "-XX:SharedArchiveFile=" : "-XX:ArchiveClassesAtExit=";
    List<String> command = Servers.javaCommand(jar, properties);
    command.add(1, option + archive);
    return servers.launch(name + "-" + number, command);
  }

  void feed() {
    broker.feed(first.topic);
  }

  void write(Values values) {
    send("PUT", "/configs/till.yml", file(values));
  }

  void rollOut(Values values) {
    send("PUT", "/rollouts/till.yml?steps=10:30s,100", file(values));
  }

  private String file(Values values) {
    return (kind == Kind.QUARKUS ? QUARKUS_FILE : SPRING_FILE)
        .formatted(values.port, values.topic, values.deserializer, values.clientId, name);
  }

  /** Waits until all processes are in the group with these values' client id. */
  void awaitAllUse(Values values) {
    until(
        "all use " + values,
        () ->
            broker.members(name).stream()
                    .filter(each -> each.clientId().startsWith(values.clientId))
                    .count()
                == pods.size());
  }

  /** Waits until the group has consumed further messages in every partition of the first topic. */
  void awaitProgress() {
    long before = broker.committed(name, first.topic);
    until("messages are consumed", () -> broker.committed(name, first.topic) > before);
  }

  /** Returns the rollout, or a missing node once it is published. */
  JsonNode rollout() {
    return send("GET", "/rollouts", "").at("/rollouts/0");
  }

  JsonNode restarts() {
    return send("GET", "/restarts", "");
  }

  /** Returns whether any wait so far has seen the restarts stopped. */
  boolean haveRestartsStopped() {
    return haveRestartsStopped;
  }

  /** Returns the exit codes of each pod that has had an exit. */
  List<List<Integer>> exits() {
    return pods.stream().map(Pod::exitCodes).filter(codes -> !codes.isEmpty()).toList();
  }

  /** Waits for a condition, and logs what Muster says meanwhile. */
  void until(String what, Callable<Boolean> condition) {
    await(name + ": " + what)
        .dontCatchUncaughtExceptions()
        .pollInterval(Duration.ofSeconds(2))
        .atMost(Duration.ofMinutes(10))
        .until(() -> {
          JsonNode restarts = restarts();
          haveRestartsStopped |= restarts.findValuesAsText("state").contains("stopped");
          String status = rollout().path("why").asText() + " " + restarts.findPath("why");
          if (!status.equals(lastStatus)) {
            lastStatus = status;
            log(status);
          }
          return condition.call();
        });
  }

  JsonNode send(String method, String path, String body) {
    String url = servers.nodes.get(0) + "/api/v1/namespaces/" + name + path;
    Servers.Response response = Servers.send(method, url, body);
    assertEquals(2, response.status() / 100, () -> path + ": " + response);
    return response.json();
  }

  void log(String message) {
    System.out.printf("%tT %s: %s%n", System.currentTimeMillis(), name, message);
  }

  @Override
  public void close() {
    pods.forEach(Pod::close);
  }
}
