package dev.muster.cluster;

import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.yarn.conf.YarnConfiguration;
import org.apache.hadoop.yarn.server.resourcemanager.ResourceManager;
import org.apache.hadoop.yarn.server.resourcemanager.recovery.ZKRMStateStore;
import org.apache.hadoop.yarn.server.resourcemanager.scheduler.fifo.FifoScheduler;

/** Runs the YARN resource managers {@code rm1} and {@code rm2} as separate processes. */
final class ResourceManagers implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final List<String> IDS = List.of("rm1", "rm2");
  private static final List<String> ADDRESSES =
      List.of(
          YarnConfiguration.RM_ADDRESS,
          YarnConfiguration.RM_ADMIN_ADDRESS,
          YarnConfiguration.RM_SCHEDULER_ADDRESS,
          YarnConfiguration.RM_RESOURCE_TRACKER_ADDRESS,
          YarnConfiguration.RM_WEBAPP_ADDRESS);

  private final Path data;
  private final Configuration shared = new YarnConfiguration();
  private final Map<String, JavaProgram> running = new HashMap<>();
  private final MusterClient http = new MusterClient(Duration.ofSeconds(5));

  ResourceManagers(String zooKeeper, Path data) {
    this.data = data;
    shared.set("hadoop.zk.address", zooKeeper);
    shared.set(YarnConfiguration.RM_CLUSTER_ID, "jobs");
    shared.setBoolean(YarnConfiguration.RM_HA_ENABLED, true);
    shared.set(YarnConfiguration.RM_HA_IDS, String.join(",", IDS));
    shared.setBoolean(YarnConfiguration.RECOVERY_ENABLED, true);
    shared.set(YarnConfiguration.RM_STORE, ZKRMStateStore.class.getName());
    shared.set(YarnConfiguration.RM_SCHEDULER, FifoScheduler.class.getName());

    for (String id : IDS) {
      for (String address : ADDRESSES) {
        shared.set(address + "." + id, "127.0.0.1:" + Ports.free());
      }
    }
  }

  /** Returns a resource manager's configuration. Clients can use either one. */
  Configuration configuration(String id) {
    Configuration configuration = new YarnConfiguration(shared);
    configuration.set(YarnConfiguration.RM_HA_ID, id);
    return configuration;
  }

  void start(String id) throws IOException {
    Path file = data.resolve(id + ".xml");
    try (OutputStream out = Files.newOutputStream(file)) {
      configuration(id).writeXml(out);
    }
    running.put(
        id,
        new JavaProgram(
            id,
            List.of("-Xmx512m", "--add-opens=java.base/java.lang=ALL-UNNAMED"),
            ResourceManager.class,
            "-conf",
            file.toString()));
  }

  /** Kills a resource manager with SIGKILL. */
  void kill(String id) {
    running.remove(id).close();
  }

  /** Waits until a resource manager is active and returns its id. */
  String awaitActive() {
    List<String> active = new ArrayList<>();
    Await.until(
        TIMEOUT,
        () -> "an active resource manager",
        () -> {
          for (String id : running.keySet()) {
            if (isActive(id)) {
              active.add(id);
            }
          }
          return !active.isEmpty();
        });
    return active.get(0);
  }

  private boolean isActive(String id) throws IOException {
    URI uri = URI.create("http://" + shared.get(YarnConfiguration.RM_WEBAPP_ADDRESS + "." + id));
    return http.get(uri, "/ws/v1/cluster/info", "Accept", "application/json")
        .json()
        .at("/clusterInfo/haState")
        .asText()
        .equals("ACTIVE");
  }

  @Override
  public void close() {
    running.values().forEach(JavaProgram::close);
  }
}
