package dev.muster.kubernetes;

import static io.restassured.RestAssured.given;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import io.fabric8.certmanager.api.model.v1.Certificate;
import io.fabric8.certmanager.api.model.v1.Issuer;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.openshift.api.model.monitoring.v1.Endpoint;
import io.fabric8.openshift.api.model.monitoring.v1.ServiceMonitor;
import io.quarkus.test.junit.QuarkusTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that the manifests are valid and use only ports, paths and settings that the server has.
 */
@QuarkusTest
class ManifestsTest {
  private static final Pattern PROPERTY = Pattern.compile("`((?:muster|quarkus)\\.[a-z.-]+)`");

  @ParameterizedTest
  @ValueSource(
      strings = {"base", "overlays/dev", "overlays/full", "overlays/production", "overlays/tls"})
  void portsMatchTheServer(String folder) throws Exception {
    Manifests manifests = Manifests.of(folder);
    Container container = manifests.container();
    Map<String, Integer> ports =
        container.getPorts().stream()
            .collect(Collectors.toMap(ContainerPort::getName, ContainerPort::getContainerPort));
    Map<String, Integer> expected =
        new HashMap<>(Map.of("http", 8080, "nacos", 9080, "raft", 7800));
    if (folder.equals("overlays/full")) {
      expected.putAll(
          Map.of("zookeeper", 2181, "zookeeper-tls", 2281, "dns", 8600, "dns-tcp", 8600));
    }
    assertEquals(expected, ports);

    Set<String> named = new HashSet<>();
    for (Service service : manifests.all(Service.class)) {
      for (ServicePort port : service.getSpec().getPorts()) {
        assertEquals(ports.get(port.getTargetPort().getStrVal()), port.getPort());
        named.add(port.getName());
      }
    }
    assertEquals(ports.keySet(), named);
    var readinessPort = manifests.container().getReadinessProbe().getHttpGet().getPort();
    manifests.all(NetworkPolicy.class).stream()
        .flatMap(policy -> policy.getSpec().getIngress().stream())
        .flatMap(rule -> rule.getPorts().stream())
        .filter(port -> !port.getPort().equals(readinessPort))
        .forEach(port -> assertTrue(ports.containsKey(port.getPort().getStrVal()), port::toString));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"base", "overlays/dev", "overlays/full", "overlays/production", "overlays/tls"})
  void probeAndMetricsPathsRespond(String folder) throws Exception {
    Manifests manifests = Manifests.of(folder);
    Container container = manifests.container();
    var readiness = container.getReadinessProbe().getHttpGet();
    assertEquals(
        manifests.environment("muster-0", "10.0.0.1").get("MUSTER_READINESS_PORT"),
        readiness.getPort().getIntVal().toString());
    assertNull(readiness.getScheme(), "that port has no TLS");
    List<String> paths = new ArrayList<>(List.of(readiness.getPath()));
    for (Probe probe : List.of(container.getStartupProbe(), container.getLivenessProbe())) {

      assertEquals("http", probe.getHttpGet().getPort().getStrVal());
      paths.add(probe.getHttpGet().getPath());
    }
    manifests.all(ServiceMonitor.class).stream()
        .flatMap(monitor -> monitor.getSpec().getEndpoints().stream())
        .map(Endpoint::getPath)
        .forEach(paths::add);
    for (String path : paths) {
      Await.until(path + " returns 200", () -> given().get(path).statusCode() == 200);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"base", "overlays/dev", "overlays/full", "overlays/production", "overlays/tls"})
  void environmentUsesDocumentedSettings(String folder) throws Exception {
    Set<String> known = variables(Path.of("docs/reference/configuration.md"));
    known.addAll(variables(Path.of("docs/guides/zookeeper.md")));
    known.addAll(variables(Path.of("docs/operations/backup.md")));
    for (String name : Manifests.of(folder).environment("muster-0", "10.0.0.1").keySet()) {
      assertTrue(known.contains(name), () -> name + " is none of " + known);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"base", "overlays/production", "overlays/tls"})
  void memberListMatchesPodNames(String folder) throws Exception {
    Manifests manifests = Manifests.of(folder);
    StatefulSet set = manifests.statefulSet();
    String members =
        IntStream.range(0, set.getSpec().getReplicas())
            .mapToObj(i -> set.getMetadata().getName() + "-" + i)
            .map(pod -> pod + "@" + pod + "." + set.getSpec().getServiceName() + ":7800")
            .collect(Collectors.joining(","));
    assertEquals(
        members, manifests.environment("muster-0", "10.0.0.1").get("MUSTER_CLUSTER_MEMBERS"));

    Service headless =
        manifests.all(Service.class).stream()
            .filter(each -> each.getMetadata().getName().equals(set.getSpec().getServiceName()))
            .findFirst()
            .orElseThrow();
    assertEquals("None", headless.getSpec().getClusterIP());
    assertEquals(true, headless.getSpec().getPublishNotReadyAddresses());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"base", "overlays/dev", "overlays/full", "overlays/production", "overlays/tls"})
  void selectorsMatchPodLabels(String folder) throws Exception {
    Manifests manifests = Manifests.of(folder);
    Map<String, String> labels =
        manifests.statefulSet().getSpec().getTemplate().getMetadata().getLabels();
    List<Map<String, String>> selectors = new ArrayList<>();
    manifests.all(Service.class).forEach(each -> selectors.add(each.getSpec().getSelector()));
    List<LabelSelector> others = new ArrayList<>();
    others.add(manifests.statefulSet().getSpec().getSelector());
    manifests.all(NetworkPolicy.class).forEach(each -> others.add(each.getSpec().getPodSelector()));
    manifests
        .all(PodDisruptionBudget.class)
        .forEach(each -> others.add(each.getSpec().getSelector()));
    others.forEach(each -> selectors.add(each.getMatchLabels()));
    for (Map<String, String> selector : selectors) {
      assertTrue(
          !selector.isEmpty() && labels.entrySet().containsAll(selector.entrySet()),
          selector::toString);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"base", "overlays/dev", "overlays/production", "overlays/tls"})
  void plaintextIsDisabled(String folder) throws Exception {
    Manifests manifests = Manifests.of(folder);
    Container container = manifests.container();
    Map<String, String> environment = manifests.environment("muster-0", "10.0.0.1");
    assertEquals(
        List.of(),
        environment.keySet().stream().filter(name -> name.contains("INSECURE_PLAIN")).toList());
    assertEquals("disabled", environment.get("QUARKUS_HTTP_INSECURE_REQUESTS"));
    assertEquals("8080", environment.get("QUARKUS_HTTP_SSL_PORT"));
    for (Probe probe : List.of(container.getStartupProbe(), container.getLivenessProbe())) {

      assertEquals("HTTPS", probe.getHttpGet().getScheme());
    }
    manifests.all(ServiceMonitor.class).stream()
        .flatMap(monitor -> monitor.getSpec().getEndpoints().stream())
        .forEach(endpoint -> assertEquals("https", endpoint.getScheme()));
  }

  @Test
  void onlyTheMainServiceNeedsAQuorum() throws Exception {
    assertEquals(
        Map.of("muster", false, "muster-any", true, "muster-dns", true, "muster-members", true),
        Manifests.of("overlays/full").all(Service.class).stream()
            .collect(
                Collectors.toMap(
                    each -> each.getMetadata().getName(),
                    each -> Boolean.TRUE.equals(each.getSpec().getPublishNotReadyAddresses()))));
  }

  /** The server's TLS paths must point into mounted cert-manager secrets. */
  @Test
  void tlsFilesComeFromCertificates() throws Exception {
    Manifests manifests = Manifests.of("overlays/tls");
    Map<String, String> secrets =
        manifests.statefulSet().getSpec().getTemplate().getSpec().getVolumes().stream()
            .filter(volume -> volume.getSecret() != null)
            .collect(Collectors.toMap(Volume::getName, each -> each.getSecret().getSecretName()));
    Map<String, String> mounts =
        manifests.container().getVolumeMounts().stream()
            .filter(mount -> secrets.containsKey(mount.getName()))
            .collect(
                Collectors.toMap(VolumeMount::getMountPath, each -> secrets.get(each.getName())));
    Map<String, Certificate> certificates =
        manifests.all(Certificate.class).stream()
            .collect(Collectors.toMap(each -> each.getSpec().getSecretName(), each -> each));
    List<Path> files =
        manifests.environment("muster-0", "10.0.0.1").values().stream()
            .filter(value -> value.startsWith("/tls/"))
            .map(Path::of)
            .toList();
    assertEquals(5, files.size());
    for (Path file : files) {
      assertTrue(certificates.containsKey(mounts.get(file.getParent().toString())), file::toString);
      assertTrue(Set.of("tls.crt", "tls.key", "ca.crt").contains(file.getFileName().toString()));
    }
    assertTrue(
        certificates
            .get(mounts.get("/tls/members"))
            .getSpec()
            .getDnsNames()
            .contains(
                manifests.environment("muster-0", "10.0.0.1").get("MUSTER_CLUSTER_TLS_NAME")));
    Set<String> issuers =
        manifests.all(Issuer.class).stream()
            .map(each -> each.getMetadata().getName())
            .collect(Collectors.toSet());
    certificates
        .values()
        .forEach(each -> assertTrue(issuers.contains(each.getSpec().getIssuerRef().getName())));
  }

  /** Returns the properties that a page documents, as environment variable names. */
  private static Set<String> variables(Path page) throws IOException {
    return PROPERTY
        .matcher(Files.readString(page))
        .results()
        .map(found -> found.group(1).replaceAll("[^a-z]", "_").toUpperCase(Locale.ROOT))
        .collect(Collectors.toSet());
  }
}
