package dev.muster.protocol.rest.coordination;

import dev.muster.core.Event;
import dev.muster.core.Path;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.rest.Look;
import dev.muster.protocol.rest.WaitingPoll;
import dev.muster.watch.Changes;
import dev.muster.watch.Scope;
import io.smallrye.mutiny.subscription.UniEmitter;

/**
 * Waits until something becomes of a session's place in a queue, or the time is up. What, is for
 * whoever asked to look at.
 */
final class ClaimPoll extends WaitingPoll {
  private final Path waiter;
  private final long since;

  /**
   * @param since the revision as of which it waits
   */
  ClaimPoll(Setting setting, UniEmitter<? super HttpResult> emitter, Path waiter, long since) {
    super(setting, emitter);
    this.waiter = waiter;
    this.since = since;
  }

  @Override
  public void await() {
    follow(new Look.At(Scope.NODE, waiter), since);
  }

  @Override
  public void changed(Look.At where, Changes changes) {
    if (changes instanceof Changes.Batch batch
        && batch.events().stream().noneMatch(event -> event.type() == Event.Type.DELETED)) {
      follow(where, batch.upTo()); // another request waits for the same, too
    } else {
      finish(unchanged());
    }
  }

  @Override
  public HttpResult unchanged() {
    return HttpResult.of(204);
  }
}
