package dev.muster.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * The Kubernetes namespace {@code shop} on a real control plane, with a release of the chart whose
 * service account a bridge can use. No kubelet runs, so a deleted pod stays terminating.
 */
public final class Shop implements AutoCloseable {
  public static final String CORE = "/api/v1/namespaces/shop/";
  public static final String DEPLOYMENTS = "/apis/apps/v1/namespaces/shop/deployments";

  private final ApiServer apiServer;
  private final Path home;
  private final Path chart;

  public Shop(Path home, Path chart) {
    this.apiServer = new ApiServer(home);
    this.home = home;
    this.chart = chart;
  }

  /** Starts the control plane. The chart grants what a bridge needs to import Services. */
  public void start() throws Exception {
    apiServer.start();
    apiServer.startControllers("deployment,replicaset,endpointslice");
    apiServer.send("POST", "/api/v1/namespaces", "metadata: {name: shop}");
    apiServer.send("POST", CORE + "serviceaccounts", "metadata: {name: default}");
    apiServer.send(
        "POST",
        "/api/v1/nodes",
        "metadata: {name: n1, labels: {topology.kubernetes.io/zone: eu-1a}}");
    grant("bridge.namespaces[0].name=shop");
  }

  /** Installs or upgrades the release with these values. */
  public void grant(String values) throws IOException, InterruptedException {
    new Program("helm", home)
        .run(
            "upgrade --install muster %s -n muster --create-namespace --set %s"
                .formatted(chart, values));
  }

  public ApiServer apiServer() {
    return apiServer;
  }

  /**
   * Returns a token of the release's service account, given options of {@code kubectl create
   * token}.
   */
  public String token(String options) throws IOException, InterruptedException {
    return new Program("kubectl", home).run("create token muster -n muster " + options).strip();
  }

  /** Returns the settings of a bridge that runs outside the cluster. */
  public Map<String, Object> bridgeSettings() throws IOException, InterruptedException {
    return new HashMap<>(
        Map.of(
            "type", "kubernetes",
            "remoteNamespace", "shop",
            "url", apiServer.uri().toString(),
            "credential", token(""),
            "caCertificate", Files.readString(apiServer.caFile())));
  }

  /** Creates a Service for the pods of an application. Both have the label {@code app}. */
  public void createService(String app) throws IOException, InterruptedException {
    apiServer.send(
        "POST",
        CORE + "services",
        """
        metadata: {name: %s, labels: {app: %1$s}}
        spec:
          selector: {app: %1$s}
          ports: [{name: http, port: 80, targetPort: 8080}, {name: grpc, port: 9090}]
        """
            .formatted(app));
  }

  /** Creates a ready pod. Its address is only data: nothing connects to it. */
  void createPod(String app, String name, String address) throws IOException, InterruptedException {
    apiServer.send(
        "POST",
        CORE + "pods",
        "metadata: {name: %s, labels: {app: %s}}\nspec: %s".formatted(name, app, podSpec("1")));
    apiServer.setPodStatus("shop", name, address, true);
  }

  /** Returns a pod's spec as JSON. */
  public static String podSpec(String version) {
    return """
    {"nodeName": "n1", "containers": [{"name": "app", "image": "app:%s"}]}\
    """
        .formatted(version);
  }

  public JsonNode pods() throws IOException, InterruptedException {
    return apiServer.get(CORE + "pods").path("items");
  }

  @Override
  public void close() {
    apiServer.close();
  }
}
