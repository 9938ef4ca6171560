package dev.muster.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import kafka.Kafka;

/** Runs a Kafka broker in ZooKeeper mode as a separate process. */
final class Broker implements AutoCloseable {
  private final int id;
  private final int port = Ports.free();
  private final Path properties;
  private JavaProgram program;

  Broker(int id, String zooKeeper, Path data) throws IOException {
    this.id = id;
    properties = data.resolve("broker-" + id + ".properties");
    Files.writeString(
        properties,
        """
        broker.id=%d
        zookeeper.connect=%s
        listeners=PLAINTEXT://127.0.0.1:%d
        log.dirs=%s
        offsets.topic.num.partitions=1
        offsets.topic.replication.factor=2
        """
            .formatted(id, zooKeeper, port, data.resolve("broker-" + id)));
  }

  int id() {
    return id;
  }

  String address() {
    return "127.0.0.1:" + port;
  }

  void start() throws IOException {
    program =
        new JavaProgram(
            "broker-" + id,
            List.of("-Xmx512m"),
            Kafka.class,
            properties.toAbsolutePath().toString());
  }

  /** Kills the broker with SIGKILL. */
  @Override
  public void close() {
    if (program != null) {
      program.close();
    }
  }
}
