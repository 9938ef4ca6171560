package dev.muster.examples;

import static org.hamcrest.MatcherAssert.assertThat;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.not;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Lets Quarkus start the catalog during its build, to create an archive for a faster start. */
@EnabledIfSystemProperty(
    named = "muster.soak",
    matches = "true",
    disabledReason = "Run .ci/release")
class TrainingRunIT {
  private static final String APPLICATION = "examples/catalog/target/trained/";

  @ParameterizedTest
  @CsvSource({"AppCDS, app-cds.jsa", "AOT, app.aot"})
  void needsNoServerAndLeavesNothingOnOne(String type, String archive, @TempDir Path directory)
      throws Exception {
    SecuredShop shop = new SecuredShop(directory);
    try {
      Path cache = directory.resolve("cache-of-the-build");
      Map<String, String> environment = new HashMap<>(shop.environment(cache));
      Files.deleteIfExists(Shop.ROOT.resolve(APPLICATION + archive));
      String output =
          CatalogBuild.run(
              CatalogBuild.MAVEN
                  + " -Dquarkus.package.output-directory=trained"
                  + " -Dquarkus.package.jar.aot.enabled=true -Dquarkus.package.jar.aot.phase=build"
                  + " -Dquarkus.package.jar.aot.type="
                  + type,
              environment);
      assertThat(output, not(containsString("Failed to index")));
      assertTrue(Files.exists(Shop.ROOT.resolve(APPLICATION + archive)), output);
      assertFalse(Files.exists(cache), "The training run has created a client");
      assertEquals(List.of(), shop.get("reports/catalog.yml").getList("reports"));
      assertEquals(List.of(), shop.get("services").getList("services"));
    } finally {
      shop.node.close();
    }

    // Quarkus ignores a failed training run, whose archive lacks classes. This one must exit with
    // 0.

    assertThat(
        CatalogBuild.run(
            "%s/bin/java -Dquarkus.appcds.generate=true -jar %squarkus-run.jar"
                .formatted(System.getProperty("java.home"), APPLICATION),
            Map.of()),
        not(containsString("Exception")));
  }
}
