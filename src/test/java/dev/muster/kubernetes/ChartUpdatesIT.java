package dev.muster.kubernetes;

import static dev.muster.kubernetes.Program.CHART;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cluster.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Updates the chart and the manifests under the real StatefulSet controller. No server runs: the
 * tests report the pods' readiness, and an image's tag stands for any change.
 */
@Tag("extended")
class ChartUpdatesIT {
  private static final String REFUSAL = "could lose the quorum";

  @TempDir static Path home;
  private static ApiServer apiServer;
  private static Program helm;
  private static Program kubectl;

  private String namespace = "";

  @BeforeAll
  static void start() throws Exception {
    helm = new Program("helm", home);
    kubectl = new Program("kubectl", home);
    apiServer = new ApiServer(home);
    apiServer.start();
    apiServer.startControllers("statefulset");
  }

  @AfterAll
  static void stop() {
    apiServer.close();
  }

  /** Shows the harm that the other tests prevent. */
  @Test
  void theControllerAloneRestartsAHealthyPodWhileAnotherIsDown() throws Exception {
    install("control", "");
    setReady(0, false);
    kubectl.run("set image statefulset/muster muster=muster:2 -n control");
    awaitTags("1", "1", "2");
  }

  @Test
  void helmRefusesAnUpgradeUntilTheBrokenPodIsReplaced() throws Exception {
    install("broken", "");
    setReady(0, false);
    String healthy = pod(2).at("/metadata/uid").asText();
    String refusal = helm.fail(upgrade("image.tag=v2"));
    assertTrue(refusal.contains("muster-0 is not ready"), refusal);
    helm.run(upgrade("maintenance=true --dry-run=server"));

    helm.run(upgrade("image.tag=v2,updateStrategy=OnDelete"));
    replacePod(0, "v2", "1", "1");
    assertTrue(helm.fail(upgrade("updateStrategy=RollingUpdate")).contains(REFUSAL));
    setReady(0, true);
    assertEquals(healthy, pod(2).at("/metadata/uid").asText());

    helm.run(upgrade("updateStrategy=RollingUpdate"));
    awaitTags("v2", "1", "v2");
    setReady(2, true);
    awaitTags("v2", "v2", "v2");
  }

  @Test
  void bothChecksAllowTheRepairOfAFailedUpdateOrALostQuorum() throws Exception {
    install("repair", ",scaleGuard.enabled=true");
    awaitGuard();
    setReady(0, true);
    helm.run(upgrade("image.tag=bad"));
    awaitTags("1", "1", "bad");
    awaitReadyReplicas(2);
    helm.run(upgrade("image.tag=good"));
    awaitTags("1", "1", "good");

    // The update is at its second pod, so another one would restart the first again.
    setReady(2, true);
    awaitTags("1", "good", "good");
    awaitReadyReplicas(2);
    assertTrue(helm.fail(upgrade("image.tag=next")).contains(REFUSAL));
    assertTrue(kubectl.fail("rollout restart statefulset/muster -n repair").contains(REFUSAL));

    setReady(0, false);
    setReady(2, false);
    helm.run(upgrade("image.tag=next"));
    awaitTags("1", "good", "next");
  }

  @Test
  void thePolicyAllowsAMaintenanceAndAShrinkWithAnUnreadyPod() throws Exception {
    install("shrink", ",updateGuard.enabled=true");
    awaitGuard();
    helm.run(upgrade("maintenance=true"));

    install("removed", ",updateGuard.enabled=true");
    awaitGuard();
    setReady(0, true);
    setReady(2, false);
    helm.run(upgrade("replicas=2,removedMembers={muster-2},image.tag=v2"));
    awaitTags("1", "v2");
  }

  @Test
  void theManifestsRefuseAnUpdateUntilTheBrokenPodIsReplaced() throws Exception {
    namespace = "base";
    kubectl.run("create namespace base");
    kubectl.run(apply("1", ""));
    try {
      startPods();
      awaitGuard();
      String healthy = pod(2).at("/metadata/uid").asText();
      assertTrue(kubectl.fail(apply("2", "")).contains(REFUSAL));
      kubectl.run(apply("1", ""));

      kubectl.run(apply("2", "on-delete"));
      replacePod(0, "2", "1", "1");
      assertTrue(kubectl.fail(apply("2", "")).contains(REFUSAL));
      setReady(0, true);
      assertEquals(healthy, pod(2).at("/metadata/uid").asText());

      kubectl.run(apply("2", ""));
      awaitTags("2", "1", "2");
      assertNotEquals(healthy, pod(2).at("/metadata/uid").asText());
    } finally {
      // The policy applies to all namespaces.
      kubectl.run("delete validatingadmissionpolicybinding muster-updates");
      setReady(0, false);
      Await.until("the policy has ended", this::allowsAnUpdate);
    }
  }

  private void install(String name, String values) throws Exception {
    namespace = name;
    helm.run(
        "install muster %s -n %s --create-namespace --set-string image.tag=1 --set tls.enabled=false%s"
            .formatted(CHART, namespace, values));
    startPods();
  }

  private String upgrade(String values) {
    return "upgrade muster %s -n %s --reuse-values --set %s".formatted(CHART, namespace, values);
  }

  /** Returns the arguments that apply the base with an image's tag, and a component if any. */
  private String apply(String tag, String component) throws Exception {
    Path folder = Files.createDirectories(home.resolve("overlay")).toRealPath();
    Path k8s = folder.relativize(Path.of("k8s").toRealPath());
    Files.writeString(
        folder.resolve("kustomization.yaml"),
        """
        namespace: %s
        resources: [%s/base]
        components: [%s]
        images: [{name: muster, newTag: "%s"}]
        """
            .formatted(
                namespace, k8s, component.isEmpty() ? "" : k8s + "/components/" + component, tag));
    return "apply -k " + folder;
  }

  private void startPods() throws Exception {
    awaitTags("1", "1", "1");
    for (int ordinal = 0; ordinal < 3; ordinal++) {
      setReady(ordinal, true);
    }
  }

  /** Makes the first pod unready, and waits until the API server has loaded the policy. */
  private void awaitGuard() throws Exception {
    setReady(0, false);
    Await.until("the policy applies", () -> !allowsAnUpdate());
  }

  private boolean allowsAnUpdate() throws Exception {
    return apiServer.tryPatch(
        statefulSet() + "?dryRun=All",
        "{\"spec\": {\"template\": {\"metadata\": {\"labels\": {\"changed\": \"yes\"}}}}}");
  }

  /** Deletes a pod once the controller knows the new template, and waits for these tags. */
  private void replacePod(int ordinal, String... tags) throws Exception {
    awaitReadyReplicas(2);
    apiServer.send("DELETE", pods() + "/muster-" + ordinal, "");
    awaitTags(tags);
  }

  /** Reports a pod's readiness, and waits until the controller has counted it. */
  private void setReady(int ordinal, boolean isReady) throws Exception {
    apiServer.setPodStatus(namespace, "muster-" + ordinal, "10.1.0." + (ordinal + 1), isReady);
    Await.until(
        "the controller has counted the ready pods",
        () ->
            apiServer.get(statefulSet()).at("/status/readyReplicas").asLong()
                == apiServer.get(pods()).path("items").valueStream().filter(this::isReady).count());
  }

  private boolean isReady(JsonNode pod) {
    return pod.at("/status/conditions/0/status").asText().equals("True");
  }

  private void awaitReadyReplicas(int count) {
    Await.until(
        count + " pods are ready",
        () -> {
          JsonNode set = apiServer.get(statefulSet());
          return set.at("/status/observedGeneration").equals(set.at("/metadata/generation"))
              && set.at("/status/readyReplicas").asInt() == count;
        });
  }

  private void awaitTags(String... tags) {
    Await.until(
        "the pods' images have the tags " + List.of(tags),
        () ->
            apiServer
                .get(pods())
                .path("items")
                .valueStream()
                .map(pod -> pod.at("/spec/containers/0/image").asText().replace("muster:", ""))
                .toList()
                .equals(List.of(tags)));
  }

  private JsonNode pod(int ordinal) throws Exception {
    return apiServer.get(pods() + "/muster-" + ordinal);
  }

  private String pods() {
    return "/api/v1/namespaces/" + namespace + "/pods";
  }

  private String statefulSet() {
    return "/apis/apps/v1/namespaces/" + namespace + "/statefulsets/muster";
  }
}
