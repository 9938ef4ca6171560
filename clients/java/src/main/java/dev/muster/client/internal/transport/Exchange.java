package dev.muster.client.internal.transport;

import java.net.URI;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One request to one server, from its wait for a connection until its response.
 *
 * @param <R> the type of the response
 */
final class Exchange<R> {
  final URI server;
  final Call call;
  final long startMillis;

  /** Failing or cancelling this future aborts the request, and closes its connection. */
  final CompletableFuture<R> response = new CompletableFuture<>();

  /** The response as the call sees it. Failing this future leaves the request in flight. */
  final CompletableFuture<R> outcome = response.copy();

  /** Completes if the request was sent, and has had no response in time. */
  final CompletableFuture<@Nullable Void> overdue = new CompletableFuture<>();

  /** Whether the call has ended, and the exchange continues only to leave a pooled connection. */
  volatile boolean isAbandoned;

  /** Whether a response has freed a connection of the same pool during its handshake. */
  volatile boolean isOvertaken;

  /** When the exchange started, or when it connected after a slow handshake. */
  volatile long progressMillis;

  Exchange(URI server, Call call, long startMillis) {
    this.server = server;
    this.call = call;
    this.startMillis = startMillis;
    this.progressMillis = startMillis;
  }

  boolean sharesPool(URI otherServer, Call other) {
    return server.equals(otherServer) && call.waits() == other.waits();
  }

  void abort() {
    response.cancel(true);
  }
}
