package dev.muster.bench;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterClient.Response;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Finds the instances of a fleet that have turned critical, left or registered again. */
final class InstanceChanges {
  private final FleetServer server;
  private final List<Response> lists = new ArrayList<>();

  InstanceChanges(FleetServer server) {
    this.server = server;
    for (int app = 0; app < Fleet.APPLICATIONS; app++) {
      lists.add(get(app, "").expect(200));
    }
  }

  /** Describes each service whose ETag has changed since the last call. */
  List<String> take() {
    List<String> changes = new ArrayList<>();
    for (int app = 0; app < lists.size(); app++) {
      Response now = get(app, "").expect(200);
      Response before = lists.set(app, now);
      if (!now.etag().equals(before.etag())) {
        changes.add("app-" + app + " has changed." + describe(app, before.json()));
      }
    }
    return changes;
  }

  private String describe(int app, JsonNode earlierList) {
    var text = new StringBuilder();
    for (JsonNode before : earlierList.path("instances")) {
      String id = before.path("id").asText();
      Response now = get(app, "/" + id).expect(200, 404);
      if (now.status() == 404) {
        text.append("\n  " + id + " has expired");
      } else if (!now.json().path("session").equals(before.path("session"))) {
        text.append("\n  " + id + " has registered again");
      } else if (!now.json().path("history").isEmpty()) {
        text.append("\n  " + id + " has changed its health: " + now.json().path("history"));
      }
    }
    return text.toString();
  }

  /** Retries, because a node that is still overloaded may not accept the connection in time. */
  private Response get(int app, String instance) {
    String path = FleetServer.NAMESPACE + "/services/app-" + app + "/instances" + instance;
    return Await.that("a response for " + path)
        .atMost(RestartFleet.TIMEOUT)
        .pollDelay(Duration.ZERO)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> server.send("GET", path, ""), Objects::nonNull);
  }
}
