package dev.muster.boot.training;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;

/**
 * Sends what Muster's own clients send in production. Named processes connect with TLS and a token,
 * register, wait for a change, report it, and renew their leases with request counts. Consul's
 * clients wait for the same change.
 */
final class FleetWorkload {
  /** The JVM compiles a method at its 256th call, and the workload runs twice. */
  private static final int PROCESSES = Workload.FINDS_HOT_METHODS ? 140 : 2;

  private static final String NAMESPACE = "namespaces/fleet";
  private static final String ITEM = "application.properties";
  private static final String INSTANCE = NAMESPACE + "/services/app#/instances/process#";
  private static final String CONFIGURATION = NAMESPACE + "/effective/app#?resolve=false";
  private static final String SERVICE =
      NAMESPACE + "/services/app#/instances?health=passing&limit=1000";

  private static final String ROLE =
      """
      {"grants":[{"verbs":["read","register"],"on":"/namespaces/fleet"}]}\
      """;
  private static final String REGISTRATION =
      """
      {"address":"10.0.0.7","port":8443,"weight":1,"ttlSeconds":600,"tags":[],"metadata":{}}\
      """;
  private static final String CONSENT =
      """
      {"run":"1","single":false,"ready":true,"holdsLocks":false,"startedWithCanary":false,\
      "losesKeys":false,"exiting":false}\
      """;

  private final URI api;
  private final HttpClient http;
  private final String adminToken;
  private final String name;
  private final long startNanos = System.nanoTime();
  private String token = "";
  private String cluster = "";
  private List<String> sessions = Collections.nCopies(PROCESSES, "new");
  private int version;

  /** The revision that the processes have. */
  private String applied = "";

  /** The name distinguishes this fleet's token, applications and processes from earlier ones. */
  FleetWorkload(URI server, SSLContext tls, String adminToken, String name) {
    this.api = server.resolve("/api/v1/");
    this.http =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .sslContext(tls)
            // The default executor would start a thread for each handshake.
            .executor(ForkJoinPool.commonPool())
            .build();
    this.adminToken = adminToken;
    this.name = name;
  }

  /** Fails if the node rejects a request. */
  void run() {
    administer("PUT", NAMESPACE, "");
    administer("PUT", "access/roles/fleet", ROLE);
    var created =
        administer("POST", "access/tokens", "{\"name\":\"" + name + "\",\"roles\":[\"fleet\"]}");
    token = field(created, "token");
    cluster = created.headers().firstValue("Muster-Cluster").orElseThrow();
    publish();
    sessions =
        sendAll("PUT", INSTANCE, i -> REGISTRATION).stream()
            .map(response -> field(response.join(), "session"))
            .toList();
    List<String> services = await(sendAll("GET", SERVICE, i -> ""));
    applied = await(sendAll("GET", CONFIGURATION, i -> "")).get(0);
    await(sendAll("PUT", NAMESPACE + "/restarts/app#/consent", i -> CONSENT));
    // The second poll finds what the node has kept of the first.
    applied = deliver(services);
    String last = deliver(services);
    await(sendAll("PUT", NAMESPACE + "/reports/" + ITEM + "?revision=" + last, i -> ""));
    String batch = "{\"reports\":[{\"name\":\"%s\",\"revision\":%s}]}".formatted(ITEM, last);
    await(sendAll("POST", NAMESPACE + "/reports", i -> batch));
  }

  /** Wakes a poll of each process with a change, and returns the change's revision. */
  private String deliver(List<String> services) {
    var polls =
        sendAll(
            "POST",
            "poll",
            i ->
                """
                {"content":true,"items":[],"watches":[{"path":"%s","etag":%s},{"path":"%s","etag":%s}]}\
                """
                    .formatted(CONFIGURATION, applied, SERVICE, services.get(i)));
    var queries = sendAll("GET", "/ns/fleet/v1/kv/" + ITEM + "?index=" + applied, i -> "");
    await(sendAll("PUT", INSTANCE + "/lease", i -> "")); // Meanwhile, the polls start to wait.
    String revision = publish();
    await(polls);
    await(queries);
    return revision;
  }

  /** Writes a file that is large enough to be sent compressed. */
  private String publish() {
    version++;
    String content =
        IntStream.range(0, 40)
            .mapToObj(i -> "module.setting-" + i + "=" + name + version + "\n")
            .collect(Collectors.joining());
    return etag(administer("PUT", NAMESPACE + "/configs/" + ITEM, content));
  }

  private HttpResponse<String> administer(String method, String path, String body) {
    return send(request(method, path, body, adminToken)).join();
  }

  /** Sends a request for each process. In the path and the body, {@code #} identifies it. */
  private List<CompletableFuture<HttpResponse<String>>> sendAll(
      String method, String path, IntFunction<String> body) {
    List<CompletableFuture<HttpResponse<String>>> responses = new ArrayList<>();
    for (int i = 0; i < PROCESSES; i++) {
      String id = name + "-" + i;
      var request =
          request(method, path.replace("#", id), body.apply(i).replace("#", id), token)
              .header("Muster-Client", "process" + id)
              .header("Muster-Cluster", cluster)
              .header("Muster-Min-Revision", "1")
              .header("Accept-Encoding", "gzip")
              .header("Prefer", "wait=30, return=minimal");
      if (path.startsWith(INSTANCE)) {
        request.header("Muster-Lease-Session", sessions.get(i));
      }
      if (path.endsWith("/lease")) {
        request
            .header("Muster-Requests", counts())
            .header("Muster-Sources", "log:*=0,1 call:stock=0/0,1/2")
            .header("Muster-Applied", "fleet " + ITEM + " " + applied);
      }
      responses.add(send(request));
    }
    return responses;
  }

  private String counts() {
    long uptimeMillis = 10 + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    return "fleet 1 1,0,0,0,0,0,0,0,0,0 %1$s,%1$s,1,2,3,1,0,0,0,0".formatted(uptimeMillis);
  }

  private HttpRequest.Builder request(String method, String path, String body, String bearer) {
    var request =
        HttpRequest.newBuilder(api.resolve(path))
            .method(method, BodyPublishers.ofString(body))
            .timeout(Duration.ofMinutes(1))
            .header("User-Agent", "muster-java/0.0.0")
            .header("Authorization", "Bearer " + bearer);
    return body.startsWith("{") ? request.header("Content-Type", "application/json") : request;
  }

  private CompletableFuture<HttpResponse<String>> send(HttpRequest.Builder request) {
    return http.sendAsync(request.build(), BodyHandlers.ofString())
        .thenApply(response -> {
          if (response.statusCode() >= 300) {
            throw new IllegalStateException(response + ": " + response.body());
          }
          return response;
        });
  }

  /** Waits for the responses, and returns their ETags. */
  private static List<String> await(List<CompletableFuture<HttpResponse<String>>> responses) {
    return responses.stream().map(response -> etag(response.join())).toList();
  }

  private static String field(HttpResponse<String> response, String name) {
    Pattern field = Pattern.compile("\"" + name + "\":\"([^\"]+)");
    return field.matcher(response.body()).results().findFirst().orElseThrow().group(1);
  }

  private static String etag(HttpResponse<?> response) {
    return response.headers().firstValue("ETag").orElse("").replaceAll("\\D", "");
  }
}
