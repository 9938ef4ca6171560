package dev.muster.cli.source;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.wait.ChangeWait;
import java.util.Set;

/** Syncs a Git source and follows one push, whatever becomes of other teams' commits. */
record PushWait(ConnectionOptions connection, ChangeWait waiter) {
  static final String NEWEST = "newest";

  private static final Set<String> IN_REQUEST = Set.of("in-review", "rolling-out", "halted");
  private static final Set<String> UNDER_WAY = Set.of("in-review", "rolling-out");

  /**
   * Waits until the push is published or stops, and returns the source as it then describes it.
   *
   * @param source the response to the sync, which names the commit once it has found it
   */
  JsonNode follow(JsonNode source, String commit) {
    JsonNode current = source;
    String followed = commit;
    long awaited = 0;
    boolean isHidden = false;
    while (true) {
      followed = current.path("followed").asText(followed);
      String state = current.path("state").asText();
      long request = current.path("request").asLong();
      if (IN_REQUEST.contains(state) && request != 0 && request != awaited) {
        // A later commit may replace the request, and then has this one in its own.
        isHidden = !tryFollow(request);
        awaited = request;
      } else if (state.equals("syncing") || (isHidden && UNDER_WAY.contains(state))) {
        current.path("changes").findValuesAsText("reason").stream()
            .findFirst()
            .ifPresent(waiter::note);
        if (!waiter.pause()) {
          return current;
        }
      } else {
        return current;
      }
      String id = followed;
      current =
          ApiClient.json(
              waiter.read(() -> connection.request("GET", "source").param("commit", id)));
    }
  }

  /**
   * Returns false if the request also has another team's files, so that only the source tells its
   * state.
   */
  private boolean tryFollow(long request) {
    try {
      waiter.forRequest(request);
      return true;
    } catch (CliException failure) {
      if (!failure.hasCode("not-allowed")) {
        throw failure;
      }
      return false;
    }
  }
}
