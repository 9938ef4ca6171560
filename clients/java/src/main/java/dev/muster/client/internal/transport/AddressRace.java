package dev.muster.client.internal.transport;

import dev.muster.client.internal.concurrent.Failures;
import dev.muster.client.internal.concurrent.Timer;
import dev.muster.client.internal.transport.ServerAddresses.Route;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Sends a request to the first of a server's addresses that connects. When an address fails or is
 * slow, the next one joins in. The name is resolved again each time, because a restarted node may
 * have a new address while its old one drops all packets. Thread-safe.
 */
final class AddressRace {
  /** The only route on which the request may be sent. */
  final CompletableFuture<Route> winner = new CompletableFuture<>();

  /** Cancelling this future aborts the request. */
  final CompletableFuture<ApiResponse> response = new CompletableFuture<>();

  private final Set<InetSocketAddress> tried = new HashSet<>();
  private final Supplier<List<Route>> resolver;
  private final BiFunction<Route, BooleanSupplier, CompletableFuture<ApiResponse>> sender;
  private final Executor executor;
  private int pending;
  private @Nullable Throwable failure;

  /**
   * Creates the race without starting it.
   *
   * @param sender connects, and sends the request if its second argument then agrees
   */
  AddressRace(
      Supplier<List<Route>> resolver,
      BiFunction<Route, BooleanSupplier, CompletableFuture<ApiResponse>> sender,
      Executor executor) {
    this.resolver = resolver;
    this.sender = sender;
    this.executor = executor;
    var unused = HttpTransport.cancelling(winner, response);
  }

  void tryNextAddress() {
    executor.execute(() -> {
      try {
        Route route = winner.isDone() ? null : claim(resolver.get());
        if (route != null) {
          send(route);
        }
      } catch (Throwable e) {
        response.completeExceptionally(e);
      }
    });
  }

  /** Adds another address at this interval, until one has connected. */
  void repeat(Timer timer, long stepMillis) {
    timer.unlessDone(
        winner,
        stepMillis,
        () -> {
          tryNextAddress();
          repeat(timer, stepMillis);
        });
  }

  /** Returns an untried route, or null. Throws if all addresses have failed. */
  private synchronized @Nullable Route claim(List<Route> routes) throws Throwable {
    for (Route route : routes) {
      if (tried.add(route.address())) {
        pending++;
        return route;
      }
    }
    if (pending == 0 && failure != null) {
      throw failure;
    }
    return null;
  }

  private void send(Route route) {
    CompletableFuture<ApiResponse> sent =
        sender.apply(route, () -> winner.complete(route) || hasWon(route));
    var unused =
        sent.whenCompleteAsync((received, error) -> onEnd(route, received, error), executor);
    var unusedAbort = HttpTransport.cancelling(sent, response);
    var unusedLoss = winner.thenApply(first -> first.equals(route) || sent.cancel(true));
  }

  private boolean hasWon(Route route) {
    return winner.handle((first, cancelled) -> route.equals(first)).getNow(false);
  }

  private void onEnd(Route route, ApiResponse received, @Nullable Throwable error) {
    if (error == null) {
      response.complete(received);
    } else if (hasWon(route)) {
      response.completeExceptionally(Failures.unwrap(error));
    } else {
      synchronized (this) {
        pending--;
        // An address that is merely down must not hide a rejected certificate.
        if (failure == null || !(failure.getCause() instanceof SSLException)) {
          failure = Failures.unwrap(error);
        }
      }
      tryNextAddress();
    }
  }
}
