package dev.muster.kubernetes;

import static dev.muster.kubernetes.Program.CHART;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterProcess;
import dev.muster.cluster.Ports;
import dev.muster.release.Shell;
import dev.muster.version.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the chart's TLS, master key and backups through a release's life, in a real API server.
 * Members run as local processes with the installed environment and Secrets.
 */
@Tag("release")
class ChartDefaultsIT {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String TOKEN = "muster_admin_" + "0123456789".repeat(4);

  @TempDir static Path home;
  private static ApiServer apiServer;
  private static Program helm;
  private static Program kubectl;
  private static Shell shell;

  @BeforeAll
  static void start() throws Exception {
    helm = new Program("helm", home);
    kubectl = new Program("kubectl", home);
    shell = new Shell(home, Map.of("KUBECONFIG", home.resolve("kubeconfig").toString()));
    apiServer = new ApiServer(home);
    apiServer.start();
    // It completes the deletion of a StatefulSet that leaves its pods.
    apiServer.startControllers("garbagecollector");
  }

  @AfterAll
  static void stop() {
    apiServer.close();
  }

  @Test
  void aNewInstallationServesSecretsOverTlsAndSavesBackups() throws Exception {
    String notes = helm.run("install prod " + CHART + " -n new --create-namespace");
    assertTrue(notes.contains("https://muster-prod.new:8080"), notes);
    for (String command : notes.lines().filter(line -> line.contains("get secret")).toList()) {
      shell.run(command);
    }
    assertEquals(
        secrets("new").get("muster-prod-master-key").get("keys"),
        Files.readString(home.resolve("master.keys")));
    runMembers("new", "muster-prod", "ca.crt", "muster-prod.new.svc");
  }

  @Test
  void theDocumentedSecretsServeARenderedChart() throws Exception {
    kubectl.run("create namespace muster");
    String muster = "muster() { java -jar " + MusterProcess.jar() + " \"$@\"; }\n";
    shell.run(muster + documented("muster setup"));
    String rendered =
        helm.run("template muster " + CHART + " -n muster --set " + HelmChartTest.RENDERED);
    assertFalse(rendered.contains("kind: Secret"));
    kubectl.run("apply -f " + Files.writeString(home.resolve("rendered.yaml"), rendered));
    runMembers("muster", "muster", "prod/https-ca.crt", "muster-any.muster");
  }

  @Test
  void keysOutliveUpgradesRollbacksAndReinstallations() throws Exception {
    String release = " muster " + CHART + " -n life";
    helm.run("install" + release + " --create-namespace");
    JsonNode installed = spec("life", "muster");
    kubectl.run("patch secret muster-master-key -n life -p {\"stringData\":{\"keys\":\"new\"}}");
    Map<String, Map<String, String>> secrets = secrets("life");
    assertEquals(
        Set.of("muster-ca", "muster-tls", "muster-members-tls", "muster-master-key"),
        secrets.keySet());

    for (String command :
        List.of(
            "upgrade" + release,
            "upgrade" + release + " --reuse-values --set replicas=5,join=true",
            "rollback muster 1 -n life",
            "uninstall muster -n life",
            "install" + release)) {
      helm.run(command);
      assertEquals(secrets, secrets("life"), command);
    }
    assertEquals(installed, spec("life", "muster"));

    helm.run("upgrade" + release + " --set tls.extraDnsNames={muster.example}");
    Map<String, Map<String, String>> renewed = secrets("life");
    Map<String, String> before = secrets.remove("muster-tls");
    Map<String, String> after = renewed.remove("muster-tls");
    assertNotEquals(before.get("tls.crt"), after.get("tls.crt"));
    assertEquals(before.get("ca.crt"), after.get("ca.crt"));
    assertEquals(secrets, renewed);

    kubectl.run("delete secret muster-ca muster-tls muster-master-key -n life");
    assertTrue(helm.fail("upgrade" + release).contains("muster-ca is missing"));
    kubectl.run("delete secret muster-members-tls -n life");
    helm.run("upgrade" + release);
    assertEquals(Set.of("muster-ca", "muster-tls", "muster-members-tls"), secrets("life").keySet());
  }

  /** Up to 0.9.0, the chart's defaults had no TLS, master key or backups. */
  @Test
  void anEarlierInstallationKeepsItsModeUntilItAdoptsTheDefaults() throws Exception {
    String commit = "e53801dc";
    Path archive = home.resolve("released.tar");
    new Program("git", home)
        .run("-c safe.directory=* archive -o %s %s k8s".formatted(archive, commit));
    new Program("tar", home).run("-xf %s -C %s".formatted(archive, home));
    helm.run("install muster " + home.resolve(CHART) + " -n old --create-namespace");
    var released = (ObjectNode) spec("old", "muster");
    released
        .withObject("/template/spec/containers/0/readinessProbe")
        .set("initialDelaySeconds", released.remove("minReadySeconds"));
    released
        .withObject("/template/metadata/labels")
        .put("app.kubernetes.io/version", Version.CURRENT);
    released.withObject("/template/spec/containers/0").put("image", "muster:" + Version.CURRENT);

    String upgrade = "upgrade muster " + CHART + " -n old";
    for (String options : List.of(" --reuse-values", "", " --reset-values", " --reuse-values")) {
      helm.run(upgrade + options);
      assertEquals(released, spec("old", "muster"), options);
      assertEquals(Map.of(), secrets("old"));
    }
    assertTrue(helm.fail(upgrade + " --set backups.volume=perMember").contains("cascade=orphan"));

    shell.run(
        documented("--cascade=orphan")
            .replace("-n muster", "-n old")
            .replace(CHART, Path.of(CHART).toAbsolutePath().toString()));
    JsonNode adopted = spec("old", "muster");
    assertEquals(2, adopted.path("volumeClaimTemplates").size());
    assertFalse(adopted.toString().contains("INSECURE_PLAIN"));
    assertEquals(Set.of("muster-ca", "muster-tls", "muster-members-tls"), secrets("old").keySet());
    helm.run(upgrade + " --reset-values");
    assertEquals(adopted, spec("old", "muster"));
  }

  @Test
  void aNewInstallationRespectsOwnKeysAndProxies() throws Exception {
    kubectl.run("create namespace own");
    kubectl.run("create secret generic settings -n own --from-literal=MUSTER_SECRETS_KEYS=a:b");
    String install = "install muster " + CHART + " -n own --dry-run=server --set ";
    String generated = "\"keys\":\"key-";
    assertTrue(helm.run(install + "replicas=1").contains(generated));
    for (String values :
        List.of(
            "extraEnvFrom[0].secretRef.name=settings",
            "extraEnv[0].name=MUSTER_SECRETS_KEY_FILE,extraEnv[0].value=/keys",
            "masterKey.existingSecret=settings")) {
      assertFalse(helm.run(install + values).contains(generated), values);
    }
    String proxy = install + "ingress.enabled=true,ingress.hosts[0].host=muster.example";
    assertTrue(helm.fail(proxy).contains("Tell your proxy"));
    helm.run(proxy + ",tls.certificates=chart");
  }

  /** Runs two members, stores a secret on one, reads it from the other, and awaits a backup. */
  private static void runMembers(String namespace, String name, String caFile, String host)
      throws Exception {
    Path root = home.resolve(namespace);
    Map<String, String> environment = mount(namespace, name, root);
    String members = "a@127.0.0.1:%d,b@127.0.0.1:%d".formatted(Ports.free(), Ports.free());
    List<MusterProcess> processes = new ArrayList<>();
    List<String> requests = new ArrayList<>();
    try {
      for (String member : List.of("a", "b")) {
        var process = new MusterProcess(member, root.resolve(member), root.resolve("logs"));
        processes.add(process);
        environment.forEach(process::environment);
        int port = Ports.free();
        process
            .set("quarkus.http.ssl-port", Integer.toString(port))
            .set("muster.readiness.port", Integer.toString(Ports.free()))
            .set("muster.cluster.members", members)
            .set("muster.access.first-token", TOKEN)
            .set("muster.backup.interval", "2s")
            .start();
        requests.add(
            "curl -sS --noproxy '*' --cacert %s --resolve %s:%d:127.0.0.1 -H 'Authorization: Bearer %s' https://%2$s:%3$d/api/v1/namespaces/default/configs/db.yaml"
                .formatted(caFile, host, port, TOKEN));
      }
      String put = requests.get(0) + "?secret=true -fX PUT -d 'password: hunter2' && echo stored";
      awaitOutput(put, "stored", processes.get(0));
      awaitOutput(requests.get(1), "password: hunter2", processes.get(1));
      awaitOutput("ls " + root.resolve("backups"), ".backup", processes.get(0));
      assertTrue(processes.get(0).output().contains("Cluster TLS uses the certificate"));
    } finally {
      processes.forEach(MusterProcess::close);
    }
  }

  private static void awaitOutput(String command, String text, MusterProcess member) {
    Await.until(
        MusterProcess.READY_WITHIN,
        () -> command + " prints " + text + "\n" + member.output(),
        () -> {
          assertTrue(member.isAlive(), member::output);
          return shell.run(command + " || true").contains(text);
        });
  }

  /** Writes a pod's mounted Secrets below a directory, and returns its environment there. */
  private static Map<String, String> mount(String namespace, String name, Path root)
      throws Exception {
    JsonNode pod = spec(namespace, name).at("/template/spec");
    Map<String, Map<String, String>> secrets = secrets(namespace);
    Map<String, Map<String, String>> volumes = new TreeMap<>();
    for (JsonNode volume : pod.path("volumes")) {
      volumes.put(
          volume.path("name").asText(), secrets.get(volume.at("/secret/secretName").asText()));
    }
    for (JsonNode mount : pod.at("/containers/0/volumeMounts")) {
      Path directory = Files.createDirectories(Path.of(root + mount.path("mountPath").asText()));
      Map<String, String> files = volumes.get(mount.path("name").asText());
      for (String file : files == null ? Set.<String>of() : files.keySet()) {
        Files.writeString(directory.resolve(file), files.get(file));
      }
    }
    Map<String, String> environment = new TreeMap<>();
    for (JsonNode variable : pod.at("/containers/0/env")) {
      JsonNode reference = variable.at("/valueFrom/secretKeyRef");
      String value =
          reference.isMissingNode()
              ? variable.path("value").asText().replaceFirst("^/", root + "/")
              : secrets.get(reference.path("name").asText()).get(reference.path("key").asText());
      if (!value.isEmpty()) {
        environment.put(variable.path("name").asText(), value);
      }
    }
    return environment;
  }

  /** Returns the decoded data of the Secrets, without Helm's own. */
  private static Map<String, Map<String, String>> secrets(String namespace) throws Exception {
    Map<String, Map<String, String>> secrets = new TreeMap<>();
    String list = kubectl.run("get secrets -l owner!=helm -o json -n " + namespace);
    for (JsonNode secret : JSON.readTree(list).path("items")) {
      Map<String, String> data = new TreeMap<>();
      secret
          .path("data")
          .forEachEntry((key, value) ->
              data.put(key, new String(Base64.getDecoder().decode(value.asText()), UTF_8)));
      secrets.put(secret.at("/metadata/name").asText(), data);
    }
    return secrets;
  }

  private static JsonNode spec(String namespace, String name) throws Exception {
    return JSON.readTree(kubectl.run("get statefulset " + name + " -o json -n " + namespace))
        .path("spec");
  }

  /** Returns the manual's first shell block that contains the text. */
  private static String documented(String text) throws Exception {
    String page = Files.readString(Path.of("docs/operations/kubernetes.md"));
    int position = page.indexOf(text);
    int start = page.lastIndexOf("```sh\n", position) + "```sh\n".length();
    return page.substring(start, page.indexOf("```", position));
  }
}
