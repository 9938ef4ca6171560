package dev.muster.service;

import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.UniEmitter;
import io.vertx.core.impl.ContextInternal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Shares one linearizable read among the requests that an event loop receives in one pass over its
 * connections. The read starts after that pass, and one task resumes all its requests.
 */
public final class SharedReads {
  private record Request(ContextInternal context, UniEmitter<? super State> result) {}

  private final ReplicatedStore store;
  private final ThreadLocal<List<Request>> received = ThreadLocal.withInitial(ArrayList::new);

  public SharedReads(ReplicatedStore store) {
    this.store = store;
  }

  /** Returns a linearizable state, on the caller's Vert.x context if it has one. */
  public Uni<State> linearizable() {
    return Uni.createFrom().deferred(this::join);
  }

  private Uni<State> join() {
    ContextInternal context = ContextInternal.current();
    return context != null && context.nettyEventLoop().inEventLoop()
        ? Uni.createFrom().emitter(result -> add(new Request(context, result)))
        : Workers.resumeOnEventLoop(Uni.createFrom().completionStage(store::linearizable));
  }

  private void add(Request request) {
    List<Request> requests = received.get();
    requests.add(request);
    if (requests.size() == 1) {
      Executor loop = request.context.nettyEventLoop();
      loop.execute(() -> read(requests, loop));
    }
  }

  private void read(List<Request> waiting, Executor loop) {
    List<Request> requests = List.copyOf(waiting);
    waiting.clear();
    var _ =
        store
            .linearizable()
            .whenCompleteAsync(
                (state, failure) -> requests.forEach(request -> resume(request, state, failure)),
                loop);
  }

  private static void resume(Request request, State state, @Nullable Throwable failure) {
    request.context.dispatch(() -> {
      if (failure == null) {
        request.result.complete(state);
      } else {
        request.result.fail(failure instanceof CompletionException ? failure.getCause() : failure);
      }
    });
  }
}
