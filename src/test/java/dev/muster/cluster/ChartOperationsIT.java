package dev.muster.cluster;

import static dev.muster.kubernetes.Manifests.NAMESPACE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.kubernetes.ApiServer;
import dev.muster.kubernetes.Program;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restores and shrinks a release of the chart, with the real StatefulSet controller and simulated
 * pods. The pods have an arbitrary user id, as on OpenShift.
 */
@Tag("release")
class ChartOperationsIT {
  private static final Duration WITHIN = Duration.ofMinutes(6);
  private static final MusterClient CLIENT = new MusterClient(MusterProcess.READY_WITHIN);
  private static final String TOKEN = "muster_admin_" + "0123456789".repeat(4);
  private static final String ITEM = "/api/v1/namespaces/default/configs/cart.yaml";
  private static final String RELEASE = " muster " + Program.CHART + " -n " + NAMESPACE;
  private static final String UPGRADE = "upgrade" + RELEASE + " --reuse-values --set ";

  @TempDir Path home;
  private ApiServer apiServer;
  private Kubelet kubelet;
  private Program helm;
  private Program kubectl;

  @AfterEach
  void stop() {
    if (kubelet != null) {
      kubelet.close();
    }
    if (apiServer != null) {
      apiServer.close();
    }
  }

  /** The scenarios share one release. */
  @Test
  void restoresAsDocumentedAndShrinksOnlyAfterARemoval() throws Exception {
    PodNetwork.assumePossible();
    install();
    restoreAsDocumented();
    refuseToStopMembers();
    shrinkAfterRemoval();
    kubectl.run("scale statefulset/muster --replicas=0 -n " + NAMESPACE);
  }

  private void install() throws Exception {
    helm = new Program("helm", home);
    kubectl = new Program("kubectl", home);
    apiServer = new ApiServer(home);
    apiServer.start();
    apiServer.startControllers("statefulset");
    kubelet = new Kubelet(apiServer, home, Path.of("target", "cluster-logs", "ChartOperationsIT"));
    helm.run(
        """
        install %s --create-namespace --set scaleGuard.enabled=true,minReadySeconds=0
        --set podSecurityContext.runAsUser=1000680000,tls.enabled=false
        --set extraEnv[0].name=MUSTER_ACCESS_FIRST_TOKEN,extraEnv[0].value=%s
        """
            .formatted(RELEASE, TOKEN));
    awaitReadyPods(3);
    await("the token works", () -> CLIENT.get(uri(0), "/api/v1/namespaces").status() == 200);
  }

  private void restoreAsDocumented() throws Exception {
    CLIENT.put(uri(0), ITEM, "pool: 1").expect(201);
    Path backup = home.resolve("muster.backup");
    HttpClient.newHttpClient()
        .send(
            MusterClient.request(uri(0).resolve("/api/v1/cluster/backup")).build(),
            BodyHandlers.ofFile(backup));
    CLIENT.put(uri(0), ITEM, "pool: 2").expect(200);

    String page = Files.readString(Path.of("docs", "operations", "kubernetes.md"));
    int start = page.indexOf("helm upgrade", page.indexOf("## Restore a backup"));
    String script =
        page.substring(start, page.indexOf("```", start))
            .replace("-n muster", "-n " + NAMESPACE)
            .replace("< muster.backup", "< " + backup);
    Program bash = new Program("bash", home);
    Process restore = bash.start(List.of("-ec", kubelet.execFunction() + script));
    await("the documented commands end", () -> !restore.isAlive());
    assertEquals(0, restore.exitValue(), bash.errors());

    for (int i = 0; i < 3; i++) {
      URI member = uri(i);
      await(
          "a member has the backup's item",
          () -> CLIENT.get(member, ITEM).text().equals("pool: 1"));
    }
    CLIENT.put(uri(2), ITEM, "pool: 3").expect(200);
  }

  private void refuseToStopMembers() throws Exception {
    awaitReadyPods(3);
    for (String values : List.of("replicas=2", "replicas=2,removedMembers={muster-2}")) {
      assertContains("muster-2, which may still vote", helm.fail(UPGRADE + values));
    }
    assertContains(
        "a pod for each member",
        kubectl.fail("scale statefulset/muster --replicas=1 -n " + NAMESPACE));
    Path rendered =
        Files.writeString(
            home.resolve("rendered.yaml"),
            helm.run(
                "template"
                    + RELEASE
                    + " --set replicas=2,tls.enabled=false,backups.volume=perMember -s templates/stateful-set.yaml"));
    assertContains("still a member", kubectl.fail("apply -f " + rendered));
  }

  private void shrinkAfterRemoval() throws Exception {
    CLIENT.delete(uri(0), "/api/v1/cluster/members/muster-2").expect(200);
    await(
        "the removed member's pod shows why it exits",
        () ->
            apiServer
                .get("/api/v1/namespaces/" + NAMESPACE + "/pods/muster-2")
                .toString()
                .contains("was removed from the cluster"));
    awaitReadyPods(2);
    helm.run(UPGRADE + "replicas=2");
    awaitReadyPods(2);
    await("a write succeeds", () -> CLIENT.put(uri(0), ITEM, "pool: 4").status() == 200);
  }

  /** Waits until this many pods are ready, and no rolling update is pending. */
  private void awaitReadyPods(int count) {
    await(
        count + " pods are ready",
        () -> {
          var set = apiServer.get("/apis/apps/v1/namespaces/" + NAMESPACE + "/statefulsets/muster");
          var status = set.path("status");
          return status.path("observedGeneration").equals(set.at("/metadata/generation"))
              && status.path("updatedReplicas").equals(status.path("replicas"))
              && status.path("readyReplicas").asInt() == count;
        });
  }

  private void await(String description, Callable<Boolean> condition) {
    Await.that(description)
        .atMost(WITHIN)
        .pollInterval(Duration.ofMillis(200))
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> {
          kubelet.sync();
          return condition.call();
        });
  }

  private URI uri(int ordinal) {
    return URI.create(
        "http://" + TOKEN + "@" + kubelet.pod("muster-" + ordinal).uri().getAuthority());
  }

  private static void assertContains(String expected, String text) {
    assertTrue(text.contains(expected), text);
  }
}
