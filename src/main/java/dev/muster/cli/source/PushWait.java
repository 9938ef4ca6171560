package dev.muster.cli.source;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.wait.ChangeWait;

/** Syncs a Git source and follows one push, whatever becomes of other teams' commits. */
record PushWait(ConnectionOptions connection, ChangeWait waiter) {
  static final String NEWEST = "newest";

  /** Where a push is, as the source describes it. */
  private sealed interface Push {
    /** The source has yet to publish the push, or to open a request for it. */
    record Syncing() implements Push {}

    /** A change request has the push. Its id is 0 if the source does not name it. */
    record InRequest(long id, boolean isHalted) implements Push {}

    /** The push is published, or waiting would not help. */
    record Ended() implements Push {}

    static Push of(JsonNode source) {
      long request = source.path("request").asLong();
      return switch (source.path("state").asText()) {
        case "syncing" -> new Syncing();
        case "in-review", "rolling-out" -> new InRequest(request, false);
        case "halted" -> new InRequest(request, true);
        default -> new Ended();
      };
    }
  }

  /** The latest request that was followed, and whether the caller may not read it. */
  private record Followed(long id, boolean isHidden) {}

  /**
   * Waits until the push is published or stops, and returns the source as it then describes it.
   *
   * @param source the response to the sync, which names the commit once it has found it
   */
  JsonNode follow(JsonNode source, String commit) {
    var followed = new Followed(0, false);
    while (true) {
      Followed previous = followed;
      boolean goesOn =
          switch (Push.of(source)) {
            // A later commit may replace the request, and then has this one in its own.
            case Push.InRequest(long id, _) when id != 0 && id != previous.id -> {
              followed = new Followed(id, !tryFollow(id));
              yield true;
            }
            case Push.InRequest(_, boolean isHalted) ->
                previous.isHidden && !isHalted && pause(source);
            case Push.Syncing() -> pause(source);
            case Push.Ended() -> false;
          };
      if (!goesOn) {
        return source;
      }
      commit = source.path("followed").asText(commit);
      source = read(commit);
    }
  }

  /** Shows why the push waits, and pauses. Returns false at the timeout. */
  private boolean pause(JsonNode source) {
    source.path("changes").findValuesAsText("reason").stream().findFirst().ifPresent(waiter::note);
    return waiter.pause();
  }

  private JsonNode read(String commit) {
    return ApiClient.json(
        waiter.read(() -> connection.request("GET", "source").param("commit", commit)));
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
