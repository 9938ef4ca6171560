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
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends authenticated requests to the HTTP API of the server at the other end of a bridge.
 * Instances are thread-safe.
 *
 * <p>The URL may be a comma-separated list of equivalent servers. Requests go to one of them until
 * it is unreachable or unavailable, and then to the next.
 *
 * <p>A request blocks, and returns the response whatever its status is. It throws {@link
 * RemoteException} if the server has asked for a {@linkplain Throttle pause}, the address is not
 * allowed, the response does not arrive in time, or the response exceeds {@link
 * #RESPONSE_BYTES_MAX}. The response is charged to the thread's current fetch, so a request for
 * more than one instance or key must run in {@link FetchMemory#run}.
 */
public final class RemoteServer {
  public static final int RESPONSE_BYTES_MAX = 64 << 20;

  private static final String JSON = "application/json";
  private static final String FORM = "application/x-www-form-urlencoded";

  private final OutboundHttp http;
  private final List<Peer> peers;
  private final String caCertificate;
  private final Throttle throttle;

  /** The index of the peer that gets the next request. */
  private volatile int current;

  /**
   * The encoded user name and password with which the client logs in to Nacos, or empty if it never
   * does.
   */
  private final String loginForm;

  /** The headers that authenticate a request. Each login replaces them. */
  private volatile Map<String, String> authentication;

  private record Peer(HttpUrl url, String basePath) {}

  private record Request(
      String method,
      String path,
      String type,
      String body,
      Map<String, String> headers,
      @Nullable Duration timeout) {
    Request(String method, String path, String type, String body, Map<String, String> headers) {
      this(method, path, type, body, headers, null);
    }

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
      Map<String, String> authentication,
      String loginForm) {
    this.http = http;
    this.peers = peers;
    this.caCertificate = caCertificate;
    this.throttle = throttle;
    this.authentication = authentication;
    this.loginForm = loginForm;
  }

  private RemoteServer(
      OutboundHttp http,
      String urls,
      String defaultPath,
      Map<String, String> authentication,
      String loginForm) {
    this(
        http,
        HttpUrl.split(urls).stream().map(url -> peer(url, defaultPath)).toList(),
        "",
        new Throttle(),
        authentication,
        loginForm);
  }

  private static Peer peer(String text, String defaultPath) {
    HttpUrl url = HttpUrl.parse(text, "credential");
    String path = url.uri().getRawPath().replaceFirst("/+$", "");
    return new Peer(url, path.isEmpty() ? defaultPath : path);
  }

  /** Returns a client that trusts these PEM certificates, or the JVM's if the text is empty. */
  public RemoteServer trusting(String pem) {
    return new RemoteServer(http, peers, pem, throttle, authentication, loginForm);
  }

  /** Returns a client that shares its pauses with other clients of the same server. */
  public RemoteServer throttledBy(Throttle shared) {
    return new RemoteServer(http, peers, caCertificate, shared, authentication, loginForm);
  }

  /**
   * Returns a client for a Consul agent. The paths of its requests start with {@code /v1}.
   *
   * @param token an ACL token, or empty for none
   */
  public static RemoteServer consul(OutboundHttp http, String url, String token) {
    return new RemoteServer(
        http, url, "", token.isEmpty() ? Map.of() : Map.of("x-consul-token", token), "");
  }

  /**
   * Returns a client for a Eureka server. A URL without a path gets the path {@code /eureka}.
   *
   * @param credential {@code USER:PASSWORD}, a bearer token, or empty for none
   */
  public static RemoteServer eureka(OutboundHttp http, String url, String credential) {
    return new RemoteServer(http, url, "/eureka", basicOrBearer(credential), "");
  }

  static Map<String, String> basicOrBearer(String credential) {
    String basic = "Basic " + Base64.getEncoder().encodeToString(credential.getBytes(UTF_8));
    return credential.contains(":") ? Map.of("authorization", basic) : bearer(credential);
  }

  /**
   * Returns a client for a Nacos server. A URL without a path gets the path {@code /nacos}, and the
   * paths of requests start with {@code /v1} or {@code /v3}. Given a password, the client logs in
   * before its first request, and again whenever Nacos rejects its token.
   *
   * @param credential {@code USER:PASSWORD}, an access token, or empty for none
   */
  public static RemoteServer nacos(OutboundHttp http, String url, String credential) {
    String[] login = credential.split(":", 2);
    return login.length == 1
        ? new RemoteServer(http, url, "/nacos", bearer(credential), "")
        : new RemoteServer(
            http, url, "/nacos", Map.of(), encode("username=%s&password=%s", login[0], login[1]));
  }

  /** Returns a client that sends a bearer token, unless the token is empty. */
  public static RemoteServer withToken(OutboundHttp http, String url, String token) {
    return new RemoteServer(http, url, "", bearer(token), "");
  }

  private static Map<String, String> bearer(String token) {
    return token.isEmpty() ? Map.of() : Map.of("authorization", "Bearer " + token);
  }

  /** Replaces each {@code %s} with a percent-encoded argument. */
  public static String encode(String template, Object... arguments) {
    return template.formatted(
        Stream.of(arguments)
            .map(each -> URLEncoder.encode(each.toString(), UTF_8).replace("+", "%20"))
            .toArray());
  }

  /**
   * Sends a GET request to the path that {@link #encode} builds from the template and the
   * arguments.
   */
  public RemoteResponse get(String template, Object... arguments) {
    return send("GET", encode(template, arguments), "");
  }

  /** Sends a request to a path that is already encoded. The body is JSON, or empty for none. */
  public RemoteResponse send(String method, String path, String json) {
    return send(method, path, JSON, json);
  }

  public RemoteResponse send(String method, String path, String contentType, String body) {
    return authenticated(new Request(method, path, contentType, body, Map.of()));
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
    var request = new Request("GET", path, JSON, "", Map.of("accept", accept));
    try (LineStream lines =
        http.stream(options(peer, request, authentication), caCertificate, silenceMax)) {
      var head = lines.awaitHead(http.timeout());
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

  /** Sends a form to a path. Both must already be encoded. */
  public RemoteResponse sendForm(String method, String path, String form) {
    return sendForm(method, path, form, Map.of());
  }

  public RemoteResponse sendForm(
      String method, String path, String form, Map<String, String> headers) {
    return authenticated(new Request(method, path, FORM, form, headers));
  }

  RemoteResponse postForm(String path, String form, Map<String, String> headers, Duration timeout) {
    return authenticated(new Request("POST", path, FORM, form, headers, timeout));
  }

  /**
   * Sends a request with the current credentials. A client with a login form logs in if it has no
   * token or the token is rejected, and then sends the request with the new token. A failed login
   * throws.
   */
  private RemoteResponse authenticated(Request request) {
    if (loginForm.isEmpty() || !authentication.isEmpty()) {
      RemoteResponse response = exchange(request, authentication);
      if (loginForm.isEmpty() || !response.isDenied()) {
        return response;
      }
    }
    RemoteResponse login = logIn("/v1/auth/users/login");
    if (login.status() != 200) {
      RemoteResponse v3 = logIn("/v3/auth/user/login");
      login = v3.status() == 200 || v3.isDenied() ? v3 : login;
    }
    authentication = bearer(login.json("/accessToken").asText());
    return exchange(request, authentication);
  }

  private RemoteResponse logIn(String path) {
    return exchange(new Request("POST", path, FORM, loginForm, Map.of()), Map.of());
  }

  /**
   * Tries each peer at most once, and returns or throws the result of the last attempt. A peer that
   * has failed may have executed the request, so all requests must be idempotent.
   */
  private RemoteResponse exchange(Request request, Map<String, String> credentials) {
    throttle.check(request.method);
    int first = current;
    for (int attempt = 1; ; attempt++) {
      int index = (first + attempt - 1) % peers.size();
      try {
        RemoteResponse response = exchange(peers.get(index), request, credentials);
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

  private RemoteResponse exchange(Peer peer, Request request, Map<String, String> credentials) {
    String name = request.name(peer);
    Duration timeout = Objects.requireNonNullElse(request.timeout, http.timeout());
    try {
      RequestOptions options = options(peer, request, credentials);
      Fetch memory = Heap.FETCHES.current();
      var response =
          http.trusting(caCertificate)
              .exchange(options, Buffer.buffer(request.body), limit(name, memory), timeout);
      throttle.observe(request.method, response.status(), response.headers().get("retry-after"));
      byte[] received = response.body().readAllBytes();
      memory.release(received.length);
      return new RemoteResponse(name, response.status(), response.headers(), received, memory);
    } catch (TimeoutException late) {
      throw new RemoteException("No response within " + timeout.toMillis() + " ms");
    } catch (ExecutionException
        | UnknownHostException
        | AddressRejectedException
        | InterruptedException failure) {
      throw toRemote(failure);
    }
  }

  private RequestOptions options(Peer peer, Request request, Map<String, String> credentials)
      throws UnknownHostException, AddressRejectedException {
    RequestOptions options =
        http.options(HttpMethod.valueOf(request.method), peer.url)
            .setURI(peer.basePath + request.path)
            .putHeader("user-agent", "muster-bridge")
            .putHeader("accept", JSON);
    if (!request.body.isEmpty()) {
      options.putHeader("content-type", request.type);
    }
    if (!credentials.values().stream().allMatch(value -> value.matches("[ -~]*"))) {
      throw new RemoteException("The credential must be one line of ASCII");
    }
    credentials.forEach(options::putHeader);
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
