package dev.muster.outbound;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.store.memory.FetchMemory;
import dev.muster.store.memory.FetchMemory.Fetch;
import dev.muster.store.memory.Heap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Sends authenticated requests to the HTTP API of the server at the other end of a bridge.
 * Instances are thread-safe.
 *
 * <p>The URL may be a comma-separated list of equivalent servers. Requests go to one of them until
 * it is unreachable or unavailable, and then to the next.
 *
 * <p>A request throws {@link RemoteException} if the server has asked for a {@linkplain Throttle
 * pause}, the address is not allowed, the response does not arrive in time, or the response exceeds
 * {@link #RESPONSE_BYTES_MAX}. The response is charged to the thread's current fetch, so a request
 * for more than one instance or key must run in {@link FetchMemory#run}.
 */
public final class RemoteServer implements HttpApi<RemoteResponse> {
  public static final int RESPONSE_BYTES_MAX = 64 << 20;

  private final OutboundHttp http;
  private final List<Peer> peers;
  private final String caCertificate;
  private final Throttle throttle;
  private final Map<String, String> authentication;

  /** The index of the peer that gets the next request. */
  private volatile int current;

  private record Peer(HttpUrl url, String basePath) {}

  private record Request(
      String method,
      String path,
      String type,
      String body,
      Map<String, String> headers,
      Duration timeout) {
    /** Names the request in messages, without its query. */
    String name(Peer peer) {
      return method + " " + peer.basePath + path.split("\\?", 2)[0];
    }
  }

  private RemoteServer(
      OutboundHttp http,
      List<Peer> peers,
      String caCertificate,
      Throttle throttle,
      Map<String, String> authentication) {
    this.http = http;
    this.peers = peers;
    this.caCertificate = caCertificate;
    this.throttle = throttle;
    this.authentication = authentication;
  }

  private RemoteServer(
      OutboundHttp http, String urls, String defaultPath, Map<String, String> authentication) {
    this(
        http,
        HttpUrl.split(urls).stream().map(url -> peer(url, defaultPath)).toList(),
        "",
        new Throttle(),
        authentication);
  }

  private static Peer peer(String text, String defaultPath) {
    HttpUrl url = HttpUrl.parse(text, "credential");
    String path = url.uri().getRawPath().replaceFirst("/+$", "");
    return new Peer(url, path.isEmpty() ? defaultPath : path);
  }

  /** Returns a client that trusts these PEM certificates, or the JVM's if the text is empty. */
  public RemoteServer trusting(String pem) {
    return new RemoteServer(http, peers, pem, throttle, authentication);
  }

  /** Returns a client that shares its pauses with other clients of the same server. */
  public RemoteServer throttledBy(Throttle shared) {
    return new RemoteServer(http, peers, caCertificate, shared, authentication);
  }

  /**
   * Returns a client for a Consul agent. The paths of its requests start with {@code /v1}.
   *
   * @param token an ACL token, or empty for none
   */
  public static RemoteServer consul(OutboundHttp http, String url, String token) {
    return new RemoteServer(
        http, url, "", token.isEmpty() ? Map.of() : Map.of("x-consul-token", token));
  }

  /**
   * Returns a client for a Eureka server. A URL without a path gets the path {@code /eureka}.
   *
   * @param credential {@code USER:PASSWORD}, a bearer token, or empty for none
   */
  public static RemoteServer eureka(OutboundHttp http, String url, String credential) {
    return new RemoteServer(http, url, "/eureka", basicOrBearer(credential));
  }

  /** Returns the header for {@code USER:PASSWORD} or a bearer token, unless the text is empty. */
  public static Map<String, String> basicOrBearer(String credential) {
    String basic = "Basic " + Base64.getEncoder().encodeToString(credential.getBytes(UTF_8));
    return credential.contains(":") ? Map.of("authorization", basic) : bearer(credential);
  }

  /** Returns the server for a {@link NacosApi}, which authenticates the requests. */
  public static RemoteServer nacos(OutboundHttp http, String url) {
    return new RemoteServer(http, url, NacosApi.DEFAULT_PATH, Map.of());
  }

  /** Returns a client that sends a bearer token, unless the token is empty. */
  public static RemoteServer withToken(OutboundHttp http, String url, String token) {
    return new RemoteServer(http, url, "", bearer(token));
  }

  static Map<String, String> bearer(String token) {
    return token.isEmpty() ? Map.of() : Map.of("authorization", "Bearer " + token);
  }

  /** Replaces each {@code %s} with a percent-encoded argument. */
  public static String encode(String template, Object... arguments) {
    return template.formatted(
        Stream.of(arguments)
            .map(each -> URLEncoder.encode(each.toString(), UTF_8).replace("+", "%20"))
            .toArray());
  }

  @Override
  public RemoteResponse send(
      String method, String path, String contentType, String body, Map<String, String> headers) {
    return exchange(new Request(method, path, contentType, body, headers, http.timeout()));
  }

  RemoteResponse postForm(String path, String form, Map<String, String> headers, Duration timeout) {
    return exchange(new Request("POST", path, FORM, form, headers, timeout));
  }

  /**
   * Sends a GET request to a path that is already encoded, and passes each line of the response to
   * a reader, as a response of its own. Blocks until the server ends the response. Interrupt the
   * thread to stop earlier.
   *
   * <p>Each line is a fetch, so the caller must not be in one, and the reader must be safe to
   * repeat. After a failure, the next request goes to the next peer.
   *
   * @param onOpen is called once the server has responded with a status of 2xx
   * @throws RemoteException if the status is another, the connection fails or stays silent for too
   *     long, or the thread is interrupted
   */
  public void stream(
      String path, Duration silenceMax, Runnable onOpen, Consumer<RemoteResponse> reader) {
    stream(path, JSON, silenceMax, onOpen, reader);
  }

  /** Like {@link #stream(String, Duration, Runnable, Consumer)}, for another media type. */
  public void stream(
      String path,
      String accept,
      Duration silenceMax,
      Runnable onOpen,
      Consumer<RemoteResponse> reader) {
    throttle.check("GET");
    int index = current;
    Peer peer = peers.get(index);
    var request = new Request("GET", path, JSON, "", Map.of("accept", accept), http.timeout());
    try (LineStream lines = http.stream(options(peer, request), caCertificate, silenceMax)) {
      var head = lines.awaitHead(request.timeout);
      throttle.observe("GET", head.statusCode(), head.headers().get("retry-after"));
      Function<byte[], RemoteResponse> response =
          body ->
              new RemoteResponse(
                  request.name(peer),
                  head.statusCode(),
                  head.headers(),
                  body,
                  Heap.FETCHES.current());
      response.apply(new byte[0]).requireSuccess();
      onOpen.run();
      for (byte[] line = lines.nextLine(); line != null; line = lines.nextLine()) {
        byte[] body = line;
        Heap.FETCHES.run(() -> reader.accept(response.apply(body)));
      }
    } catch (RemoteException
        | ExecutionException
        | UnknownHostException
        | AddressRejectedException
        | TimeoutException
        | InterruptedException failure) {
      current = (index + 1) % peers.size();
      throw toRemote(failure);
    }
  }

  /**
   * Tries each peer at most once, and returns or throws the result of the last attempt. A peer that
   * has failed may have executed the request, so all requests must be idempotent.
   */
  private RemoteResponse exchange(Request request) {
    throttle.check(request.method);
    int first = current;
    for (int attempt = 1; ; attempt++) {
      int index = (first + attempt - 1) % peers.size();
      try {
        RemoteResponse response = exchange(peers.get(index), request);
        if (!response.isUnavailable() || attempt == peers.size()) {
          return response;
        }
      } catch (RemoteException unreachable) {
        if (attempt == peers.size()) {
          throw unreachable;
        }
      }
      current = (index + 1) % peers.size();
    }
  }

  private RemoteResponse exchange(Peer peer, Request request) {
    String name = request.name(peer);
    try {
      RequestOptions options = options(peer, request);
      Fetch memory = Heap.FETCHES.current();
      var response =
          http.trusting(caCertificate)
              .exchange(options, Buffer.buffer(request.body), limit(name, memory), request.timeout);
      throttle.observe(request.method, response.status(), response.headers().get("retry-after"));
      byte[] received = response.body().readAllBytes();
      memory.release(received.length);
      return new RemoteResponse(name, response.status(), response.headers(), received, memory);
    } catch (TimeoutException late) {
      throw new RemoteException("No response within " + request.timeout.toMillis() + " ms");
    } catch (ExecutionException
        | UnknownHostException
        | AddressRejectedException
        | InterruptedException failure) {
      throw toRemote(failure);
    }
  }

  private RequestOptions options(Peer peer, Request request)
      throws UnknownHostException, AddressRejectedException {
    RequestOptions options =
        http.options(HttpMethod.valueOf(request.method), peer.url)
            .setURI(peer.basePath + request.path)
            .putHeader("user-agent", "muster-bridge")
            .putHeader("accept", JSON);
    if (!request.body.isEmpty()) {
      options.putHeader("content-type", request.type);
    }
    String credentials =
        String.join("", authentication.values())
            + request.headers.getOrDefault("authorization", "");
    if (!credentials.matches("[ -~]*")) {
      throw new RemoteException("The credential must be one line of ASCII");
    }
    authentication.forEach(options::putHeader);
    request.headers.forEach(options::putHeader);
    return options;
  }

  private RemoteException toRemote(Exception failure) {
    if (failure instanceof InterruptedException) {
      Thread.currentThread().interrupt();
      return new RemoteException("Interrupted");
    }
    Throwable cause =
        failure instanceof ExecutionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    return cause instanceof RemoteException known
        ? known
        : new RemoteException(http.describe(cause));
  }

  private static OutboundHttp.BodyLimit limit(String name, Fetch memory) {
    AtomicLong received = new AtomicLong();
    return bytes -> {
      if (received.addAndGet(bytes) > RESPONSE_BYTES_MAX) {
        throw new RemoteException(
            name + " returned more than " + (RESPONSE_BYTES_MAX >> 20) + " MiB");
      }
      memory.charge(2L * bytes); // The chunks, and the array that they are copied to.
    };
  }
}
