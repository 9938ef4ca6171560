package dev.muster.migration.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.migration.compare.MusterNamespace.Item;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SpringApplicationsTest {
  @Test
  void derivesApplicationsAndProfilesFromNames() {
    List<Item> items =
        Stream.of(
                "application-prod.yml",
                "api-gateway.yml",
                "api-gateway-eu-west.properties",
                "kernel-default.properties",
                "teams/cart/application.yaml",
                "README.md")
            .map(name -> new Item(name, false, ""))
            .toList();
    Set<String> shared = Set.of("default", "prod", "a,b");
    assertEquals(
        Map.of(
            "application", shared,
            "api-gateway", Set.of("default", "prod", "a,b", "eu-west"),
            "kernel", shared,
            "cart", shared,
            "added", shared),
        SpringApplications.profiles(items, List.of("added"), List.of("a,b")));
  }

  @Test
  void findsProfilesAndPlatformsInDocuments() {
    String content =
        """
        spring.config.activate.on-profile: docker # comment
        partner-profiles: partners.json
        ---
        spring:
          config:
            activate:
              on-cloud-platform: kubernetes
              on-profile:
                - "prod & eu & !canary"
                - test
          profiles:
            active: ignored
        """;
    List<Item> items = List.of(new Item("shop.yml", false, content));
    assertEquals(
        Set.of("default", "docker", "prod", "eu", "canary", "prod,eu", "test"),
        SpringApplications.profiles(items, List.of(), List.of()).get("shop"));
    assertEquals(Set.of("none", "kubernetes"), SpringApplications.platforms(items));
  }
}
