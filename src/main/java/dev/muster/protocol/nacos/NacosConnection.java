package dev.muster.protocol.nacos;

import dev.muster.access.identity.Identity;
import dev.muster.compat.nacos.NacosFields;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.Authenticator;
import dev.muster.service.Call;
import dev.muster.service.Caller;
import dev.muster.service.Policy;
import dev.muster.service.Workers;
import dev.muster.service.cluster.ReplicaStatus;
import dev.muster.service.discovery.ConnectionLeases;
import dev.muster.store.memory.ClientMemory;
import dev.muster.store.memory.Heap;
import dev.muster.store.memory.MemoryAccount;
import dev.muster.subscription.ClientIdentity;
import dev.muster.subscription.Protocols;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.UniEmitter;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.grpc.server.GrpcServerResponse;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client's HTTP/2 connection: its identity, push stream, watches and lease. All methods run on
 * the connection's event loop.
 *
 * <p>Clients repeat their registrations and subscriptions on every new connection, so closing the
 * connection recovers from any error that this node cannot handle.
 */
final class NacosConnection {
  static final long TICK_MILLIS = 2_000;

  /** Gives the client of a failed node time to notice, reconnect and register again. */
  private static final long LEASE_MILLIS = 30_000;

  /** Idle clients send a health check every 5 to 10 seconds. */
  static final long IDLE_MILLIS_MAX = 20_000;

  /**
   * How long this node may be unready before it sends clients elsewhere. Longer than an election
   * takes.
   */
  static final long UNREADY_MILLIS_MAX = 8_000;

  private static final Duration ACK_TIMEOUT = Duration.ofSeconds(10);
  private static final String APP_LABEL_PREFIX = "app_";
  private static final String CLIENT_ID_LABEL = "muster.client";

  private static final long LABEL_OVERHEAD_BYTES = 128;

  /**
   * The bytes to reserve per unary request, including the part of its message that {@link
   * BoundedRequest} does not count.
   */
  private static final long REQUEST_BYTES = 24 << 10;

  private final MemoryAccount memory;
  private final MemoryAccount requestMemory = Heap.CLIENTS.account(ClientMemory.Use.REQUESTS);
  private final String id = UUID.randomUUID().toString();
  private final Dependencies dependencies;
  private final HttpConnection transport;
  private final Context eventLoop;

  private final String address;
  private final ConnectionLeases.Lease lease;
  private final NacosWatches watches;
  private final Map<String, UniEmitter<? super Boolean>> unacknowledged = new HashMap<>();
  private final Map<String, String> labels = new HashMap<>();
  private @Nullable GrpcServerResponse<Buffer, Buffer> stream;
  private Supplier<Identity> credentials = () -> Caller.UNAUTHENTICATED;
  private @Nullable String clientId;
  private String application = "";
  private String clientVersion = "";
  private int requestsInFlight;
  private long lastPushId;
  private long idleMillis;
  private long unreadyMillis;
  private boolean closed;

  /**
   * Whether the client was asked to reconnect, so that its instances must outlast this connection.
   */
  private boolean isMoving;

  /** The beans that every connection needs. */
  @Singleton
  record Dependencies(
      Policy policy,
      ReplicaStatus replica,
      Authenticator authenticator,
      ConnectionLeases leases,
      ConfigOperations configs,
      NamingOperations naming) {}

  NacosConnection(
      Dependencies dependencies,
      HttpConnection transport,
      Context eventLoop,
      MemoryAccount memory) {
    this.memory = memory;
    this.dependencies = dependencies;
    this.transport = transport;
    this.eventLoop = eventLoop;

    this.address = transport.remoteAddress().hostAddress();
    this.lease = dependencies.leases.create("Nacos client " + address, LEASE_MILLIS);
    this.watches =
        new NacosWatches(this, eventLoop.owner(), dependencies.configs, dependencies.naming);
  }

  String id() {
    return id;
  }

  ConnectionLeases.Lease lease() {
    return lease;
  }

  NacosWatches watches() {
    return watches;
  }

  boolean isEstablished() {
    return clientId != null && !closed;
  }

  /** Attaches the stream that carries pushes. Returns false if the connection already has one. */
  boolean attach(GrpcServerResponse<Buffer, Buffer> pushStream) {
    if (stream != null) {
      return false;
    }
    stream = pushStream;
    return true;
  }

  /** Handles a message on the push stream: the setup request or an acknowledgement. */
  void receive(NacosPayload message) {
    markActive();
    if (clientId == null && message.type().equals("ConnectionSetupRequest")) {
      setUp(message);
      return;
    }
    var push = unacknowledged.get(message.requestId());
    if (push != null) {
      push.complete(message.body().path("resultCode").asInt() == GrpcRequests.SUCCESS);
    }
  }

  private void setUp(NacosPayload setup) {
    NacosFields fields = new NacosFields(setup.body(), "");
    NacosFields reported = fields.object("labels");
    reported
        .toMap()
        .forEach((name, value) -> {
          if (name.startsWith(APP_LABEL_PREFIX)) {
            labels.put(name.substring(APP_LABEL_PREFIX.length()), value);
          }
        });
    String host = setup.clientIp().isEmpty() ? address : setup.clientIp();
    application = NacosClients.application(reported.text("AppName", ""));
    String name = labels.getOrDefault(CLIENT_ID_LABEL, NacosClients.name(application, host));
    clientVersion = fields.text("clientVersion");
    long bytes = (long) clientVersion.length() + application.length();
    for (Map.Entry<String, String> label : labels.entrySet()) {
      bytes += LABEL_OVERHEAD_BYTES + label.getKey().length() + label.getValue().length();
    }
    if (!memory.tryAdd(bytes)) {
      reset();
      return;
    }
    clientId = ClientIdentity.isName(name) ? name : address;
    // Clients before 2.3 send no ability table, and cannot parse the acknowledgement.
    if (setup.body().hasNonNull("abilityTable")) {
      write(
          NacosPayload.encode(
              "SetupAckRequest",
              Map.of(
                  "abilityTable",
                  Map.of("supportPersistentInstanceByGrpc", true, "fuzzyWatch", true))));
    }
  }

  /**
   * Reserves memory for a unary request. The first one is always admitted, so health checks keep
   * working.
   */
  boolean tryBeginRequest() {
    if (!requestMemory.tryResize(requestsInFlight * REQUEST_BYTES)) {
      return false;
    }
    requestsInFlight++;
    return true;
  }

  void endRequest() {
    requestsInFlight--;
    requestMemory.tryResize(Math.max(0, requestsInFlight - 1) * REQUEST_BYTES);
  }

  /** Releases the connection's memory after the socket has closed. */
  void releaseMemory() {
    memory.close();
    requestMemory.close();
  }

  void markActive() {
    idleMillis = 0;
  }

  Call unauthenticatedCall() {
    return new Call(dependencies.policy, Caller.unauthenticated(address, clientVersion))
        .via(Protocols.NACOS)
        .fromProcessOf(application, labels.containsKey(CLIENT_ID_LABEL))
        .fromClient(clientId, labels);
  }

  /** Authenticates a request. Watches and the lease use the latest valid credentials. */
  void authenticate(Call call, HttpServerRequest request, String token) {
    Supplier<Identity> sent = dependencies.authenticator.grpcCredentials(request, token);
    call.authenticate(sent);
    credentials = sent;
  }

  /** Starts a call on the client's behalf. Fails if its credentials are no longer valid. */
  Call authenticatedCall() {
    return unauthenticatedCall().authenticate(credentials);
  }

  /** Sends a request to the client, and returns whether the client confirmed it in time. */
  Uni<Boolean> push(String type, Map<String, Object> fields, boolean large) {
    String requestId = Long.toString(++lastPushId);
    Map<String, Object> body = new HashMap<>(fields);
    body.put("requestId", requestId);
    return Workers.run(large, () -> NacosPayload.encode(type, body))
        .call(message -> PushPacer.ofCurrentLoop().turn(message.length()))
        .flatMap(message ->
            Uni.createFrom()
                .<Boolean>emitter(ack -> {
                  long timer =
                      eventLoop
                          .owner()
                          .setTimer(ACK_TIMEOUT.toMillis(), fired -> ack.complete(false));
                  unacknowledged.put(requestId, ack);
                  ack.onTermination(() -> {
                    unacknowledged.remove(requestId);
                    eventLoop.owner().cancelTimer(timer);
                  });
                  write(message);
                }));
  }

  /** Returns whether the client has stopped reading pushes. */
  boolean isCongested() {
    return stream != null && !closed && stream.writeQueueFull();
  }

  private void write(Buffer message) {
    if (stream != null && !closed) {
      stream.write(message);
    }
  }

  /** Renews the lease, or closes the connection if the client or this node has failed. */
  void tick(boolean nodeReady) {
    idleMillis += TICK_MILLIS;
    unreadyMillis = nodeReady ? 0 : unreadyMillis + TICK_MILLIS;
    try {
      if (idleMillis > IDLE_MILLIS_MAX) {
        onClientGone();
      } else if (closed
          || (unreadyMillis > UNREADY_MILLIS_MAX && !suggestAnotherNodeIfInOutage())
          || !lease.renew(this::authenticatedCall)) {
        reset();
      }
    } catch (MusterException revoked) {
      reset();
    }
  }

  /**
   * Asks the client to try its next server if this node has no quorum, and returns whether it did.
   * The client keeps reading through this connection until it has a new one, which may again be to
   * this node, and then repeats its pending requests there.
   */
  boolean suggestAnotherNodeIfInOutage() {
    if (!dependencies.replica.isInOutage()) {
      return false;
    }
    unreadyMillis = 0;
    isMoving = true;
    write(
        NacosPayload.encode(
            "ConnectResetRequest", Map.of("requestId", Long.toString(++lastPushId))));
    return true;
  }

  /** Closes the connection of a client that is gone, and removes its instances. */
  void onClientGone() {
    if (!closed && !isMoving) {
      lease.end();
    }
    reset();
  }

  /**
   * Makes the client reconnect. Its instances stay until it takes them over or the lease expires.
   */
  void reset() {
    if (!closed) {
      closed = true;
      watches.close();
      transport.close();
    }
  }
}
