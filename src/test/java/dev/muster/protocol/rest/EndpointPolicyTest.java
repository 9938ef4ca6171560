package dev.muster.protocol.rest;

import static io.restassured.RestAssured.given;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.ResourceAddresses;
import dev.muster.cluster.Await;
import dev.muster.protocol.http.HttpCalls;
import dev.muster.protocol.rest.binding.Endpoint;
import dev.muster.protocol.rest.binding.Endpoints;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.service.Action;
import dev.muster.service.Permission;
import dev.muster.service.ServiceOperation;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.restassured.response.Response;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Calls every endpoint without permissions, and checks the tables of endpoints in the docs against
 * what each service required. Run it with {@code -Ddocs.update} to rewrite them.
 */
@QuarkusTest
@TestProfile(TokensOnly.class)
class EndpointPolicyTest {
  private static final String NAMESPACE = "/namespaces/{namespace}";
  private static final Pattern VARIABLE = Pattern.compile("\\{(\\w+)}");

  /** The query string, JSON body or both that each operation needs to pass validation. */
  private static final Map<String, String> SAMPLES =
      """
      addToCounter {"add":1}
      putCounter {"value":1}
      exportRegionInstances {"bridgeId":"0123456789abcdef","retainSeconds":1,"put":[],"remove":[]}
      copyConfigs from={from}
      promoteConfigs from={from} {"items":[{"name":"a"}]}
      renameConfigs to={to}
      rollBackConfig rollback=1
      rollBackWithPlan release=1
      rollBackChange revision=1
      getProperty key=a
      putProperty key=a
      deleteProperty key=a
      findKeys key=a
      search q=a
      canI verb=read&on=/
      registerInstance {"address":"10.0.0.1","port":1}
      advanceChangeRequest action=publish
      bulkInstances {"renew":[{"service":"a","id":"b"}]}
      pollConfigs {"items":[{"namespace":"a","name":"b","revision":0}]}
      joinGroup {"session":"1"}
      putReport revision=1
      consentToRestart {"run":"1"}
      postReports {"reports":[{"name":"a","revision":1}]}
      renewLease {"status":"pass"}
      putWeights {"weights":[]}
      confirmSubscription {"revision":1}
      beginMaintenance {"reason":"a"}
      setClusterSettings {"dataBudgetBytes":2000000}
      addClusterMember {"address":"127.0.0.1:1"}
      putRole {"grants":[]}
      createToken {"name":"a","roles":["reader"]}
      putUser {"roles":["reader"]}
      signIn {"token":"a"}
      putSemaphore {"permits":1}
      enterDoubleBarrier {"members":2}
      createChangeRequest {"changes":[{"item":"a","content":"a"}]}
      replaceChangeRequest {"changes":[{"item":"a","content":"a"}]}
      previewEffective {"changes":[{"item":"a.yaml","content":"a: 1"}]}
      putSource {"url":"a"}
      previewSource {"url":"a"}
      previewBridge {"type":"consul","url":"a"}
      putBridge {"type":"consul","url":"a"}
      putPrometheus {"url":"http://127.0.0.1:1"}
      putRollout percent=5
      changeRollout percent=5
      acknowledgeItem token=1
      """
          .lines()
          .map(line -> line.split(" ", 2))
          .collect(Collectors.toMap(line -> line[0], line -> line[1]));

  private static String token;

  @Inject Endpoints endpoints;
  @Inject LastRequest last;

  @ConfigProperty(name = "muster.data.dir")
  Path data;

  /** Captures the routing context of the test's latest request. */
  @Singleton
  static class LastRequest {
    volatile RoutingContext context;

    void register(@Observes Filters filters) {
      filters.register(
          request -> {
            if ("policy-test".equals(request.request().getHeader("Muster-Client"))) {
              context = request;
            }
            request.next();
          },
          Integer.MAX_VALUE);
    }
  }

  @BeforeEach
  void createToken() throws IOException {
    if (token != null) {
      return;
    }
    Path file = data.resolve("admin-token");
    Await.until("the first token exists", () -> Files.exists(file));
    String admin = Files.readString(file).strip();
    Await.until(
        "the admin token is valid", () -> send(admin, "GET", "/access/me", "").statusCode() == 200);
    send(
            admin,
            "PUT",
            "/access/roles/unrelated",
            "{\"grants\":[{\"verbs\":[\"read\"],\"on\":\"/tree/unrelated\"}]}")
        .then()
        .statusCode(201);
    token =
        send(admin, "POST", "/access/tokens", "{\"name\":\"unrelated\",\"roles\":[\"unrelated\"]}")
            .path("token");
  }

  private static Response send(String bearer, String method, String template, String sample) {
    List<String> parts = List.of(sample.split(" ", 2));
    String query = parts.get(0).startsWith("{") ? "" : parts.get(0);
    String body = sample.substring(query.length()).strip();
    String target =
        template.replace("sessions/{id}", "sessions/{session}")
            + (query.isEmpty() ? "" : "?" + query);
    var request =
        given()
            .config(Http.EXACT_CONTENT_TYPE)
            .urlEncodingEnabled(false)
            .redirects()
            .follow(false)
            .header("Muster-Client", "policy-test")
            .header("Muster-Session-Secret", "0".repeat(32));
    if (method.equals("GET") && target.matches(".*(}/lease|/stream)")) {
      request.accept("text/event-stream");
    }
    if (bearer != null) {
      // With a cookie, the request takes Quarkus's router, where this test can see its call.
      request.header("Authorization", "Bearer " + bearer).cookie("observed", "true");
    }
    if (method.startsWith("P")) {
      request
          .contentType(
              method.equals("PATCH")
                  ? "application/merge-patch+json"
                  : template.contains("/properties/") ? "text/plain" : "application/json")
          .body(body.isEmpty() ? "{}" : body);
    }
    return request.request(
        method,
        "/api/v1"
            + VARIABLE
                .matcher(target)
                .replaceAll(name ->
                    switch (name.group(1)) {
                      case "session" -> "0000000000000001";
                      case "number" -> "1";
                      default -> "some-" + name.group(1);
                    }));
  }

  private ServiceOperation call(String method, String template, String sample) {
    Response response = send(token, method, template, sample);
    String description =
        method + " " + template + " " + (response.statusCode() < 400 ? "" : response.asString());
    ServiceOperation operation = HttpCalls.call(last.context).operation();
    assertNotNull(operation, description);
    for (Permission permission : operation.permissions()) {
      assertNull(ResourceAddresses.mismatchReason(permission.resource()), description);
    }
    if (operation.permissions().isEmpty()) {
      assertEquals("/access", template.substring(0, template.lastIndexOf('/')), description);
    } else if (!operation.permissions().equals(List.of(new Permission(null, Address.ALL)))) {
      assertEquals("not-allowed", response.path("code"), description);
    }
    return operation;
  }

  private static String requires(ServiceOperation operation) {
    return operation.permissions().isEmpty()
        ? "a token"
        : operation.permissions().stream()
            .map(each ->
                (each.verb() == null ? "anything" : each.verb().text())
                    + (each.verb() != null && each.orBelow() ? " within `" : " on `")
                    + each.resource()
                    + "`")
            .collect(joining(", "))
            .replaceAll("some-(\\w+)", "{$1}");
  }

  @Test
  void everyEndpointEnforcesItsDocumentedPolicy() throws IOException {
    // The audit action of each method, by path and required permissions.
    Map<String, Map<String, Map<String, String>>> policies = new TreeMap<>();
    assertAll(endpoints.all().stream().map(endpoint -> () -> check(endpoint, policies)));
    List<String> general = new ArrayList<>();
    List<String> inNamespace = new ArrayList<>();
    policies.forEach((path, groups) ->
        groups.forEach((required, actions) -> {
          String row = row(path, required, actions);
          if (path.startsWith(NAMESPACE + "/")) {
            inNamespace.add(row.replace(NAMESPACE + "/", ""));
          } else {
            general.add(row);
          }
        }));
    assertTable("Endpoint", general);
    assertTable("Endpoint in a namespace", inNamespace);
  }

  private void check(Endpoint endpoint, Map<String, Map<String, Map<String, String>>> policies) {
    String method = endpoint.httpMethod();
    String path = endpoint.template().replaceAll("^/api/v1|:[^}]*", "");
    String sample =
        SAMPLES.getOrDefault(endpoint.method().getAnnotation(Operation.class).operationId(), "");
    if (!path.matches("/access/(session|sign-on)")) {
      assertEquals(401, send(null, method, path, sample).statusCode(), path);
    }
    ServiceOperation operation = call(method, path, sample);
    Action action = operation.action();
    // Single sign-on is audited when it completes, which SingleSignOnTest checks.
    boolean always = action.isAlwaysAudited() || action == Action.SSO_STEP;
    String audited = "";
    if (always || !method.equals("GET")) {
      assertEquals(action, endpoint.method().getAnnotation(Performs.class).value(), path);
      audited = (always ? "`%s`" : "(`%s`)").formatted(action.auditName());
    }
    policies
        .computeIfAbsent(path, key -> new TreeMap<>())
        .computeIfAbsent(requires(operation), key -> new TreeMap<>())
        .put(method, audited);
  }

  private static String row(String path, String required, Map<String, String> actions) {
    return "| `%s %s` | %s | %s |"
        .formatted(
            String.join(", ", actions.keySet()),
            path,
            required.replace(" on `" + path + "`", ""),
            actions.values().stream().filter(each -> !each.isEmpty()).collect(joining(", ")));
  }

  private static void assertTable(String heading, List<String> rows) throws IOException {
    Path file = Path.of("docs/reference/permissions.md");
    List<String> lines = new ArrayList<>(Files.readAllLines(file));
    int start = lines.indexOf("| " + heading + " | Requires | Audit action |") + 2;
    List<String> table =
        lines.subList(
            start,
            start
                + (int) lines.stream().skip(start).takeWhile(line -> line.startsWith("|")).count());
    if (System.getProperty("docs.update") != null) {
      table.clear();
      table.addAll(rows);
      Files.write(file, lines);
    }
    assertEquals(String.join("\n", rows), String.join("\n", table));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "GET | /namespaces/x/configs | prefix=a/b/c | read within `/namespaces/x/configs/a/b`",
        "GET | /namespaces/x/configs | prefix=a | read within `/namespaces/x/configs`",
        "GET | /namespaces/x/configs | consistency=linearizable | read on `/namespaces/x/configs`",
        "GET | /rollouts | state=halted | read within `/namespaces`",
        "GET | /changes | namespace=x | read within `/namespaces/x/configs`",
        "GET | /prometheus/sd | namespace=x&service=y | read on `/namespaces/x/services/y`",
        "GET | /tree/config/x/a/b | '' | read on `/namespaces/x/configs/a/b`",
        "GET | /tree/services/x/y/i | '' | read on `/namespaces/x/services/y/i`",
        "GET | /tree/history/x/a%252Fb/r | '' | read on `/namespaces/x/configs/a/b/r`",
        "GET | /tree/history | '' | read on `/namespaces`",
        "GET | /tree/config | '' | read on `/namespaces`",
        "GET | /tree/muster/access/tokens | '' | admin on `/`",
        "GET | /namespaces/x/services/lease | '' | read on `/namespaces/x/services/lease`",
        "GET | /namespaces/x/services/lease/instances/lease | '' | read on `/namespaces/x/services/lease`",
        "PUT | /tree/app/x | '' | write on `/tree/app/x`",
        "GET | /tree | '' | read on `/`",
        "DELETE | /namespaces/x/locks/a/claims/{session} | force=false | lock on `/namespaces/x/locks/a`",
        "DELETE | /namespaces/x/locks/a/claims/{session} | token=1&%66orce | admin on `/namespaces/x/locks/a`",
        "PUT | /namespaces/x/locks/a,b/claims/{session} | '' | lock on `/namespaces/x/locks/a`, lock on `/namespaces/x/locks/b`",
        "DELETE | /sessions/{session} | force=true | admin on `/sessions`",
        "GET | /access/can | token=ci&verb=read&on=/ | admin on `/access`",
      })
  void permissionsDependOnTheRequest(String method, String path, String query, String required) {
    assertEquals(required, requires(call(method, path, query)));
  }

  @ParameterizedTest
  @CsvSource({
    "DELETE, /namespaces/x/locks/a/claims/{session}, force=true, lock.force-release, true",
    "DELETE, /namespaces/x/elections/a/candidates/{session}, force, election.force-release, true",
    "DELETE, /namespaces/x/locks/a/claims/{session}, force=false, lock.delete, false",
    "DELETE, /sessions/{session}, force=true, session.force-delete, true",
    "DELETE, /sessions/{session}, force=false, session.delete, false",
    "POST, /namespaces/x/change-requests/1, action=approve, change-request.approve, true",
    "POST, /namespaces/x/rollouts/a, promote, rollout.promote, true",
    "POST, /namespaces/x/import, dryRun=true, read, false",
    "PUT, /tree/a, session={session}, node.put, false",
    "PUT, /tree/a, parents=true, node.put, true",
    "PUT, /access/new, '', unknown, true"
  })
  void auditingDependsOnTheRequest(
      String method, String path, String query, String name, boolean always) {
    Action action = call(method, path, query).action();
    assertEquals(name, action.auditName());
    assertEquals(always, action.isAlwaysAudited());
    send(null, method, path, query).then().statusCode(401);
    assertEquals(action, HttpCalls.call(last.context).operation().action());
  }
}
