package dev.muster.protocol.rest.coordination;

import dev.muster.coordination.CoordinationException;
import dev.muster.coordination.CoordinationException.Reason;
import dev.muster.coordination.Place;
import dev.muster.coordination.Turns;
import dev.muster.coordination.recipe.Queues;
import dev.muster.core.State;
import dev.muster.ledger.Ledger;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.rest.Look;
import dev.muster.protocol.rest.WaitingPoll;
import dev.muster.watch.Changes;
import dev.muster.watch.Scope;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.UniEmitter;
import io.vertx.core.Context;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Takes items of queues, and waits for them. All who wait at a queue wake when an item comes, and
 * one of them gets it: they try in turn, and who sees that nothing is left asks nobody.
 */
@Singleton
public class ConsumerPolls {
  private final Ledger ledger;
  private final RecipeRequests requests;
  private final Turns turns = new Turns();

  ConsumerPolls(Ledger ledger, RecipeRequests requests) {
    this.ledger = ledger;
    this.requests = requests;
  }

  /** As {@link Queues#take}, once there is an item, if one comes within the time. */
  Uni<Queues.Taken> take(
      RoutingContext context, Queues queues, Place place, long session, int waitSeconds) {
    Uni<Queues.Taken> atOnce = Uni.createFrom().completionStage(() -> queues.take(place, session));
    return waitSeconds == 0
        ? atOnce
        : atOnce
            .onFailure(ConsumerPolls::isEmpty)
            .recoverWithUni(() -> await(context, queues, place, session, waitSeconds));
  }

  private Uni<Queues.Taken> await(
      RoutingContext context, Queues queues, Place place, long session, int waitSeconds) {
    WaitingPoll.Setting setting = requests.setting(context, waitSeconds);
    AtomicReference<Queues.@Nullable Taken> got = new AtomicReference<>();
    return Uni.createFrom()
        .<HttpResult>emitter(
            emitter -> new Poll(setting, emitter, queues, place, session, got).begin())
        .flatMap(
            over -> {
              Queues.Taken taken = got.get();
              return taken != null
                  ? Uni.createFrom().item(taken)
                  // It may have got one when its time was just up, or its session may be over; this
                  // tells.
                  : Uni.createFrom().completionStage(() -> queues.take(place, session));
            });
  }

  private static boolean isEmpty(Throwable failure) {
    Throwable error =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    return error instanceof CoordinationException refused && refused.reason() == Reason.QUEUE_EMPTY;
  }

  /** One session that waits for an item. Ends once it has one; which, is asked then. */
  private final class Poll extends WaitingPoll {
    private final Queues queues;
    private final Place place;
    private final long session;
    private final AtomicReference<Queues.@Nullable Taken> got;
    private final Context loop;

    Poll(
        Setting setting,
        UniEmitter<? super HttpResult> emitter,
        Queues queues,
        Place place,
        long session,
        AtomicReference<Queues.@Nullable Taken> got) {
      super(setting, emitter);
      this.queues = queues;
      this.place = place;
      this.session = session;
      this.got = got;
      this.loop = setting.loop();
    }

    @Override
    public void await() {
      endWith(session);
      State state = ledger.local();
      boolean may;
      try {
        may = Queues.mayTake(state, place, session);
      } catch (CoordinationException refused) { // the namespace is gone
        then(Uni.createFrom().<Boolean>failure(refused), never -> {});
        return;
      }
      if (may) {
        then(
            Uni.createFrom()
                .completionStage(this::inTurn)
                .emitOn(task -> loop.runOnContext(mine -> task.run())),
            this::tried);
      } else {
        follow(new Look.At(Scope.SUBTREE, place.path()), state.revision());
      }
    }

    @Override
    public void changed(Look.At where, Changes changes) {
      unfollow();
      await();
    }

    private CompletableFuture<Optional<Queues.Taken>> inTurn() {
      return turns.run(
          place.path(),
          () -> {
            CompletableFuture<Optional<Queues.Taken>> tried = new CompletableFuture<>();
            // By way of the loop: a thousand who find nothing must not do so on one stack.
            loop.runOnContext(mine -> attempt(tried));
            return tried;
          });
    }

    private void attempt(CompletableFuture<Optional<Queues.Taken>> tried) {
      try {
        if (!Queues.mayTake(ledger.local(), place, session)) {
          tried.complete(Optional.empty());
          return;
        }
        var unused =
            queues
                .take(place, session)
                .whenComplete(
                    (taken, failure) -> {
                      if (failure == null) {
                        tried.complete(Optional.of(taken));
                      } else if (isEmpty(failure)) {
                        tried.complete(Optional.empty());
                      } else {
                        tried.completeExceptionally(failure);
                      }
                    });
      } catch (RuntimeException failure) {
        tried.completeExceptionally(failure);
      }
    }

    private void tried(Optional<Queues.Taken> taken) {
      if (taken.isPresent()) {
        got.set(taken.get());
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
}
