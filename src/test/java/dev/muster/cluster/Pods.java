package dev.muster.cluster;

import dev.muster.cluster.PodNetwork.Partition;
import dev.muster.kubernetes.Dockerfile;
import dev.muster.kubernetes.Manifests;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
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
  private static final String JAVA_HOME = "/opt/java/openjdk";
  private static final String JVM_OPTIONS =
      // The image's JVM may be newer than the one that runs the tests.
      "-XX:+IgnoreUnrecognizedVMOptions -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

  private final Manifests manifests;
  private final Dockerfile.Stage image = Dockerfile.of("Dockerfile.jvm").image();

  /** The image's argument file, which is not part of the package that pods mount. */
  private final List<String> imageOptions =
      Files.readAllLines(Path.of("src/main/dist/jvm/options")).stream()
          .filter(line -> line.startsWith("-"))
          .toList();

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
    PodSecurityContext user =
        manifests.statefulSet().getSpec().getTemplate().getSpec().getSecurityContext();
    List<String> command =
        new ArrayList<>(
            List.of(
                "unshare",
                "--net",
                "--mount",
                PodNetwork.script("pod.sh"),
                Long.toString(network.pid()),
                address,
                Manifests.NAMESPACE + ".svc.cluster.local svc.cluster.local cluster.local",
                pod.data().toString(),
                secrets.toString(),
                MusterProcess.jar().getParent().toString(),
                System.getProperty("java.home"),
                user.getRunAsUser() + ":" + user.getRunAsGroup(),
                "env",
                "--ignore-environment",
                "--chdir=" + image.only("WORKDIR")));
    environment(pod.name(), address).forEach((name, value) -> command.add(name + "=" + value));
    for (String word : image.entryPoint()) {
      command.addAll(word.equals("@options") ? imageOptions : List.of(word));
    }
    pod.setUri(uri(pod));
    pod.command(command).start();
  }

  private Map<String, String> environment(String pod, String address) {
    Map<String, String> environment = new LinkedHashMap<>();
    environment.put("JAVA_HOME", JAVA_HOME);
    environment.put("PATH", JAVA_HOME + "/bin:/usr/bin:/bin");
    environment.put("JDK_JAVA_OPTIONS", JVM_OPTIONS);
    environment.putAll(image.environment());
    environment.putAll(manifests.environment(pod, address));
    return environment;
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
