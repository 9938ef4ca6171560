package dev.muster.client;

import dev.muster.client.MusterException.Outcome;
import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Call;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Enters a double barrier for a session. */
record DefaultDoubleBarrier(DefaultSession session, Claim claim) implements DoubleBarrier {
  static DefaultDoubleBarrier of(DefaultSession session, String name, int members) {
    return new DefaultDoubleBarrier(
        session,
        Claim.of(
            session.namespace(),
            Claim.Primitive.DOUBLE_BARRIER,
            List.of(name),
            "{\"members\":" + members + "}"));
  }

  @Override
  public Optional<Round> enter(Duration max) {
    return session.acquire(claim, max).map(held -> new EnteredRound(session, claim, held));
  }

  private record EnteredRound(DefaultSession session, Claim claim, Held held) implements Round {
    @Override
    public long id() {
      return held.token();
    }

    @Override
    public boolean leave(Duration max) {
      var unused = Waits.millis(max); // Validate first, so that the caller can still leave.
      boolean isFirst = held.markReleased();
      if (!isFirst && session.holdings().hasAny(claim.keys())) {
        return true; // The session is in the next round, so all members have left this one.
      }
      return remaining(
              Waits.until(session.context(), max, this::leave, body -> remaining(body) == 0))
          == 0;
    }

    private static long remaining(JsonBody body) {
      return body.number("remaining");
    }

    private JsonBody leave(int waitSeconds) {
      Call call = claim.release(claim.names(), session.id(), id()).waiting(waitSeconds);
      ApiResponse response =
          session
              .context()
              .join(
                  session.releases().releaseWith(claim, held.tokensByKey(), call),
                  session.context().timeoutMillis(call),
                  () -> this + ": leaving is still in progress because no server responded");
      if (!response.isSuccess()) {
        throw MusterException.from(response, Outcome.NOT_DONE);
      }
      return JsonBody.of(response);
    }

    @Override
    public void close() {
      held.release();
    }

    @Override
    public String toString() {
      return held.toString();
    }
  }
}
