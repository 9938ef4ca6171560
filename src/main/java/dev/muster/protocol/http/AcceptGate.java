package dev.muster.protocol.http;

import dev.muster.store.memory.SocketBudget;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Admits a listener's new connections no faster than the event loops finish their handshakes.
 *
 * <p>A listener accepts much faster than that. If a reconnecting fleet queued up inside the event
 * loops, it would delay the heartbeats on established connections, and every handshake would end
 * only after its client had timed out and connected again. The node would never catch up. So a
 * connection needs a slot for its {@link Handshake}, and the excess waits here. Once there is a
 * backlog, every second slot goes to the newest connection, whose client is surely still waiting.
 * The others go to the oldest, so that none waits more than twice as long as in order.
 *
 * <p>Runs on the listener's thread.
 */
final class AcceptGate extends ChannelInboundHandlerAdapter {
  /** A connection that has waited this long is closed. Even patient clients have given up. */
  static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);

  /** A TLS connection that waits this long shows an overload, as its connect timeout is running. */
  static final long BACKLOG_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** Without TLS, a client has connected and sent its request, and waits longer for a response. */
  static final long PLAIN_BACKLOG_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** Each slot lengthens a round of the event loops, which every heartbeat has to wait for. */
  private static final int SLOTS_PER_PROCESSOR = 4;

  private static final int SLOTS_PER_PROCESSOR_MAX = 64;

  /** A waiting connection takes about 1 KiB of heap. */
  private static final long WAITING_MAX = Runtime.getRuntime().maxMemory() / (32 << 10);

  private static final long PAUSE_CHECK_MILLIS = 5;

  private record Waiting(Channel connection, long sinceNanos) {}

  private record LateHello(Runnable resume, long sinceNanos) {}

  private final AcceptGates gates;
  private final SocketBudget sockets;
  private final LongSupplier clockNanos;
  private final Deque<Waiting> oldestFirst = new ArrayDeque<>();

  /**
   * The handshakes whose peers were silent at first. They go first, as their timeout is running.
   */
  private final Deque<LateHello> lateHellos = new ArrayDeque<>();

  private final int slotsMin;
  private final int slotsMax;
  private int usedSlots;
  private boolean tookNewest;
  private volatile boolean usesTls;
  private boolean awaitsResume;
  private long reportedNanos;

  AcceptGate() {
    this(
        AcceptGates.INSTANCE,
        SocketBudget.INSTANCE,
        SLOTS_PER_PROCESSOR * Runtime.getRuntime().availableProcessors(),
        SLOTS_PER_PROCESSOR_MAX * Runtime.getRuntime().availableProcessors(),
        System::nanoTime);
  }

  AcceptGate(
      AcceptGates gates,
      SocketBudget sockets,
      int slotsMin,
      int slotsMax,
      LongSupplier clockNanos) {
    this.gates = gates;
    this.sockets = sockets;
    this.slotsMin = slotsMin;
    this.slotsMax = slotsMax;
    this.clockNanos = clockNanos;
    this.reportedNanos = clockNanos.getAsLong();
  }

  @Override
  public void handlerAdded(ChannelHandlerContext listener) {
    gates.addListener(listener.channel());
  }

  @Override
  public void channelRead(ChannelHandlerContext listener, Object accepted) {
    var connection = (Channel) accepted;
    oldestFirst.add(new Waiting(connection, clockNanos.getAsLong()));
    if (!sockets.countAccepted() || oldestFirst.size() > (sockets.isShort() ? 1 : WAITING_MAX)) {
      closeOldest();
    }
    if (connection.isOpen() && !gates.isPaused() && gates.takeProbePass(connection)) {
      passOn(listener, oldestFirst.removeLast().connection);
    }
    fillSlots(listener);
  }

  @Override
  public void channelInactive(ChannelHandlerContext listener) {
    while (!oldestFirst.isEmpty()) {
      closeOldest();
    }
    listener.fireChannelInactive();
  }

  private void fillSlots(ChannelHandlerContext listener) {
    long now = clockNanos.getAsLong();
    if (gates.isPaused()) {
      reportedNanos = now; // A pause is no overload.
      awaitResume(listener);
      return;
    }
    if (hasBacklog(now) && now - reportedNanos >= BACKLOG_NANOS) {
      reportedNanos = now;
      gates.reportBacklog(Duration.ofNanos(longestWaitNanos(now)));
    }
    while (oldestWaitNanos(now) >= WAIT_NANOS_MAX) {
      closeOldest();
    }
    while (usedSlots < slots(now) && !lateHellos.isEmpty()) {
      usedSlots++;
      takeNext(lateHellos, now).resume.run();
    }
    while (usedSlots < slots(now) && !oldestFirst.isEmpty()) {
      boolean mayHaveLeft = usesTls && hasBacklog(now);
      admit(listener, takeNext(oldestFirst, now).connection, mayHaveLeft);
    }
  }

  /**
   * Gives a connection a slot, unless its peer has left. In a long backlog most peers have, and an
   * event loop would hold the slot for several rounds to find that out.
   */
  private void admit(ChannelHandlerContext listener, Channel connection, boolean mayHaveLeft) {
    if (mayHaveLeft) {
      var readAhead = new ReadAhead();
      if (readAhead.findsEnd(connection)) {
        close(connection);
        return;
      }
      connection.pipeline().addLast(readAhead);
    }
    usedSlots++;
    connection
        .pipeline()
        .addLast(new Handshake(connection, new ListenerSlots(listener, connection)));
    passOn(listener, connection);
  }

  /**
   * Adds slots for each second of the longest wait. A handshake takes several rounds, and those of
   * a busy node are long. With only a few slots, clients would give up faster than they are
   * admitted, and their retries would keep the node busy.
   */
  private long slots(long now) {
    return Math.min(
        slotsMax, slotsMin * (1 + TimeUnit.NANOSECONDS.toSeconds(longestWaitNanos(now))));
  }

  private <T> T takeNext(Deque<T> queue, long now) {
    tookNewest = !tookNewest && hasBacklog(now);
    return tookNewest ? queue.removeLast() : queue.removeFirst();
  }

  private boolean hasBacklog(long now) {
    return longestWaitNanos(now) >= (usesTls ? BACKLOG_NANOS : PLAIN_BACKLOG_NANOS);
  }

  private long longestWaitNanos(long now) {
    return Math.max(
        oldestWaitNanos(now), lateHellos.isEmpty() ? 0 : now - lateHellos.getFirst().sinceNanos);
  }

  private long oldestWaitNanos(long now) {
    return oldestFirst.isEmpty() ? 0 : now - oldestFirst.getFirst().sinceNanos;
  }

  private void awaitResume(ChannelHandlerContext listener) {
    if (!awaitsResume) {
      awaitsResume = true;
      Runnable check =
          () -> {
            awaitsResume = false;
            fillSlots(listener);
          };
      var _ = listener.executor().schedule(check, PAUSE_CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void passOn(ChannelHandlerContext listener, Channel connection) {
    var _ = connection.closeFuture().addListener(closed -> sockets.countClosed());
    listener.fireChannelRead(connection);
  }

  private void closeOldest() {
    close(oldestFirst.removeFirst().connection);
  }

  private void close(Channel waiting) {
    waiting.unsafe().closeForcibly(); // The ordinary close needs an event loop.
    sockets.countClosed();
  }

  /** Brings a handshake's calls from its event loop to the listener's thread. */
  private final class ListenerSlots implements Handshake.Slots {
    private final ChannelHandlerContext listener;
    private final Channel connection;

    ListenerSlots(ChannelHandlerContext listener, Channel connection) {
      this.connection = connection;
      this.listener = listener;
    }

    @Override
    public void acquire(Runnable then) {
      update(() -> lateHellos.add(new LateHello(then, clockNanos.getAsLong())));
    }

    @Override
    public void release() {
      if (connection.pipeline().get(SslHandler.class) != null) {
        usesTls = true; // Only its connections show whether a listener uses TLS.
      }
      update(() -> usedSlots--);
    }

    private void update(Runnable change) {
      try {
        listener
            .executor()
            .execute(() -> {
              change.run();
              fillSlots(listener);
            });
      } catch (RejectedExecutionException stopped) {
        // The listener's thread has ended, so nothing waits for a slot.
      }
    }
  }
}
