package dev.muster.client;

import dev.muster.client.MusterException.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A double barrier as a session enters it. */
record WantedRound(KeptSession session, Claim claim) implements DoubleBarrier {
  static WantedRound of(KeptSession session, String name, int members) {
    return new WantedRound(
        session,
        Claim.of(
            session.namespace(),
            Claim.Kind.DOUBLE_BARRIER,
            List.of(name),
            "{\"members\":" + members + "}"));
  }

  @Override
  public Optional<Round> enter(Duration max) {
    return session.acquire(claim, max).map(held -> new Inside(session, claim, held));
  }

  private record Inside(KeptSession session, Claim claim, Held held) implements Round {
    @Override
    public long id() {
      return held.token();
    }

    @Override
    public boolean leave(Duration max) {
      var unused = Waits.millis(max); // refused while it is held still: it can be left yet
      boolean isFirst = held.end();
      if (!isFirst && session.holdings().hasAny(claim.keys())) {
        return true; // it is in the next round, which opens when all have left this one
      }
      return remaining(Waits.until(session.parts(), max, this::leave, told -> remaining(told) == 0))
          == 0;
    }

    private static long remaining(Body told) {
      return told.number("remaining");
    }

    private Body leave(int waitSeconds) {
      Call call = claim.release(claim.names(), session.id(), id()).waiting(waitSeconds);
      Answer answer =
          session
              .parts()
              .join(
                  session.releases().end(claim, held.byKey(), call),
                  session.parts().answerMillis(call),
                  () -> this + ": leaving is still in progress because no server responded");
      if (!answer.isDone()) {
        throw answer.exception(Outcome.NOT_DONE);
      }
      return Body.of(answer);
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
