package dev.muster.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.kubernetes.Dockerfile.Instruction;
import dev.muster.kubernetes.Dockerfile.Stage;
import dev.muster.version.Version;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.VolumeMount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

/**
 * Checks that the Dockerfiles are consistent with the project, the manifests and the Compose file.
 */
class ImagesTest {
  private static final Pattern JAVA = Pattern.compile("(?:temurin:|:jdk-)(\\d+)");
  private static final Pattern NODE = Pattern.compile("/node:(\\d+)");

  @ParameterizedTest
  @ValueSource(strings = {"Dockerfile.jvm", "Dockerfile.native"})
  void allStagesUseOneSupportedJavaVersion(String file) throws IOException {
    Dockerfile dockerfile = Dockerfile.of(file);
    Set<Integer> versions = versions(dockerfile, JAVA);
    assertEquals(1, versions.size(), versions::toString);
    int needed = number(Path.of("parent", "pom.xml"), "<maven.compiler.release>(\\d+)<");
    assertTrue(versions.iterator().next() >= needed, versions + " is older than " + needed);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Dockerfile.jvm", "Dockerfile.native"})
  void buildsDashboardWithSupportedNodeVersion(String file) throws IOException {
    int needed = number(Path.of("dashboard", "package.json"), "\"node\": \">=(\\d+)");
    Set<Integer> versions = versions(Dockerfile.of(file), NODE);
    assertEquals(1, versions.size(), versions::toString);
    assertTrue(versions.iterator().next() >= needed, versions + " is older than " + needed);
  }

  /** A tag without one moves to each new release of Ubuntu, whose tools may behave differently. */
  @Test
  void temurinImagesNameTheirDistribution() throws IOException {
    List<String> images =
        Dockerfile.of("Dockerfile.jvm").stages().stream()
            .map(Stage::from)
            .filter(from -> from.contains("temurin"))
            .toList();
    assertEquals(2, images.size(), images::toString);
    images.forEach(image -> assertTrue(image.matches(".*:\\d+-(jdk|jre)-[a-z]+"), image));
  }

  /**
   * Checks only checked-in sources; the stage "images" covers the files that the build produces.
   */
  @ParameterizedTest
  @ValueSource(strings = {"Dockerfile.jvm", "Dockerfile.native"})
  void copySourcesExist(String file) throws IOException {
    Dockerfile dockerfile = Dockerfile.of(file);
    for (Stage stage : dockerfile.stages()) {
      for (Dockerfile.Copy copy : stage.copies()) {
        if (copy.from().isEmpty()) {
          assertTrue(Files.exists(Path.of(copy.source())), copy::toString);
        } else {
          assertTrue(
              dockerfile.stages().stream().anyMatch(each -> each.name().equals(copy.from())),
              copy::toString);
        }
      }
    }
  }

  /** {@code NoticesIT} checks the content of the notices. */
  @ParameterizedTest
  @ValueSource(strings = {"Dockerfile.jvm", "Dockerfile.native"})
  void hasTheLicenseAndTheThirdPartyNotices(String file) throws IOException {
    List<String> sources =
        Dockerfile.of(file).image().copies().stream().map(Dockerfile.Copy::source).toList();
    assertTrue(
        sources.containsAll(List.of("LICENSE", "/muster/target/THIRD-PARTY-NOTICES.txt")),
        sources::toString);
  }

  /** No test builds this stage, so a misspelled option would go unnoticed. */
  @Test
  void nativeBuildUsesTheOptionsOfTheTestedBuild() throws IOException {
    List<String> ciLines = Files.readAllLines(Path.of(".ci/native-build"));
    List<String> builds =
        Dockerfile.of("Dockerfile.native").stage("build").all("RUN").stream()
            .filter(command -> command.startsWith("./mvnw "))
            .toList();
    assertEquals(1, builds.size(), builds::toString);
    List<String> words = List.of(builds.get(0).split(" "));
    assertTrue(
        ciLines.stream().anyMatch(line -> List.of(line.strip().split(" ")).containsAll(words)),
        () -> "not in .ci/native-build: " + words);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Dockerfile.jvm", "Dockerfile.native"})
  void matchesManifestUserPortsAndVolume(String file) throws Exception {
    Stage image = Dockerfile.of(file).image();
    Manifests manifests = Manifests.of("base");
    PodSecurityContext context =
        manifests.statefulSet().getSpec().getTemplate().getSpec().getSecurityContext();
    assertEquals(context.getRunAsUser() + ":" + context.getRunAsGroup(), image.only("USER"));

    int port =
        manifests.container().getPorts().stream()
            .filter(each -> each.getName().equals("http"))
            .map(ContainerPort::getContainerPort)
            .findFirst()
            .orElseThrow();
    assertEquals(port + " " + (port + 1_000), image.only("EXPOSE"));

    String data =
        manifests.container().getVolumeMounts().stream()
            .filter(each -> each.getName().equals("data"))
            .map(VolumeMount::getMountPath)
            .findFirst()
            .orElseThrow();
    assertEquals(data, image.only("VOLUME"));
    assertEquals(data, image.environment().get("MUSTER_DATA_DIR"));
    assertEquals(data, manifests.environment("muster-0", "10.0.0.1").get("MUSTER_DATA_DIR"));
    // An anonymous volume inherits the owner and mode of its directory in the image. An arbitrary
    // user id has group 0. The "install" of uutils rejects a user without an entry in passwd.
    String owner = Long.toString(context.getRunAsUser());
    assertTrue(
        image.instructions().stream()
            .map(Instruction::arguments)
            .anyMatch(
                "mkdir %1$s && chown %2$s:0 %1$s && chmod 0770 %1$s".formatted(data, owner)
                    ::equals),
        () -> data + " is not writable for " + owner + " and group 0");
  }

  @Test
  void composeFileRunsThreeMembersOfThisVersion() throws IOException {
    // Unlike Jackson, SnakeYAML resolves merge keys.
    Object compose = new Yaml().load(Files.readString(Path.of("examples", "compose.yaml")));
    JsonNode services = new ObjectMapper().valueToTree(compose).path("services");
    String data = Dockerfile.of("Dockerfile.jvm").image().only("VOLUME");
    List<String> names =
        services.properties().stream()
            .map(Map.Entry::getKey)
            .filter(name -> !name.equals("setup"))
            .toList();
    String members =
        names.stream().map(name -> name + "@" + name + ":7800").collect(Collectors.joining(","));
    assertEquals(3, names.size());
    for (String name : names) {
      JsonNode node = services.path(name);
      assertEquals("${MUSTER_IMAGE:-muster:" + Version.CURRENT + "}", node.path("image").asText());
      assertEquals(name, node.at("/environment/MUSTER_NODE_NAME").asText());
      assertEquals(members, node.at("/environment/MUSTER_CLUSTER_MEMBERS").asText());
      assertEquals(name + ":" + data, node.at("/volumes/0").asText());
      node.path("ports").forEach(port -> assertTrue(port.asText().startsWith("127.0.0.1:"), name));
    }
  }

  private static Set<Integer> versions(Dockerfile dockerfile, Pattern pattern) {
    return dockerfile.stages().stream()
        .flatMap(stage -> pattern.matcher(stage.from()).results())
        .map(found -> Integer.valueOf(found.group(1)))
        .collect(Collectors.toSet());
  }

  private static int number(Path file, String pattern) throws IOException {
    MatchResult found =
        Pattern.compile(pattern)
            .matcher(Files.readString(file))
            .results()
            .findFirst()
            .orElseThrow();
    return Integer.parseInt(found.group(1));
  }
}
