package dev.muster.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.kubernetes.ApiServer;
import dev.muster.kubernetes.Dockerfile;
import dev.muster.kubernetes.Manifests;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Runs the pods of one namespace of a real API server as simulated containers of the JVM image, and
 * reports their status. A pod's name selects its volume and address. Not thread-safe.
 */
final class Kubelet implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String PODS = "/api/v1/namespaces/" + Manifests.NAMESPACE + "/pods";

  private final ApiServer apiServer;
  private final Path folder;
  private final Path logs;
  private final PodNetwork network;
  private final Container container;
  private final Map<String, Slot> slots = new TreeMap<>();
  private final Map<String, String> dnsRecords = new TreeMap<>();

  /** The successive pods of one name. */
  private static final class Slot {
    final MusterProcess process;
    String uid = "";
    String lastExitMessage = "";
    String reportedStatus = "";

    Slot(MusterProcess process) {
      this.process = process;
    }
  }

  Kubelet(ApiServer apiServer, Path folder, Path logs) throws IOException {
    this.apiServer = apiServer;
    this.folder = folder;
    this.logs = logs;
    network = new PodNetwork(folder);
    Path secrets = Files.createDirectories(folder.resolve("tls"));
    container = new Container(Dockerfile.of("Dockerfile.jvm").image(), network, secrets);
    Files.createDirectories(folder.resolve("pids"));
  }

  MusterProcess pod(String name) {
    return slots.get(name).process;
  }

  /** Defines a shell function that runs {@code kubectl -n NAMESPACE exec} in a sleeping pod. */
  String execFunction() {
    return """
    kubectl() {
      [ "$3" = exec ] || { command kubectl "$@"; return; }
      while [ "$2" != -- ]; do shift; done
      pid=$(cat %s/pids/"$1")
      shift 2
      until [ "$(cat /proc/$pid/comm)" = sleep ]; do sleep 0.1; done
      mapfile -d '' variables < /proc/$pid/environ
      nsenter -t $pid --mount --net --root --wd -S $(stat -c %%u /proc/$pid) -G 0 env -i "${variables[@]}" "$@"
    }
    """
        .formatted(folder);
  }

  /** Stops the containers of deleted pods, starts the missing ones, and reports status changes. */
  void sync() throws IOException, InterruptedException {
    Map<String, JsonNode> pods = new HashMap<>();
    apiServer.get(PODS).path("items").forEach(pod -> pods.put(uid(pod), pod));
    slots.values().stream()
        .filter(slot -> !pods.containsKey(slot.uid))
        .forEach(slot -> slot.process.close());
    for (JsonNode pod : pods.values()) {
      Slot slot = slots.computeIfAbsent(pod.at("/metadata/name").asText(), this::newSlot);
      if (!slot.process.isAlive()) {
        start(slot, pod);
      }
      report(slot, pod.at("/spec/containers/0"));
    }
  }

  private Slot newSlot(String name) {
    MusterProcess process = new MusterProcess(name, folder.resolve(name), logs);
    process.setUri(URI.create("http://" + network.nextAddress() + ":8080"));
    return new Slot(process);
  }

  private void start(Slot slot, JsonNode pod) throws IOException {
    MusterProcess process = slot.process;
    JsonNode spec = pod.at("/spec/containers/0");
    boolean keepsLog =
        slot.uid.equals(uid(pod))
            && process.awaitExit() != 0
            && spec.path("terminationMessagePolicy").asText().equals("FallbackToLogsOnError");
    String log = keepsLog ? process.output() : "";
    slot.lastExitMessage = log.substring(Math.max(0, log.length() - 2048));
    slot.uid = uid(pod);

    String address = process.uri().getHost();
    dnsRecords.put(
        "%s.%s.%s.svc.cluster.local"
            .formatted(process.name(), pod.at("/spec/subdomain").asText(), Manifests.NAMESPACE),
        address);
    network.setDnsRecords(dnsRecords);
    List<String> program = new ArrayList<>();
    spec.path("command").forEach(word -> program.add(word.asText()));
    process
        .command(
            container.command(
                address,
                process.data(),
                environment(spec, process.name(), address),
                pod.at("/spec/securityContext/runAsUser").asText() + ":0",
                program.isEmpty() ? container.image().entryPoint() : program))
        .start();
    Files.writeString(folder.resolve("pids").resolve(process.name()), "" + process.pid());
  }

  private static Map<String, String> environment(JsonNode spec, String name, String address) {
    Map<String, String> fields =
        Map.of(
            "metadata.name",
            name,
            "metadata.namespace",
            Manifests.NAMESPACE,
            "status.podIP",
            address);
    Map<String, String> environment = new HashMap<>();
    for (JsonNode variable : spec.path("env")) {
      String field = fields.get(variable.at("/valueFrom/fieldRef/fieldPath").asText());
      String value = variable.path("value").asText(field);
      if (value != null) {
        environment.put(variable.path("name").asText(), value);
      }
    }
    return environment;
  }

  private void report(Slot slot, JsonNode spec) throws IOException, InterruptedException {
    boolean isReady = !spec.has("readinessProbe") || slot.process.isReady();
    String status =
        """
        {"metadata": {"uid": "%s"}, "status": {"phase": "Running",
         "conditions": [{"type": "Ready", "status": "%s"}],
         "containerStatuses": [{"name": "muster", "ready": %s, "state": {"running": {}},
           "lastState": {"terminated": {"exitCode": 1, "message": %s}}}]}}
        """
            .formatted(
                slot.uid,
                isReady ? "True" : "False",
                isReady,
                JSON.writeValueAsString(slot.lastExitMessage));
    // The request fails if the pod has just been deleted, which the next pass notices.
    if (!status.equals(slot.reportedStatus)
        && apiServer.tryPatch(PODS + "/" + slot.process.name() + "/status", status)) {
      slot.reportedStatus = status;
    }
  }

  private static String uid(JsonNode pod) {
    return pod.at("/metadata/uid").asText();
  }

  @Override
  public void close() {
    slots.values().forEach(slot -> slot.process.close());
    network.close();
  }
}
