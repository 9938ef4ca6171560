package dev.muster.protocol.http.adapter;

import dev.muster.access.identity.Identity;
import dev.muster.access.permission.Address;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.Authenticator;
import dev.muster.protocol.http.ClientHeaders;
import dev.muster.protocol.http.HttpProtocol;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.HttpResultWriter;
import dev.muster.protocol.http.RequestGate;
import dev.muster.service.Call;
import dev.muster.service.namespace.DefaultNamespaces;
import dev.muster.store.namespace.NamespaceNodes;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;

/**
 * Serves another product's HTTP protocol at its base path, and at {@code /ns/{namespace}} followed
 * by the base path. A subclass adds its {@link #routes} in its constructor and encodes errors.
 */
public abstract class HttpAdapter implements HttpProtocol {
  private static final String EXCHANGE = Exchange.class.getName();
  private static final String NAMESPACED = "/ns/";
  private static final String BASIC = "Basic ";

  protected final Routes routes = new Routes();

  private final String name;
  private final String basePath;

  private final AdapterConfig config;
  private final Support support;

  /** The beans that every adapter needs. */
  @Singleton
  public record Support(Authenticator authenticator, DefaultNamespaces namespaces) {}

  /**
   * Creates an adapter without routes.
   *
   * @param name the protocol's name in its settings, such as {@code consul}
   * @param basePath the path with a leading and a trailing slash, such as {@code /v1/}
   */
  protected HttpAdapter(String name, String basePath, AdapterConfig config, Support support) {
    this.name = name;
    this.basePath = basePath;
    this.config = config;
    this.support = support;
    if (!NamespaceNodes.isName(config.namespace())) {
      throw new ConfigurationException(
          "muster." + name + ".namespace must be " + NamespaceNodes.NAME_RULE + ".");
    }
  }

  /** Encodes an error in the protocol's format. The error's headers are added afterwards. */
  protected abstract HttpResult encode(RoutingContext context, MusterException error);

  /** Returns the token in the protocol's own header or parameter, or an empty string. */
  protected String token(Exchange exchange) {
    return "";
  }

  /** Reads the client's name or library from the protocol's own headers, if it has any. */
  protected void identify(Exchange exchange) {}

  /** Returns the namespace. Override this if the protocol has its own way to select one. */
  protected String namespace(Exchange exchange) {
    return exchange.namespace();
  }

  /**
   * Finds the credentials: the protocol's {@link #token}, a token as the Basic password, or any
   * that the REST API accepts.
   */
  protected Uni<Supplier<Identity>> credentials(Exchange exchange) {
    String token = token(exchange);
    String authorization = exchange.header("Authorization");
    if (token.isEmpty() && authorization.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
      token = password(authorization.substring(BASIC.length()));
    }
    return support.authenticator().adapterCredentials(exchange.context(), token);
  }

  @Override
  public final Uni<Supplier<Identity>> credentials(RoutingContext context) {
    if (!config.enabled()) {
      throw new MusterException(
          ErrorCode.NOT_FOUND, "This protocol is disabled by muster." + name + ".enabled=false.");
    }
    String path = context.request().path();
    int base = basePathIndex(path);
    if (base < 0) {
      throw Routes.unsupported();
    }
    int start = base + basePath.length();
    while (path.startsWith("/", start)) {
      start++;
    }
    Exchange exchange =
        new Exchange(
            context,
            routes.match(context.request().method(), path.substring(start)),
            base == 0 ? config.namespace() : path.substring(NAMESPACED.length(), base));
    context.put(EXCHANGE, exchange);
    return exchange.route().isPublic()
        ? support.authenticator().unauthenticated(context)
        : credentials(exchange);
  }

  @Override
  public final String basePath() {
    return basePath;
  }

  @Override
  public final boolean owns(String path) {
    return basePathIndex(path) >= 0;
  }

  /** Returns where the base path starts, which is after any namespace, or -1 if it is missing. */
  private int basePathIndex(String path) {
    if (!path.startsWith(NAMESPACED)) {
      return path.startsWith(basePath) ? 0 : -1;
    }
    int end = path.indexOf('/', NAMESPACED.length());
    return end > NAMESPACED.length() && path.startsWith(basePath, end) ? end : -1;
  }

  @Override
  public final boolean isDirect(HttpServerRequest request) {
    return true;
  }

  @Override
  public final void dispatch(RoutingContext context) {
    Exchange exchange = context.get(EXCHANGE);
    exchange.selectNamespace(namespace(exchange));
    exchange
        .call()
        .via(name)
        .fromClient(ClientHeaders.name(context), ClientHeaders.labels(context));
    identify(exchange);
    RequestGate.tagMetrics(basePath + exchange.route().template());
    Uni<Void> prepared =
        exchange.namespace().equals(config.namespace())
            ? support.namespaces().ensure(exchange.call(), config.namespace())
            : Uni.createFrom().voidItem();
    HttpResultWriter.write(
        context, this, prepared.chain(() -> exchange.route().handler().handle(exchange)));
  }

  /** Encodes the error, and audits it if no service saw the request. */
  @Override
  public final HttpResult reject(RoutingContext context, MusterException error) {
    Exchange exchange = context.get(EXCHANGE);
    if (exchange != null && exchange.call().operation() == null) {
      Call call = exchange.call().withAuditSubject(new Address(List.of(name)));
      HttpResultWriter.holdUntil(context, call.reject(exchange.route().action(), error));
    }
    HttpResult result =
        encode(context, error)
            .withHeader("X-Content-Type-Options", "nosniff")
            .withHeaders(error.headers());
    // Some clients send their password only after a challenge.
    return result.status() == 401
        ? result.withHeader("WWW-Authenticate", "Basic realm=\"muster\"")
        : result;
  }

  private static String password(String encoded) {
    try {
      String pair = new String(Base64.getDecoder().decode(encoded.trim()), StandardCharsets.UTF_8);
      return pair.substring(pair.indexOf(':') + 1);
    } catch (IllegalArgumentException malformed) {
      throw new MusterException(ErrorCode.INVALID_TOKEN, "Basic credentials must be Base64.");
    }
  }
}
