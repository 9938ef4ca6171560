package dev.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.output.Terminal;
import io.quarkus.test.junit.QuarkusTest;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@QuarkusTest
class CommandScopeTest extends CliFixture {
  @ParameterizedTest
  @CsvSource({
    "0, config put a.yaml FILE",
    "1, config put a.yaml FILE --if-revision 7",
    "0, restarts pause",
    "1, config get a.yaml",
    "0, config list",
    "0, services",
    "0, services cart",
    "0, app list",
    "0, rollout list",
    "0, request list",
    "0, restarts status",
    "0, changes"
  })
  void aChangeOrAnEmptyResultNamesTheNamespace(int code, String line) throws IOException {
    attached = new Terminal.Attached(false, false);
    Run run = exits(code, line.replace("FILE", file("a", "a: 1")).split(" ", -1));
    assertTrue(run.err().endsWith(usedNamespace()), run::toString);
    assertFalse(run.out().contains("Used"), run::toString);
  }

  @Test
  void aResultAndAWrappedProgramStandAlone() throws IOException {
    ok("config", "put", "a.yaml", file("a", "a: 1"));
    assertEquals("", ok("config", "get", "a.yaml").err());
    assertEquals("", ok("config", "list").err());
    assertEquals("", ok("lock", "job", "--", "true").err());
  }

  @Test
  void aCommandThatNamesAnotherNamespaceClaimsOnlyItsContext() {
    environment.put("HOME", directory.toString());
    ok("context", "set", "lab", "--url", url());
    assertEquals(
        "Used context 'lab'.\n",
        ok("--context", "lab", "namespace", "create", namespace + "-other").err());
  }

  @Test
  void jsonStaysJson() throws IOException {
    attached = new Terminal.Attached(false, false);
    environment.put("HOME", directory.toString());
    ok("context", "set", "lab", "--url", url());
    assertEquals("", ok("config", "put", "a.yaml", file("a", "a: 1"), "--json").err());

    String error = exits(1, "--context", "lab", "config", "get", "b.yaml", "--json").err();
    assertEquals(1, error.lines().count(), error);
    JsonNode problem = ApiClient.JSON.readTree(error);
    assertEquals(namespace, problem.path("namespace").asText());
    assertEquals("lab", problem.path("context").asText());
  }
}
