package dev.muster.kubernetes;

import static dev.muster.kubernetes.Program.CHART;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.access.identity.KubernetesIssuer;
import dev.muster.access.identity.ServiceAccountTokens;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterClient.Response;
import dev.muster.cluster.MusterProcess;
import dev.muster.cluster.Ports;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Installs the chart into a real API server, and runs one member as a local process with the
 * environment of the installed StatefulSet.
 */
@Tag("extended")
class KubernetesIT {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final MusterClient CLIENT = new MusterClient(MusterProcess.READY_WITHIN);
  private static final String SECRET = "0123456789".repeat(4);
  private static final String ADMIN = "muster_admin_" + SECRET;
  private static final String ME = "/api/v1/access/me";

  @TempDir static Path home;
  private static ApiServer apiServer;
  private static Program helm;
  private static Program kubectl;
  private static KubernetesIssuer issuer;
  private static MusterProcess member;

  @BeforeAll
  static void install() throws Exception {
    helm = new Program("helm", home);
    kubectl = new Program("kubectl", home);
    apiServer = new ApiServer(home);
    apiServer.start();
    kubectl.run("create -f src/test/resources/kubernetes/cluster.yaml");
    helm.run(
        """
        install muster %s -n muster --set replicas=1,firstToken.existingSecret=first,logs.json=true
        --set serviceAccountTokens.enabled=true,healthChecks.allow={127.0.0.0/8}
        --set outbound.allow={127.0.0.0/8,::1/128},tls.enabled=false,backups.enabled=false
        """
            .formatted(CHART));
    Path ownToken = Files.writeString(home.resolve("token"), token("muster -n muster"));
    issuer = new KubernetesIssuer(apiServer.uri(), apiServer.caFile(), ownToken);
    startMember();
    admin("PUT", "/api/v1/namespaces/shop", "{}").expect(201);
    putRole("payment", "serviceaccount:shop/payment");
  }

  private static void startMember() throws Exception {
    member =
        new MusterProcess(
                "muster-0", home.resolve("data"), Path.of("target", "cluster-logs", "KubernetesIT"))
            .set("muster.kubernetes.api-server", issuer.apiServer().toString())
            .set("muster.kubernetes.ca-file", issuer.caFile().toString())
            .set("muster.kubernetes.token-file", issuer.tokenFile().toString())
            .set("muster.access.tokens-on-loopback", "true")
            .set("muster.access.print-first-token", "true")
            // Single sign-on must leave service account tokens alone. Its provider is down.
            .set("quarkus.oidc.tenant-enabled", "true")
            .set("quarkus.oidc.auth-server-url", "http://127.0.0.1:" + Ports.free())
            .set("quarkus.oidc.client-id", "muster")
            .set("quarkus.oidc.credentials.secret", "s".repeat(32));
    for (JsonNode variable : podSpec("muster", "muster").at("/containers/0/env")) {
      if (variable.has("value")) {
        member.environment(variable.get("name").asText(), variable.get("value").asText());
      } else if (variable.at("/valueFrom/secretKeyRef/name").asText().equals("first")) {
        member.environment(variable.get("name").asText(), ADMIN + "\n");
      }
    }
    member.start().awaitReady();
    Await.until(
        MusterProcess.READY_WITHIN,
        member::output,
        () ->
            member.output().contains("Accepting service account tokens")
                && admin("GET", ME, null).status() == 200);
  }

  @AfterAll
  static void stop() {
    if (member != null) {
      member.close();
    }
    apiServer.close();
  }

  /** The names are numbers to YAML, and the release is not a valid Service name. */
  @Test
  void installsAndUpgradesEveryOptionUnderAnyName() throws Exception {
    String release = "1." + "0".repeat(51);
    String chart = " " + release + " " + CHART + " -n 123 --set " + HelmChartTest.FULL;
    helm.run("install" + chart + " -f src/test/resources/kubernetes/values.yaml");
    assertTrue(helm.fail("upgrade" + chart + ",replicas=5").contains("requires join=true"));
    assertTrue(helm.fail("upgrade" + chart + ",replicas=1").contains("to or from 1"));
    helm.run("upgrade" + chart + ",replicas=5,join=true --reuse-values");
    String name = kubectl.run("get statefulset -n 123 -o jsonpath={.items[0].metadata.name}");
    // No controller runs, so the pods are down, and only the operator knows that they are no
    // members.
    String shrink = "upgrade" + chart + ",replicas=3 --reuse-values --set removedMembers=";
    assertTrue(helm.fail(shrink + "{" + name + "-3}").contains(name + "-4, which may still vote"));
    helm.run(shrink + "{%s-3,%1$s-4}".formatted(name));

    // The API server validates more of a pod than of a template, and the namespace enforces the
    // "restricted" Pod Security Standard.
    ObjectNode spec = podSpec("123", name);
    assertEquals("ssd", spec.at("/nodeSelector/disk").asText());
    spec.withArray("volumes").addObject().put("name", "data").putObject("emptyDir");
    Map<String, ?> pod =
        Map.of("apiVersion", "v1", "kind", "Pod", "metadata", Map.of("name", name), "spec", spec);
    JSON.writeValue(home.resolve("pod.json").toFile(), pod);
    kubectl.run("create -n 123 -f " + home.resolve("pod.json"));

    helm.run("uninstall " + release + " -n 123");
    assertEquals(
        "persistentvolumeclaim/" + name + "-backups\n",
        kubectl.run("get pvc,statefulset,service,certificate -n 123 -o name"));
  }

  /** With {@code --reuse-values}, Helm ignores the new chart's defaults. */
  @Test
  void upgradesFromTheReleasedChart() throws Exception {
    assertUpgradesFrom(Files.readString(Path.of(".ci", "released-commit")).strip(), _ -> {});
  }

  /** The chart of 0.9.0 lacks later values, and delays a pod's readiness in its StatefulSet. */
  @Test
  void upgradesFromAnEarlierChart() throws Exception {
    assertUpgradesFrom(
        "e53801dc",
        pod -> pod.withObject("/containers/0/readinessProbe").put("initialDelaySeconds", 30));
  }

  private static void assertUpgradesFrom(String commit, Consumer<ObjectNode> expectedChange)
      throws Exception {
    Path sources = Files.createDirectory(home.resolve(commit));
    Path archive = sources.resolve("chart.tar");
    new Program("git", home)
        .run("-c safe.directory=* archive -o %s %s k8s".formatted(archive, commit));
    new Program("tar", home).run("-xf %s -C %s".formatted(archive, sources));
    String values =
        " -n shop -f src/test/resources/kubernetes/values.yaml --set " + HelmChartTest.FULL;
    String release = "from-" + commit.substring(0, 8);
    String name = "muster-" + release;
    helm.run("install " + release + " " + sources.resolve(CHART) + values);
    ObjectNode expected = podSpec("shop", name);
    expectedChange.accept(expected);

    String upgrade = "upgrade " + release + " " + CHART;
    helm.run(upgrade + " -n shop --reuse-values");
    assertEquals(expected, podSpec("shop", name));

    helm.run(
        upgrade
            + " -n shop --reuse-values --set podSecurityContext.runAsUser=7,securityContext.readOnlyRootFilesystem=false");
    ObjectNode changed = expected.deepCopy();
    changed.withObject("/securityContext").put("runAsUser", 7);
    changed.withObject("/containers/0/securityContext").put("readOnlyRootFilesystem", false);
    assertEquals(changed, podSpec("shop", name));

    helm.run(upgrade + values);
    assertEquals(expected, podSpec("shop", name));
    assertTrue(helm.fail(upgrade + values + ",fullnameOverride=new").contains("cannot rename"));
  }

  /**
   * Applies the rendered chart, as Argo CD does. No controller runs, so the test sets the status.
   */
  @Test
  void scaleGuardRefusesToDropAMemberWhileAnyPodIsDown() throws Exception {
    String chart =
        " guarded " + CHART + " -n shop --set scaleGuard.enabled=true," + HelmChartTest.RENDERED;
    String set = "/apis/apps/v1/namespaces/shop/statefulsets/muster-guarded";
    helm.run("install" + chart);
    apiServer.send(
        "PATCH", set + "/status", "{\"status\": {\"replicas\": 3, \"readyReplicas\": 2}}");
    Await.until(
        "the policy applies",
        () -> !apiServer.tryPatch(set + "/scale?dryRun=All", "{\"spec\": {\"replicas\": 2}}"));
    assertTrue(apiServer.tryPatch(set + "/scale?dryRun=All", "{\"spec\": {\"replicas\": 0}}"));

    Path rendered = home.resolve("shrunk.yaml");
    String template = "template" + chart + " -s templates/stateful-set.yaml --set replicas=2";
    String apply = "apply --dry-run=server -f " + rendered;
    Files.writeString(rendered, helm.run(template));
    assertTrue(kubectl.fail(apply).contains("may still be a member"));
    Files.writeString(rendered, helm.run(template + ",removedMembers={muster-guarded-2}"));
    kubectl.run(apply);

    // Helm itself sees that the pod has logged its removal.
    String pods = "/api/v1/namespaces/shop/pods";
    apiServer.send(
        "POST",
        pods,
        "metadata: {name: muster-guarded-2}\nspec: {serviceAccountName: payment, containers: [{name: muster, image: muster}]}");
    apiServer.send(
        "PATCH",
        pods + "/muster-guarded-2/status",
        """
        {"status": {"containerStatuses": [{"name": "muster", "state": {"terminated":
          {"exitCode": 1, "message": "muster-guarded-2 was removed from the cluster"}}}]}}
        """);
    helm.run("upgrade" + chart + ",replicas=2");
  }

  @Test
  void installsConventionalValues() throws Exception {
    helm.run(
        "install usual " + CHART + " -n shop -f src/test/resources/kubernetes/conventions.yaml");
    assertEquals(
        3, kubectl.run("get statefulset,ingress,httproute config -n shop -o name").lines().count());
  }

  @Test
  void documentedPodSignsInWithItsToken() throws Exception {
    String page = Files.readString(Path.of("docs/operations/kubernetes.md"));
    int start = page.indexOf("apiVersion: v1\nkind: Pod");
    Path pod =
        Files.writeString(
            home.resolve("pod.yaml"), page.substring(start, page.indexOf("```", start)));
    String audience = kubectl.run("create -f " + pod + " -o jsonpath={.spec.volumes[0]..audience}");
    String token =
        token(
            "payment -n shop --bound-object-kind=Pod --bound-object-name=payment --audience="
                + audience);

    JsonNode me = get(ME, token).expect(200).json();
    assertEquals("service-account", me.path("kind").asText());
    assertEquals("serviceaccount:shop/payment", me.path("name").asText());
    get("/api/v1/namespaces/shop", token).expect(200);
    get("/api/v1/access/tokens", token).expect(403);
    CLIENT.get(member.uri(), "/v1/catalog/services?ns=shop", "X-Consul-Token", token).expect(200);
  }

  @Test
  void holdersGrantAndRevokeAtOnce() throws Exception {
    String token = token("muster -n muster --audience=muster");
    assertRejected(token, "No role lists serviceaccount:muster/muster");
    putRole("everyone", "serviceaccount:muster/*");
    get(ME, token).expect(200);
    putRole("everyone", "serviceaccount:shop/muster");
    assertRejected(token, "No role lists");
  }

  @Test
  void rejectsOtherAudiences() throws Exception {
    assertRejected(token("payment -n shop --audience=vault"), "audience 'muster'");
    assertRejected(token("payment -n shop"), "audience 'muster'");
  }

  /** The API server issues no token for less than ten minutes, so this test moves the clock. */
  @Test
  void rejectsExpiredTokens() throws Exception {
    AtomicLong now = new AtomicLong(System.currentTimeMillis());
    ServiceAccountTokens tokens = new ServiceAccountTokens("muster", now::get);
    tokens.trust(issuer.fetch());
    String used = token("payment -n shop --audience=muster --duration=10m");
    String unused = token("payment -n shop --audience=muster --duration=10m");
    now.addAndGet(Duration.ofMinutes(9).toMillis());
    assertEquals("serviceaccount:shop/payment", tokens.verify(used).get(0).toString());

    now.addAndGet(Duration.ofMinutes(9).toMillis());
    for (String token : List.of(used, unused)) {
      MusterException error = assertThrows(MusterException.class, () -> tokens.verify(token));
      assertEquals(ErrorCode.INVALID_TOKEN, error.code());
      assertTrue(error.getMessage().contains("expired"), error::getMessage);
    }
  }

  @Test
  void acceptsSpringCloudConsulsDefaultCheckInTheAllowedRange() throws Exception {
    String registration =
        """
        {"ID": "cart-1", "Name": "cart", "Address": "127.0.0.1", "Port": %d,
         "Check": {"HTTP": "http://127.0.0.1:%1$d/actuator/health", "Interval": "10s"}}
        """
            .formatted(member.httpPort());
    admin("PUT", "/v1/agent/service/register?ns=shop", registration).expect(200);
  }

  @Test
  void logsJsonWithoutTheFirstToken() throws Exception {
    List<String> messages = new ArrayList<>();
    for (String line : member.output().lines().filter(each -> each.startsWith("{")).toList()) {
      messages.add(JSON.readTree(line).path("message").asText());
    }
    assertTrue(messages.stream().anyMatch(each -> each.startsWith("Accepting")), member::output);
    assertFalse(member.output().contains(SECRET));
    assertFalse(Files.exists(member.data().resolve("admin-token")));
  }

  private static ObjectNode podSpec(String namespace, String name) throws Exception {
    String set = kubectl.run("get statefulset " + name + " -o json -n " + namespace);
    return (ObjectNode) JSON.readTree(set).at("/spec/template/spec");
  }

  private static String token(String arguments) throws Exception {
    return kubectl.run("create token " + arguments).strip();
  }

  private static void putRole(String name, String holder) throws IOException {
    admin(
            "PUT",
            "/api/v1/access/roles/" + name,
            """
            {"grants": [{"verbs": ["read"], "on": "/namespaces/shop"}], "holders": ["%s"]}
            """
                .formatted(holder))
        .expect(200, 201);
  }

  private static void assertRejected(String token, String reason) throws IOException {
    Response response = get(ME, token).expect(401);
    assertEquals("invalid-token", response.code());
    assertTrue(response.text().contains(reason), response::text);
  }

  private static Response get(String path, String token) throws IOException {
    return CLIENT.get(member.uri(), path, "Authorization", "Bearer " + token);
  }

  private static Response admin(String method, String path, String body) throws IOException {
    return CLIENT.send(
        member.uri(),
        method,
        path,
        body,
        "Authorization",
        "Bearer " + ADMIN,
        "Content-Type",
        "application/json");
  }
}
