package dev.muster.cluster;

import static dev.muster.cluster.Servers.HTTP;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sends seeded random operations on nodes, services, checks, sessions and keys to Consul and to
 * Muster, and compares the catalog, the sessions and the locks after each. {@code
 * -Dmuster.differential.seeds} runs more sequences.
 */
class RandomOperationsIT {
  private static final int STEPS = 100;
  private static final List<String> NODES = List.of("rnd1", "rnd2");
  private static final List<String> SERVICES = List.of("rnd-a", "rnd-b");
  private static final List<String> STATUSES = List.of("passing", "passing", "warning", "critical");
  private static final List<String> QUERIES =
      List.of(
          "health/service/rnd",
          "health/service/RND?passing",
          "health/node/rnd1",
          "health/node/rnd2",
          "catalog/nodes?node-meta=rnd:1",
          "agent/checks?filter=CheckID+matches+%22rnd%22",
          "kv/rnd/?recurse");

  private final Server consul = new Server(Servers.consul());
  private final Server muster = new Server(Servers.muster());
  private final List<String> history = new ArrayList<>();
  private Random random;

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("muster.differential.seeds", 1))
        .map(i -> i + Long.getLong("muster.seed", 1));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void behavesLikeConsul(long seed) throws IOException {
    random = new Random(seed);
    for (int step = 0; step < STEPS; step++) {
      switch (random.nextInt(4)) {
        case 0 -> catalogOperation();
        case 1 -> agentOperation();
        case 2 -> sessionOperation();
        default -> keyOperation();
      }
      QUERIES.forEach(this::compare);
      compare("session/list");
    }
  }

  @AfterEach
  void removeEverything() throws IOException {
    for (Server server : List.of(consul, muster)) {
      for (String node : NODES) {
        server.send("PUT", "catalog/deregister", "{'Node':'" + node + "'}");
      }
      for (String service : SERVICES) {
        server.send("PUT", "agent/service/deregister/" + service, "");
      }
      server.send("PUT", "agent/check/deregister/rnd-disk", "");
      for (String session : server.sessions) {
        server.send("PUT", "session/destroy/" + session, "");
      }
      server.send("DELETE", "kv/rnd/?recurse", "");
    }
  }

  private void catalogOperation() throws IOException {
    String node = pick(NODES);
    String service = pick(SERVICES);
    String check = "{'CheckID':'%s','Name':'n','ServiceID':'%s','Status':'%s'}";
    String definition =
        ",'Service':{'ID':'%s','Service':'rnd','Port':%d}"
            .formatted(service, 80 + random.nextInt(2));
    switch (random.nextInt(10)) {
      case 0 -> registerNode(node, "");
      case 1, 2 -> registerNode(node, definition);
      case 3, 4, 5 ->
          registerNode(
              node,
              definition + ",'Check':" + check.formatted(catalogCheck(), service, pick(STATUSES)));
      case 6 ->
          registerNode(node, ",'Check':" + check.formatted(catalogCheck(), "", pick(STATUSES)));
      case 7 ->
          write(
              "PUT",
              "catalog/deregister",
              "{'Node':'%s','CheckID':'%s'}".formatted(node, catalogCheck()));
      case 8 ->
          write(
              "PUT",
              "catalog/deregister",
              "{'Node':'%s','ServiceID':'%s'}".formatted(node, service));
      default -> write("PUT", "catalog/deregister", "{'Node':'" + node + "'}");
    }
  }

  private void registerNode(String node, String fields) throws IOException {
    write(
        "PUT",
        "catalog/register",
        "{'Node':'%s','Address':'127.0.0.%d','NodeMeta':{'rnd':'1'}%s}"
            .formatted(node, 8 + random.nextInt(2), fields));
  }

  private void agentOperation() throws IOException {
    String service = pick(SERVICES);
    String ttl = "'TTL':'%dm','Status':'%s'".formatted(10 + random.nextInt(2), pick(STATUSES));
    switch (random.nextInt(12)) {
      case 0, 1, 2 -> {
        String checks =
            Stream.of("-x", "-y")
                .filter(name -> random.nextBoolean())
                .map(name -> "{'CheckID':'" + service + name + "'," + ttl + "}")
                .collect(Collectors.joining(","));
        write(
            "PUT",
            "agent/service/register?replace-existing-checks=" + (random.nextInt(3) == 0),
            "{'ID':'%s','Name':'rnd','Port':%d,'Checks':[%s]}"
                .formatted(service, 80 + random.nextInt(2), checks));
      }
      case 3 ->
          write(
              "PUT",
              "agent/check/register",
              "{'Name':'%s','ServiceID':'%s',%s}"
                  .formatted(service + pick(List.of("-x", "-y")), service, ttl));
      case 4 -> write("PUT", "agent/check/register", "{'Name':'rnd-disk'," + ttl + "}");
      case 5 -> remove("agent/check/deregister/" + agentCheck());
      case 6 -> remove("agent/service/deregister/" + service);
      default ->
          write("PUT", "agent/check/update/" + agentCheck(), "{'Status':'" + pick(STATUSES) + "'}");
    }
  }

  private void sessionOperation() throws IOException {
    String fields =
        "'Name':'rnd','LockDelay':'0s','Behavior':'" + pick(List.of("release", "delete")) + "'";
    switch (random.nextInt(6)) {
      case 0, 1 ->
          write("PUT", "session/create", "{%s,'Checks':['%s']}".formatted(fields, agentCheck()));
      case 2, 3 -> {
        String node = pick(NODES);
        registerNode(node, "");
        write(
            "PUT",
            "session/create",
            "{%s,'Node':'%s','NodeChecks':[%s]}"
                .formatted(fields, node, random.nextBoolean() ? "" : "'" + catalogCheck() + "'"));
      }
      case 4 -> write("PUT", "session/renew/" + session(), "");
      default -> write("PUT", "session/destroy/" + session(), "");
    }
  }

  private void keyOperation() throws IOException {
    String key = "kv/rnd/" + pick(List.of("a", "b", "a/c"));
    String value = "v" + random.nextInt(2);
    switch (random.nextInt(9)) {
      case 0 -> write("PUT", key + "?flags=" + random.nextInt(2), value);
      case 1 -> write("PUT", key + "?cas=0", value);
      case 2 -> write("DELETE", key + (random.nextBoolean() ? "?recurse" : ""), "");
      case 3 -> write("PUT", key + "?release=" + session(), value);
      default -> write("PUT", key + "?acquire=" + session(), value);
    }
  }

  private String catalogCheck() {
    return pick(List.of("c1", "c2", "c3"));
  }

  private String agentCheck() {
    return pick(List.of("rnd-a-x", "rnd-a-y", "rnd-b-x", "rnd-b-y", "rnd-disk"));
  }

  /** Returns a placeholder for one of the latest sessions, which may have ended. */
  private String session() {
    int count = consul.sessions.size();
    return count == 0
        ? new UUID(0, 0).toString()
        : "<" + (count - 1 - random.nextInt(Math.min(count, 3))) + ">";
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private void write(String method, String endpoint, String body) throws IOException {
    history.add(method + " " + endpoint + " " + body);
    assertEquals(
        consul.send(method, endpoint, body),
        muster.send(method, endpoint, body),
        () -> String.join("\n", history));
  }

  /**
   * Sends a removal and ignores the status, which for an unknown ID depends on Consul's version.
   */
  private void remove(String endpoint) throws IOException {
    history.add("PUT " + endpoint);
    consul.send("PUT", endpoint, "");
    muster.send("PUT", endpoint, "");
  }

  /**
   * Compares a query's results. It retries only Consul, whose agent may update the catalog after it
   * responds.
   */
  private void compare(String query) {
    Object actual = muster.read(query);
    Object[] expected = new Object[1];
    Await.until(
        Duration.ofSeconds(5),
        () ->
            String.join("\n", history)
                + "\n"
                + query
                + "\nConsul: "
                + expected[0]
                + "\nMuster: "
                + actual,
        () -> {
          expected[0] = consul.read(query);
          return actual.equals(expected[0]);
        });
  }

  /**
   * A client for one server. It maps the generated session ids to {@code <0>}, {@code <1>} and so
   * on, so that both servers' results are comparable.
   */
  private static final class Server {
    final List<String> sessions = new ArrayList<>();
    private final URI address;

    Server(URI address) {
      this.address = address;
    }

    /**
     * Sends a write and returns its outcome. All errors count as equal, because Consul returns 500
     * for invalid requests.
     */
    String send(String method, String endpoint, String body) throws IOException {
      String path = "/v1/" + endpoint;
      for (int i = 0; i < sessions.size(); i++) {
        path = path.replace("<" + i + ">", sessions.get(i));
      }
      var response = HTTP.send(address, method, path, body.replace('\'', '"'));
      if (response.status() != 200) {
        return "error";
      }
      if (endpoint.equals("session/create")) {
        sessions.add(response.json().path("ID").asText());
      }
      return endpoint.startsWith("session/") ? "done" : response.text().strip();
    }

    Object read(String query) {
      try {
        var response = HTTP.get(address, "/v1/" + query).expect(200, 404);
        if (response.status() == 404) {
          return "absent";
        }
        if (query.equals("session/list")) {
          return sessions.stream().map(response.text()::contains).toList();
        }
        Object normalized = DiscoveryDifferentialIT.normalize(response.json());
        // Consul's filter for passing instances leaves them in no particular order.
        String text =
            query.endsWith("?passing")
                ? ((List<?>) normalized).stream().map(Object::toString).sorted().toList().toString()
                : normalized.toString();
        for (int i = 0; i < sessions.size(); i++) {
          text = text.replace(sessions.get(i), "<" + i + ">");
        }
        return text;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
