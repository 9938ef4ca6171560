package dev.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quarkus.test.junit.QuarkusTest;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@QuarkusTest
class NameSuggestionTest extends CliFixture {
  @ParameterizedTest
  @CsvSource({
    "config get catlog.yml, catalog.yml",
    "rollout start catalog.yaml FILE --percent 5, catalog.yml",
    "rollout abort catalog.yaml, catalog.yml",
    "app status catlaog, catalog",
    "changes --app catlog, catalog",
    "config get payment.yml,"
  })
  void suggestsOnlyASimilarName(String line, String meant) throws IOException {
    ok("config", "put", "catalog.yml", file("old", "price: 1"));
    String file = file("new", "price: 2");
    ok("rollout", "start", "catalog.yml", file, "--percent", "5");

    String error = exits(1, line.replace("FILE", file).split(" ")).err();

    assertEquals(
        meant == null ? List.of() : List.of("Did you mean '" + meant + "'?"),
        error.replace(usedNamespace(), "").lines().skip(1).toList());
  }
}
