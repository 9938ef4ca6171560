package dev.muster.store.raft.peer;

import dev.muster.store.replicated.peer.PeerRequestException;
import dev.muster.store.replicated.peer.PeerRequestException.Reason;
import dev.muster.store.replicated.peer.Peers;
import dev.muster.store.replicated.peer.Peers.Topic;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jboss.logging.Logger;
import org.jgroups.Address;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to other nodes and matches their responses by id.
 *
 * <p>A request is {@code version(1) id(8) topic(1) payload}, and a response has a status instead of
 * the topic. The id's offset is fixed, so any node can reject a version that it does not support.
 */
final class PeerRequests {
  static final byte VERSION = 1;
  private static final int HEADER_BYTES = 1 + Long.BYTES + 1;
  private static final Logger LOG = Logger.getLogger(PeerRequests.class);

  // The status codes are part of the wire format.
  private static final int OK = 0;
  private static final int NOT_UNDERSTOOD = 1;
  private static final int BUSY = 2;
  private static final int TOO_LARGE = 3;
  private static final int FAILED = 4;

  private record PendingRequest(Address to, String node, CompletableFuture<byte[]> response) {
    void fail(Reason reason) {
      response.completeExceptionally(new PeerRequestException(node, reason));
    }
  }

  private final ChannelPeers transport;
  private final Executor executor;
  private final AtomicLong lastId = new AtomicLong();
  private final Map<Long, PendingRequest> pending = new ConcurrentHashMap<>();
  private final Semaphore outgoing = new Semaphore(Peers.REQUESTS_IN_FLIGHT_MAX);
  private final Semaphore incoming = new Semaphore(Peers.REQUESTS_IN_FLIGHT_MAX);
  private final Map<Integer, Function<byte[], CompletableFuture<byte[]>>> handlers =
      new ConcurrentHashMap<>();

  PeerRequests(ChannelPeers transport, Executor executor) {
    this.transport = transport;
    this.executor = executor;
  }

  /** Returns whether a request's handler is quick enough for the connection's own thread. */
  static boolean isQuick(byte[] request) {
    int topic = request[HEADER_BYTES - 1];
    return topic == Topic.READ_INDEX.number() || topic == Topic.HEARTBEATS.number();
  }

  void register(Topic topic, Function<byte[], CompletableFuture<byte[]>> handler) {
    handlers.put(topic.number(), handler);
  }

  /** Sends a request. The address is null if the node is unreachable. */
  CompletableFuture<byte[]> send(
      String node, @Nullable Address to, Topic topic, byte[] request, Duration timeout) {
    if (request.length > Peers.REQUEST_BYTES_MAX) {
      return failedRequest(node, Reason.TOO_LARGE);
    }
    if (to == null) {
      return failedRequest(node, Reason.UNREACHABLE);
    }
    if (!outgoing.tryAcquire()) {
      return failedRequest(node, Reason.BUSY);
    }
    long id = lastId.incrementAndGet();
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    pending.put(id, new PendingRequest(to, node, response));
    long millis = Math.max(1, Math.min(timeout.toMillis(), Peers.REQUEST_TIMEOUT_MAX.toMillis()));
    CompletableFuture<byte[]> result =
        response
            .orTimeout(millis, TimeUnit.MILLISECONDS)
            .handleAsync(
                (payload, failure) -> {
                  pending.remove(id);
                  outgoing.release();
                  if (failure == null) {
                    return payload;
                  }
                  throw failure instanceof PeerRequestException e
                      ? e
                      : new PeerRequestException(node, Reason.TIMEOUT);
                },
                executor);
    byte[] framed = frame(id, topic.number(), request);
    if (!transport.send(to, ChannelPeers.REQUEST, framed)) {
      response.completeExceptionally(new PeerRequestException(node, Reason.UNREACHABLE));
    }
    return result;
  }

  /** Fails the pending requests to nodes that have left the view. */
  void onViewChange(Set<Address> members) {
    for (PendingRequest request : pending.values()) {
      if (!members.contains(request.to)) {
        request.fail(Reason.UNREACHABLE);
      }
    }
  }

  void onResponse(Address sender, byte[] message) {
    ByteBuffer buffer = ByteBuffer.wrap(message);
    byte version = buffer.get();
    PendingRequest request = pending.get(buffer.getLong());
    int status = buffer.get();
    if (request == null || !request.to.equals(sender)) {
      return; // The request has already failed.
    }
    if (version == VERSION && status == OK) {
      request.response.complete(payloadOf(message));
    } else {
      request.fail(version == VERSION ? toReason(status) : Reason.UNSUPPORTED);
    }
  }

  private static Reason toReason(int status) {
    return switch (status) {
      case NOT_UNDERSTOOD -> Reason.UNSUPPORTED;
      case BUSY -> Reason.BUSY;
      case TOO_LARGE -> Reason.TOO_LARGE;
      default -> Reason.FAILED;
    };
  }

  private static CompletableFuture<byte[]> failedRequest(String node, Reason reason) {
    return CompletableFuture.failedFuture(new PeerRequestException(node, reason));
  }

  void onRequest(Address sender, byte[] message) {
    ByteBuffer buffer = ByteBuffer.wrap(message);
    byte version = buffer.get();
    long id = buffer.getLong();
    Function<byte[], CompletableFuture<byte[]>> handler =
        version == VERSION ? handlers.get((int) buffer.get()) : null;
    if (handler == null) {
      reply(sender, id, NOT_UNDERSTOOD, new byte[0]);
      return;
    }
    if (!incoming.tryAcquire()) {
      reply(sender, id, BUSY, new byte[0]);
      return;
    }
    CompletableFuture<byte[]> response;
    try {
      response = handler.apply(payloadOf(message));
    } catch (RuntimeException e) {
      response = CompletableFuture.failedFuture(e);
    }
    // The timeout frees the slot of a handler that never completes, without failing its future.
    var _ =
        response
            .copy()
            .orTimeout(Peers.REQUEST_TIMEOUT_MAX.toMillis(), TimeUnit.MILLISECONDS)
            .whenCompleteAsync(
                (payload, failure) -> {
                  incoming.release();
                  reply(sender, id, payload, failure);
                },
                response.isDone() ? Runnable::run : executor);
  }

  private void reply(
      Address caller, long id, byte @Nullable [] payload, @Nullable Throwable failure) {
    if (payload == null) {
      LOG.warnf("Failed to handle a request from %s: %s", caller, failure);
      reply(caller, id, FAILED, new byte[0]);
    } else if (payload.length > Peers.RESPONSE_BYTES_MAX) {
      LOG.warnf("The response of %d bytes to %s is too large", payload.length, caller);
      reply(caller, id, TOO_LARGE, new byte[0]);
    } else {
      reply(caller, id, OK, payload);
    }
  }

  private void reply(Address caller, long id, int status, byte[] payload) {
    transport.send(caller, ChannelPeers.RESPONSE, frame(id, status, payload));
  }

  private static byte[] payloadOf(byte[] message) {
    return Arrays.copyOfRange(message, HEADER_BYTES, message.length);
  }

  private static byte[] frame(long id, int topicOrStatus, byte[] payload) {
    return ByteBuffer.allocate(HEADER_BYTES + payload.length)
        .put(VERSION)
        .putLong(id)
        .put((byte) topicOrStatus)
        .put(payload)
        .array();
  }
}
