package dev.muster.bench;

import dev.muster.cluster.MusterClient;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Builds the requests for numbered instances, a hundred per service. */
final class Instances {
  static final String NAMESPACE = "/api/v1/namespaces/bench";
  static final int INSTANCES_PER_SERVICE = 100;

  /** The maximum number of instances in a bulk request. */
  static final int BULK = 500;

  /** Longer than any run, so that no lease expires. */
  static final int TTL_SECONDS = 86_400;

  static final int INSTANCES_MAX = 2_000_000;
  private static final String[] JSON = {"Content-Type", "application/json"};

  private final List<URI> nodes;
  private final MusterClient admin;

  Instances(List<URI> nodes, MusterClient admin) {
    this.nodes = nodes;
    this.admin = admin;
  }

  void createNamespace() throws IOException {
    admin.putJson(nodes.get(0), NAMESPACE, Map.of("instancesMax", INSTANCES_MAX)).expect(200, 201);
  }

  static String service(int number) {
    return "service-" + number / INSTANCES_PER_SERVICE;
  }

  static String path(int number) {
    return NAMESPACE + "/services/" + service(number) + "/instances/instance-" + number;
  }

  /** Returns a realistic registration, with a zone, a version, a tag and two metadata entries. */
  static String body(int number, int ttlSeconds) {
    return ("{\"address\":\"10.%d.%d.%d\",\"port\":8080,\"zone\":\"eu-1%s\",\"region\":\"eu-1\","
            + "\"version\":\"2.%d\",\"tags\":[\"%s\"],\"ttlSeconds\":%d,"
            + "\"metadata\":{\"team\":\"shop\",\"build\":\"%d\"}}")
        .formatted(
            number >> 16 & 0xFF,
            number >> 8 & 0xFF,
            number & 0xFF,
            "abc".charAt(number % 3),
            number % 2,
            number % 10 == 0 ? "canary" : "stable",
            ttlSeconds,
            number);
  }

  private URI node(int connection) {
    return nodes.get(connection % nodes.size());
  }

  Buffer register(int connection, int number) {
    return Connection.encode(
        "PUT", node(connection), path(number), body(number, TTL_SECONDS), JSON);
  }

  Buffer renew(int connection, int number) {
    return Connection.encode("PUT", node(connection), path(number) + "/lease", "");
  }

  /** Returns a bulk registration that starts at the given instance number. */
  Buffer registerMany(int connection, int from) {
    return bulk(connection, "register", from, Instances::registration);
  }

  Buffer renewMany(int connection, int from) {
    return bulk(connection, "renew", from, number -> name(number) + "}");
  }

  Buffer deregisterMany(int connection, int from) {
    return bulk(connection, "deregister", from, number -> name(number) + "}");
  }

  private static String name(int number) {
    return "{\"service\":\"" + service(number) + "\",\"id\":\"instance-" + number + "\"";
  }

  private static String registration(int number) {
    return name(number) + ",\"instance\":" + body(number, TTL_SECONDS) + "}";
  }

  private Buffer bulk(int connection, String action, int from, IntFunction<String> encode) {
    return Connection.encode(
        "POST", node(connection), NAMESPACE + "/instances", json(action, from, encode), JSON);
  }

  private static String json(String action, int from, IntFunction<String> encode) {
    return IntStream.range(from, from + BULK)
        .mapToObj(encode)
        .collect(Collectors.joining(",", "{\"" + action + "\":[", "]}"));
  }

  /** Sends a bulk registration, and fails unless every entry succeeds. */
  void registerOrFail(int from) throws IOException {
    sendOrFail(json("register", from, Instances::registration));
  }

  /** Sends a bulk renewal, and fails unless every entry succeeds. */
  void renewOrFail(int from) throws IOException {
    sendOrFail(json("renew", from, number -> name(number) + "}"));
  }

  private void sendOrFail(String body) throws IOException {
    var response =
        admin.send(nodes.get(0), "POST", NAMESPACE + "/instances", body, JSON).expect(200);
    if (response.json().path("failed").asInt() > 0) {
      throw new IllegalStateException("some entries of a bulk request failed: " + response);
    }
  }

  /** Counts the instances in the namespace. */
  long count() throws IOException {
    long count = 0;
    String cursor = "";
    do {
      var page =
          admin
              .get(
                  nodes.get(0),
                  NAMESPACE + "/services?limit=1000&consistency=linearizable" + cursor)
              .expect(200)
              .json();
      for (var service : page.path("services")) {
        count += service.path("instances").asLong();
      }
      cursor = page.has("next") ? "&cursor=" + page.path("next").asText() : "";
    } while (!cursor.isEmpty());
    return count;
  }
}
