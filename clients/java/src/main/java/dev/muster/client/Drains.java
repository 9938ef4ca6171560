package dev.muster.client;

import dev.muster.client.MusterException.Outcome;
import dev.muster.client.internal.codec.Json;
import dev.muster.client.internal.transport.ApiPaths;
import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Call;
import java.time.Duration;

/** Starts and cancels drains of service instances. */
final class Drains {
  /** The time for the response of a server that has used the whole wait. */
  private static final long RESPONSE_MILLIS = 1_000;

  private final Muster.ClientContext context;

  private final InstanceRegistrations registrations;

  Drains(Muster.ClientContext context, InstanceRegistrations registrations) {
    this.context = context;
    this.registrations = registrations;
  }

  boolean drain(String service, String id, Duration wait) {
    if (wait.isNegative() || wait.toSeconds() > Limits.POLL_WAIT_SECONDS_MAX) {
      throw new IllegalArgumentException(
          "The drain wait must be 0 to " + Limits.POLL_WAIT_SECONDS_MAX + " seconds: " + wait);
    }
    ApiResponse response = send("PUT", service, id, (int) wait.toSeconds());
    try {
      return Boolean.TRUE.equals(Json.object(response.body()).get("drained"));
    } catch (Json.MalformedException e) {
      throw Futures.toMusterException(e);
    }
  }

  void undrain(String service, String id) {
    send("DELETE", service, id, 0);
  }

  private ApiResponse send(String method, String service, String id, int waitSeconds) {
    String path = ApiPaths.instance(context.namespace(), service, id) + "/drain";
    Call call =
        registrations.withSession(
            service, id, Call.write(method, path, null, true).waiting(waitSeconds));
    // Uses the shorter close timeout, because a shutdown is usually waiting for the drain.
    long timeoutMillis =
        Math.max(waitSeconds * 1_000L + RESPONSE_MILLIS, context.closeWaitMillis());
    ApiResponse response = Futures.join(context.calls().callWithRetries(call, timeoutMillis));
    if (!response.isSuccess()) {
      throw MusterException.from(response, Outcome.NOT_DONE);
    }
    return response;
  }
}
