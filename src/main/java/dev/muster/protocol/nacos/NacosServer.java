package dev.muster.protocol.nacos;

import dev.muster.error.MusterException;
import dev.muster.service.RequestLimits;
import dev.muster.service.Workers;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.memory.ClientMemory;
import dev.muster.store.memory.Heap;
import dev.muster.store.memory.MemoryAccount;
import dev.muster.store.memory.SocketBudget;
import io.vertx.core.AbstractVerticle;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.SSLOptions;
import io.vertx.core.tracing.TracingPolicy;
import io.vertx.grpc.common.GrpcError;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerOptions;
import io.vertx.grpc.server.GrpcServerRequest;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Serves Nacos 2 and 3 clients on the gRPC port. */
@Singleton
public class NacosServer {
  private static final int CONNECTIONS_MAX = 20_000;

  /** The memory reserved per connection: 11 KiB when idle, plus a health check. */
  private static final long CONNECTION_BYTES = 14 << 10;

  private static final long TLS_BYTES = 8 << 10;
  private static final int STREAMS_PER_CONNECTION_MAX = 64;

  /** Fits the largest item with its JSON escapes. */
  private static final int REQUEST_BYTES_MAX = 2 * RequestLimits.BODY_BYTES_MAX;

  /** The push stream receives only the setup request and acknowledgements. */
  private static final int STREAM_MESSAGE_BYTES_MAX = 16 << 10;

  /** Closes sockets that never start HTTP/2. */
  private static final int IDLE_SECONDS = 60;

  private static final String UNARY_PATH = "/Request/request";
  private static final String STREAM_PATH = "/BiRequestStream/requestBiStream";

  private final Vertx vertx;
  private final NacosConnection.Dependencies dependencies;
  private final GrpcRequests requests;
  private final List<HttpServer> servers = new CopyOnWriteArrayList<>();
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private final AtomicInteger connectionCount = new AtomicInteger();
  private final AtomicLong reservedBytes = new AtomicLong();
  private volatile boolean stopping;

  NacosServer(Vertx vertx, NacosConnection.Dependencies dependencies, GrpcRequests requests) {
    this.vertx = vertx;
    this.dependencies = dependencies;
    this.requests = requests;
  }

  /**
   * Listens on one event loop per processor.
   *
   * @param options the address and TLS settings
   */
  public Future<?> listen(HttpServerOptions options) {
    options
        .setUseAlpn(true)
        .setIdleTimeout(IDLE_SECONDS)
        .setTracingPolicy(TracingPolicy.IGNORE)
        .getInitialSettings()
        .setMaxConcurrentStreams(STREAMS_PER_CONNECTION_MAX);
    // Listeners cannot share a port that the kernel picks.
    int instances = options.getPort() == 0 ? 1 : Runtime.getRuntime().availableProcessors();
    return vertx.deployVerticle(
        () -> new Listener(options), new DeploymentOptions().setInstances(instances));
  }

  public int port() {
    return servers.get(0).actualPort();
  }

  public int connections() {
    return connectionCount.get();
  }

  long reservedBytes() {
    return reservedBytes.get();
  }

  /** Uses a renewed certificate for new connections. */
  public Future<?> updateTls(SSLOptions options) {
    return Future.all(servers.stream().map(server -> server.updateSSLOptions(options)).toList());
  }

  /**
   * Stops accepting clients.
   *
   * @return for each connection, an action that sends its client to another node. Its instances
   *     stay registered while it moves.
   */
  public List<Runnable> beginDrain() {
    stopping = true;
    return listeners.stream().flatMap(Listener::resets).toList();
  }

  private boolean acceptsClients() {
    return !stopping && dependencies.replica().acceptsReaders();
  }

  /** Runs an action for every connection, on that connection's event loop. */
  void forEachConnection(Consumer<NacosConnection> action) {
    listeners.forEach(listener -> listener.forEach(action));
  }

  /** Serves the connections of one event loop. */
  private final class Listener extends AbstractVerticle {
    private final HttpServerOptions options;
    private final Map<HttpConnection, NacosConnection> connections = new ConcurrentHashMap<>();

    Listener(HttpServerOptions options) {
      this.options = options;
    }

    @Override
    public void start(Promise<Void> started) {
      getVertx()
          .createHttpServer(options)
          .connectionHandler(this::accept)
          .requestHandler(this::route)
          .listen()
          .onSuccess(server -> {
            servers.add(server);
            listeners.add(this);
            getVertx().setPeriodic(NacosConnection.TICK_MILLIS, fired -> tick());
          })
          .<Void>mapEmpty()
          .onComplete(started);
    }

    private void tick() {
      boolean nodeReady = !stopping && dependencies.replica().isReady();
      forEach(connection -> connection.tick(nodeReady));
    }

    void forEach(Consumer<NacosConnection> action) {
      context.runOnContext(ignored -> List.copyOf(connections.values()).forEach(action));
    }

    Stream<Runnable> resets() {
      return connections.values().stream()
          .map(connection -> () -> context.runOnContext(ignored -> connection.reset()));
    }

    private void accept(HttpConnection transport) {
      MemoryAccount memory = Heap.CLIENTS.account(ClientMemory.Use.NACOS_CONNECTIONS);
      if (connectionCount.get() >= CONNECTIONS_MAX
          || !memory.tryAdd(CONNECTION_BYTES + (options.isSsl() ? TLS_BYTES : 0))
          || !SocketBudget.INSTANCE.tryAcquire()) {
        memory.close();
        transport.close(); // The client tries another node.
        return;
      }
      var connection = new NacosConnection(dependencies, transport, context, memory);
      connections.put(transport, connection);
      connectionCount.incrementAndGet();
      transport.closeHandler(closed -> {
        connections.remove(transport);
        connectionCount.decrementAndGet();
        SocketBudget.INSTANCE.release();
        connection.onClientGone();
        connection.releaseMemory();
      });
    }

    private void route(HttpServerRequest http) {
      NacosConnection connection = connections.get(http.connection());
      String encoding = http.getHeader("grpc-encoding");
      if (connection == null || !isNacosCall(http)) {
        http.response().setStatusCode(404).end("This port serves only Nacos gRPC clients.\n");
      } else if (encoding != null && !encoding.equals("identity")) {
        // The size limits would not apply to the decompressed message.
        http.response().setStatusCode(415).end("Compressed messages are not supported.\n");
      } else if (http.path().equals(UNARY_PATH)) {
        if (!connection.tryBeginRequest()) {
          http.response().reset(GrpcError.RESOURCE_EXHAUSTED.http2ResetCode);
          return;
        }
        http.response().endHandler(ended -> connection.endRequest());
        grpc(REQUEST_BYTES_MAX)
            .callHandler(call -> unary(connection, http, call))
            .handle(new BoundedRequest(getVertx(), http, reservedBytes));
      } else {
        grpc(STREAM_MESSAGE_BYTES_MAX).callHandler(call -> stream(connection, call)).handle(http);
      }
    }

    private GrpcServer grpc(int messageBytesMax) {
      return GrpcServer.server(
          getVertx(), new GrpcServerOptions().setMaxMessageSize(messageBytesMax));
    }

    private void unary(
        NacosConnection connection,
        HttpServerRequest http,
        GrpcServerRequest<Buffer, Buffer> call) {
      call.handler(message -> {
        call.handler(null);
        Workers.resumeOnEventLoop(
                requests.handle(connection, http, message, NacosServer.this::acceptsClients))
            .subscribe()
            .with(response -> {
              if (!http.response().closed() && !http.response().ended()) {
                call.response().end(response);
              }
            });
      });
    }
  }

  /**
   * Returns whether this is a Nacos gRPC call. Requests with an Origin header are rejected, so that
   * a web page cannot reach this port.
   */
  private static boolean isNacosCall(HttpServerRequest http) {
    return http.version() == HttpVersion.HTTP_2
        && http.method().equals(HttpMethod.POST)
        && !http.headers().contains("origin")
        && (UNARY_PATH.equals(http.path()) || STREAM_PATH.equals(http.path()));
  }

  private static void stream(NacosConnection connection, GrpcServerRequest<Buffer, Buffer> call) {
    if (!connection.attach(call.response())) {
      connection.reset();
      return;
    }
    call.endHandler(ended -> connection.onClientGone());
    call.errorHandler(error -> connection.onClientGone());
    call.invalidMessageHandler(invalid -> connection.reset());
    call.handler(message -> {
      try {
        connection.receive(NacosPayload.decode(message));
      } catch (MusterException | LimitExceededException malformed) {
        connection.reset();
      }
    });
  }
}
