package dev.muster.protocol.rest.coordination;

import dev.muster.core.State;
import dev.muster.ledger.Ledger;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.rest.Look;
import dev.muster.protocol.rest.WaitingPoll;
import dev.muster.watch.Changes;
import io.smallrye.mutiny.subscription.UniEmitter;
import java.util.List;

/** Waits until a state is as wished; its answer says nothing but that the wait is over. */
final class ConditionPoll extends WaitingPoll {
  private final Ledger ledger;
  private final Wish wish;
  private State seen;

  /** What is waited for. */
  interface Wish {
    /** Whether it is so; may refuse to wait any longer by an exception. */
    boolean isMet(State state);

    /** Where something has to happen before it can be so; looked at after each change. */
    List<Look.At> where(State state);
  }

  ConditionPoll(
      Setting setting,
      UniEmitter<? super HttpResult> emitter,
      Ledger ledger,
      State seen,
      Wish wish) {
    super(setting, emitter);
    this.ledger = ledger;
    this.seen = seen;
    this.wish = wish;
  }

  @Override
  public void await() {
    wish.where(seen).forEach(where -> follow(where, seen.revision()));
  }

  @Override
  public void changed(Look.At where, Changes changes) {
    unfollow();
    seen = ledger.local();
    if (wish.isMet(seen)) {
      finish(unchanged());
    } else {
      await();
    }
  }

  @Override
  public HttpResult unchanged() {
    return HttpResult.of(204);
  }
}
