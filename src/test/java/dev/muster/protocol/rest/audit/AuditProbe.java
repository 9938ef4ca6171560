package dev.muster.protocol.rest.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.config.item.Configs;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.protocol.rest.Http;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import io.restassured.RestAssured;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Sends a request, and compares its audit records with what the store and the response show. */
record AuditProbe(ReplicatedStore store, String adminToken) {
  static final ObjectMapper JSON = new ObjectMapper();

  /** The item that most requests address, and its content where it is a secret. */
  static final String ITEM = "web/application.yml";

  static final String SECRET = "a: probed7";

  private static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /** The log also has the records of earlier test runs, with the same names and addresses. */
  private static final Instant START =
      Instant.ofEpochMilli(ManagementFactory.getRuntimeMXBean().getStartTime());

  private static final AtomicInteger ADDRESSES = new AtomicInteger();

  /** A way to authenticate, with the identity that the records must show. */
  record Credential(String kind, String who, String header, String value) {}

  record Request(String method, String path, String type, HttpRequest.BodyPublisher body) {
    Request(String method, String path, String type, String body) {
      this(method, path, type, HttpRequest.BodyPublishers.ofString(body));
    }
  }

  /** What a request did. Items are resources, such as {@code namespaces/shop/configs/a}. */
  record Effects(
      HttpResponse<String> response,
      Set<String> changed,
      Set<String> revealed,
      List<JsonNode> records) {
    boolean succeeded() {
      return response.statusCode() / 100 == 2;
    }

    /** Returns what is wrong with the records. */
    List<String> faults() {
      List<String> faults = new ArrayList<>();
      Set<String> named = named(false);
      if (!changed.stream().allMatch(item -> named.contains(item) || hasSubject(item))) {
        faults.add("changed " + changed + ", but the records name " + named);
      }
      if (!named(true).containsAll(revealed)) {
        faults.add("revealed " + revealed + ", but the records name " + named(true));
      }
      return faults;
    }

    Set<String> named(boolean asRevealed) {
      Set<String> named = new TreeSet<>();
      for (JsonNode record : records) {
        if (record.path("action").asText().equals("secret.reveal") == asRevealed) {
          record.path("items").forEach(item -> named.add(item.asText()));
        }
      }
      return named;
    }

    private boolean hasSubject(String item) {
      return records.stream().anyMatch(record -> record.path("subject").asText().equals(item));
    }
  }

  /** Returns an address for a forwarding header, by which a request's records are found. */
  static String newAddress() {
    int number = ADDRESSES.incrementAndGet();
    return "198.18." + (number >> 8) + "." + (number & 255);
  }

  static String resource(String namespace, String item) {
    return "namespaces/" + namespace + "/configs/" + item;
  }

  Credential admin() {
    return new Credential("token", "admin", "Authorization", "Bearer " + adminToken);
  }

  HttpResponse<String> send(Credential credential, String from, Request request, String... more) {
    return send(credential, from, request, HttpResponse.BodyHandlers.ofString(), more);
  }

  private static <T> HttpResponse<T> send(
      Credential credential,
      String from,
      Request request,
      HttpResponse.BodyHandler<T> handler,
      String... more) {
    var builder =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + RestAssured.port + request.path))
            .timeout(Duration.ofSeconds(60))
            .method(request.method, request.body)
            .header(credential.header, credential.value)
            .header("X-Forwarded-For", from)
            .header("Content-Type", request.type);
    if (more.length > 0) {
      builder.headers(more);
    }
    return CLIENT.sendAsync(builder.build(), handler).join();
  }

  HttpRequest.BodyPublisher download(String path) {
    var request = new Request("GET", Http.API + path, "text/plain", "");
    return HttpRequest.BodyPublishers.ofByteArray(
        send(admin(), "192.0.2.8", request, HttpResponse.BodyHandlers.ofByteArray()).body());
  }

  /** Sends a request of the administrator that must succeed. */
  HttpResponse<String> require(String method, String path, String body) {
    String type = body.startsWith("{") ? "application/json" : "application/octet-stream";
    var response = send(admin(), "192.0.2.8", new Request(method, Http.API + path, type, body));
    if (response.statusCode() / 100 != 2) {
      throw new AssertionError(method + " " + path + ": " + response.body());
    }
    return response;
  }

  /** Returns the records that match a query, newest first. */
  List<JsonNode> records(String query) throws IOException {
    return JSON.readTree(require("GET", "/audit?since=" + START + "&" + query, "").body())
        .path("records")
        .valueStream()
        .toList();
  }

  Effects observe(Credential credential, String namespace, Request request) throws IOException {
    String from = newAddress();
    Set<Version> before = versions(store.local(), namespace);
    HttpResponse<String> response = send(credential, from, request);
    Set<Version> after = versions(store.local(), namespace);
    Set<String> changed = new TreeSet<>();
    Stream.concat(before.stream(), after.stream())
        .filter(version -> before.contains(version) != after.contains(version))
        .forEach(version -> changed.add(resource(namespace, version.item)));
    boolean hasSecret =
        Stream.of("probed7", Base64.getEncoder().encodeToString(SECRET.getBytes(UTF_8)))
            .anyMatch(response.body()::contains);
    return new Effects(
        response,
        changed,
        hasSecret ? Set.of(resource(namespace, ITEM)) : Set.of(),
        records("from=" + from));
  }

  /** An item as it is published, in a canary or in a change request. */
  private record Version(String item, String place, long revision) {}

  private static Set<Version> versions(State state, String namespace) {
    Set<Version> versions = new HashSet<>();
    Path root = NamespaceNodes.configs(namespace);
    addPublished(root, state.tree().find(root), versions);
    for (Rollout rollout : Rollouts.page(state, namespace, "", 100, any -> true).entries()) {
      versions.add(new Version(rollout.item(), "canary", rollout.node().stat().modifiedRevision()));
    }
    for (ChangeRequest request :
        ChangeRequest.page(state, namespace, 100, any -> true, 100).entries()) {
      long revision = request.node().stat().subtreeRevision();
      request.itemNames().forEach(item -> versions.add(new Version(item, "request", revision)));
    }
    return versions;
  }

  private static void addPublished(Path path, @Nullable Node node, Set<Version> versions) {
    if (node != null) {
      if (Configs.isItem(node)) {
        versions.add(new Version(Configs.name(path), "published", node.stat().modifiedRevision()));
      }
      node.children().forEach((name, child) -> addPublished(path.child(name), child, versions));
    }
  }
}
