package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.cluster.MusterClient.Response;
import dev.muster.config.secret.TestMasterKeys;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares this build's long polls with the last release's plain reads, in one cluster. Clients
 * wait on the two new nodes during random writes, canaries, revocations, drains and changes of
 * leader. After each step, every client must have what the released node evaluates for it.
 */
@Tag("upgrade")
class DeliveryReferenceIT {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String ADMIN = "muster_admin_" + "0".repeat(40);
  private static final String SHOP = "namespaces/shop";
  private static final String API = "/api/v1/";
  private static final int STEPS = 120;
  private static final List<String> APPLICATIONS = List.of("cart", "till");
  private static final List<String> FILES =
      List.of("application.yml", "application-prod.yml", "cart.yml", "cart-prod.yml", "till.yml");

  /** An item that the clients watch by itself. */
  private static final String FLAGS = "flags.yml";

  private final MusterClient http = new MusterClient(Duration.ofSeconds(90));
  private final SplittableRandom random = new SplittableRandom(Soak.SEED);
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<Client> clients = new ArrayList<>();

  /** How often a waiting poll has been ended by each status. */
  private final Map<Integer, Integer> wakeUps = new TreeMap<>();

  private MusterCluster cluster;

  @Test
  void everyClientGetsWhatTheLastReleaseEvaluates(@TempDir Path data) throws Exception {
    try (var started =
        new MusterCluster(3, data, Path.of("target", "cluster-logs", "DeliveryReferenceIT"))) {
      cluster = started;
      for (MusterProcess node : cluster.nodes()) {
        node.set("muster.secrets.keys", TestMasterKeys.text("reference"))
            .set("muster.access.tokens-on-loopback", "true")
            .set("muster.access.first-token", ADMIN);
      }
      cluster.nodes().getFirst().build(RollingUpgrade.jar("muster.release.jar"));
      cluster.start();
      Await.until("the first token works", () -> admin("PUT", SHOP, null).status() < 300);
      // The leader deletes an empty service at a time of its own, which could be between two reads.
      register(SHOP + "/services/stock/instances/permanent", 80).expect(201);
      for (int i = 0; i < 6; i++) {
        clients.add(new Client("client-" + i, APPLICATIONS.get(i % 2), i % 3 == 0));
      }
      for (int step = 0; step < STEPS; step++) {
        clients.forEach(Client::park);
        String change = change();
        for (Client client : clients) {
          client.catchUp("step " + step + ", " + change);
        }
      }
    } finally {
      threads.shutdownNow();
    }
    assertTrue(wakeUps.keySet().containsAll(List.of(200, 403)), "too few kinds: " + wakeUps);
  }

  /** Many of these changes are rejected, as the abort of a rollout that does not exist is. */
  private String change() throws IOException {
    String file = random.nextInt(6) == 0 ? FLAGS : pick(FILES);
    String content = "key" + FILES.indexOf(file) + ": " + random.nextInt(5);
    String rollout = SHOP + "/rollouts/" + file;
    String instance = SHOP + "/services/stock/instances/i" + random.nextInt(4);
    String item = SHOP + "/configs/" + file + "?allow=delete,empty,break";
    int kind = random.nextInt(16);
    Response response =
        switch (kind) {
          case 0 -> admin("DELETE", item, null);
          case 1, 2 -> admin("PUT", rollout + "?clients=" + pick(clients).name, content);
          case 3 -> admin("DELETE", rollout, null);
          case 4 -> admin("POST", rollout + "?promote=true", null);
          case 5, 6 -> pick(clients).grant(random.nextInt(3) > 0, random.nextInt(3) > 0);
          case 7, 8 -> register(instance, 80 + random.nextInt(2));
          case 9 -> admin(random.nextBoolean() ? "PUT" : "DELETE", instance + "/drain", null);
          case 10 -> admin("DELETE", instance, null);
          case 11 -> admin("POST", "cluster/leader?to=" + pick(cluster.nodes()).name(), null);
          default -> {
            boolean isSecret = !file.equals(FLAGS) && random.nextInt(5) == 0;
            yield admin("PUT", item + "&steps=none" + (isSecret ? "&secret=true" : ""), content);
          }
        };
    // A rollout cannot name a client that has not been allowed to read anything yet.
    assertTrue(
        response.status() != 400 || response.text().contains("no known process"),
        response::toString);
    return "change " + kind + " of " + file + " got " + response.status();
  }

  private Response register(String instance, int port) throws IOException {
    String body = "{\"address\":\"127.0.0.1\",\"port\":%d,\"ephemeral\":false}".formatted(port);
    return admin("PUT", instance, body, "Content-Type", "application/json");
  }

  private Response admin(String method, String path, String body, String... headers)
      throws IOException {
    List<String> all = new ArrayList<>(List.of(headers));
    all.addAll(List.of("Authorization", "Bearer " + ADMIN));
    return http.send(newNode(), method, API + path, body, all.toArray(String[]::new));
  }

  private URI newNode() {
    return cluster.uris().get(1 + random.nextInt(2));
  }

  private <T> T pick(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private final class Client {
    final String name;
    private final String token;
    private final List<String> paths;

    /** What the client has of each watch and of the item: a body, or the status of an error. */
    private final Map<String, String> held = new HashMap<>();

    private final Map<String, Long> versions = new HashMap<>();
    private Future<Response> parked;

    Client(String name, String application, boolean isSpring) throws IOException {
      this.name = name;
      paths =
          List.of(
              SHOP + "/effective/" + application + "?profile=prod" + (isSpring ? "&as=spring" : ""),
              SHOP + "/services/stock/instances?health=passing");
      grant(true, true);
      String request = JSON.writeValueAsString(Map.of("name", name, "roles", List.of(name)));
      token =
          admin("POST", "access/tokens", request, "Content-Type", "application/json")
              .expect(201)
              .json()
              .path("token")
              .asText();
      Await.until(
          "all nodes know the token",
          () -> cluster.uris().stream().allMatch(node -> poll(node, Map.of(), 0).status() == 200));
      apply(poll(newNode(), versions, 0), held, versions);
    }

    Response grant(boolean readsService, boolean reveals) throws IOException {
      List<Map<String, Object>> grants = new ArrayList<>();
      grants.add(grant(reveals ? List.of("read", "reveal") : List.of("read"), "/configs"));
      grants.add(grant(List.of("read"), readsService ? "/services" : "/services/other"));
      String role = JSON.writeValueAsString(Map.of("grants", grants));
      return admin("PUT", "access/roles/" + name, role, "Content-Type", "application/json")
          .expect(200, 201);
    }

    private static Map<String, Object> grant(List<String> verbs, String path) {
      return Map.of("verbs", verbs, "on", "/" + SHOP + path);
    }

    /** Starts a long poll, unless the last one is still waiting. */
    void park() {
      if (parked == null) {
        URI node = newNode();
        Map<String, Long> known = Map.copyOf(versions);
        parked = threads.submit(() -> poll(node, known, 60));
      }
    }

    /** Takes the responses of long polls until the client has what the released node serves. */
    void catchUp(String step) throws Exception {
      Map<String, String> expected = new HashMap<>();
      Map<String, Long> expectedVersions = new HashMap<>();
      apply(poll(cluster.uris().getFirst(), Map.of(), 0), expected, expectedVersions);
      for (int polls = 0; !held.equals(expected) || (parked != null && parked.isDone()); polls++) {
        assertTrue(polls < 20, () -> name + " in " + step + " has " + held + " not " + expected);
        park();
        // Far less than the poll's own timeout, which would hide a missed wake-up.
        Response response =
            assertDoesNotThrow(
                () -> parked.get(20, TimeUnit.SECONDS),
                () -> name + " in " + step + " has " + held + " not " + expected);
        parked = null;
        Map<String, String> before = Map.copyOf(held);
        apply(response, held, versions);
        held.forEach((path, content) -> {
          if (!content.equals(before.get(path))) {
            assertEquals(expected.get(path), content, name + " in " + step);
            wakeUps.merge(content.length() == 3 ? Integer.parseInt(content) : 200, 1, Integer::sum);
          }
        });
      }
      Map<String, String> read = new HashMap<>();
      Map<String, Long> readVersions = new HashMap<>();
      apply(poll(newNode(), Map.of(), 0), read, readVersions);
      assertEquals(expected, read, "a plain read by " + name + " in " + step);
      assertEquals(expectedVersions, readVersions, "the ETags of " + name + " in " + step);
    }

    /** Sends a long poll, or a linearizable read if it does not wait. */
    private Response poll(URI node, Map<String, Long> known, int waitSeconds) {
      var body = JSON.createObjectNode().put("content", true);
      body.putArray("items")
          .addObject()
          .put("namespace", "shop")
          .put("name", FLAGS)
          .put("revision", known.getOrDefault(FLAGS, 0L));
      var watches = body.putArray("watches");
      paths.forEach(path -> watches.addObject().put("path", path).put("etag", known.get(path)));
      try {
        return http.send(
            node,
            "POST",
            API + "poll" + (waitSeconds == 0 ? "?consistency=linearizable" : ""),
            body.toString(),
            "Authorization",
            "Bearer " + token,
            "Content-Type",
            "application/json",
            "Muster-Client",
            name,
            "Prefer",
            "return=minimal, wait=" + waitSeconds);
      } catch (IOException e) {
        throw new AssertionError(e);
      }
    }

    private void apply(Response response, Map<String, String> contents, Map<String, Long> etags) {
      JsonNode json = response.expect(200).json();
      for (JsonNode item : json.path("changed")) {
        contents.compute(
            FLAGS, (_, _) -> item.path("deleted").asBoolean() ? null : item.toString());
        etags.compute(
            FLAGS,
            (_, _) -> item.path("deleted").asBoolean() ? null : item.path("revision").asLong());
      }
      for (int i = 0; i < paths.size(); i++) {
        JsonNode watch = json.path("watches").path(i);
        int status = watch.path("status").asInt();
        if (status != 304) {
          contents.put(paths.get(i), status == 200 ? watch.path("body").toString() : "" + status);
        }
        etags.compute(paths.get(i), (_, _) -> status < 400 ? watch.path("etag").asLong() : null);
      }
    }
  }
}
