package dev.muster.protocol.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.protocol.http.RequestPath;
import io.vertx.core.http.HttpMethod;
import jakarta.ws.rs.Path;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What the audit trail has of every request stands in {@code docs/audit.md}: for one that is new,
 * somebody has to decide.
 */
class AuditRulesTest {
  @ParameterizedTest
  @CsvSource({"Endpoint | Action,false", "Endpoint | Action if denied,true"})
  void thePageTellsWhatIsRecorded(String head, boolean ordinary) throws IOException {
    List<String> page = Files.readAllLines(java.nio.file.Path.of("docs", "audit.md"));
    List<String> table =
        page.stream()
            .skip(page.indexOf("| " + head + " |") + 2L)
            .takeWhile(line -> line.startsWith("|"))
            .toList();
    assertEquals(String.join("\n", rows(ordinary)), String.join("\n", table));
  }

  @Test
  void everyRequestWasThoughtOf() {
    assertEquals(
        List.of(), rows(false).stream().filter(row -> row.contains(AuditRules.UNKNOWN)).toList());
  }

  private static List<String> rows(boolean ordinary) {
    Map<String, String> rows = new TreeMap<>();
    for (Class<?> resource :
        new com.tngtech.archunit.core.importer.ClassFileImporter()
            .importPackages("dev.muster.protocol.rest").stream()
                .filter(type -> type.isAnnotatedWith(Path.class))
                .map(type -> type.reflect())
                .toList()) {
      String base = resource.getAnnotation(Path.class).value();
      for (Method method : resource.getDeclaredMethods()) {
        for (Annotation annotation : method.getAnnotations()) {
          var http = annotation.annotationType().getAnnotation(jakarta.ws.rs.HttpMethod.class);
          if (http != null) {
            Path below = method.getAnnotation(Path.class);
            String path =
                (base + (below == null ? "" : "/" + below.value()))
                    .replaceAll("\\{([a-z]+)[^}]*}", "{$1}")
                    .replace("//", "/");
            AuditRules.Rule rule = rule(http.value(), path, null);
            boolean read = http.value().equals("GET") && rule.ordinary();
            if (rule.ordinary() == ordinary && !read) {
              rows.put(
                  path + http.value(),
                  "| `%s %s` | `%s` |"
                      .formatted(http.value(), path.replace("/api/v1", ""), rule.action()));
            }
          }
        }
      }
    }
    return List.copyOf(rows.values());
  }

  private static AuditRules.Rule rule(String method, String path, String query) {
    return AuditRules.of(
        HttpMethod.valueOf(method),
        RequestPath.parse(path.replace("{", "%7B").replace("}", "%7D")),
        query);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "DELETE | /api/v1/namespaces/x/locks/a/claims/1      | force=true   | lock.force-release |"
            + " false",
        "DELETE | /api/v1/namespaces/x/elections/a/candidates/1 | force      |"
            + " election.force-release | false",
        "DELETE | /api/v1/namespaces/x/locks/a/claims/1      | force=false  | lock.delete        |"
            + " true",
        "POST   | /api/v1/namespaces/x/import                | dryRun=true  | read               |"
            + " true",
        "PUT    | /api/v1/tree/a                             | session=1    | node.put           |"
            + " true",
        "PUT    | /api/v1/tree/a                             | parents=true | node.put           |"
            + " false",
        "PUT    | /api/v1/namespaces/x/services/a/instances/drain | a=b     | instance.put       |"
            + " true",
        "PUT    | /api/v1/new                                | a=b          | unknown            |"
            + " false",
      })
  void someDependOnWhatIsAsked(
      String method, String path, String query, String action, boolean ordinary) {
    assertEquals(new AuditRules.Rule(action, ordinary), rule(method, path, query));
  }
}
