package dev.muster.protocol.http;

import dev.muster.store.memory.SocketBudget;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Passes a listener's new connections to the event loops no faster than they serve them.
 *
 * <p>A listener accepts much faster than that. If a reconnecting fleet queued up inside the event
 * loops, it would delay the heartbeats on established connections, and every request would be read
 * only after its client had timed out and connected again. The node would never catch up. So the
 * excess waits here, and the newest connection goes first, because its client is still waiting.
 * This is known as adaptive LIFO.
 *
 * <p>Runs on the listener's thread.
 */
final class AcceptGate extends ChannelInboundHandlerAdapter {
  /** A connection that has waited this long is closed. Most clients have given up by then. */
  static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

  private record Waiting(Channel connection, long sinceNanos) {}

  private final SocketBudget sockets;
  private final int startingMax;
  private final LongSupplier clockNanos;
  private final Deque<Waiting> oldestFirst = new ArrayDeque<>();

  /** The connections that were passed on, and that their event loop has not yet tried to read. */
  private int starting;

  AcceptGate() {
    this(SocketBudget.INSTANCE, 32 * Runtime.getRuntime().availableProcessors(), System::nanoTime);
  }

  AcceptGate(SocketBudget sockets, int startingMax, LongSupplier clockNanos) {
    this.sockets = sockets;
    this.startingMax = startingMax;
    this.clockNanos = clockNanos;
  }

  @Override
  public void channelRead(ChannelHandlerContext listener, Object accepted) {
    oldestFirst.add(new Waiting((Channel) accepted, clockNanos.getAsLong()));
    if (!sockets.countAccepted()) {
      closeOldest();
    }
    startNewest(listener);
  }

  @Override
  public void channelInactive(ChannelHandlerContext listener) {
    while (!oldestFirst.isEmpty()) {
      closeOldest();
    }
    listener.fireChannelInactive();
  }

  private void startNewest(ChannelHandlerContext listener) {
    long now = clockNanos.getAsLong();
    while (!oldestFirst.isEmpty() && now - oldestFirst.getFirst().sinceNanos >= WAIT_NANOS_MAX) {
      closeOldest();
    }
    while (starting < startingMax && !oldestFirst.isEmpty()) {
      start(listener, oldestFirst.removeLast().connection);
    }
  }

  private void start(ChannelHandlerContext listener, Channel connection) {
    var unused = connection.closeFuture().addListener(closed -> sockets.countClosed());
    listener.fireChannelRead(connection);
    Runnable onStarted =
        () -> {
          starting--;
          startNewest(listener);
        };
    try {
      // Unlike an ordinary task, a scheduled one runs only after the loop's next round of reads.
      var unusedTask =
          connection
              .eventLoop()
              .schedule(() -> listener.executor().execute(onStarted), 0, TimeUnit.NANOSECONDS);
      starting++;
    } catch (IllegalStateException | RejectedExecutionException stopping) {
      // No event loop took the connection, so Netty has closed it.
    }
  }

  private void closeOldest() {
    // The ordinary close needs an event loop.
    oldestFirst.removeFirst().connection.unsafe().closeForcibly();
    sockets.countClosed();
  }
}
