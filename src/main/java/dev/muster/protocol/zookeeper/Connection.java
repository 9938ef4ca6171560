package dev.muster.protocol.zookeeper;

import dev.muster.access.ClientCertificate;
import dev.muster.service.znode.WatchEvent;
import dev.muster.service.znode.ZnodeCaller;
import dev.muster.service.znode.ZnodeClient;
import dev.muster.service.znode.ZnodeSession;
import io.netty.channel.Channel;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.impl.NetSocketInternal;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * One client's connection. Everything runs on its event loop, except the {@link ZnodeClient}
 * callbacks and the completion of writes.
 */
final class Connection implements ZnodeClient {
  private static final Logger LOG = Logger.getLogger(Connection.class);

  private final ServerContext server;
  private final NetSocket socket;
  private final Context context;
  private final FrameReader frames;
  private final Outbox out = new Outbox();
  private final BufferMemory memory = new BufferMemory();
  private final Pipeline pipeline;
  private final Requests requests;
  private final AtomicBoolean isAwake = new AtomicBoolean();
  private final boolean isReadOnly;

  private final ZnodeCaller caller;
  private volatile @Nullable ZnodeSession session;
  private volatile long heardAtMillis;

  /** Null before the handshake and for a read-only session. */
  private @Nullable SessionRenewals renewals;

  /** Set while waiting for a result that the next request may depend on. */
  private boolean isWaiting;

  private boolean isPaused;
  private volatile boolean isClosed;

  /** Whether the previous sweep found the session lost. Used only by the sweeper. */
  private boolean seemedLost;

  Connection(ServerContext server, NetSocket socket, Context context, long nowMillis) {
    this.server = server;
    this.socket = socket;
    this.context = context;
    this.frames = new FrameReader(server.settings().frameBytesMax());
    this.pipeline = new Pipeline(this::wake, server.stats());
    this.requests = new Requests(server, this, out, pipeline);
    this.heardAtMillis = nowMillis;
    this.isReadOnly = server.isReadOnly();
    X509Certificate certificate =
        ClientCertificate.find(socket.isSsl() ? socket.sslSession() : null);
    this.caller = server.znodes().connect(address(), certificate);
  }

  /** Returns the client's address and port. */
  String remote() {
    return socket.remoteAddress().toString();
  }

  /** Returns the client's IP address without an IPv6 zone. */
  String address() {
    String address = socket.remoteAddress().hostAddress();
    int zone = address.indexOf('%');
    return zone < 0 ? address : address.substring(0, zone);
  }

  /**
   * Returns whether the connection was opened without a quorum. If so, its session is not
   * replicated, and it closes when the quorum returns.
   */
  boolean isReadOnly() {
    return isReadOnly;
  }

  /** Returns the number of requests received. */
  long received() {
    return requests.received();
  }

  /** Returns the number of responses sent or queued. */
  long sent() {
    return out.answers();
  }

  @Nullable ZnodeSession session() {
    return session;
  }

  long heardAtMillis() {
    return heardAtMillis;
  }

  void received(Buffer data) {
    if (isClosed) {
      return; // Data can arrive while the socket is closing.
    }
    frames.add(data);
    if (session != null) { // A partial handshake does not extend its deadline.
      heardAtMillis = server.nowMillis();
      var unused = renewSession();
    }
    readOn();
  }

  private void readOn() {
    try {
      while (!isClosed && !isBusy()) {
        if (session == null && isWord(frames.firstFour())) {
          return;
        }
        if (renewals != null
            && renewals.isOverdue(server.nowMillis())
            && frames.firstFour() != null) {
          waitFor(renewSession(), () -> {});
          break;
        }
        ByteArrayInputStream frame = frames.next();
        if (frame == null) {
          break;
        }
        if (session == null) {
          open(frame);
        } else {
          memory.received(frame.available());
          requests.take(frame);
        }
      }
    } catch (IOException malformed) {
      LOG.debugf("%s: %s", socket.remoteAddress(), malformed.getMessage());
      close();
    }
    flush();
    throttle();
  }

  /** Renews the session, unless it is read-only or has just been renewed. */
  CompletableFuture<?> renewSession() {
    return renewals == null
        ? CompletableFuture.completedFuture(null)
        : renewals.renew(server.nowMillis());
  }

  /** Returns whether reading must pause until requests complete or responses drain. */
  private boolean isBusy() {
    return isWaiting
        || pipeline.size() >= ZooKeeperLimits.OUTSTANDING_MAX
        || memory.requestBytes(pipeline.size()) >= ZooKeeperLimits.bufferedBytesMax()
        || out.size() >= ZooKeeperLimits.bufferedBytesMax();
  }

  /**
   * Returns whether more responses fit in the buffer. Queued events do not count, because they may
   * be waiting for a response.
   */
  private boolean hasCapacity() {
    return out.readyBytes() < ZooKeeperLimits.bufferedBytesMax();
  }

  /** Pauses or resumes reading, or disconnects if the buffers exceed the node's memory budget. */
  private void throttle() {
    if (isClosed) {
      return;
    }
    Channel channel = ((NetSocketInternal) socket).channelHandlerContext().channel();
    long unsentBytes = channel.isActive() ? channel.bytesBeforeWritable() : 0;
    if (!memory.fits(pipeline.size(), frames.capacity() + out.memoryBytes() + unsentBytes)) {
      LOG.infof("Disconnected %s because this node has no memory for its buffers", remote());
      close();
    } else if (isBusy() != isPaused) {
      isPaused = !isPaused;
      channel.config().setAutoRead(!isPaused); // NetSocket.pause() would buffer another megabyte.
    }
  }

  private boolean isWord(byte @Nullable [] first) {
    String response =
        first == null ? null : server.words().answer(new String(first, StandardCharsets.US_ASCII));
    if (response == null) {
      return false;
    }
    out.raw(response.getBytes(StandardCharsets.UTF_8));
    closeAfterResponses();
    return true;
  }

  private void open(ByteArrayInputStream frame) throws IOException {
    Handshake handshake = Handshake.read(frame);
    server.stats().handshakes.increment();
    isWaiting = true;
    var unused =
        handshake
            .open(server, address(), isReadOnly)
            .whenComplete(
                (opened, failed) -> context.runOnContext(now -> opened(handshake, opened)));
  }

  private void opened(Handshake handshake, @Nullable ZnodeSession opened) {
    if (isClosed) {
      return;
    }
    if (opened == null) {
      close(); // No quorum, or this node is behind. The client tries another node.
      return;
    }
    out.raw(handshake.response(opened, isReadOnly));
    if (opened.equals(ZnodeSession.EXPIRED)) {
      closeAfterResponses();
      return;
    }
    isWaiting = false;
    session = opened;
    if (!isReadOnly) {
      renewals = new SessionRenewals(server.znodes().sessions(), opened, heardAtMillis);
    }
    heardAtMillis = server.nowMillis();
    server.holds(this, opened.id());
    readOn();
  }

  @Override
  public ZnodeCaller caller() {
    return caller;
  }

  /** Pauses request processing until the future completes, and disconnects if it fails. */
  void waitFor(CompletableFuture<?> known, Runnable then) {
    isWaiting = true;
    var unused =
        known.whenComplete(
            (value, failed) ->
                context.runOnContext(
                    now -> {
                      isWaiting = false;
                      if (failed != null) {
                        close(); // The client tries another node.
                      } else if (!isClosed) {
                        then.run();
                        readOn();
                      }
                    }));
  }

  /** Pauses request processing while the task runs on a worker thread. */
  <T> void runBlocking(Callable<T> task, Consumer<AsyncResult<T>> then) {
    var result = context.executeBlocking(task, false);
    waitFor(
        result.otherwiseEmpty().toCompletionStage().toCompletableFuture(),
        () -> then.accept(result));
  }

  @Override
  public long sessionId() {
    ZnodeSession now = session;
    return now == null ? 0 : now.id();
  }

  @Override
  public void onEvent(long revision, WatchEvent event) {
    out.event(revision, event.encodeOnce(Jute::event));
    wake();
  }

  /** Schedules sending responses and reading more requests on the event loop. Thread-safe. */
  private void wake() {
    if (isAwake.compareAndSet(false, true)) {
      context.runOnContext(
          now -> {
            isAwake.set(false);
            if (isClosed) {
              return;
            }
            try {
              pipeline.proceed(this::hasCapacity);
              readOn();
            } catch (RuntimeException unexpected) {
              failed(unexpected);
            }
          });
    }
  }

  private void flush() {
    if (isClosed) {
      return;
    }
    if (socket.writeQueueFull()) {
      if (out.size() > ZooKeeperLimits.UNREAD_BYTES_MAX) {
        LOG.infof(
            "Disconnected %s because it is not reading its responses", socket.remoteAddress());
        close();
      }
      return; // The drain handler resumes.
    }
    Buffer waiting = out.take(pipeline.isIdle());
    if (waiting != null) {
      var unused = socket.write(waiting);
      if (pipeline.isReady()) {
        wake(); // More responses fit now.
      }
    }
  }

  /** Resumes writing and reading when the socket is writable again. */
  void drained() {
    flush();
    readOn();
  }

  @Override
  public void onEventsLost() {
    isClosed = true; // Set at once: no response may expose the state after the lost events.
    closeSoon();
  }

  /**
   * Disconnects after an unexpected exception, which would otherwise block this and all later
   * responses. Thread-safe.
   */
  private void failed(RuntimeException unexpected) {
    LOG.errorf(unexpected, "Disconnected %s because a request failed unexpectedly", remote());
    closeSoon();
  }

  /**
   * Returns whether the connection has not held its session for two consecutive checks. After just
   * one, a response may still be in flight.
   */
  boolean hasLostItsSession() {
    ZnodeSession now = session;
    if (now == null || isReadOnly) {
      return false;
    }
    boolean isLost = !server.znodes().sessions().isHeld(now);
    boolean wasLost = seemedLost;
    seemedLost = isLost;
    return isLost && wasLost;
  }

  /** Schedules {@link #close} from any thread. */
  void closeSoon() {
    context.runOnContext(now -> close());
  }

  /** Closes the connection once the queued responses and events are written. */
  void closeAfterResponses() {
    Buffer last = out.take(true);
    isClosed = true;
    if (last == null) {
      var unused = socket.close();
    } else {
      var unused = socket.write(last).onComplete(sent -> socket.close());
    }
  }

  /** Releases the connection's resources after either side has closed the socket. */
  void ended() {
    isClosed = true;
    requests.abandon();
    memory.close();
    server.left(this);
  }

  /** Closes immediately. The socket's own close would wait for pending writes. */
  void close() {
    isClosed = true;
    var unused = ((NetSocketInternal) socket).channelHandlerContext().close();
  }
}
