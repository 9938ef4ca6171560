package dev.muster.kubernetes;

import static dev.muster.kubernetes.Program.CHART;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.muster.version.Version;
import io.fabric8.certmanager.api.model.v1.Certificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Renders the chart with Helm, and compares it with the kustomize manifests. */
@Tag("extended")
class HelmChartTest {
  /** The values with which a tool that only renders the chart gets a new installation. */
  static final String RENDERED = "tls.certificates=existing,backups.volume=perMember";

  private static final String TEMPLATE = "template --set " + RENDERED;
  private static final String PRODUCTION =
      "tls.enabled=true,monitoring.enabled=true,antiAffinity=required";

  /** Uses only values that the released chart has too. */
  static final String FULL =
      PRODUCTION
          + ",zookeeper.enabled=true,zookeeper.tls=true,dns.enabled=true,backups.enabled=true";

  /** Helm's bookkeeping, and values that the API server sets by default. */
  private static final Pattern IGNORED =
      Pattern.compile(
          ".*/(app.kubernetes.io/(instance|version|managed-by)=.*|helm.sh/resource-policy=.*"
              + "|muster.dev/certificates=.*|matchConstraints/namespaceSelector/.*"
              + "|protocol=\"TCP\"|spec/type=\"ClusterIP\"|httpGet/scheme=\"HTTP\"|metadata/namespace=\"muster\")"
              + "|\\w+/[\\w-]+/metadata/labels/app.kubernetes.io/name=\"muster\"");

  @TempDir Path home;

  @Test
  void passesLint() throws Exception {
    for (String values : List.of(RENDERED, FULL)) {
      assertTrue(helm().run("lint --strict " + CHART + " --set " + values).contains("0 chart(s)"));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "base | replicas=3",
        "overlays/plain | tls.enabled=false,backups.enabled=false",
        "overlays/tls | tls.certificates=cert-manager",
        "overlays/production | tls.certificates=," + PRODUCTION,
        "overlays/full | tls.certificates=,backups.volume=," + FULL,
        "overlays/dev | replicas=1,resources.requests.cpu=100m,resources.requests.memory=1Gi,"
            + "resources.limits.memory=1Gi"
      })
  void matchesOverlay(String folder, String values) throws Exception {
    assertEquals(Set.of(), differences(Path.of("k8s", folder), values));
  }

  @ParameterizedTest
  @CsvSource({
    "backups, backups.volume=shared",
    "no-backups, backups.enabled=false",
    "no-tls, tls.enabled=false",
    "no-update-guard, updateGuard.enabled=false",
    "on-delete, updateStrategy=OnDelete",
    "dns, dns.enabled=true",
    "zookeeper, zookeeper.enabled=true",
    "first-token, firstToken.existingSecret=muster-first-token",
    "service-account-tokens, serviceAccountTokens.enabled=true"
  })
  void matchesComponent(String component, String values) throws Exception {
    Path k8s = home.toRealPath().relativize(Path.of("k8s").toRealPath());
    Files.writeString(
        home.resolve("kustomization.yaml"),
        "resources: [%s/base]\ncomponents: [%1$s/components/%s]".formatted(k8s, component));
    assertEquals(Set.of(), differences(home, values));
  }

  @ParameterizedTest
  @CsvSource({"true, 3", "false, 0"})
  void servicesDeclareHttps(boolean tls, int ports) throws Exception {
    String services =
        helm().run(TEMPLATE + " " + CHART + " -s templates/services.yaml --set tls.enabled=" + tls);
    assertEquals(
        ports, services.lines().filter(line -> line.contains("appProtocol: https")).count());
  }

  /** Every version of the controller waits for a pod's readiness, but not for minReadySeconds. */
  @ParameterizedTest
  @CsvSource({
    "replicas=3, 30",
    "minReadySeconds=45, 45",
    "minReadySeconds=0, 0",
    "readinessProbe.initialDelaySeconds=5, 30",
    "readinessProbe.initialDelaySeconds=60, 60",
    "replicas=1, 0"
  })
  void theReadinessProbePausesARollingUpdate(String values, int seconds) throws Exception {
    var probe = render("muster", "muster", "--set " + values).container().getReadinessProbe();
    assertEquals(seconds, Objects.requireNonNullElse(probe.getInitialDelaySeconds(), 0));
  }

  /** Neither Helm nor kustomize reads outside its folder, and a clone on Windows has no links. */
  @ParameterizedTest
  @CsvSource({"alerts.yaml", "grafana-dashboard.json"})
  void hasCopiesOfTheMonitoringFiles(String name) throws Exception {
    Path original = Path.of("k8s", "monitoring", name);
    Path copy = Path.of(CHART, "files", name);
    assertEquals(-1, Files.mismatch(original, copy), "Run: cp " + original + " " + copy);
  }

  @Test
  void comparisonDetectsDrift() throws Exception {
    String size = "StatefulSet/muster/spec/volumeClaimTemplates/0/spec/resources/requests/storage";
    assertEquals(
        Set.of(
            "only in the chart: " + size + "=\"1Gi\"", "not in the chart: " + size + "=\"10Gi\""),
        differences(Path.of("k8s", "base"), "persistence.size=1Gi"));
  }

  @Test
  void defaultImageIsThisVersion() throws Exception {
    String version = Version.CURRENT;
    JsonNode chart = new YAMLMapper().readTree(Path.of(CHART, "Chart.yaml").toFile());
    assertEquals(version, chart.path("version").asText());
    assertEquals("muster:" + version, render("muster", "muster", "").container().getImage());
  }

  @Test
  void namesFollowReleaseAndNamespace() throws Exception {
    Manifests chart = render("prod", "shop", "--set replicas=2,tls.certificates=," + FULL);
    Map<String, String> environment = chart.environment("muster-prod-0", "10.0.0.1");
    assertEquals(
        "muster-prod-0@muster-prod-0.muster-prod-members:7800,"
            + "muster-prod-1@muster-prod-1.muster-prod-members:7800",
        environment.get("MUSTER_CLUSTER_MEMBERS"));
    assertEquals("shop.muster-prod", environment.get("MUSTER_CLUSTER_NAME"));
    List<String> certified =
        chart.all(Certificate.class).stream()
            .flatMap(certificate -> certificate.getSpec().getDnsNames().stream())
            .toList();
    assertTrue(certified.contains("muster-prod.shop.svc.cluster.local"), certified::toString);
    assertTrue(certified.contains(environment.get("MUSTER_CLUSTER_TLS_NAME")));
  }

  @Test
  void longNamesStayValidAndDistinct() throws Exception {
    Manifests first = render("x".repeat(52) + "1", "n".repeat(63), "");
    Manifests second = render("x".repeat(52) + "2", "n".repeat(63), "");
    String name = first.statefulSet().getMetadata().getName();
    String cluster = first.environment("", "").get("MUSTER_CLUSTER_NAME");
    assertEquals(52, name.length());
    assertEquals(64, cluster.length());
    assertNotEquals(name, second.statefulSet().getMetadata().getName());
    assertNotEquals(cluster, second.environment("", "").get("MUSTER_CLUSTER_NAME"));
  }

  @ParameterizedTest
  @CsvSource({
    "replica=3, replica",
    "replicas=0, replicas",
    "replicas=9, join=true",
    "healthChecks.allow={pods}, healthChecks",
    "outbound.allow=10.0.0.0/8, outbound",
    "image.digest=1a2b, digest",
    "fullnameOverride=My.Muster, fullnameOverride",
    "'replicas=5,replicaCount=7', replicaCount",
    "autoscaling.enabled=true, autoscaling",
    "ingress.enabled=true, ingress.hosts",
    "httpRoute.enabled=true, httpRoute.parentRefs",
    "podLabels.app\\.kubernetes\\.io/name=x, podLabels",
    "commonLabels.app\\.kubernetes\\.io/name=x, commonLabels",
    "'podDisruptionBudget.minAvailable=2,podDisruptionBudget.maxUnavailable=1', only one",
    "removedMembers={muster-2}, removedMembers",
    "'bridge.namespaces[0].name=shop,serviceAccount.create=false', serviceAccount.name",
    "tls.certificates=, cannot see",
    "backups.volume=, cannot see",
    "tls.certificates=chart, another CA",
    "'zookeeper.tls=true,tls.enabled=false', tls.enabled"
  })
  void rejectsInvalidValues(String values, String named) throws Exception {
    String error = helm().fail(TEMPLATE + " muster " + CHART + " --set " + values);
    assertTrue(error.contains(named), error);
  }

  @Test
  void acceptsTheValuesOfHelmCreate() throws Exception {
    helm().run("create " + home.resolve("scaffold"));
    Set<String> fields =
        rendered(
            "-f %s/scaffold/values.yaml --set ingress.enabled=true,httpRoute.enabled=true"
                .formatted(home));
    assertHas(
        fields,
        """
        StatefulSet/muster/spec/replicas=1
        Service/muster/spec/ports/http/port=80
        Service/muster/spec/ports/nacos/port=1080
        Ingress/muster/spec/rules/0/http/paths/0/backend/service/name="muster"
        HTTPRoute/muster/spec/rules/0/backendRefs/muster/port=80
        NetworkPolicy/muster/spec/ingress/2/ports/0/port=8079
        NetworkPolicy/muster/spec/ingress/3/ports/0/port="http"
        POD/securityContext/runAsNonRoot=true
        POD/containers/muster/securityContext/readOnlyRootFilesystem=true
        """);
  }

  @Test
  void appliesConventionalValues() throws Exception {
    String digest = "sha256:" + "0".repeat(64);
    Set<String> fields =
        rendered("-f src/test/resources/kubernetes/conventions.yaml --set image.digest=" + digest);
    assertHas(
        fields,
        """
        StatefulSet/config/spec/selector/matchLabels/app.kubernetes.io/name="registry"
        StatefulSet/config/spec/template/metadata/labels/team="platform"
        POD/containers/muster/image="muster:%s@%s"
        POD/containers/muster/livenessProbe/tcpSocket/port="http"
        POD/containers/muster/readinessProbe/httpGet/path="/q/health/ready"
        POD/containers/muster/readinessProbe/periodSeconds=1
        POD/containers/muster/volumeMounts/more/mountPath="/more"
        POD/serviceAccountName="identity"
        POD/securityContext/runAsNonRoot=true
        ServiceAccount/identity/metadata/annotations/role="reader"
        Service/config/spec/type="LoadBalancer"
        Service/config/metadata/labels/exposed="yes"
        Service/config-members/metadata/labels/app.kubernetes.io/component="members"
        ServiceAccount/identity/metadata/labels/owner="platform"
        StatefulSet/config/spec/template/metadata/labels/owner="platform"
        PodDisruptionBudget/config/spec/minAvailable=4
        NetworkPolicy/config/spec/ingress/4/from/0/namespaceSelector={}
        NetworkPolicy/config/spec/ingress/4/from/0/podSelector/matchExpressions/0/values/0="prometheus"
        POD/topologySpreadConstraints/0/topologyKey="rack"
        POD/topologySpreadConstraints/0/labelSelector/matchLabels/app.kubernetes.io/name="registry"
        POD/containers/muster/env/QUARKUS_SHUTDOWN_DELAY/value="9S"
        POD/containers/muster/envFrom/0/secretRef/name="settings"
        POD/containers/agent/securityContext/runAsUser=7
        POD/initContainers/prepare/securityContext/allowPrivilegeEscalation=false
        Service/config/spec/ports/http/nodePort=30080
        Ingress/config/spec/rules/0/http/paths/0/path="/"
        HTTPRoute/config/spec/rules/0/timeouts/request="0s"
        ServiceMonitor/config/spec/endpoints/0/relabelings/0/replacement="muster-config"
        """
            .formatted(Version.CURRENT, digest));
    assertEquals(
        List.of(),
        matching(
            fields,
            "POD/securityContext/(runAsUser|runAsGroup|fsGroup)=.*|.*livenessProbe/httpGet.*|.*/ingress/0/from.*"
                + "|.*maxUnavailable.*|.*SHUTDOWN_DELAY/value=.5S."));
    assertEquals(2, matching(fields, "POD/affinity/.*/(topologyKey|key)=.*").size());
  }

  @Test
  void grantsTheBridgeOnlyWhatEachNamespaceEnables() throws Exception {
    assertEquals(List.of(), matching(rendered(""), "(Cluster)?Role.*|.*automount.*=true"));
    String yaml =
        helm()
            .run(
                "%s muster %s -n muster --set bridge.namespaces[0].name=a,bridge.namespaces[1].name=b,bridge.namespaces[1].secrets=true"
                    .formatted(TEMPLATE, CHART));
    List<String> grants = new ArrayList<>();
    for (JsonNode object : Manifests.documents(yaml)) {
      for (JsonNode rule : object.path("rules")) {
        grants.add(
            object.at("/metadata/namespace").asText()
                + " "
                + rule.get("resources")
                + " "
                + rule.get("verbs"));
      }
    }
    assertEquals(
        """
        a [endpointslices] [list,watch]
        a [pods,services] [list,watch]
        b [endpointslices] [list,watch]
        b [pods,services] [list,watch]
        b [secrets] [list,watch,patch]\
        """,
        String.join("\n", grants).replace("\"", ""));
    assertTrue(yaml.contains("automountServiceAccountToken: true"));
  }

  /** Renders the chart as {@link #fields}, with the path of the pod's spec shortened to POD. */
  private Set<String> rendered(String options) throws Exception {
    return fields(helm().run(TEMPLATE + " muster " + CHART + " -n muster " + options)).stream()
        .map(field -> field.replaceFirst("^StatefulSet/\\w+/spec/template/spec", "POD"))
        .collect(Collectors.toSet());
  }

  private static void assertHas(Set<String> fields, String lines) {
    assertEquals(List.of(), lines.lines().filter(line -> !fields.contains(line)).toList());
  }

  private static List<String> matching(Set<String> fields, String pattern) {
    return fields.stream().filter(field -> field.matches(pattern)).toList();
  }

  private Program helm() {
    return new Program("helm", home);
  }

  private Manifests render(String release, String namespace, String options) throws Exception {
    return Manifests.parse(
        helm().run("%s %s %s -n %s %s".formatted(TEMPLATE, release, CHART, namespace, options)));
  }

  private Set<String> differences(Path kustomization, String values) throws Exception {
    Set<String> manifests = fields(new Program("kubectl", home).run("kustomize " + kustomization));
    String rendered = helm().run(TEMPLATE + " muster " + CHART + " -n muster --set " + values);
    // Only the chart knows the namespace, which it adds to the names of cluster-wide objects.
    Set<String> chart = fields(rendered.replace("muster-updates.muster", "muster-updates"));
    Set<String> differences = new TreeSet<>();
    chart.stream()
        .filter(field -> !manifests.contains(field))
        .forEach(field -> differences.add("only in the chart: " + field));
    manifests.stream()
        .filter(field -> !chart.contains(field))
        .forEach(field -> differences.add("not in the chart: " + field));
    return differences;
  }

  /** Flattens the objects to {@code Kind/name/path=value}. */
  private static Set<String> fields(String yaml) throws IOException {
    Set<String> fields = new TreeSet<>();
    for (JsonNode object : Manifests.documents(yaml)) {
      flatten(
          object.path("kind").asText() + "/" + object.at("/metadata/name").asText(),
          object,
          fields);
    }
    fields.removeIf(IGNORED.asMatchPredicate());
    return fields;
  }

  /** Identifies list elements by name where they have one, because patches reorder them. */
  private static void flatten(String path, JsonNode node, Set<String> fields) {
    if (node.isEmpty()) {
      fields.add(path + "=" + node);
    } else if (node.isObject()) {
      node.forEachEntry((name, value) -> flatten(path + "/" + name, value, fields));
    } else {
      for (int i = 0; i < node.size(); i++) {
        flatten(path + "/" + node.get(i).path("name").asText("" + i), node.get(i), fields);
      }
    }
  }
}
