package dev.muster.kubernetes;

import static dev.muster.kubernetes.Program.CHART;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.fabric8.certmanager.api.model.v1.Certificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Renders the chart with Helm, and compares it with the kustomize manifests. */
@Tag("extended")
class HelmChartTest {
  private static final String PRODUCTION =
      "tls.enabled=true,monitoring.enabled=true,antiAffinity=required";
  static final String FULL =
      PRODUCTION
          + ",zookeeper.enabled=true,zookeeper.tls=true,dns.enabled=true,backups.enabled=true";

  /** Helm's bookkeeping, and values that the API server sets by default. */
  private static final Pattern IGNORED =
      Pattern.compile(
          ".*/(app.kubernetes.io/(instance|version|managed-by)=.*|helm.sh/resource-policy=.*"
              + "|protocol=\"TCP\"|httpGet/scheme=\"HTTP\"|metadata/namespace=\"muster\")"
              + "|\\w+/[\\w-]+/metadata/labels/app.kubernetes.io/name=\"muster\"");

  @TempDir Path home;

  @Test
  void passesLint() throws Exception {
    for (String values : List.of("replicas=3", FULL)) {
      assertTrue(helm().run("lint --strict " + CHART + " --set " + values).contains("0 chart(s)"));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "base | replicas=3",
        "overlays/tls | tls.enabled=true",
        "overlays/production | " + PRODUCTION,
        "overlays/full | " + FULL,
        "overlays/dev | replicas=1,resources.requests.cpu=100m,resources.requests.memory=1Gi,"
            + "resources.limits.memory=1Gi"
      })
  void matchesOverlay(String folder, String values) throws Exception {
    assertEquals(Set.of(), differences(Path.of("k8s", folder), values));
  }

  @ParameterizedTest
  @CsvSource({
    "backups, backups.enabled=true",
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
    String version =
        Files.readString(Path.of("pom.xml"))
            .replaceFirst("(?s).*?<version>([\\d.]+)(-SNAPSHOT)?</version>.*", "$1");
    JsonNode chart = new YAMLMapper().readTree(Path.of(CHART, "Chart.yaml").toFile());
    assertEquals(version, chart.path("version").asText());
    assertEquals("muster:" + version, render("muster", "muster", "").container().getImage());
  }

  @Test
  void namesFollowReleaseAndNamespace() throws Exception {
    Manifests chart = render("prod", "shop", "--set replicas=2," + FULL);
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
    "zookeeper.tls=true, tls.enabled"
  })
  void rejectsInvalidValues(String values, String named) throws Exception {
    String error = helm().fail("template muster " + CHART + " --set " + values);
    assertTrue(error.contains(named), error);
  }

  private Program helm() {
    return new Program("helm", home);
  }

  private Manifests render(String release, String namespace, String options) throws Exception {
    return Manifests.parse(
        helm().run("template %s %s -n %s %s".formatted(release, CHART, namespace, options)));
  }

  private Set<String> differences(Path kustomization, String values) throws Exception {
    Set<String> manifests = fields(new Program("kubectl", home).run("kustomize " + kustomization));
    Set<String> chart =
        fields(helm().run("template muster " + CHART + " -n muster --set " + values));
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
