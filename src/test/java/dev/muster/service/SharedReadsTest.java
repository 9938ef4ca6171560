package dev.muster.service;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.State;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.UnavailableException;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.impl.ContextInternal;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SharedReadsTest {
  private record Outcome(Context context, Object stateOrFailure) {}

  private final Vertx vertx = Vertx.vertx();
  private final ContextInternal loop = (ContextInternal) vertx.getOrCreateContext();
  private final LocalStore store = new LocalStore();
  private final BlockingQueue<CompletableFuture<State>> started = new LinkedBlockingQueue<>();
  private final SharedReads reads =
      new SharedReads(
          new ForwardingStore(store) {
            @Override
            public CompletableFuture<State> linearizable() {
              CompletableFuture<State> read = new CompletableFuture<>();
              started.add(read);
              return read.copy();
            }
          });

  @AfterEach
  void close() {
    vertx.close();
    store.close();
  }

  @Test
  void sharesOnlyAReadThatHasNotStarted() throws Exception {
    ContextInternal one = loop.duplicate();
    ContextInternal two = loop.duplicate();
    var early = onLoop(() -> List.of(readOn(one), readOn(two)));
    CompletableFuture<State> first = started.take();
    CompletableFuture<Outcome> late = onLoop(() -> readOn(one));
    CompletableFuture<State> second = started.take();

    first.complete(State.EMPTY);
    assertSame(one, early.get(0).get().context);
    assertSame(two, early.get(1).get().context);
    assertSame(State.EMPTY, early.get(1).get().stateOrFailure);
    assertFalse(onLoop(late::isDone));

    var failure = new UnavailableException(UnavailableException.Outcome.NOT_DONE, "No quorum.");
    second.completeExceptionally(failure);
    assertSame(failure, late.get().stateOrFailure);
    assertTrue(started.isEmpty());
  }

  @Test
  void readsAtOnceOutsideAnEventLoop() throws Exception {
    CompletableFuture<State> read = reads.linearizable().subscribeAsCompletionStage();
    started.remove().complete(State.EMPTY);
    assertSame(State.EMPTY, read.get());
  }

  private CompletableFuture<Outcome> readOn(ContextInternal context) {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    context.dispatch(() ->
        reads
            .linearizable()
            .subscribe()
            .with(
                state -> outcome.complete(new Outcome(Vertx.currentContext(), state)),
                failure -> outcome.complete(new Outcome(Vertx.currentContext(), failure))));
    return outcome;
  }

  private <T> T onLoop(Supplier<T> task) {
    return CompletableFuture.supplyAsync(task, loop.nettyEventLoop()).join();
  }
}
