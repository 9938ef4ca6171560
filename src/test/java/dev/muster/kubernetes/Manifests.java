package dev.muster.kubernetes;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import dev.muster.cluster.Prerequisites;
import io.fabric8.certmanager.api.model.v1.Certificate;
import io.fabric8.certmanager.api.model.v1.Issuer;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.openshift.api.model.monitoring.v1.PrometheusRule;
import io.fabric8.openshift.api.model.monitoring.v1.ServiceMonitor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The manifests in {@code k8s/}, rendered by kustomize and parsed strictly: unknown fields fail.
 */
public final class Manifests {
  /** The namespace that the tests assume. */
  public static final String NAMESPACE = "muster-system";

  private static final List<Class<? extends HasMetadata>> KINDS =
      List.of(
          Service.class,
          ServiceAccount.class,
          StatefulSet.class,
          PodDisruptionBudget.class,
          NetworkPolicy.class,
          ServiceMonitor.class,
          PrometheusRule.class,
          ConfigMap.class,
          PersistentVolumeClaim.class,
          Issuer.class,
          Certificate.class);
  private static final ObjectMapper YAML =
      new ObjectMapper(new YAMLFactory())
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .setAnnotationIntrospector(new Strict());

  private final List<HasMetadata> objects;

  private Manifests(List<HasMetadata> objects) {
    this.objects = objects;
  }

  /** Disables the model's catch-all setters, which would accept unknown fields. */
  private static final class Strict extends JacksonAnnotationIntrospector {
    private static final long serialVersionUID = 1;

    @Override
    public Boolean hasAnySetter(Annotated annotated) {
      return false;
    }
  }

  /**
   * Renders a folder of {@code k8s/}, such as {@code overlays/dev}. Skips the calling test if
   * kustomize is missing.
   */
  public static Manifests of(String folder) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(kustomize());
    command.add(Path.of("k8s", folder).toString());
    Path errorLog = Files.createTempFile("kustomize", ".log");
    Process process = new ProcessBuilder(command).redirectError(errorLog.toFile()).start();
    String yaml = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new AssertionError(command + ": " + Files.readString(errorLog));
    }
    Files.delete(errorLog);
    return parse(yaml);
  }

  static Manifests parse(String yaml) throws IOException {
    List<HasMetadata> objects = new ArrayList<>();
    for (JsonNode document : documents(yaml)) {
      // Admission policies have no model here. ChartUpdatesIT gives them to a real API server.
      if (!document.path("kind").asText().startsWith("ValidatingAdmissionPolicy")) {
        objects.add(typed(document));
      }
    }
    return new Manifests(objects);
  }

  static List<JsonNode> documents(String yaml) throws IOException {
    try (var documents = YAML.readerFor(JsonNode.class).<JsonNode>readValues(yaml)) {
      return documents.readAll();
    }
  }

  private static HasMetadata typed(JsonNode document) throws JsonProcessingException {
    for (Class<? extends HasMetadata> type : KINDS) {
      if (document.path("kind").asText().equals(HasMetadata.getKind(type))
          && document.path("apiVersion").asText().equals(HasMetadata.getApiVersion(type))) {
        return YAML.treeToValue(document, type);
      }
    }
    throw new AssertionError("no type is known for " + document);
  }

  private static List<String> kustomize() {
    if (Prerequisites.isInstalled("kustomize")) {
      return List.of("kustomize", "build");
    }
    Prerequisites.requireProgram("kubectl");
    return List.of("kubectl", "kustomize");
  }

  public <T extends HasMetadata> List<T> all(Class<T> type) {
    return objects.stream().filter(type::isInstance).map(type::cast).toList();
  }

  public StatefulSet statefulSet() {
    return all(StatefulSet.class).get(0);
  }

  /** Returns the server's container. */
  public Container container() {
    return statefulSet().getSpec().getTemplate().getSpec().getContainers().get(0);
  }

  /** Returns the environment variables of the server in the given pod. */
  public Map<String, String> environment(String pod, String address) {
    Map<String, String> environment = new LinkedHashMap<>();
    for (EnvVar variable : container().getEnv()) {
      environment.put(variable.getName(), value(variable, pod, address));
    }
    return environment;
  }

  private static String value(EnvVar variable, String pod, String address) {
    if (variable.getValueFrom() == null) {
      return variable.getValue();
    }
    if (variable.getValueFrom().getSecretKeyRef() != null) {
      return "test:" + Base64.getEncoder().encodeToString(new byte[32]);
    }
    String field = variable.getValueFrom().getFieldRef().getFieldPath();
    return switch (field) {
      case "metadata.name" -> pod;
      case "metadata.namespace" -> NAMESPACE;
      case "status.podIP" -> address;
      default -> throw new AssertionError(variable.getName() + " is taken from " + field);
    };
  }
}
