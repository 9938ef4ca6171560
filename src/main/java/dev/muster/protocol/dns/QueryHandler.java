package dev.muster.protocol.dns;

import dev.muster.service.discovery.PublicCatalog;
import dev.muster.service.discovery.PublicCatalog.Snapshot;
import io.vertx.core.Vertx;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jboss.logging.Logger;
import org.xbill.DNS.Rcode;

/**
 * Resolves queries from the local catalog, on a worker if that is slow. After a restart it returns
 * SERVFAIL while the node is catching up, so that resolvers try another node. It needs no quorum,
 * unless the node has never had the cluster's state. Thread-safe.
 */
final class QueryHandler {
  private static final Logger LOG = Logger.getLogger("muster");
  private static final long RETRY_MILLIS = 1_000;
  private static final long LOG_INTERVAL_NANOS = 60_000_000_000L;

  private final Vertx vertx;
  private final PublicCatalog catalog;
  private final Responder responder;
  private final DnsListener listener;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final AtomicLong lastLoggedNanos = new AtomicLong(System.nanoTime() - LOG_INTERVAL_NANOS);
  private volatile boolean caughtUp;
  private volatile boolean closed;

  QueryHandler(Vertx vertx, PublicCatalog catalog, Responder responder, DnsListener listener) {
    this.vertx = vertx;
    this.catalog = catalog;
    this.responder = responder;
    this.listener = listener;
  }

  /** Retries until this node has caught up with the cluster. */
  void catchUp() {
    var _ =
        catalog
            .catchUp()
            .whenComplete((done, error) -> {
              if (error == null) {
                caughtUp = true;
              } else if (!closed) {
                vertx.setTimer(RETRY_MILLIS, fired -> catchUp());
              }
            });
  }

  void close() {
    closed = true;
  }

  /**
   * Handles one message.
   *
   * @param reply receives the response, if any, synchronously or on the calling event loop
   * @return whether there will be a response
   */
  boolean respond(byte[] bytes, boolean udp, Consumer<byte[]> reply) {
    String transport = udp ? "udp" : "tcp";
    Responder.Query query = responder.read(bytes, udp);
    if (query == null) {
      listener.onDrop(transport);
      return false;
    }
    Consumer<Responder.Reply> send =
        response -> {
          listener.onResponse(transport, query.type(), response.rcode());
          reply.accept(response.bytes().array());
        };
    if (query.rcode() == Rcode.NOERROR && !caughtUp) {
      send.accept(responder.reject(query, Rcode.SERVFAIL));
      return true;
    }
    Snapshot snapshot = catalog.snapshot();
    boolean isSlow;
    try {
      isSlow = responder.isSlow(query, snapshot);
    } catch (RuntimeException bug) {
      send.accept(serverFailure(query, bug));
      return true;
    }
    if (!isSlow) {
      send.accept(respond(query, snapshot));
      return true;
    }
    if (inFlight.incrementAndGet() > DnsLimits.IN_FLIGHT_MAX) {
      inFlight.decrementAndGet();
      if (udp) {
        listener.onDrop(transport);
        return false;
      }
      send.accept(responder.reject(query, Rcode.SERVFAIL));
      return true;
    }
    catalog
        .buildShared(
            Objects.requireNonNull(query.question()).getName(), newest -> respond(query, newest))
        .onTermination()
        .invoke(inFlight::decrementAndGet)
        .subscribe()
        .with(send, bug -> send.accept(serverFailure(query, bug)));
    return true;
  }

  private Responder.Reply respond(Responder.Query query, Snapshot snapshot) {
    try {
      return responder.respond(query, snapshot);
    } catch (RuntimeException bug) {
      return serverFailure(query, bug);
    }
  }

  private Responder.Reply serverFailure(Responder.Query query, Throwable bug) {
    long now = System.nanoTime();
    long logged = lastLoggedNanos.get();
    // Rate-limited, so that clients cannot fill the disk.
    if (now - logged >= LOG_INTERVAL_NANOS && lastLoggedNanos.compareAndSet(logged, now)) {
      LOG.error("Failed to resolve a DNS query", bug);
    }
    return responder.reject(query, Rcode.SERVFAIL);
  }
}
