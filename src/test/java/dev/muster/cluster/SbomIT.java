package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the software bills of materials list every shipped library. */
@Tag("extended")
class SbomIT {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Path PACKAGE = Path.of(System.getProperty("muster.jar")).getParent();
  private static final Path DASHBOARD = Path.of("dashboard", "dashboard.cdx.json");

  @Test
  void listsEveryLibraryOfTheServer() throws IOException {
    JsonNode sbom = JSON.readTree(PACKAGE.resolveSibling("muster.cdx.json").toFile());
    assertEquals("CycloneDX", sbom.path("bomFormat").asText());
    Set<String> listed = new TreeSet<>();
    for (JsonNode component : sbom.path("components")) {
      listed.add(
          "%s.%s-%s"
              .formatted(
                  component.path("group").asText(),
                  component.path("name").asText(),
                  component.path("version").asText()));
    }
    Set<String> shipped;
    try (Stream<Path> files = Files.walk(PACKAGE.resolve("lib"))) {
      shipped =
          files
              .map(file -> file.getFileName().toString())
              .filter(name -> name.endsWith(".jar"))
              .collect(Collectors.toCollection(TreeSet::new));
    }
    assertTrue(shipped.size() > 100, shipped.toString());
    // A classifier, such as that of a platform, may follow.
    shipped.removeIf(jar -> listed.stream().anyMatch(jar::startsWith));
    assertEquals(Set.of(), shipped, "shipped, but not listed");
  }

  @Test
  void listsEveryLibraryOfTheDashboard() throws IOException {
    Prerequisites.require(Files.exists(DASHBOARD), "a build with the dashboard");
    Set<String> listed = new TreeSet<>();
    JSON.readTree(DASHBOARD.toFile())
        .path("components")
        .forEach(component -> listed.add(component.path("name").asText()));
    Set<String> used = new TreeSet<>();
    JSON.readTree(Path.of("dashboard", "package.json").toFile())
        .path("dependencies")
        .fieldNames()
        .forEachRemaining(used::add);
    assertTrue(used.contains("react"), used.toString());
    used.removeAll(listed);
    assertEquals(Set.of(), used, "used, but not listed");
  }
}
