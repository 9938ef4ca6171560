package dev.muster.bridge.eureka;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.bridge.engine.RemoteRegistry.Listing;
import dev.muster.bridge.engine.RemoteRegistry.Problem;
import dev.muster.outbound.RemoteException;
import dev.muster.outbound.RemoteServer;
import dev.muster.outbound.StubServer;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RemoteAppsTest {
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private volatile String full = document("UP_2_", "a UP ADDED", "b UP ADDED");
  private volatile String delta = document("UP_2_");
  private long nowNanos;
  private StubServer server;
  private RemoteApps apps;

  /** Returns a response with instances such as {@code a UP ADDED}. */
  private static String document(String hashCode, String... instances) {
    return "{'applications':{'apps__hashcode':'%s','application':[{'instance':[%s]}]}}"
        .formatted(
            hashCode,
            Stream.of(instances)
                .map(each ->
                    "{'app':'CART','instanceId':'%s','status':'%s','actionType':'%s'}"
                        .formatted((Object[]) each.split(" ")))
                .collect(joining(",")));
  }

  @BeforeEach
  void readTheFullRegistry() throws IOException {
    server =
        new StubServer(request -> {
          requests.add(request.endsWith("/delta") ? "delta" : "full");
          return request.endsWith("/delta") ? delta : full;
        });
    apps =
        new RemoteApps(
            RemoteServer.eureka(server.http, server.url(), ""),
            json -> {
              var entry =
                  new Problem("", json.path("instanceId").asText(), json.path("status").asText());
              return new Listing(List.of(), List.of(entry));
            },
            () -> nowNanos);
    assertListing("a UP, b UP", "full");
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private void assertListing(String instances, String... expectedRequests) {
    requests.clear();
    assertEquals(
        instances,
        apps.list().problems().stream()
            .map(each -> each.id() + " " + each.detail())
            .collect(joining(", ")));
    assertEquals(List.of(expectedRequests), requests);
  }

  @Test
  void appliesEachChangeFromTheDelta() {
    assertListing("a UP, b UP", "delta");
    delta = document("DOWN_1_UP_1_", "a UP DELETED", "b DOWN MODIFIED", "c UP ADDED");
    assertListing("b DOWN, c UP", "delta");
    assertListing("b DOWN, c UP", "delta");
    delta = document("DOWN_1_UP_1_");
    assertListing("b DOWN, c UP", "delta");
  }

  @Test
  void findsAChangeThatTheHashCodeHidesWithinAMinute() {
    full = document("UP_2_", "a UP ADDED", "c UP ADDED");
    assertListing("a UP, b UP", "delta");
    nowNanos += RemoteApps.FULL_READ_INTERVAL.toNanos();
    assertListing("a UP, c UP", "full");
    assertListing("a UP, c UP", "delta");
  }

  @Test
  void staleDeltaDoesNotUndoAFullRead() {
    delta = updatedAt(1, document("UP_1_", "b UP DELETED"));
    assertListing("a UP", "delta");
    full = updatedAt(2, full);
    nowNanos += RemoteApps.FULL_READ_INTERVAL.toNanos();
    assertListing("a UP, b UP", "full");
    assertListing("a UP, b UP", "delta", "full");
  }

  private static String updatedAt(long millis, String document) {
    return document.replace("'app':", "'lastUpdatedTimestamp':'" + millis + "','app':");
  }

  @Test
  void believesAServerThatHasRestartedEmpty() {
    full = document("");
    delta = full;
    assertListing("", "delta", "full");
    assertListing("", "full");
    nowNanos += RemoteApps.FULL_READ_INTERVAL.toNanos();
    assertListing("", "full");
    assertListing("", "delta");
  }

  @Test
  void discardsADeltaThatBreaksOff() {
    delta = document("UP_2_", "a UP DELETED", "c UP ADDED").replace("]}]}}", ",");
    assertThrows(RemoteException.class, apps::list);
    assertListing("a UP, b UP", "full");
  }
}
