package dev.muster.protocol.zookeeper;

import dev.muster.access.identity.ClientCertificate;
import dev.muster.compat.zookeeper.model.ZnodeCaller;
import dev.muster.compat.zookeeper.model.ZnodeSession;
import dev.muster.compat.zookeeper.read.WatchEvent;
import dev.muster.compat.zookeeper.read.ZnodeClient;
import dev.muster.store.core.Path;
import dev.muster.subscription.ClientIdentity;
import dev.muster.subscription.Protocols;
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
final class ZooKeeperClientConnection implements ZnodeClient {
  private static final Logger LOG = Logger.getLogger(ZooKeeperClientConnection.class);

  private final ServerContext server;
  private final NetSocket socket;
  private final Context context;
  private final FrameReader frames;
  private final OutputBuffer output = new OutputBuffer();
  private final BufferMemory memory = new BufferMemory();
  private final RequestPipeline pipeline;
  private final RequestDispatcher requests;
  private final AtomicBoolean isWakeScheduled = new AtomicBoolean();
  private final boolean isReadOnly;

  private final ZnodeCaller caller;
  private volatile @Nullable ZnodeSession session;
  private volatile long lastActivityMillis;

  /** Null before the handshake and for a read-only session. */
  private @Nullable SessionRenewals renewals;

  /** Set while waiting for a result that the next request may depend on. */
  private boolean isWaiting;

  private boolean isPaused;
  private volatile boolean isClosed;

  /** Whether the previous sweep found the session lost. Used only by the sweeper. */
  private boolean wasLostAtLastSweep;

  ZooKeeperClientConnection(
      ServerContext server, NetSocket socket, Context context, long nowMillis) {
    this.server = server;
    this.socket = socket;
    this.context = context;
    this.frames = new FrameReader(server.settings().frameBytesMax());
    this.pipeline = new RequestPipeline(this::wake, server.stats());
    this.requests = new RequestDispatcher(server, this, output, pipeline);
    this.lastActivityMillis = nowMillis;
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

  long requestCount() {
    return requests.requestCount();
  }

  /** Returns the number of responses sent or queued. */
  long responseCount() {
    return output.responseCount();
  }

  @Nullable ZnodeSession session() {
    return session;
  }

  long lastActivityMillis() {
    return lastActivityMillis;
  }

  void onData(Buffer data) {
    if (isClosed) {
      return; // Data can arrive while the socket is closing.
    }
    frames.add(data);
    if (session != null) { // A partial handshake does not extend its deadline.
      lastActivityMillis = server.monotonicMillis();
      var _ = renewSession();
    }
    processFrames();
  }

  private void processFrames() {
    try {
      while (!isClosed && !isBusy()) {
        if (session == null && tryFourLetterCommand(frames.peekFourBytes())) {
          return;
        }
        if (renewals != null
            && renewals.isOverdue(server.monotonicMillis())
            && frames.peekFourBytes() != null) {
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
          memory.addRequest(frame.available());
          requests.handle(frame);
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
        : renewals.renew(server.monotonicMillis());
  }

  /** Returns whether reading must pause until requests complete or responses drain. */
  private boolean isBusy() {
    return isWaiting
        || pipeline.size() >= ZooKeeperLimits.OUTSTANDING_MAX
        || memory.requestBytes(pipeline.size()) >= ZooKeeperLimits.bufferedBytesMax()
        || output.size() >= ZooKeeperLimits.bufferedBytesMax();
  }

  /**
   * Returns whether more responses fit in the buffer. Queued events do not count, because they may
   * be waiting for a response.
   */
  private boolean hasCapacity() {
    return output.readyBytes() < ZooKeeperLimits.bufferedBytesMax();
  }

  /** Pauses or resumes reading, or disconnects if the buffers exceed the node's memory budget. */
  private void throttle() {
    if (isClosed) {
      return;
    }
    Channel channel = ((NetSocketInternal) socket).channelHandlerContext().channel();
    long unsentBytes = channel.isActive() ? channel.bytesBeforeWritable() : 0;
    if (!memory.tryReserve(
        pipeline.size(), frames.capacity() + output.memoryBytes() + unsentBytes)) {
      LOG.infof("Disconnected %s because this node has no memory for its buffers", remote());
      close();
    } else if (isBusy() != isPaused) {
      isPaused = !isPaused;
      channel.config().setAutoRead(!isPaused); // NetSocket.pause() would buffer another megabyte.
    }
  }

  private boolean tryFourLetterCommand(byte @Nullable [] firstBytes) {
    String response =
        firstBytes == null
            ? null
            : server.fourLetterWords().execute(new String(firstBytes, StandardCharsets.US_ASCII));
    if (response == null) {
      return false;
    }
    output.addRaw(response.getBytes(StandardCharsets.UTF_8));
    closeAfterResponses();
    return true;
  }

  private void open(ByteArrayInputStream frame) throws IOException {
    Handshake handshake = Handshake.read(frame);
    server.stats().handshakes.increment();
    isWaiting = true;
    var _ =
        handshake
            .open(server, address(), isReadOnly)
            .whenComplete((opened, failure) ->
                context.runOnContext(ignored -> onSessionOpened(handshake, opened)));
  }

  private void onSessionOpened(Handshake handshake, @Nullable ZnodeSession opened) {
    if (isClosed) {
      return;
    }
    if (opened == null) {
      close(); // No quorum, or this node is behind. The client tries another node.
      return;
    }
    output.addRaw(handshake.response(opened, isReadOnly));
    if (opened.equals(ZnodeSession.EXPIRED)) {
      closeAfterResponses();
      return;
    }
    isWaiting = false;
    session = opened;
    if (!isReadOnly) {
      renewals = new SessionRenewals(server.znodes().sessions(), opened, lastActivityMillis);
    }
    lastActivityMillis = server.monotonicMillis();
    server.bindSession(this, opened.id());
    processFrames();
  }

  @Override
  public ZnodeCaller caller() {
    return caller;
  }

  /** Pauses request processing until the future completes, and disconnects if it fails. */
  void waitFor(CompletableFuture<?> future, Runnable onComplete) {
    isWaiting = true;
    var _ =
        future.whenComplete((value, failure) ->
            context.runOnContext(ignored -> {
              isWaiting = false;
              if (failure != null) {
                close(); // The client tries another node.
              } else if (!isClosed) {
                onComplete.run();
                processFrames();
              }
            }));
  }

  /** Pauses request processing while the task runs on a worker thread. */
  <T> void runBlocking(Callable<T> task, Consumer<AsyncResult<T>> onComplete) {
    var result = context.executeBlocking(task, false);
    waitFor(
        result.otherwiseEmpty().toCompletionStage().toCompletableFuture(),
        () -> onComplete.accept(result));
  }

  @Override
  public long sessionId() {
    ZnodeSession current = session;
    return current == null ? 0 : current.id();
  }

  @Override
  public void onEvent(long revision, WatchEvent event) {
    output.addEvent(revision, event.encodeOnce(Jute::event));
    wake();
  }

  /** Schedules sending responses and reading more requests on the event loop. Thread-safe. */
  private void wake() {
    if (isWakeScheduled.compareAndSet(false, true)) {
      context.runOnContext(ignored -> {
        isWakeScheduled.set(false);
        if (isClosed) {
          return;
        }
        try {
          pipeline.sendCompleted(this::hasCapacity);
          processFrames();
        } catch (RuntimeException unexpected) {
          // A missing response would block all later ones.
          LOG.errorf(unexpected, "Disconnected %s because a request failed unexpectedly", remote());
          closeAsync();
        }
      });
    }
  }

  private void flush() {
    if (isClosed) {
      return;
    }
    if (socket.writeQueueFull()) {
      if (output.size() > ZooKeeperLimits.UNREAD_BYTES_MAX) {
        LOG.infof(
            "Disconnected %s because it is not reading its responses", socket.remoteAddress());
        close();
      }
      return; // The drain handler resumes.
    }
    Buffer pending = output.drain(pipeline.isIdle());
    if (pending != null) {
      var _ = socket.write(pending);
      if (pipeline.isReady()) {
        wake(); // More responses fit now.
      }
    }
  }

  /** Resumes writing and reading when the socket is writable again. */
  void onDrained() {
    flush();
    processFrames();
  }

  ClientIdentity identity() {
    return new ClientIdentity(null, address(), "", Protocols.ZOOKEEPER);
  }

  @Override
  public void onInstancesListed(Path service, long revision) {
    server.instanceListener().onListed(identity(), service.toString(), revision);
  }

  @Override
  public void onEventsLost() {
    isClosed = true; // Set at once: no response may expose the state after the lost events.
    closeAsync();
  }

  /**
   * Returns whether two consecutive sweeps found that this connection no longer holds its session.
   * After just one, a response may still be in flight.
   */
  boolean hasLostSession() {
    ZnodeSession current = session;
    if (current == null || isReadOnly) {
      return false;
    }
    boolean isLost = !server.znodes().sessions().isHeld(current);
    boolean wasLost = wasLostAtLastSweep;
    wasLostAtLastSweep = isLost;
    return isLost && wasLost;
  }

  /** Schedules {@link #close} from any thread. */
  void closeAsync() {
    context.runOnContext(ignored -> close());
  }

  /** Closes the connection once the queued responses and events are written. */
  void closeAfterResponses() {
    Buffer last = output.drain(true);
    isClosed = true;
    if (last == null) {
      var _ = socket.close();
    } else {
      var _ = socket.write(last).onComplete(sent -> socket.close());
    }
  }

  /** Releases the connection's resources after either side has closed the socket. */
  void onClosed() {
    isClosed = true;
    requests.onDisconnect();
    memory.close();
    server.unregister(this);
  }

  /** Closes immediately. The socket's own close would wait for pending writes. */
  void close() {
    isClosed = true;
    var _ = ((NetSocketInternal) socket).channelHandlerContext().close();
  }
}
