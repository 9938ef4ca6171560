package dev.muster.cluster;

import dev.muster.cluster.PodNetwork.Partition;
import dev.muster.kubernetes.Dockerfile;
import dev.muster.kubernetes.Manifests;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Simulates the pods of the StatefulSet in {@code k8s/} as processes with the image's command and
 * the manifest's environment. A pod keeps its name and volume, and gets a new address when it is
 * replaced. Not thread-safe.
 */
final class Pods implements AutoCloseable {
  private final Manifests manifests;
  private final Container container;
  private final PodNetwork network;
  private final Path secrets;
  private final List<MusterProcess> processes = new ArrayList<>();
  private final Map<MusterProcess, String> addresses = new LinkedHashMap<>();
  private String token = "";

  /** Creates the network and the pods' DNS records without starting the pods. */
  Pods(Manifests manifests, Path folder, Path logs) throws IOException {
    this.manifests = manifests;
    this.network = new PodNetwork(folder);
    this.secrets = Files.createDirectories(folder.resolve("tls"));
    this.container = new Container(Dockerfile.of("Dockerfile.jvm").image(), network, secrets);
    StatefulSet set = manifests.statefulSet();
    for (int i = 0; i < set.getSpec().getReplicas(); i++) {
      String name = set.getMetadata().getName() + "-" + i;
      MusterProcess pod = new MusterProcess(name, folder.resolve(name), logs);
      processes.add(pod);
      addresses.put(pod, network.nextAddress());
    }
    publishAddresses();
  }

  List<MusterProcess> all() {
    return processes;
  }

  /**
   * Returns a live view of the pods' URIs, which include the admin token and follow address
   * changes.
   */
  List<URI> uris() {
    return new AbstractList<>() {
      @Override
      public URI get(int index) {
        return processes.get(index).uri();
      }

      @Override
      public int size() {
        return processes.size();
      }
    };
  }

  /** Maps a path under {@code /tls} in the pods to the path on this machine. */
  Path secrets(String mounted) {
    return secrets.resolve(Path.of("/tls").relativize(Path.of(mounted)));
  }

  /** Starts a pod at its current address. */
  void start(MusterProcess pod) {
    String address = addresses.get(pod);
    pod.setUri(uri(pod));
    pod.command(container.command(address, pod.data(), manifests.environment(pod.name(), address)))
        .start();
  }

  /** Waits until all pods are ready, and uses the bootstrap token from then on. */
  void awaitReady() {
    processes.forEach(MusterProcess::awaitReady);
    Await.until(
        MusterProcess.READY_WITHIN,
        () -> "a pod has written the bootstrap token",
        () -> {
          for (MusterProcess pod : processes) {
            Path file = pod.data().resolve("admin-token");
            token = Files.exists(file) ? Files.readString(file).strip() : token;
          }
          return !token.isEmpty();
        });
    MusterClient client = new MusterClient(MusterProcess.READY_WITHIN);
    for (MusterProcess pod : processes) {
      pod.setUri(uri(pod));
      Await.until(
          MusterProcess.READY_WITHIN,
          () -> "the token is replicated to " + pod.name(),
          () -> client.get(pod.uri(), "/api/v1/namespaces").status() == 200);
    }
  }

  /**
   * Replaces a pod with one that has the same name and volume and a new address, and updates DNS.
   */
  void replace(MusterProcess pod) {
    pod.stop();
    addresses.put(pod, network.nextAddress());
    publishAddresses();
    start(pod);
  }

  /** Publishes the pods' current addresses in DNS. */
  void publishAddresses() {
    publish(addresses);
  }

  /** Publishes unused addresses in DNS, to simulate stale records. */
  void publishStaleAddresses() {
    Map<MusterProcess, String> old = new LinkedHashMap<>();
    processes.forEach(pod -> old.put(pod, network.nextAddress()));
    publish(old);
  }

  private void publish(Map<MusterProcess, String> addressesByPod) {
    String domain =
        ".%s.%s.svc.cluster.local"
            .formatted(manifests.statefulSet().getSpec().getServiceName(), Manifests.NAMESPACE);
    Map<String, String> records = new LinkedHashMap<>();
    addressesByPod.forEach((pod, address) -> records.put(pod.name() + domain, address));
    network.setDnsRecords(records);
  }

  void partition(MusterProcess pod, Partition direction) {
    network.partition(pod, direction);
  }

  void heal(MusterProcess pod) {
    network.heal(pod);
  }

  private URI uri(MusterProcess pod) {
    String user = token.isEmpty() ? "" : token + "@";
    return URI.create("http://" + user + addresses.get(pod) + ":8080");
  }

  @Override
  public void close() {
    processes.forEach(MusterProcess::close);
    network.close();
  }
}
