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

  /** A connection that waits this long shows that the node is overloaded. */
  static final long BACKLOG_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private static final long PAUSE_CHECK_MILLIS = 5;

  private record Waiting(Channel connection, long sinceNanos) {}

  private final AcceptGates gates;
  private final SocketBudget sockets;
  private final int startingMax;
  private final LongSupplier clockNanos;
  private final Deque<Waiting> oldestFirst = new ArrayDeque<>();

  /** The connections that were passed on, and that their event loop has not yet tried to read. */
  private int starting;

  private boolean awaitsResume;
  private long reportedNanos;

  AcceptGate() {
    this(
        AcceptGates.INSTANCE,
        SocketBudget.INSTANCE,
        32 * Runtime.getRuntime().availableProcessors(),
        System::nanoTime);
  }

  AcceptGate(AcceptGates gates, SocketBudget sockets, int startingMax, LongSupplier clockNanos) {
    this.gates = gates;
    this.sockets = sockets;
    this.startingMax = startingMax;
    this.clockNanos = clockNanos;
    this.reportedNanos = clockNanos.getAsLong();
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
    if (gates.isPaused()) {
      reportedNanos = now; // A pause is no overload.
    } else if (hasWaited(BACKLOG_NANOS, now) && now - reportedNanos >= BACKLOG_NANOS) {
      reportedNanos = now;
      gates.reportBacklog();
    }
    while (hasWaited(WAIT_NANOS_MAX, now)) {
      closeOldest();
    }
    if (gates.isPaused()) {
      awaitResume(listener);
      return;
    }
    while (starting < startingMax && !oldestFirst.isEmpty()) {
      start(listener, oldestFirst.removeLast().connection);
    }
  }

  private boolean hasWaited(long nanos, long now) {
    return !oldestFirst.isEmpty() && now - oldestFirst.getFirst().sinceNanos >= nanos;
  }

  private void awaitResume(ChannelHandlerContext listener) {
    if (!awaitsResume) {
      awaitsResume = true;
      Runnable check =
          () -> {
            awaitsResume = false;
            startNewest(listener);
          };
      var unused = listener.executor().schedule(check, PAUSE_CHECK_MILLIS, TimeUnit.MILLISECONDS);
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
