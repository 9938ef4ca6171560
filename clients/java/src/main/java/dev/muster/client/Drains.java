package dev.muster.client;

import dev.muster.client.MusterException.Outcome;
import java.time.Duration;

/** Starts and cancels drains of service instances. */
final class Drains {
  private final Muster.Parts parts;

  Drains(Muster.Parts parts) {
    this.parts = parts;
  }

  boolean drain(String service, String id, Duration wait) {
    if (wait.isNegative() || wait.toSeconds() > Limits.POLL_WAIT_SECONDS_MAX) {
      throw new IllegalArgumentException(
          "The drain wait must be 0 to " + Limits.POLL_WAIT_SECONDS_MAX + " seconds: " + wait);
    }
    Answer response = send("PUT", service, id, (int) wait.toSeconds());
    try {
      return Boolean.TRUE.equals(Json.object(response.body()).get("drained"));
    } catch (Json.MalformedException e) {
      throw Futures.asMuster(e);
    }
  }

  void undrain(String service, String id) {
    send("DELETE", service, id, 0);
  }

  private Answer send(String method, String service, String id, int waitSeconds) {
    String path = Paths.instance(parts.namespace(), service, id) + "/drain";
    Call call = Call.write(method, path, null, true).waiting(waitSeconds);
    // The close timeout is the shorter one, and a drain usually holds up a shutdown.
    Answer response =
        Futures.join(parts.calls().call(call, waitSeconds * 1_000L + parts.closeTimeoutMillis()));
    if (!response.isDone()) {
      throw response.exception(Outcome.NOT_DONE);
    }
    return response;
  }
}
