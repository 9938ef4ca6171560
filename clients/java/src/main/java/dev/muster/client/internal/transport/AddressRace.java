package dev.muster.client.internal.transport;

import dev.muster.client.internal.concurrent.Failures;
import dev.muster.client.internal.concurrent.Timer;
import java.net.URI;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One connection attempt to a server whose name may have several addresses. When an address fails
 * or is slow, the next one joins in. The name is resolved again each time, because a restarted node
 * may have a new address while its old one drops all packets. Thread-safe.
 */
final class AddressRace {
  private final CompletableFuture<URI> winner = new CompletableFuture<>();
  private final Set<String> tried = new HashSet<>();
  private final Supplier<Map<String, URI>> resolver;
  private final Function<URI, CompletableFuture<?>> probe;
  private final Executor executor;
  private final Timer timer;
  private int pending;
  private @Nullable Throwable failure;

  AddressRace(
      Supplier<Map<String, URI>> resolver,
      Function<URI, CompletableFuture<?>> probe,
      Executor executor,
      Timer timer) {
    this.resolver = resolver;
    this.probe = probe;
    this.executor = executor;
    this.timer = timer;
  }

  /** Returns the URL that responds first. Cancelling the future aborts the attempt. */
  CompletableFuture<URI> start(long stepMillis, long timeoutMillis) {
    after(timeoutMillis, () -> winner.completeExceptionally(HttpTransport.timeout(timeoutMillis)));
    repeat(stepMillis);
    return winner;
  }

  private void repeat(long stepMillis) {
    executor.execute(
        () -> {
          tryNextAddress();
          after(stepMillis, () -> repeat(stepMillis));
        });
  }

  private void after(long delayMillis, Runnable action) {
    Timer.Task task = timer.after(delayMillis, action);
    var unused = winner.whenComplete((url, error) -> task.cancel());
  }

  private void tryNextAddress() {
    try {
      URI url = winner.isDone() ? null : claim(resolver.get());
      if (url != null) {
        CompletableFuture<?> probed = probe.apply(url);
        var unused = probed.whenCompleteAsync((response, error) -> onEnd(url, error), executor);
        var unusedAfter = winner.whenComplete((first, error) -> probed.cancel(true));
      }
    } catch (Throwable e) {
      winner.completeExceptionally(e);
    }
  }

  /** Returns the URL of an untried address, or null. Throws if all addresses have failed. */
  private synchronized @Nullable URI claim(Map<String, URI> urls) throws Throwable {
    for (Map.Entry<String, URI> address : urls.entrySet()) {
      if (tried.add(address.getKey())) {
        pending++;
        return address.getValue();
      }
    }
    if (pending == 0 && failure != null) {
      throw failure;
    }
    return null;
  }

  private void onEnd(URI url, @Nullable Throwable error) {
    if (error == null) {
      winner.complete(url);
      return;
    }
    synchronized (this) {
      pending--;
      failure = HttpTransport.moreTelling(failure, Failures.unwrap(error));
    }
    tryNextAddress();
  }
}
