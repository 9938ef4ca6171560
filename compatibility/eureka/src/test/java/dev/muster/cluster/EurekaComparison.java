package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.StringReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.xml.sax.InputSource;

/** Sends the same requests to Netflix's server and to Muster, and compares the responses. */
record EurekaComparison(HttpClient http, String eureka, String muster) {
  private static final String JSON = "application/json";
  private static final String XML = "application/xml";

  /** Fields that hold server timestamps and counters. Only their presence and type are compared. */
  private static final Set<String> VARIABLE =
      Set.of(
          "versions__delta",
          "registrationTimestamp",
          "lastRenewalTimestamp",
          "evictionTimestamp",
          "serviceUpTimestamp",
          "lastUpdatedTimestamp");

  private static final String CART =
      """
      {"instance": {"instanceId": "%s", "status": "%s", "lastDirtyTimestamp": "%d", "app": "CART",
        "hostName": "localhost", "ipAddr": "127.0.0.1", "port": {"$": 8080, "@enabled": "true"},
        "vipAddress": "cart,shop", "secureVipAddress": "cart", "appGroupName": "SHOP",
        "homePageUrl": "http://localhost:8080/", "healthCheckUrl": "http://localhost:8080/health",
        "dataCenterInfo": {"@class": "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo", "name": "MyOwn"},
        "metadata": {"management.port": "8081", "build_id": "<7>", "prometheus.io/path": "/m"}}}
      """;
  private static final String PAY =
      """
      <instance>
        <instanceId>i-1</instanceId><hostName>localhost</hostName><app>PAY</app><ipAddr>127.0.0.2</ipAddr>
        <status>UP</status><port enabled="false">80</port><securePort enabled="true">8443</securePort>
        <vipAddress>shop</vipAddress><secureVipAddress>pay</secureVipAddress>
        <dataCenterInfo class="com.netflix.appinfo.AmazonInfo">
          <name>Amazon</name><metadata><instance-id>i-1</instance-id><availability-zone>a</availability-zone></metadata>
        </dataCenterInfo>
        <leaseInfo><renewalIntervalInSecs>20</renewalIntervalInSecs><durationInSecs>600</durationInSecs></leaseInfo>
        <metadata><a__b>c</a__b></metadata><lastDirtyTimestamp>5</lastDirtyTimestamp>
      </instance>
      """;

  void run() throws Exception {
    compareReads("apps", "apps/delta", "vips/none");
    register("a", "STARTING", 10);
    write("POST", "apps/PAY", PAY);
    compareReads(
        "apps/delta",
        "apps/cart",
        "apps/PAY/i-1",
        "instances/a",
        "vips/shop",
        "vips/SHOP",
        "svips/pay",
        "apps/NONE",
        "apps/CART/none",
        "instances/none");
    register("a", "UP", 20);
    register("a", "DOWN", 15);
    register("b", "DOWN", 20);
    write("POST", "apps/OTHER", PAY);
    for (String path :
        List.of(
            "a",
            "a?lastDirtyTimestamp=19",
            "a?status=DOWN&lastDirtyTimestamp=20",
            "a?lastDirtyTimestamp=21",
            "none",
            "none/status?value=UP",
            "none/metadata?a=b",
            "a/metadata?team=a%20b&build_id=8",
            "a/status?value=OUT_OF_SERVICE",
            "b/status?value=UP")) {
      write("PUT", "apps/CART/" + path, "");
    }
    register("a", "DOWN", 30);
    register("a", "UP", 40);
    register("b", "OUT_OF_SERVICE", 40);
    for (String path :
        List.of(
            "CART/a/status?value=UP",
            "CART/a/status?value=DOWN",
            "CART/none/status",
            "CART/a",
            "CART/a",
            "PAY/i-1")) {
      write("DELETE", "apps/" + path, "");
    }
    // This instance comes and goes without a read in between.
    for (String base : List.of(eureka, muster)) {
      send(base, "POST", "apps/CART", CART.formatted("brief", "UP", 50), JSON);
      send(base, "DELETE", "apps/CART/brief", "", JSON);
    }
    compareReads("apps/delta", "apps/PAY");
    // Nothing renews this lease, and the two servers would end it at different times.
    write("DELETE", "apps/CART/b", "");
  }

  /** Sends a random sequence of registrations, heartbeats, overrides and removals. */
  void runRandom(long seed, int steps) throws Exception {
    var random = new Random(seed);
    List<String> history = new ArrayList<>();
    for (int step = 0; step < steps; step++) {
      String app = pick(random, "CART", "MY APP");
      // Eureka keeps overrides by id alone, so the applications share no id.
      String id = app.charAt(0) + pick(random, "1", ":2");
      String base = "apps/" + app.replace(" ", "%20");
      String instance = base + "/" + id;
      String status = pick(random, "UP", "UP", "DOWN", "STARTING", "OUT_OF_SERVICE");
      int dirtyMillis = 1 + step + random.nextInt(30);
      Request request =
          switch (random.nextInt(12)) {
            case 0, 1, 2, 3 ->
                new Request("POST", base, randomInstance(random, app, id, status, dirtyMillis));
            case 4, 5 -> new Request("PUT", instance + "?lastDirtyTimestamp=" + dirtyMillis, "");
            case 6, 7 -> new Request("PUT", instance + "/status?value=" + status, "");
            case 8, 9 ->
                new Request(
                    "DELETE", instance + "/status" + pick(random, "", "?value=" + status), "");
            case 10 ->
                new Request(
                    "PUT", instance + "/metadata?" + pick(random, "zone=b", "weight=0", "a="), "");
            default -> new Request("DELETE", instance, "");
          };
      history.add(
          request.method + " " + request.path + " (" + id + " " + status + " " + dirtyMillis + ")");
      Supplier<String> context = () -> "seed " + seed + " after\n" + String.join("\n", history);
      assertEquals(
          send(eureka, request.method, request.path, request.body, JSON).statusCode(),
          send(muster, request.method, request.path, request.body, JSON).statusCode(),
          context);
      // Skips "vips/shop": Eureka does not invalidate that cache entry for an instance with several
      // VIP addresses.
      for (String path : List.of("apps", pick(random, instance, "instances/" + id, "svips/cart"))) {
        assertEquals(
            withoutIdleOverrides(read(eureka, path, JSON)), read(muster, path, JSON), context);
      }
    }
  }

  private record Request(String method, String path, String body) {}

  private static String randomInstance(
      Random random, String app, String id, String status, int dirtyMillis) {
    return CART.formatted(id, status, dirtyMillis)
        .replace("CART", app)
        .replace("\"$\": 8080", "\"$\": " + pick(random, "8080", "0", "-1"))
        .replace("<7>", pick(random, "<7>", "two\\nlines", "x".repeat(2_048)))
        .replace(
            "\"vipAddress\"",
            pick(random, "", "\"securePort\": {\"$\": 8443, \"@enabled\": \"true\"}, ")
                + "\"vipAddress\"");
  }

  /**
   * Rewrites Eureka's response to match Muster, which omits an UP override on an instance that is
   * not up, because Stork would route to it.
   */
  private static String withoutIdleOverrides(String canonical) {
    return canonical.replaceAll(
        "overriddenStatus=\"UP\"(?=(?:(?!status=).)*+status=\"(?!UP))",
        "overriddenStatus=\"UNKNOWN\"");
  }

  private static String pick(Random random, String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private void register(String id, String status, long dirtyMillis) throws Exception {
    write("POST", "apps/CART", CART.formatted(id, status, dirtyMillis));
  }

  private void write(String method, String path, String body) throws Exception {
    assertEquals(
        send(eureka, method, path, body, JSON).statusCode(),
        send(muster, method, path, body, JSON).statusCode(),
        method + " " + path);
    compareReads("apps/");
  }

  private void compareReads(String... paths) throws Exception {
    for (String path : paths) {
      for (String accept : List.of(JSON, "*/*")) {
        assertEquals(
            read(eureka, path, accept), read(muster, path, accept), path + " as " + accept);
      }
    }
  }

  private String read(String base, String path, String accept) throws Exception {
    var response = send(base, "GET", path, "", accept);
    if (response.statusCode() != 200) {
      return "status " + response.statusCode();
    }
    String body = response.body().replace("MODIFIED", "ADDED"); // Clients treat them alike.
    return response.headers().firstValue("Content-Type").orElseThrow()
        + (accept.equals(JSON)
            ? canonical("", new ObjectMapper().readTree(body))
            : canonical(
                DocumentBuilderFactory.newDefaultInstance()
                    .newDocumentBuilder()
                    .parse(new InputSource(new StringReader(body)))
                    .getDocumentElement()));
  }

  private HttpResponse<String> send(
      String base, String method, String path, String body, String accept) throws Exception {
    return http.send(
        HttpRequest.newBuilder(URI.create(base + path))
            .timeout(Duration.ofMinutes(1))
            .header("Accept", accept)
            .header("Content-Type", body.startsWith("<") ? XML : JSON)
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private static String canonical(String name, JsonNode json) {
    if (json.isValueNode()) {
      return name + "=" + (VARIABLE.contains(name) ? json.getNodeType() : json);
    }
    Stream<String> parts =
        json.isArray()
            ? json.valueStream().map(element -> canonical("", element))
            : json.propertyStream().map(member -> canonical(member.getKey(), member.getValue()));
    return name + parts.sorted().toList();
  }

  private static String canonical(Element xml) {
    List<String> parts = new ArrayList<>();
    for (int i = 0; i < xml.getAttributes().getLength(); i++) {
      parts.add("@" + xml.getAttributes().item(i));
    }
    for (Node child = xml.getFirstChild(); child != null; child = child.getNextSibling()) {
      if (child instanceof Element element) {
        parts.add(canonical(element));
      } else if (!child.getTextContent().isBlank() && !VARIABLE.contains(xml.getTagName())) {
        parts.add(child.getTextContent());
      }
    }
    return xml.getTagName() + parts.stream().sorted().toList();
  }
}
