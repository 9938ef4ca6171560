package dev.muster.protocol.zookeeper;

import dev.muster.access.ClientCertificate;
import dev.muster.service.znode.WatchEvent;
import dev.muster.service.znode.ZnodeCaller;
import dev.muster.service.znode.ZnodeClient;
import dev.muster.service.znode.ZnodeSession;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.impl.NetSocketInternal;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * One client's connection. Everything runs on its event loop, except the {@link ZnodeClient}
 * callbacks and the completion of writes.
 */
final class Connection implements ZnodeClient {
  private static final Logger LOG = Logger.getLogger(Connection.class);

  /** A busy client's signs of life are passed on no more often. */
  private static final long TELL_MILLIS = 200;

  private final ServerContext server;
  private final NetSocket socket;
  private final Context context;
  private final FrameReader frames;
  private final Outbox out = new Outbox();
  private final Pipeline pipeline;
  private final Requests requests;
  private final AtomicBoolean isAwake = new AtomicBoolean();
  private final boolean isReadOnly;

  private final ZnodeCaller caller;
  private volatile @Nullable ZnodeSession session;
  private volatile long heardAtMillis;
  private long toldAtMillis;

  /** Until something is known that the next request may depend on. */
  private boolean isWaiting;

  private boolean isPaused;
  private volatile boolean isClosed;

  /** For the sweeper alone. */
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

  /** Of the client, with its port. */
  String remote() {
    return socket.remoteAddress().toString();
  }

  /** Of the client, without a zone. */
  String address() {
    String address = socket.remoteAddress().hostAddress();
    int zone = address.indexOf('%');
    return zone < 0 ? address : address.substring(0, zone);
  }

  /**
   * Whether it was begun without a majority, and so ends when there is one. Its session is in no
   * log.
   */
  boolean isReadOnly() {
    return isReadOnly;
  }

  /** How many requests have come. */
  long received() {
    return requests.received();
  }

  /** How many answers it was sent, or is about to be. */
  long sent() {
    return out.answers();
  }

  @Nullable ZnodeSession session() {
    return session;
  }

  long heardAtMillis() {
    return heardAtMillis;
  }

  // ---- what arrives

  void received(Buffer data) {
    if (isClosed) {
      return; // it may take a while to be so
    }
    frames.add(data);
    ZnodeSession now = session;
    if (now != null) { // the greeting has so long as a whole, however it trickles in
      heardAtMillis = server.nowMillis();
      if (heardAtMillis - toldAtMillis >= TELL_MILLIS) {
        toldAtMillis = heardAtMillis;
        server.znodes().sessions().heartbeat(now);
      }
    }
    readOn();
  }

  private void readOn() {
    try {
      while (!isClosed && !isBusy()) {
        if (session == null && isWord(frames.firstFour())) {
          return;
        }
        ByteArrayInputStream frame = frames.next();
        if (frame == null) {
          break;
        }
        if (session == null) {
          open(frame);
        } else {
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

  /** Whether the client has to wait, or to read, before it is listened to again. */
  private boolean isBusy() {
    return isWaiting
        || pipeline.size() >= ZooKeeperLimits.OUTSTANDING_MAX
        || out.size() >= ZooKeeperLimits.UNSENT_BYTES_MAX;
  }

  /** Whether to answer more. Events do not count: some of them wait for an answer. */
  private boolean hasCapacity() {
    return out.readyBytes() < ZooKeeperLimits.UNSENT_BYTES_MAX;
  }

  private void throttle() {
    if (!isClosed && isBusy() != isPaused) {
      isPaused = !isPaused;
      var unused = isPaused ? socket.pause() : socket.resume();
    }
  }

  private boolean isWord(byte @Nullable [] first) {
    String answer =
        first == null ? null : server.words().answer(new String(first, StandardCharsets.US_ASCII));
    if (answer == null) {
      return false;
    }
    out.raw(answer.getBytes(StandardCharsets.UTF_8));
    closeAfterResponses();
    return true;
  }

  private void open(ByteArrayInputStream frame) throws IOException {
    Handshake handshake = Handshake.read(frame);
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
      close(); // there is no majority, or this node is behind: another one may do better
      return;
    }
    out.raw(handshake.response(opened, isReadOnly));
    if (opened.equals(ZnodeSession.EXPIRED)) {
      closeAfterResponses();
      return;
    }
    isWaiting = false;
    session = opened;
    heardAtMillis = server.nowMillis();
    server.holds(this, opened.id());
    readOn();
  }

  @Override
  public ZnodeCaller caller() {
    return caller;
  }

  /** Takes the next request only after something that takes time, and is known then. */
  void waitFor(CompletableFuture<?> known, Runnable then) {
    isWaiting = true;
    var unused =
        known.whenComplete(
            (value, failed) ->
                context.runOnContext(
                    now -> {
                      isWaiting = false;
                      if (failed != null) {
                        close(); // another node may do better
                      } else if (!isClosed) {
                        then.run();
                        readOn();
                      }
                    }));
  }

  @Override
  public long sessionId() {
    ZnodeSession now = session;
    return now == null ? 0 : now.id();
  }

  // ---- what is sent

  @Override
  public void onEvent(long revision, WatchEvent event) {
    out.event(revision, event.encodeOnce(Jute::event));
    wake();
  }

  /** Has answers sent, and the next requests read, on the event loop. Any thread. */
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
      return; // the drain handler goes on
    }
    Buffer waiting = out.take(pipeline.isIdle());
    if (waiting != null) {
      var unused = socket.write(waiting);
      if (pipeline.isReady()) {
        wake(); // there is room for more answers now
      }
    }
  }

  /** The socket takes more again. */
  void drained() {
    flush();
    readOn();
  }

  // ---- the end

  @Override
  public void onEventsLost() {
    isClosed = true; // at once: no answer may tell of the state that the events led to
    closeSoon();
  }

  /** A bug: its request would stay without an answer, and those behind it too. Any thread. */
  private void failed(RuntimeException unexpected) {
    LOG.errorf(unexpected, "Disconnected %s because a request failed unexpectedly", remote());
    closeSoon();
  }

  /**
   * Whether the connection speaks for its session no more, for the second time that this is asked:
   * an answer may have been on its way.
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

  /** From any thread. */
  void closeSoon() {
    context.runOnContext(now -> close());
  }

  /** As soon as the client was sent what is ready. */
  void closeAfterResponses() {
    Buffer last = out.take(true);
    isClosed = true;
    if (last == null) {
      var unused = socket.close();
    } else {
      var unused = socket.write(last).onComplete(sent -> socket.close());
    }
  }

  /** The socket is closed, by whomever. */
  void ended() {
    isClosed = true;
    requests.abandon();
    server.left(this);
  }

  /** At once: the socket's own end would wait until the client has read all that is under way. */
  void close() {
    isClosed = true;
    var unused = ((NetSocketInternal) socket).channelHandlerContext().close();
  }
}
