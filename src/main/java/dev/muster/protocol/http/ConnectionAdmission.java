package dev.muster.protocol.http;

import dev.muster.service.watch.WaitingCalls;
import dev.muster.store.memory.ClientMemory;
import dev.muster.store.memory.ClientMemory.Use;
import dev.muster.store.memory.Heap;
import dev.muster.store.memory.MemoryAccount;
import dev.muster.store.memory.SocketBudget;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Admits HTTP connections while there are memory and file descriptors for them. Thread-safe.
 *
 * <p>An admitted connection has memory for one request at a time, including a long poll. Beyond the
 * limit, new connections use a small reserve and serve one request each, without long polling, so
 * that probes, heartbeats and administration keep working.
 */
final class ConnectionAdmission {
  static final ConnectionAdmission INSTANCE =
      new ConnectionAdmission(Heap.CLIENTS, SocketBudget.INSTANCE);

  /** The heap size of an idle connection, as measured with a heap histogram. */
  private static final long CONNECTION_BYTES = 4 << 10;

  private static final long TLS_BYTES = 8 << 10;

  private static final AttributeKey<Admission> KEY =
      AttributeKey.valueOf(ConnectionAdmission.class, "admission");

  private static final String OVERLOADED_RESPONSE =
      """
      HTTP/1.1 503 Service Unavailable\r
      Retry-After: 1\r
      Connection: close\r
      Content-Length: 0\r
      \r
      """;

  private final ClientMemory memory;
  private final SocketBudget sockets;

  /** The reserve's connections that have not sent a request yet, oldest first. */
  private final Set<Admission> idle = new LinkedHashSet<>();

  /** The reserve's connections. Guarded by {@link #idle}. */
  private final Set<Admission> inReserve = new HashSet<>();

  ConnectionAdmission(ClientMemory memory, SocketBudget sockets) {
    this.memory = memory;
    this.sockets = sockets;
  }

  /** The memory reservation of one connection. */
  final class Admission {
    private final Channel channel;
    private final MemoryAccount account;
    private @Nullable MemoryAccount reserve;
    private boolean hasRequest;

    private Admission(Channel channel, MemoryAccount account) {
      this.channel = channel;
      this.account = account;
    }

    /** Returns the account that long polls are charged to. It is closed on a reserve connection. */
    MemoryAccount account() {
      return account;
    }

    /** Returns whether the connection uses the reserve, and so must close after one response. */
    boolean isReserve() {
      return reserve != null;
    }

    /** Protects a reserve connection from being replaced by a newer one. */
    void requestArrived() {
      hasRequest = true;
      if (isReserve()) {
        synchronized (idle) {
          idle.remove(this);
        }
      }
    }

    /** Sends a 503 and closes the connection, unless a request has arrived in the meantime. */
    private void evict() {
      ChannelHandlerContext encoder = channel.pipeline().context(StrictRequests.ENCODER);
      if (encoder == null) {
        var _ = channel.close();
      } else if (!hasRequest) {
        channel.config().setAutoRead(false);
        var _ =
            encoder
                .writeAndFlush(
                    Unpooled.copiedBuffer(OVERLOADED_RESPONSE, StandardCharsets.US_ASCII))
                .addListener(ChannelFutureListener.CLOSE);
      }
    }

    private void release() {
      account.close();
      if (reserve == null) {
        sockets.release();
      } else {
        synchronized (idle) {
          idle.remove(this);
          inReserve.remove(this);
          reserve.close();
        }
      }
    }
  }

  /** Returns the connection's admission, decided on first use. Call on its event loop. */
  Admission of(Channel channel) {
    Admission existing = channel.attr(KEY).get();
    if (existing != null) {
      return existing;
    }
    boolean isTls = channel.pipeline().get(SslHandler.class) != null;
    long bytes = CONNECTION_BYTES + (isTls ? TLS_BYTES : 0) + WaitingCalls.CALL_BYTES;
    var admission =
        new Admission(
            channel, memory.account(Use.HTTP_CONNECTIONS, MemoryAccount.WATCHES_RETAINED_BYTES));
    channel.attr(KEY).set(admission);
    if (admission.account.tryAdd(bytes) && sockets.tryAcquire()) {
      admission.account.release(WaitingCalls.CALL_BYTES); // Stays reserved for a long poll.
    } else {
      admission.account.close();
      if (!enterReserve(admission, bytes)) {
        admission.evict();
      }
    }
    var _ = channel.closeFuture().addListener(closed -> admission.release());
    return admission;
  }

  /**
   * Takes a place in the reserve, evicting its oldest idle connections if needed so that they
   * cannot fill it.
   */
  private boolean enterReserve(Admission admission, long bytes) {
    MemoryAccount reserve = memory.account(Use.HTTP_RESERVE);
    admission.reserve = reserve;
    synchronized (idle) {
      while (inReserve.size() >= sockets.reserveMax() || !reserve.tryAdd(bytes)) {
        Iterator<Admission> oldestFirst = idle.iterator();
        if (!oldestFirst.hasNext()) {
          return false;
        }
        Admission oldest = oldestFirst.next();
        oldest.release();
        oldest.channel.eventLoop().execute(oldest::evict);
      }
      idle.add(admission);
      inReserve.add(admission);
      return true;
    }
  }
}
