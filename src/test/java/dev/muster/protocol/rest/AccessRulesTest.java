package dev.muster.protocol.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.muster.protocol.http.RequestPath;
import io.vertx.core.http.HttpMethod;
import jakarta.ws.rs.Path;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What every request needs stands in {@code docs/access.md}: one that is new, or that needs
 * something else than before, has to be looked at there.
 */
class AccessRulesTest {
  private static final String HEAD = "| Endpoint | Requires |";

  @Test
  void thePageTellsWhatEveryRequestNeeds() throws IOException {
    List<String> page = Files.readAllLines(java.nio.file.Path.of("docs", "access.md"));
    List<String> table =
        page.stream()
            .skip(page.indexOf(HEAD) + 2L)
            .takeWhile(line -> line.startsWith("|"))
            .toList();
    assertEquals(String.join("\n", rows()), String.join("\n", table));
  }

  /** By path, and what several methods need in one row. */
  private static List<String> rows() {
    TreeMap<String, TreeMap<String, List<String>>> needs = new TreeMap<>();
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
            needs
                .computeIfAbsent(path.replace("/api/v1", ""), any -> new TreeMap<>())
                .computeIfAbsent(
                    need(http.value(), path, "from=%7Bfrom%7D"), any -> new ArrayList<>())
                .add(http.value());
          }
        }
      }
    }
    List<String> rows = new ArrayList<>();
    needs.forEach(
        (path, byNeed) ->
            byNeed.forEach(
                (need, methods) ->
                    rows.add(
                        "| `"
                            + methods.stream().sorted().collect(Collectors.joining(", "))
                            + " "
                            + path
                            + "` | "
                            + need
                            + " |")));
    return rows;
  }

  private static String need(String method, String path, @Nullable String query) {
    List<AccessRules.Need> needs =
        AccessRules.of(
            HttpMethod.valueOf(method),
            RequestPath.parse(path.replace("{", "%7B").replace("}", "%7D")),
            query);
    if (needs == null) {
      return "NO RULE";
    }
    return needs.isEmpty()
        ? "a token"
        : needs.stream()
            .map(
                need ->
                    (need.verb() == null ? "anything" : need.verb().text())
                        + " on `"
                        + need.on()
                        + "`")
            .collect(Collectors.joining(", "));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      nullValues = "-",
      value = {
        "GET    | /api/v1/namespaces/x/configs       | prefix=a/b/c  | read on `/namespaces/x/configs/a/b`",
        "GET    | /api/v1/namespaces/x/configs       | prefix=a      | read on `/namespaces/x/configs`",
        "GET    | /api/v1/rollouts                   | state=halted  | read on `/namespaces`",
        "GET    | /api/v1/changes                    | namespace=x   | read on `/namespaces/x/configs`",
        "GET    | /api/v1/prometheus/sd              | namespace=x&service=y | read on `/namespaces/x/services/y`",
        "GET    | /api/v1/tree/config/x/a/b          | -             | read on `/namespaces/x/configs/a/b`",
        "GET    | /api/v1/tree/services/x/y/i        | -             | read on `/namespaces/x/services/y/i`",
        "GET    | /api/v1/tree/history/x/a%252Fb/r   | -             | read on `/namespaces/x/configs/a/b/r`",
        "GET    | /api/v1/tree/history               | -             | read on `/namespaces`",
        "GET    | /api/v1/tree                       | recursive=true | anything on `/`",
        "GET    | /api/v1/tree/config                | -             | read on `/namespaces`",
        "GET    | /api/v1/tree/muster/access/tokens  | -             | admin on `/`",
        "GET    | /api/v1/namespaces/x/services/lease | -            | read on `/namespaces/x/services/lease`",
        "GET    | /api/v1/namespaces/x/services/lease/instances/lease | - | read on `/namespaces/x/services/lease`",
        "PUT    | /api/v1/tree/app/x                 | -             | write on `/tree/app/x`",
        "GET    | /api/v1/tree                       | -             | read on `/`",
        "DELETE | /api/v1/namespaces/x/locks/a/claims/1 | force=false | lock on `/namespaces/x/locks/a`",
        "DELETE | /api/v1/namespaces/x/locks/a/claims/1 | token=1&%66orce | admin on `/namespaces/x/locks/a`",
        "PUT    | /api/v1/namespaces/x/locks/a,b/claims/1 | -        | lock on `/namespaces/x/locks/a`, lock on `/namespaces/x/locks/b`",
        "GET    | /api/v1/access/can                 | token=ci      | admin on `/access`",
      })
  void someNeedDependsOnWhatIsAsked(String method, String path, String query, String need) {
    assertEquals(need, need(method, path, query));
  }

  @Test
  void whatHasNoRuleIsForNobody() {
    assertNull(AccessRules.of(HttpMethod.GET, RequestPath.parse("/api/v1/new"), null));
    assertNull(AccessRules.of(HttpMethod.GET, RequestPath.parse("/api/v1/namespaces/x/new"), null));
    assertNull(AccessRules.of(HttpMethod.GET, RequestPath.parse("/api/v1"), null));
  }
}
